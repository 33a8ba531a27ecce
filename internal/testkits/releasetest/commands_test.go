package releasetest

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/verify"
)

// TestUpgrade follows docs/upgrading.md with the files of each release.
func TestUpgrade(t *testing.T) {
	needsProgram(t)

	forEachRelease(t, func(f *fixture) {
		id := f.status.NetworkID.String()

		for _, name := range []string{".DS_Store", "genesis.json~", "alice/Thumbs.db", "alice/data/.DS_Store"} {
			f.must(os.WriteFile(f.path(networkDir, name), nil, 0o600))
		}
		f.checkStoredChain()
		f.posnet("proof", "--check", "proof.json", "--network", id)

		api, stop := f.up("-f", "network.yaml")
		for i := range 2 {
			c := f.dial(api.Address(i), f.status.Height)
			f.checkBlocks(c)
			f.checkBalances(c)
		}

		url := "--url=" + api.Address(0)
		f.posnet("proof", url, f.blocks.Blocks[0].Items[0].ID().String(), "--network", id)
		if f.release == First { // it has neither snapshots nor a key store
			f.must(os.WriteFile(f.path("snapshot.yaml"), f.posnet("snapshot", "save", "saved", url), 0o600))
			f.importKey()
		} else if runtime.GOOS == "darwin" {
			f.must(os.Mkdir(f.path("Library"), 0o700))
			f.must(os.Rename(f.path("config"), f.path("Library", "Application Support")))
		}

		f.posnet("mint", url, "mine", "5")
		f.posnet("send", url, "--from", "mine", "--to", f.balances[1].Account.String(), "1", "--network", id)
		stop()

		f.checkNewValidator()
		f.checkRestore()
	})
}

func (f *fixture) importKey() {
	cmd := f.program().Command(f.Context(), "key", "import", "mine")
	cmd.Stdin = strings.NewReader(strings.Repeat("07", 32))
	f.must(cmd.Run())
}

func (f *fixture) verify() (r verify.Report) {
	f.must(json.Unmarshal(f.posnet("verify", networkDir, "--network", f.status.NetworkID.String(), "-o", "json"), &r))
	if !r.Sound || !r.Complete {
		f.Fatalf("posnet verify reports %+v", r)
	}

	return r
}

func (f *fixture) checkStoredChain() {
	var reported verify.Report
	f.decode("reported/verify.json", &reported)
	want := reported.Chains[0]

	before := f.hashFiles()
	got := f.verify().Chains[0]
	if got.HeadHash != want.HeadHash || !reflect.DeepEqual(got.State, want.State) || !maps.Equal(got.Records, want.Records) {
		f.Errorf("posnet verify reports %+v, and the release %+v", got, want)
	}
	if !maps.Equal(before, f.hashFiles()) {
		f.Error("posnet verify changed files")
	}
}

func (f *fixture) checkBlocks(c *client.Client) {
	for _, want := range f.blocks.Blocks {
		got, err := c.Block(f.Context(), int64(want.Index), client.BlockArgs{IDs: true, Certified: true})
		f.must(err)

		got.Certificate = want.Certificate // each node stores the first quorum that it receives
		if !reflect.DeepEqual(got, want) {
			f.Errorf("block %d is %+v, want %+v", want.Index, got, want)
		}
	}
}

func (f *fixture) checkBalances(c *client.Client) {
	for _, want := range f.balances {
		got, err := c.Balance(f.Context(), want.Account)
		if err != nil || got.Balance != want.Balance || got.Nonce != want.Nonce {
			f.Errorf("got %+v, want %+v: %v", got, want, err)
		}
	}
}

// checkNewValidator adds a validator, which needs the authority's key and block sync of the whole chain.
func (f *fixture) checkNewValidator() {
	f.replace("network.yaml", "  builder:", "    - {name: carol, stake: 5}\n  builder:")

	api, stop := f.up("-f", "network.yaml")
	carol := f.dial(api.Address(2), f.status.Height+2)
	f.checkBlocks(carol)

	await.NoError(f, "carol is a validator", func() error {
		set, err := carol.Validators(f.Context(), 0)
		if err == nil && len(set.Validators) != 3 {
			return fmt.Errorf("the validators are %+v", set.Validators)
		}
		return err
	})

	before := f.balances[0]
	after, err := carol.Balance(f.Context(), before.Account)
	if err != nil || after.Balance != before.Balance+5-1 || after.Nonce != before.Nonce+1 {
		f.Errorf("a mint and a transfer changed %+v to %+v: %v", before, after, err)
	}
	stop()

	if chains := f.verify().Chains; len(chains) != 3 {
		f.Errorf("%d chains were verified, want 3", len(chains))
	}
}

func (f *fixture) checkRestore() {
	const manifest = `
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: restored}
spec:
  validators: [{name: dave, stake: 1}]
  builder: {when: "pool.size >= 1"}
  ledger: {openAccounts: true, snapshot: saved}
`
	f.must(os.WriteFile(f.path("restored.yaml"), []byte(manifest), 0o600))

	api, _ := f.up("-f", "restored.yaml", "-f", "snapshot.yaml")
	f.checkBalances(f.dial(api.Address(0), 0))
	f.posnet("send", "--url", api.Address(0), "--from", "mine", "--to", f.balances[1].Account.String(), "1")
}
