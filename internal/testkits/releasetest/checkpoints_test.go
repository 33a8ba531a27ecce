package releasetest

import (
	"reflect"
	"testing"

	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/config/revertfile"
	"github.com/posnet/posnet/node/rpc/message"
)

// As in writers/checkpoints.sh.
const (
	storedReverts    = 1
	raisedKeepBlocks = 5000
)

// The release has abandoned the blocks of the second checkpoint, so a node can have them only from there.
func TestStoppedNetworkReverts(t *testing.T) {
	forEachFixture(t, []string{checkpointsKind}, func(f *fixture) {
		dir, err := state.Open(f.path(".posnet"), "stored")
		f.must(err)
		defer dir.Close()
		checkpoints := checkpoint.Offline(dir, admin.CommandLines{})

		_, err = checkpoints.Revert(f.Context(), "second")
		f.must(err)
		if got, err := revertfile.Read(dir.Path()); got != storedReverts+1 {
			f.Errorf("there were %d reverts, want %d: %v", got, storedReverts+1, err)
		}

		var reported admin.CheckpointList
		f.decode("reported/offline/checkpoints.json", &reported)
		listed, err := checkpoints.List(f.Context())
		f.must(err)
		if len(listed.Checkpoints) != 2 || !reflect.DeepEqual(listed, reported) {
			f.Errorf("the checkpoints are %+v, and the release reported %+v", listed, reported)
		}

		f.checkHead("second", f.startAlone("false"))
	})
}

func TestRunningNetworkReverts(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{checkpointsKind}, func(f *fixture) {
		f.checkStoredChain()

		api, stop := f.up("-f", "network.yaml")
		alice, bob := api.Address(0), api.Address(1)
		f.checkContinues("node", storedReverts, alice, bob)

		f.posnet("revert", "second")
		f.checkContinues("second", storedReverts+1, alice, bob)

		f.posnet("revert", "first")
		f.checkContinues("first", storedReverts+2, alice, bob)

		f.checkReports("offline")
		stop()
		f.verify()
	})
}

// checkContinues compares the network with a group of reports, and then adds a block, which needs both validators.
func (f *fixture) checkContinues(group string, reverts uint32, alice, bob string) {
	for address, keepBlocks := range map[string]uint64{alice: raisedKeepBlocks, bob: 0} {
		if s := f.checkHead(group, address); s.Reverts != reverts || s.KeepBlocks != keepBlocks {
			f.Errorf("%s: %s has %d reverts and keepBlocks %d, want %d and %d", group, s.Name, s.Reverts, s.KeepBlocks, reverts, keepBlocks)
		}
	}

	f.checkReports(group, "--url", alice)
	f.posnet("send", "--url", alice, "--from", "dev0", "--to", "dev1", "1")
}

// checkHead checks that a node is at the block of a group of reports, and returns its status.
func (f *fixture) checkHead(group, address string) message.Status {
	var want message.Status
	f.decode("reported/status-"+group+".json", &want)

	got, err := f.dial(address, want.Height).Status(f.Context())
	f.must(err)
	if got.HeadHash != want.HeadHash {
		f.Errorf("%s: %s is at block %d (%s), want %d (%s)", group, got.Name, got.Height, got.HeadHash, want.Height, want.HeadHash)
	}

	return got
}

// Both settings of the manifest keep fewer blocks than the network does. Only the retention file shows that the user has
// edited one, which must apply, and not the other one.
func TestStoredRetentionIsUsed(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{checkpointsKind}, func(f *fixture) {
		f.replace("network.yaml", ", storage: {archive: true}", "")

		api, _ := f.up("-f", "network.yaml")
		for i := range 2 {
			if s := f.checkHead("node", api.Address(i)); s.KeepBlocks != raisedKeepBlocks {
				f.Errorf("%s has keepBlocks %d, want %d", s.Name, s.KeepBlocks, raisedKeepBlocks)
			}
		}
	})
}
