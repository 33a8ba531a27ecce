package ledger_test

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

func stakingChain(height uint64) *testchain.Chain {
	c := testchain.New(testchain.StakingGenesis())
	c.AddUntil(height)
	return c
}

func validator(c *testchain.Chain, name string) staking.Validator {
	v, _ := c.State.Staking().Validator(testchain.Key(name).Public())
	return v
}

// disk has the entries of a state.
type disk map[string][]byte

func (d disk) apply(changes []ledger.Change) disk {
	for _, c := range changes {
		d[string(c.Key)] = c.Value
		if c.Value == nil {
			delete(d, string(c.Key))
		}
	}
	return d
}

func (d disk) iterate(yield func(key, value []byte) error) error {
	for key, value := range d {
		if err := yield([]byte(key), value); err != nil {
			return err
		}
	}
	return nil
}

func TestInvalidStakingBlocks(t *testing.T) {
	type block = []*types.Record

	c := stakingChain(12)
	other := testchain.StakingGenesis()
	other.Name = "other"

	signers := func(change func(*types.Record)) block {
		r := c.Signers()
		change(r)
		return block{r.Finalize()}
	}
	with := func(records ...*types.Record) block { return append(block{c.Signers()}, records...) }

	forged := c.DoubleSign("dave", 12)
	forged.DoubleSign.Validator = testchain.Key("bob").Public()
	single := c.DoubleSign("dave", 12)
	single.DoubleSign.Second = single.DoubleSign.First

	sibling := c.Blocks[11].Clone()
	sibling.Header.Time++
	sibling.Recertify()

	for _, test := range []struct {
		want    string
		records block
	}{
		{"does not start with a record of type signers", nil},
		{"only the first record", with(c.Signers())},
		{"only the first record", block{c.Transfer("anna", "ben", 1), c.Signers()}},
		{"only the first record", block{c.DoubleSign("dave", 12), c.Signers()}},
		{"it must be 12", block{stakingChain(0).Signers()}},
		{"not more than two thirds", block{c.Signers("alice", "bob")}},
		{"invalid signature", signers(func(r *types.Record) { r.Certificate.Signatures[2].Signature[0]++ })},
		{"not in ascending order", signers(func(r *types.Record) { slices.Reverse(r.Certificate.Signatures) })},
		{"not those of the parent", signers(func(r *types.Record) { r.Certificate = sibling.Certificate })},
		{"must have signed both", with(forged.Finalize())},
		{"must have signed both", with(testchain.New(other).DoubleSign("dave", 12))},
		{"two different messages", with(single.Finalize())},
		{"not a validator", with(c.DoubleSign("anna", 12))},
		{"expires", with(c.DoubleSign("dave", 4))},
		{"after this block", with(c.DoubleSign("dave", 1<<64-1))},
		{"already banned", with(c.DoubleSign("dave", 12), c.DoubleSign("dave", 11))},
		{"the sender has 1073741824", with(c.Delegate("ben", "dave", types.MaxAmount))},
		{"more can exist", with(c.Stake("erin", types.MaxAmount))},
		{"only a jailed validator", with(c.Unjail("dave"))},
	} {
		var records []types.VerifiedRecord
		for _, r := range test.records {
			records = append(records, types.AssumeRecordVerified(r))
		}

		before := disk{}.apply(c.State.Entries())
		_, err := c.Next.Apply(c.Next.Header(0), records, lottery.Output{})
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("got %v, want %q", err, test.want)
		}
		if !maps.EqualFunc(before, disk{}.apply(c.State.Entries()), bytes.Equal) {
			t.Fatalf("the state changed despite %v", err)
		}
	}
}

