package releases_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/test/await"
)

// pacedManifest is the smallest network that slows down its heartbeats and statuses. No quorum lacks either kind of node.
const pacedManifest = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: paced}
spec:
  validators: [{name: alice, stake: 1}, {name: new, stake: 1, replicas: 12}, {name: old, stake: 1, replicas: 13}]
  builder: {when: "pool.size > 0"}
  faucet: {enabled: true}
  ledger: {devAccounts: {count: 1}}
`

// Nodes of 0.6.0 send every heartbeat and every status. They must neither drop nor accuse a peer that omits some.
func TestIdleLargeNetworkWithRelease(t *testing.T) {
	// idleTime is more than twice the time after which a node closes a silent link, or calls a validator behind.
	const idleTime = 20 * time.Second

	suitetest.DependOnSources(t)
	check(t, programtest.Install(t.TempDir()))

	oldNode := buildNode(t, releasetest.Source(t, releasetest.V060))
	flags := []string{"--node=old=" + oldNode}
	for i := 1; i < 13; i++ {
		flags = append(flags, fmt.Sprintf("--node=old-%d=%s", i, oldNode))
	}
	n := startNetwork(t, pacedManifest, flags...)

	// A new and an old node miss a block, and must learn of it on an idle chain.
	n.program().MustRun(t, "fault", "cut", ":new", ":old")
	n.program().MustRun(t, "mint", "dev0", "1")

	// A changed status is sent within two seconds, and is lost. So only a repeated one can show a peer's height.
	time.Sleep(5 * time.Second)
	for _, name := range []string{"new", "old"} {
		status, err := (&network{url: n.nodeURL(t, name)}).dial(t).Status(t.Context())
		check(t, err)
		if status.Height != 0 {
			t.Fatalf("%s has got the block despite the fault", name)
		}
	}
	n.program().MustRun(t, "fault", "clear")

	for _, name := range []string{"new", "old"} {
		c := (&network{url: n.nodeURL(t, name)}).dial(t)

		await.NoError(t, name+" has lasting links to peers that have the block", func() error {
			status, err := c.Status(t.Context())
			check(t, err)
			if status.Height != 1 || len(status.Absent) > 0 {
				return fmt.Errorf("the height is %d, and absent are %v", status.Height, status.Absent)
			}

			peers, err := c.Peers(t.Context())
			check(t, err)
			for _, p := range peers {
				if age := time.Since(types.Time(p.Since).Std()); !p.Online || p.Height != 1 || age < idleTime {
					return fmt.Errorf("a peer is %+v", p)
				}
			}
			return nil
		})
	}
}
