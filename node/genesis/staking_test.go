package genesis

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/types"
)

func version2Example(t testing.TB) *Genesis {
	g := example(t)
	g.ProtocolVersion = 2
	g.Params.Guests = false
	g.Params.MaxDataBytes = types.MaxDataBytes
	g.Params.Staking = DefaultStaking()
	g.Validators[0].CommissionPercent = 100

	return g
}

func TestVersion2RoundTrip(t *testing.T) {
	g := version2Example(t)
	if got, err := Parse(g.Encode()); err != nil || !reflect.DeepEqual(got, g) {
		t.Errorf("decoded as %+v, %v", got, err)
	}
}

func TestUnusedFeaturesChangeNeitherVersionNorID(t *testing.T) {
	if name := regexp.MustCompile(`maxDataBytes|staking|commission`).Find(example(t).Encode()); name != nil {
		t.Errorf("a genesis of version 1 has the field %s", name)
	}

	for params, want := range map[Params]uint32{{Guests: true}: 1, {MaxDataBytes: 1}: 2, {Staking: DefaultStaking()}: 2} {
		if got := params.LowestVersion(); got != want {
			t.Errorf("%+v needs version %d, want %d", params, got, want)
		}
	}
}

func TestInvalidVersion2(t *testing.T) {
	for want, change := range map[string]func(*Genesis){
		"protocolVersion is 1: it must be 2": func(g *Genesis) { g.ProtocolVersion = 0 },
		"maxDataBytes is 4097":               func(g *Genesis) { g.Params.MaxDataBytes++ },
		"staking and guests":                 func(g *Genesis) { g.Params.Guests = true },
		"at least epochBlocks":               func(g *Genesis) { g.Params.Staking.UnbondingBlocks = 19 },
		"epochBlocks is 0":                   func(g *Genesis) { g.Params.Staking.EpochBlocks = 0 },
		"doubleSign.slashPercent is 101":     func(g *Genesis) { g.Params.Staking.DoubleSign.SlashPercent = 101 },
		"commissionPercent is 101":           func(g *Genesis) { g.Validators[0].CommissionPercent++ },
		"0 without staking":                  func(g *Genesis) { g.Params.Staking = Staking{} },
		"stakes and balances add up":         func(g *Genesis) { g.Accounts[0].Balance = types.MaxAmount - 7 },
	} {
		g := version2Example(t)
		change(g)

		if _, err := Parse(g.Encode()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}

// In a manifest, "staking: {}" means the defaults. In a genesis file it must not silently mean no staking.
func TestEmptyStakingIsRejected(t *testing.T) {
	file := strings.Replace(string(example(t).Encode()), `"params": {`, `"params": {"staking": {},`, 1)
	if _, err := Parse([]byte(file)); err == nil || !strings.Contains(err.Error(), "staking is empty") {
		t.Errorf("error %v", err)
	}
}
