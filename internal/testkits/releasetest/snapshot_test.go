package releasetest

import (
	"bytes"
	"fmt"
	"os"
	"testing"

	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestSnapshotWithStakingIsRestored(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{stakingKind}, func(f *fixture) {
		var liquid, restored message.Balance
		f.decode("reported/node/balance-dev0.json", &liquid)
		f.decode("reported/restored/balance-dev0.json", &restored)
		if restored.Balance <= liquid.Balance {
			f.Fatalf("the snapshot returns no delegated tokens: %+v became %+v", liquid, restored)
		}

		f.replace("restored.yaml", "  builder:", "  staking: {}\n  builder:")
		api, _ := f.up("-f", "restored.yaml", "-f", "snapshot.yaml")
		s, err := f.dial(api.Address(0), 0).Status(f.Context())
		f.must(err)
		if s.ProtocolVersion != 3 || s.NetworkID == f.status.NetworkID {
			f.Errorf("the network has version %d and id %s, want version 3 and a new id", s.ProtocolVersion, s.NetworkID)
		}
		f.checkReports("restored", "--url", api.Address(0))

		f.posnet("send", "--url", api.Address(0), "--from", "dev0", "--to", "dev1", fmt.Sprint(restored.Balance))
	})
}

func TestSnapshotIsSavedAsByTheRelease(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{stakingKind}, func(f *fixture) {
		address := f.startAlone("false")
		f.dial(address, f.status.Height)

		saved := f.posnet("snapshot", "save", "saved", "--url", address)
		f.must(os.WriteFile(f.path("again.yaml"), saved, 0o600))

		want := f.loadSnapshot("snapshot.yaml")
		want.Time = want.Time.RoundUp() // up to 0.8.0, it has nanoseconds
		if got := f.loadSnapshot("again.yaml").Encode(); !bytes.Equal(got, want.Encode()) {
			f.Errorf("the snapshot is\n%s\nwant\n%s", got, want.Encode())
		}
	})
}

func (f *fixture) loadSnapshot(file string) *genesis.Snapshot {
	objects, err := manifest.LoadObjects([]string{f.path("restored.yaml"), f.path(file)})
	f.must(err)

	return objects.Snapshots["saved"]
}

func TestTamperedSnapshotIsRejected(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{stakingKind}, func(f *fixture) {
		f.replace("snapshot.yaml", `"balance":`, `"balance":1`)

		f.checkFails("checksum", "up", "-f", "restored.yaml", "-f", "snapshot.yaml",
			"--api-port", "0", "--p2p-port", "0", "--metrics-port", "0", "--", "true")
	})
}
