package topology_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
)

func genesisWith(t *testing.T, fields string) (*genesis.Genesis, *v1alpha1.PosNetworkSpec) {
	t.Helper()

	const header = "apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: net}\n"
	n, err := manifest.Read("test", strings.NewReader(header+"spec: {validators: [{name: a, stake: 1}], "+fields+"}"))
	if err != nil {
		t.Fatal(err)
	}

	planned, err := topology.New(input(&n.Spec))
	if err != nil {
		t.Fatal(err)
	}
	return planned.Genesis, &n.Spec
}

func TestVersionOfNewGenesis(t *testing.T) {
	zeros := genesis.DefaultStaking()
	zeros.MaxDelegationPercent = 0
	zeros.DoubleSign.SlashPercent = 0
	zeros.Downtime.MinSignedPercent = 0

	for fields, want := range map[string]struct {
		version uint32
		staking genesis.Staking
	}{
		"ledger: {maxDataBytes: 0}":       {version: 1},
		"ledger: {maxDataBytes: 1}":       {version: 2},
		"staking: {}":                     {3, genesis.DefaultStaking()},
		"staking: {}, protocolVersion: 2": {2, genesis.DefaultStaking()},
		"protocolVersion: 3":              {version: 3},
		"staking: {maxDelegationPercent: 0, doubleSign: {slashPercent: 0}, downtime: {minSignedPercent: 0}}": {3, zeros},
	} {
		if g, _ := genesisWith(t, fields); g.Version() != want.version || g.Params.Staking != want.staking {
			t.Errorf("%s: version %d with %+v", fields, g.Version(), g.Params.Staking)
		}
	}
}

func TestDataAndStakingAreImmutable(t *testing.T) {
	g, _ := genesisWith(t, "staking: {}")

	for fields, want := range map[string]string{
		"staking: {epochBlocks: 20}":             "",
		"":                                       "spec.staking was set and is now absent",
		"staking: {}, protocolVersion: 3":        "",
		"staking: {}, protocolVersion: 2":        "spec.protocolVersion was 3 and is now 2",
		"staking: {downtime: {jailBlocks: 1}}":   "spec.staking.downtime.jailBlocks was 60 and is now 1",
		"staking: {}, ledger: {maxDataBytes: 9}": "spec.ledger.maxDataBytes was 0 and is now 9",
	} {
		_, spec := genesisWith(t, fields)
		if got, err := topology.ImmutableChanges(g, g.Name, spec); got != want || err != nil {
			t.Errorf("%s: got %q and error %v, want %q", fields, got, err, want)
		}
	}
}
