package releasetest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/node/rpc/message"
)

// No node of this fixture has all blocks, so each is verified as far as it goes.
func TestArchivesAreSound(t *testing.T) {
	suitetest.FullOnly(t, "further uses of a release's data")

	forEachFixture(t, []string{archiveKind}, func(f *fixture) {
		var got, want verify.Report
		f.decode("reported/verify.json", &want)
		result := f.program().Run(f.Context(), "verify", networkDir, "-o", "json")
		if result.ExitCode != usage.ExitUnknown {
			f.Fatalf("want the exit code of a partial result: %v", result)
		}
		f.must(json.Unmarshal([]byte(result.Stdout), &got))

		byBlocks := func(a, b verify.Chain) int {
			return cmp.Or(cmp.Compare(b.Height, a.Height), cmp.Compare(a.From, b.From))
		}
		slices.SortFunc(want.Chains, byBlocks)

		hasSameBlocks := func(a, b verify.Chain) bool { return a.From == b.From && a.HeadHash == b.HeadHash }
		if !got.Sound || len(got.Chains) != 3 || !slices.EqualFunc(got.Chains, want.Chains, hasSameBlocks) {
			f.Errorf("posnet verify reports %+v, and the release %+v", got.Chains, want.Chains)
		}
	})
}

func TestArchivesKeepTheirBlocks(t *testing.T) {
	suitetest.FullOnly(t, "further uses of a release's data")

	forEachFixture(t, []string{archiveKind}, func(f *fixture) {
		api, _ := f.up("-f", "network.yaml")
		alice, early, late := api.Address(0), api.Address(1), api.Address(2) // as in writers/archive.sh

		f.dial(late, f.status.Height)
		f.checkReports("late", "--url", late)

		f.dial(alice, f.status.Height)
		f.posnet("send", "--url", alice, "--from", "dev0", "--to", "dev1", "1")
		f.dial(late, f.status.Height+1)
		f.checkOldestBlock("late", late)

		f.awaitStranded(early)
		f.checkOldestBlock("early", early)
		f.checkReports("early", "--url", early)
		f.posnet("proof", "--check", "proof.json", "--network", f.status.NetworkID.String())
	})
}

// checkOldestBlock checks that an archive still serves the oldest block that it had with the release.
func (f *fixture) checkOldestBlock(archive, address string) {
	var reported message.Status
	f.decode("reported/status-"+archive+".json", &reported)

	c, err := client.Dial(f.Context(), address, client.Options{})
	f.must(err)
	defer c.Close()

	if _, err := c.Block(f.Context(), int64(reported.EarliestHeight), client.BlockArgs{}); err != nil {
		f.Errorf("%s has lost block %d: %v", archive, reported.EarliestHeight, err)
	}
}

// awaitStranded waits until an archive has learned that its peers lack its next block. Any other node would then
// delete its blocks for a state sync.
func (f *fixture) awaitStranded(address string) {
	await.NoError(f, "the archive is stranded", func() error {
		c, err := client.Dial(f.Context(), address, client.Options{})
		if err != nil {
			return err
		}
		defer c.Close()

		s, err := c.Status(f.Context())
		if err == nil && !s.Archive.IsStranded() {
			return fmt.Errorf("it has the blocks %d to %d", s.EarliestHeight, s.Height)
		}
		return err
	})
}
