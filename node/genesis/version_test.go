package genesis

import (
	"encoding/json"
	"testing"
)

func TestVersionOfFile(t *testing.T) {
	const others = `"openAccounts":false,"blockReward":1,"faucetMax":0,"guests":false,"maxGuests":0,"maxGuestBalance":0`
	const invalid = -1

	for name, c := range map[string]struct {
		named  int
		params string
		want   int
	}{
		"8bc7d42":                   {0, others + `,"faucet":true`, 0},
		"8bc7d42 without a faucet":  {0, others + `,"faucet":false`, 0},
		"by hand for 8bc7d42":       {0, `"faucet":true`, 0},
		"by hand for any release":   {0, `"blockReward":1`, 1},
		"unnamed with a limit":      {0, others + `,"faucet":true,"maxUnsignedPerSecond":5`, 1},
		"unnamed without a faucet":  {0, others + `,"faucet":false,"maxUnsignedPerSecond":0`, 1},
		"unnamed with a limit of 0": {0, others + `,"faucet":true,"maxUnsignedPerSecond":0`, invalid},
		"named without a faucet":    {1, others + `,"faucet":false`, 1},
		"named without a limit":     {1, others + `,"faucet":true`, invalid},
	} {
		t.Run(name, func(t *testing.T) {
			base := example(t)
			file, err := json.Marshal(map[string]any{
				"protocolVersion": c.named,
				"name":            base.Name,
				"time":            base.Time,
				"authority":       base.Authority,
				"validators":      base.Validators,
				"params":          json.RawMessage("{" + c.params + "}"),
			})
			if err != nil {
				t.Fatal(err)
			}

			g, err := Parse(file)
			if err != nil && c.want == invalid {
				return
			}
			if err != nil || int(g.Version()) != c.want {
				t.Fatalf("got %+v, want version %d: %v", g, c.want, err)
			}

			again, err := Parse(g.Encode())
			if err != nil || again.Version() != g.Version() || again.Network() != g.Network() {
				t.Errorf("the encoded file is another network: %v\n%s", err, g.Encode())
			}
		})
	}
}

func TestForNetwork(t *testing.T) {
	version1 := example(t)
	version1.ProtocolVersion = 0
	version1.Params = Params{BlockReward: 1}
	version1.Accounts = nil

	version0 := *version1
	version0.Params.parsedVersion0 = true

	for _, parsed := range []*Genesis{&version0, version1} {
		for want, stored := range []*Genesis{&version0, version1} {
			if got := parsed.ForNetwork(stored.Network()); int(got.Version()) != want {
				t.Errorf("version %d with data of version %d became %d", parsed.Version(), want, got.Version())
			}
		}

		if parsed.ForNetwork(example(t).Network()) != parsed {
			t.Error("the id of another network changed the genesis")
		}
	}
}

func TestByteOrderMarkKeepsVersion(t *testing.T) {
	want := example(t)
	want.ProtocolVersion = 0
	want.Params = Params{BlockReward: 1, parsedVersion0: true}
	want.Accounts = nil

	got, err := Parse(append([]byte("\ufeff"), want.Encode()...))
	if err != nil || got.Network() != want.Network() {
		t.Errorf("parsed %+v, %v", got, err)
	}
}

func TestDefaultVersion(t *testing.T) {
	for want, p := range map[uint32]Params{1: {}, 2: {MaxDataBytes: 1}, 3: {Staking: DefaultStaking()}} {
		if p.DefaultVersion() != want || p.LowestVersion() != min(want, 2) {
			t.Errorf("%+v has the default version %d and the lowest version %d", p, p.DefaultVersion(), p.LowestVersion())
		}
	}
}
