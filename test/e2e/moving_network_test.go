//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	kubetypes "k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// moveSampleInterval is much shorter than the start of a pod with a new volume.
	moveSampleInterval = time.Second
	// haltTime is how long a chain may lack a block. The rounds of an absent proposer end much sooner, even on a busy host.
	haltTime = 30 * time.Second
	// rolloutVariable is an environment variable without a meaning. A new value restarts all nodes.
	rolloutVariable = "E2E_ROLLOUT"
)

// movingNetwork is a network with replaceOnDrain.
type movingNetwork struct {
	*hostedNetwork
	knownBlocks map[uint64]message.Block // by height: all that checkKeptBlocks has read, even if they are pruned by now

	// beginUpgrade sets these.
	beforeUpgrade *v1alpha1.PosNetwork
	oldUIDs       map[string]kubetypes.UID // of pods and claims, by name
	sampler       *sampler
}

// startMovingNetwork creates a network that makes at most one block a second, and waits for its first transfers.
func (w *suite) startMovingNetwork(t *testing.T, name string, spec ...string) *movingNetwork {
	spec = append(spec,
		"disruption: {replaceOnDrain: true}",
		`builder: {when: "true"}`,
		"consensus: {minBlockInterval: 1s}",
		"faucet: {enabled: true}",
		"api: {service: {type: NodePort}}")
	n := &hostedNetwork{network: w.create(t, name, specLines(spec...))}
	n.earlyBlock = n.awaitRunning(t).Status.Winners[0]

	n.load = n.startLoadAt(t, testTimeout, n.nodePort(t, "api"))
	n.load.awaitTransfer(t)

	return &movingNetwork{hostedNetwork: n, knownBlocks: map[uint64]message.Block{}}
}

// pruneFirstBlocks makes all nodes prune, so that a new one must start from a snapshot.
//
// A node keeps the blocks since its oldest snapshot. Two newer ones would take 2,000 blocks and two minutes, but a restart
// replaces that snapshot at once.
func (n *movingNetwork) pruneFirstBlocks(t *testing.T) {
	newPlugin(t, n.suite).run(t, "mine", fmt.Sprint(*n.get(t).Spec.Storage.KeepBlocks), "--network", n.key.Name)

	n.edit(t, func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	for _, validator := range n.validators(t) {
		n.awaitPod(t, validator, "it is deleted", isPodGone)
	}
	n.edit(t, func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })

	n.awaitRunning(t)
	n.await(t, "all nodes have pruned", func(now *v1alpha1.PosNetwork) bool {
		return !slices.ContainsFunc(now.Status.ValidatorStatuses, func(v v1alpha1.ValidatorStatus) bool { return v.OldestBlock <= 1 })
	})
}

func (n *movingNetwork) validatorsOn(t *testing.T, host kindNode) []string {
	return slices.DeleteFunc(n.validators(t), func(validator string) bool { return n.pod(t, validator).Spec.NodeName != host.name })
}

// startRollout changes the template of the pods, once per test.
func (n *movingNetwork) startRollout(t *testing.T) {
	n.edit(t, func(s *v1alpha1.PosNetworkSpec) {
		s.Template.Env = []v1alpha1.EnvVar{{Name: rolloutVariable, Value: t.Name()}}
	})
}

// rollOutUntilStopOn starts a rollout, and returns just as it stops a validator on a host.
func (n *movingNetwork) rollOutUntilStopOn(t *testing.T, host kindNode) {
	validator := n.validatorsOn(t, host)[0]
	running := n.pod(t, validator).UID

	n.startRollout(t)
	n.awaitPod(t, validator, "the rollout stops it", func(pod *corev1.Pod) bool {
		return pod == nil || pod.UID != running || pod.DeletionTimestamp != nil
	})
}

func (n *movingNetwork) awaitRollout(t *testing.T) {
	t.Helper()

	for _, validator := range n.validators(t) {
		n.awaitPod(t, validator, "it is ready and has the new template", func(pod *corev1.Pod) bool {
			return isPodReady(pod) && slices.Contains(pod.Spec.Containers[0].Env, corev1.EnvVar{Name: rolloutVariable, Value: t.Name()})
		})
	}
}

// beginUpgrade begins the time that checkUpgrade covers.
func (n *movingNetwork) beginUpgrade(t *testing.T) {
	n.beforeUpgrade = n.awaitRunning(t)
	n.oldUIDs = n.podsAndClaims(t)
	n.checkKeptBlocks(t)
	n.sampler = n.startSamplerEvery(t, moveSampleInterval)
}

// checkUpgrade checks that all validators vote with the new template, and that the chain has never halted or lost anything.
// All but the unmoved validators must have a new volume.
func (n *movingNetwork) checkUpgrade(t *testing.T, unmoved ...string) {
	t.Helper()

	n.awaitRollout(t)
	n.awaitAllVotes(t)
	n.load.awaitTransfer(t)

	n.checkKeptClaims(t, n.oldUIDs, unmoved...)
	n.checkKeptBlocks(t)
	n.checkNeverHalted(t)
	if status := n.awaitHeight(t, int64(n.awaitBlocks(t, "alice", 1))).Status; status.Evidence != 0 {
		t.Errorf("there is evidence of equivocation: %+v", status.ValidatorStatuses)
	}
}

