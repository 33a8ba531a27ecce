package releasetest

import (
	"bytes"
	"fmt"
	"regexp"
	"testing"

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

// The checksum covers the accounts and their block.
func TestSnapshotIsSavedAsByTheRelease(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{stakingKind}, func(f *fixture) {
		address := f.startAlone("false")
		f.dial(address, f.status.Height)

		checksum := regexp.MustCompile(`"checksum":"\w+"`)
		saved := f.posnet("snapshot", "save", "saved", "--url", address)
		if want := checksum.Find(f.read("snapshot.yaml")); want == nil || !bytes.Contains(saved, want) {
			f.Errorf("the snapshot lacks %s:\n%s", want, saved)
		}
	})
}

func TestTamperedSnapshotIsRejected(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{stakingKind}, func(f *fixture) {
		f.replace("snapshot.yaml", `"balance":`, `"balance":1`)

		f.checkFails("checksum", "up", "-f", "restored.yaml", "-f", "snapshot.yaml",
			"--api-port", "0", "--p2p-port", "0", "--metrics-port", "0", "--", "true")
	})
}
