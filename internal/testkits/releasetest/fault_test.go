package releasetest

import (
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
)

// As in writers/fault.sh.
var faultValidators = []string{"alice", "bob", "carol"}

var faultEnd = regexp.MustCompile(`"until":"[^"]+"`)

func faultFile(validator string) string { return path.Join(networkDir, validator, "faults.json") }

// setFaultEnd makes a test independent of the date: a stored fault ends within a day. It edits the text, so that all
// other bytes remain those of the release.
func (f *fixture) setFaultEnd(fromNow time.Duration) {
	end := fmt.Appendf(nil, `"until":%q`, time.Now().Add(fromNow).UTC().Format(time.RFC3339))

	for _, validator := range faultValidators {
		text := f.read(faultFile(validator))
		if !faultEnd.Match(text) {
			f.Fatalf("the faults of %s have no end: %s", validator, text)
		}

		f.must(os.WriteFile(f.path(faultFile(validator)), faultEnd.ReplaceAll(text, end), 0o600))
	}
}

// The faults of posnet up end with its process, even if a crash has left their files.
func TestUpEndsStoredFaults(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{faultKind}, func(f *fixture) {
		f.setFaultEnd(time.Hour)
		f.checkStoredChain()

		api, _ := f.up("-f", "network.yaml")
		for i, validator := range faultValidators {
			f.awaitHealed(api.Address(i))

			if _, err := os.Stat(f.path(faultFile(validator))); !os.IsNotExist(err) {
				f.Errorf("the fault file of %s was not deleted: %v", validator, err)
			}
		}

		carol := api.Address(2)
		f.checkReports("restarted")
		f.checkReports("node", "--url", carol)
		f.posnet("send", "--url", carol, "--from", "dev0", "--to", "dev1", "1")
	})
}

// An upgraded node can find the fault file of an older posnet up or operator.
func TestNodesFollowStoredFaults(t *testing.T) {
	suitetest.FullOnly(t, "further uses of a release's data")

	forEachFixture(t, []string{faultKind}, func(f *fixture) {
		f.setFaultEnd(time.Hour)

		start := f.connect(faultValidators...)
		addresses := map[string]string{}
		for _, validator := range faultValidators {
			addresses[validator] = start(validator)
			f.checkFaultsAsReported(validator, addresses[validator])
		}

		f.dial(addresses["alice"], f.status.Height)
		f.posnet("send", "--url", addresses["alice"], "--from", "dev0", "--to", "dev1", "1")
		if s := f.statusAt(addresses["carol"]); s.Height >= f.status.Height || s.Peers > 0 {
			f.Errorf("carol has height %d and %d peers despite the partition", s.Height, s.Peers)
		}

		for _, validator := range faultValidators {
			f.must(os.Remove(f.path(faultFile(validator))))
		}
		f.awaitHealed(addresses["carol"])
		f.dial(addresses["carol"], f.status.Height+1)
	})
}

func TestNodesIgnoreExpiredFaults(t *testing.T) {
	suitetest.FullOnly(t, "further uses of a release's data")

	forEachFixture(t, []string{faultKind}, func(f *fixture) {
		f.setFaultEnd(-time.Hour)

		start := f.connect(faultValidators...)
		start("alice")
		start("bob")
		f.awaitHealed(start("carol"))
	})
}

// statusAt does not wait until the node is ready, which a partition prevents.
func (f *fixture) statusAt(address string) message.Status {
	c, err := client.Dial(f.Context(), address, client.Options{})
	f.must(err)
	defer c.Close()

	s, err := c.Status(f.Context())
	f.must(err)

	return s
}

func (f *fixture) checkFaultsAsReported(validator, address string) {
	var reported message.Status
	f.decode("reported/status-"+validator+".json", &reported)

	want := describeFaults(reported.Faults)
	got := describeFaults(f.statusAt(address).Faults)
	if len(want) == 0 || !slices.Equal(got, want) {
		f.Errorf("%s has the faults %q, and the release reported %q", validator, got, want)
	}
}

// describeFaults omits the counters and the remaining time, which differ in each run.
func describeFaults(s *message.FaultStatus) (lines []string) {
	if s == nil {
		return nil
	}

	for _, active := range s.Active {
		lines = append(lines, active.Fault)
	}
	for _, link := range s.Links {
		lines = append(lines, fmt.Sprintf("%s: disconnected %v, delay %v", link.Validator, link.Disconnected, link.Delay))
	}

	return lines
}

// awaitHealed waits until a node has no faults, and has the block that carol missed during the partition.
func (f *fixture) awaitHealed(address string) {
	c := f.dial(address, f.status.Height)
	f.checkSameNetwork(c)

	block, err := c.Block(f.Context(), int64(f.status.Height), client.BlockArgs{})
	f.must(err)
	if block.Hash != f.status.HeadHash {
		f.Errorf("block %d has the hash %s, want %s", block.Index, block.Hash, f.status.HeadHash)
	}

	await.NoError(f, "the faults have ended", func() error {
		s, err := c.Status(f.Context())
		if err == nil && s.Faults != nil {
			return fmt.Errorf("%s has the faults %v", s.Name, s.Faults)
		}
		return err
	})
}