func TestPoolRejectsInvalidStakingRecords(t *testing.T) {
	c := stakingChain(2)
	c.Add(c.DoubleSign("dave", 2))

	for r, want := range map[*types.Record]string{
		c.Signers():                    "only the proposer",
		c.DoubleSign("bob", 2):         "only the proposer",
		c.Delegate("anna", "dave", 1):  "banned",
		c.Undelegate("anna", "ben", 1): "not a validator",
		c.Unjail("dave"):               "banned",
	} {
		if err := c.State.CheckRecord(r, testchain.GenesisTime); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", r.Type, err, want)
		}
	}
}

func TestEagerProposerGainsNothing(t *testing.T) {
	c := stakingChain(1)
	minted := c.State.Minted()
	for range 10 {
		c.AddWithOptions(testchain.BlockOptions{Round: 1}, c.Signers("dave"))
	}

	if dave := validator(c, "dave"); dave.Blocks != 0 || c.State.Minted() != minted {
		t.Errorf("%d tokens were minted, and dave is %+v", c.State.Minted()-minted, dave)
	}
}

func TestHaltJailsNoValidator(t *testing.T) {
	c := stakingChain(6)
	c.AddWithOptions(testchain.BlockOptions{Interval: 1000 * time.Hour}, c.Signers("dave"))
	for range 10 {
		c.Add((&types.Record{Type: types.Signers, Height: c.State.Height()}).Finalize())
	}

	if dave := validator(c, "dave"); dave.Status != staking.Active || dave.Signed != 3 {
		t.Errorf("dave is %+v", dave)
	}
}

