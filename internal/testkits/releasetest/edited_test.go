package releasetest

import (
	"fmt"
	"maps"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestEditedNetworkKeepsItsChain(t *testing.T) {
	suitetest.FullOnly(t, "further uses of a release's data")

	forEachFixture(t, []string{editedKind}, func(f *fixture) {
		f.checkStoredChain()

		address := f.startAlone("false")
		f.dial(address, f.status.Height)
		f.checkReports("node", "--url", address)
	})
}

// The manifest applies again after a restart. The chain gets there only if carol runs, whom the manifest lacks.
func TestEditedNetworkReturnsToItsManifest(t *testing.T) {
	suitetest.FullOnly(t, "further uses of a release's data")

	forEachFixture(t, []string{editedKind}, func(f *fixture) {
		api, _ := f.up("-f", "network.yaml")
		c := f.dial(api.Address(0), f.status.Height)
		f.checkSameNetwork(c)

		await.NoError(f, "the stakes are those of the manifest", func() error {
			set, err := c.Validators(f.Context(), 0)

			stakes := map[string]uint64{}
			for _, v := range set.Validators {
				stakes[v.Name] = v.Stake
			}
			if err == nil && !maps.Equal(stakes, map[string]uint64{"alice": 50, "bob": 30}) {
				return fmt.Errorf("they are %v", stakes)
			}
			return err
		})
		f.posnet("send", "--url", api.Address(0), "--from", "dev0", "--to", "dev1", "1")
	})
}

func TestBuiltinNetworkKeepsItsEditedGenesis(t *testing.T) {
	suitetest.FullOnly(t, "further uses of a release's data")

	forEachFixture(t, []string{editedKind}, func(f *fixture) {
		var reported message.Status
		f.decode("reported/status-dev.json", &reported)

		api, _ := f.up()
		s, err := f.dial(api.Address(0), reported.Height).Status(f.Context())
		f.must(err)
		if s.NetworkID != reported.NetworkID || s.Params.BlockReward != 10 {
			f.Errorf("the network is %s with the reward %d, want %s with 10", s.NetworkID, s.Params.BlockReward, reported.NetworkID)
		}
		if s.KeepBlocks != 0 { // up to 0.8.0, the directory has the default of its time
			f.Errorf("the network keeps only %d blocks", s.KeepBlocks)
		}

		f.checkReports("dev", "--url", api.Address(0))
		f.posnet("send", "--url", api.Address(0), "--from", "dev0", "--to", "dev1", "1")
	})
}