// checkNeverHalted judges by the nodes and their blocks, because the operator is down for a part of the upgrade.
func (n *movingNetwork) checkNeverHalted(t *testing.T) {
	t.Helper()

	n.sampler.checkQuorumKept(t)
	n.checkConditionUnchanged(t, v1alpha1.ConditionQuorumLost, n.beforeUpgrade)

	var pause time.Duration
	for height, block := range n.knownBlocks {
		if next, ok := n.knownBlocks[height+1]; ok && height >= uint64(n.beforeUpgrade.Status.Height) {
			pause = max(pause, time.Duration(next.Timestamp-block.Timestamp))
		}
	}
	t.Logf("the longest pause of %s was %s", n.key.Name, pause)
	if pause > haltTime {
		t.Errorf("%s has made no block for %s, want at most %s", n.key.Name, pause, haltTime)
	}
}

// checkKeptClaims checks that exactly these validators still have their earlier volume claim.
func (n *movingNetwork) checkKeptClaims(t *testing.T, before map[string]kubetypes.UID, want ...string) {
	t.Helper()

	now := n.podsAndClaims(t)
	kept := slices.DeleteFunc(n.validators(t), func(validator string) bool {
		claim := "data-" + n.podKey(validator).Name
		return now[claim] != before[claim]
	})
	if !slices.Equal(kept, want) {
		t.Errorf("in %s, %v have kept their claims, want %v", n.key.Name, kept, want)
	}
}

// checkKeptBlocks checks that each validator serves the newest keepBlocks blocks, or a shorter chain from block 1. They must
// equal those of the other validators and of earlier calls, and contain each of their acknowledged transfers once.
// It waits, because a new node fetches old blocks in the background.
func (n *movingNetwork) checkKeptBlocks(t *testing.T) {
	t.Helper()

	keep, transfers := uint64(*n.get(t).Spec.Storage.KeepBlocks), n.load.committedHeights()
	for _, validator := range n.validators(t) {
		c := n.dial(t, validator)
		var kept *keptData
		await.NoErrorWithin(t, testTimeout, validator+" of "+n.key.Name+" has its blocks and transfers", func() (err error) {
			if kept, err = readKeptData(withTimeout(t, testTimeout), c, keep, n.load.accounts); err != nil {
				return err
			}
			return kept.checkTransfers(transfers)
		})
		c.Close()

		for _, block := range kept.blocks {
			if known, ok := n.knownBlocks[block.Index]; ok && known.Hash != block.Hash {
				t.Fatalf("%s of %s has block %s at height %d, want %s", validator, n.key.Name, block.Hash, block.Index, known.Hash)
			}
			n.knownBlocks[block.Index] = block
		}
		t.Logf("%s of %s has %d blocks from %d on, and %d records in the history",
			validator, n.key.Name, len(kept.blocks), kept.blocks[0].Index, len(kept.inHistory))
	}
}

// keptData is what one node serves of the blocks within keepBlocks.
type keptData struct {
	blocks              []message.Block
	inBlocks, inHistory map[types.Hash][]uint64 // heights by record ID
}

// readKeptData reads the history first. The node prunes meanwhile, so the history then covers even the oldest of the blocks.
func readKeptData(ctx context.Context, c *client.Client, keep uint64, accounts []types.Account) (*keptData, error) {
	d := &keptData{inBlocks: map[types.Hash][]uint64{}, inHistory: map[types.Hash][]uint64{}}
	for _, account := range accounts {
		if err := d.readHistory(ctx, c, account); err != nil {
			return nil, err
		}
	}
	return d, d.readBlocks(ctx, c, keep)
}

func (d *keptData) readHistory(ctx context.Context, c *client.Client, account types.Account) error {
	for args := (client.HistoryArgs{Limit: message.MaxHistory}); ; {
		page, err := c.History(ctx, account, args)
		if err != nil {
			return err
		}
		for _, record := range page.Records {
			d.inHistory[record.ID] = append(d.inHistory[record.ID], record.Height)
		}
		if args.Cursor = page.Next; args.Cursor == "" {
			return nil
		}
	}
}

func (d *keptData) readBlocks(ctx context.Context, c *client.Client, keep uint64) error {
	status, err := c.Status(ctx)
	if err != nil {
		return err
	}

	if keepsAll := keep == 0; keepsAll {
		keep = status.Height
	}

	for start := status.Height - min(keep, status.Height); start < status.Height; {
		page, err := c.Blocks(ctx, client.BlocksArgs{Start: int64(start), Limit: message.MaxBlocks})
		if err != nil {
			return err
		}
		if len(page.Blocks) == 0 || page.Blocks[0].Index != start+1 {
			return fmt.Errorf("block %d is missing: the node has %d to %d", start+1, status.EarliestHeight, status.Height)
		}
		d.blocks, start = append(d.blocks, page.Blocks...), page.Next
	}

	for _, block := range d.blocks {
		for _, item := range block.Items {
			id := item.Record.ID()
			d.inBlocks[id] = append(d.inBlocks[id], block.Index)
		}
	}
	return nil
}

// checkTransfers takes the heights at which the transfers were acknowledged.
func (d *keptData) checkTransfers(heights map[types.Hash]uint64) error {
	for id, height := range heights {
		isPruned := height < d.blocks[0].Index && len(d.inBlocks[id]) == 0
		if isPruned {
			continue
		}

		if got := d.inBlocks[id]; !slices.Equal(got, []uint64{height}) {
			return fmt.Errorf("transfer %s is in the blocks %v, want %d", id.Short(), got, height)
		}
		if got := d.inHistory[id]; !slices.Equal(got, []uint64{height, height}) {
			return fmt.Errorf("the histories of its sender and receiver have transfer %s at %v, want both at %d", id.Short(), got, height)
		}
	}
	return nil
}
