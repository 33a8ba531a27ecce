package releasetest

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/rpc/message"
)

// As in writers/seeded.sh.
const (
	storedSeed       = 7
	timeAhead        = 360 * time.Hour
	timeAheadOfFirst = 336 * time.Hour // in the checkpoint "first"
)

func TestStoredSeedTimeAndRegions(t *testing.T) {
	forEachFixture(t, []string{seededKind}, func(f *fixture) {
		if seed, isSeeded := f.genesis.CreationSeed(); !isSeeded || seed != storedSeed {
			f.Errorf("the genesis has the seed %d (%t), want %d", seed, isSeeded, storedSeed)
		}

		f.checkRegions(f.checkTime(f.startAlone("false"), f.status, timeAhead))
	})
}

func TestStoredCheckpointRestoresItsTime(t *testing.T) {
	forEachFixture(t, []string{seededKind}, func(f *fixture) {
		dir, err := state.Open(f.path(".posnet"), "stored")
		f.must(err)
		defer dir.Close()

		_, err = checkpoint.Offline(dir, admin.CommandLines{}).Revert(f.Context(), "first")
		f.must(err)

		var first message.Status
		f.decode("reported/status-first.json", &first)
		f.checkTime(f.startAlone("false"), first, timeAheadOfFirst)
	})
}

func TestSeededNetworkRepeatsItsDraws(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{seededKind}, func(f *fixture) {
		var first message.Status
		f.decode("reported/status-first.json", &first)
		var reported message.Blocks
		f.decode("reported/blocks.json", &reported)

		f.checkStoredChain()
		f.checkFails("the seed 7", "up", "-f", "network.yaml", "--seed", "8")

		api, stop := f.up("-f", "network.yaml", "--seed", "7")
		alice := api.Address(0)
		f.checkRegions(f.checkTime(alice, f.status, timeAhead))

		f.posnet("revert", "first")
		f.checkRegions(f.checkTime(alice, first, timeAheadOfFirst))

		f.posnet("mine", "16")
		mined, err := f.dial(alice, first.Height+16).Blocks(f.Context(), client.BlocksArgs{})
		f.must(err)
		if got, want := winners(mined), winners(reported); !slices.Equal(got, want) {
			f.Errorf("the winners are %v, and the release drew %v", got, want)
		}

		stop()
		f.verify()
	})
}

// checkTime checks that a node is at a block that the release has reported, and how far its time is ahead. It returns its status.
func (f *fixture) checkTime(address string, want message.Status, ahead time.Duration) message.Status {
	f.Helper()

	got, err := f.dial(address, want.Height).Status(f.Context())
	f.must(err)

	if got.HeadHash != want.HeadHash || got.Advanced() != ahead {
		f.Errorf("the node is at block %d and %v ahead, want block %d and %v", got.Height, got.Advanced(), want.Height, ahead)
	}

	return got
}

func (f *fixture) checkRegions(alice message.Status) {
	f.Helper()

	if alice.Regions == nil || *alice.Regions != *f.status.Regions {
		f.Errorf("the regions are %+v, and the release reported %+v", alice.Regions, f.status.Regions)
	}
}

func winners(page message.Blocks) (names []string) {
	for _, block := range page.Blocks {
		names = append(names, block.Name)
	}
	return names
}