// Proposers can jail a validator by omitting its signatures. By default that burns nothing, and it never
// changes a reward.
func TestOmittedSignaturesMoveNoTokens(t *testing.T) {
	g := testchain.StakingGenesis()
	g.Params.Staking = genesis.DefaultStaking()

	honest := testchain.New(g)
	censored := testchain.New(g)
	for range 101 {
		honest.Add()
		censored.Add(censored.Signers("dave"))
	}

	if dave := validator(censored, "dave"); dave.Status != staking.Jailed || dave.Slashed != 0 {
		t.Errorf("dave is %+v", dave)
	}
	for _, name := range []string{"alice", "bob", "carol"} {
		if got, want := validator(censored, name), validator(honest, name); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestValidatorSetChangesOncePerEpochOrForABan(t *testing.T) {
	c := stakingChain(9)
	c.Add(c.DoubleSign("dave", 9))
	if !c.State.NeedsBlocks() {
		t.Error("an idle chain would keep dave in the set")
	}

	c.AddUntil(16)
	if c.State.NeedsBlocks() {
		t.Error("rewards keep an idle chain busy")
	}

	var first []uint64
	for _, change := range c.ValidatorSetChanges(17) {
		first = append(first, change.Header.Height+1)
	}
	if want := []uint64{6, 10, 12, 14}; !slices.Equal(first, want) {
		t.Errorf("sets start at %v, want %v", first, want)
	}
}

// A node that restarts or state-syncs at any height executes the next block from the entries alone.
func TestStakingContinuesFromEntries(t *testing.T) {
	checkContinuesFromEntries(t, testchain.StakingChainOf(2))
	checkContinuesFromEntries(t, testchain.StakingChainOf(3))
}

func checkContinuesFromEntries(t *testing.T, made *testchain.Chain) {
	stored := disk{}.apply(testchain.New(made.Genesis).State.Entries())

	for _, b := range made.Blocks {
		h := b.Header
		s, err := ledger.Load(made.Genesis, stored.iterate)
		if err != nil || s.Digest() != h.State {
			t.Fatalf("the state before block %d differs: %v", h.Height, err)
		}

		if got, want := ownedTokens(s), s.Minted()-s.Staking().Totals().Burned; got != want {
			t.Fatalf("a snapshot before block %d has %d tokens, want %d", h.Height, got, want)
		}

		output, _ := lottery.ProofToOutput(h.Proof)
		stored.apply(execute(t, s, s.NewExecution(h.Height, h.Time, h.Winner, h.Proposer), output, b.Records...))
	}
}

func execute(
	t testing.TB, s *ledger.State, e *ledger.BlockExecution, output lottery.Output, records ...*types.Record,
) []ledger.Change {
	for _, r := range records {
		if err := e.Apply(types.AssumeRecordVerified(r)); err != nil {
			t.Fatal(err)
		}
	}

	delta, err := e.Finalize(output)
	if err != nil {
		t.Fatal(err)
	}
	return s.Commit(delta)
}

// addBlock commits a block of the first-drawn validator without cryptography. The seeds then depend only
// on the nonce of the genesis.
func addBlock(t testing.TB, s *ledger.State, records ...*types.Record) {
	draw, err := lottery.NewDraw(s.Seed(), s.Height()+1, s.Participants())
	if err != nil {
		t.Fatal(err)
	}

	e := s.NewExecution(s.Height()+1, s.NextTime(0), draw.Winner(0), draw.Winner(0))
	signers := &types.Record{Type: types.Signers, Height: s.Height()}
	execute(t, s, e, lottery.Output{}, append([]*types.Record{signers}, records...)...)
}

func TestSnapshotReturnsStakeToItsOwners(t *testing.T) {
	g := testchain.StakingGenesis()
	g.Params.BlockReward = 0
	c := testchain.New(g)
	c.Add(c.Delegate("anna", "dave", 1000))
	c.AddUntil(4)
	c.Add(c.Undelegate("anna", "dave", 200))
	c.AddUntil(8)
	c.Add(c.Undelegate("anna", "dave", 100), c.Delegate("ben", "dave", 7), c.DoubleSign("dave", 8))

	balances := map[types.Account]uint64{}
	for _, a := range c.State.AccountsWithStake() {
		balances[a.Account] = a.Balance
	}
	for name, want := range map[string]uint64{"anna": 1<<30 - 50, "ben": 1 << 30, "dave": 1900, "alice": 3000} {
		if got := balances[testchain.Account(name)]; got != want {
			t.Errorf("%s gets %d, want %d", name, got, want)
		}
	}
}

func TestLoadNeedsEveryStakingEntry(t *testing.T) {
	checkLoadNeedsEveryEntry(t, testchain.StakingChainOf(2))
	checkLoadNeedsEveryEntry(t, testchain.StakingChainOf(3))
}

func checkLoadNeedsEveryEntry(t *testing.T, made *testchain.Chain) {
	for _, e := range made.State.Entries() {
		stored := disk{}.apply(made.State.Entries())
		delete(stored, string(e.Key))

		if _, err := ledger.Load(made.Genesis, stored.iterate); err == nil && e.Key[0] != 'a' {
			t.Errorf("the state loads without %x", e.Key)
		}
	}
}

// FuzzLoadStaking sets one entry. Load must reject it, or return a usable state with exactly these entries.
func FuzzLoadStaking(f *testing.F) { fuzzLoadStaking(f, testchain.StakingChainOf(2)) }

func FuzzLoadStakingVersion3(f *testing.F) { fuzzLoadStaking(f, testchain.StakingChainOf(3)) }

func fuzzLoadStaking(f *testing.F, made *testchain.Chain) {
	entries := made.State.Entries()
	for _, e := range entries {
		if e.Key[0] == staking.KeyPrefix {
			f.Add(e.Key, e.Value)
			f.Add(e.Key, bytes.Repeat([]byte{1}, len(e.Value)))
		}
	}

	f.Fuzz(func(t *testing.T, key, value []byte) {
		stored := disk{}.apply(entries)
		stored[string(key)] = value

		s, err := ledger.Load(made.Genesis, stored.iterate)
		fuzzcheck.CheckError(t, err)
		if err != nil {
			return
		}
		if !maps.EqualFunc(stored, disk{}.apply(s.Entries()), bytes.Equal) {
			t.Fatal("the state has other entries")
		}

		if returned := ownedTokens(s); returned != s.Minted()-s.Staking().Totals().Burned {
			t.Errorf("the owners get %d of %d tokens", returned, s.Minted())
		}
	})
}
