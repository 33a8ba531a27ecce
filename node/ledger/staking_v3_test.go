package ledger_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

func version3Chain(height uint64) *testchain.Chain {
	c := testchain.New(testchain.StakingGenesisOf(3))
	c.AddUntil(height)
	return c
}

func TestInvalidExcuses(t *testing.T) {
	current := version3Chain(2)
	stranger := current.Signers()
	stranger.Excused = []types.PublicKey{testchain.Key("anna").Public()}

	for _, test := range []struct {
		chain  *testchain.Chain
		record *types.Record
		want   string
	}{
		{stakingChain(2), stakingChain(2).Excusing("dave"), "it needs protocol version 3"},
		{current, stranger.Finalize(), "not a validator of height 2"},
		{current, current.Excusing("alice", "bob"), "not more than two thirds"},
	} {
		next := test.chain.Next
		records := []types.VerifiedRecord{types.AssumeRecordVerified(test.record)}
		_, err := next.Apply(next.Header(0), records, lottery.Output{})
		if err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("got %v, want %q", err, test.want)
		}
	}
}

func TestExcuseCountsForDowntimeButConfirmsNothing(t *testing.T) {
	c := version3Chain(1)
	c.Add(c.Delegate("anna", "alice", 1000))
	for range 10 {
		c.Add(c.Excusing("alice"))
	}

	alice := validator(c, "alice")
	awaited := c.State.Staking().Awaited()
	if alice.Signed != 4 || alice.Weight != 3000 || !slices.Equal(awaited, []types.PublicKey{alice.Key}) {
		t.Errorf("alice is %+v, and %v are awaited", alice, awaited)
	}

	c.AddWithOptions(testchain.BlockOptions{Round: 1})
	if alice := validator(c, "alice"); alice.Weight < 4000 {
		t.Errorf("after her signature in a block that does not count, alice is %+v", alice)
	}
}

// alice stops, and then gets a delegation that would leave the others without a quorum.
func TestDelegationToAStoppedValidatorKeepsTheQuorum(t *testing.T) {
	for version, want := range map[uint32]bool{2: false, 3: true} {
		c := testchain.New(testchain.StakingGenesisOf(version))
		c.AddUntil(3)
		c.Add(c.Delegate("anna", "alice", 1000)) // its signers still include her
		c.Add(c.Signers("alice"))

		set := c.State.Validators(6)
		alice, _ := set.ByKey(testchain.Key("alice").Public())
		if set.IsQuorum(set.Total()-alice.Stake) != want {
			t.Errorf("version %d: alice has %d of %d", version, alice.Stake, set.Total())
		}
		if version == 2 {
			continue
		}

		for range 12 {
			c.Add(c.Signers("alice"))
		}
		if v := validator(c, "alice"); v.Status != staking.Jailed || v.Pending != 0 || c.State.NeedsBlocks() {
			t.Errorf("the jail has not ended the wait: %+v", v)
		}
	}
}

func TestIdleChainContinuesUntilANewValidatorHasItsWeight(t *testing.T) {
	c := version3Chain(1)
	c.Add(c.Stake("erin", 50_000))
	for c.State.NeedsBlocks() && c.State.Height() < 20 {
		c.Add()
	}

	erin, _ := c.Next.Validators.ByKey(testchain.Key("erin").Public())
	if erin.Stake != 50_000 || c.State.Height() != 7 {
		t.Errorf("after block %d, erin votes with %d", c.State.Height(), erin.Stake)
	}
}

func TestEntriesOfOneVersionDoNotLoadInTheOther(t *testing.T) {
	chains := []*testchain.Chain{testchain.StakingChainOf(2), testchain.StakingChainOf(3)}

	for i, c := range chains {
		for _, e := range chains[1-i].State.Entries() {
			if e.Key[0] != staking.KeyPrefix || !strings.ContainsRune("veb", rune(e.Key[1])) {
				continue
			}

			stored := disk{}.apply(c.State.Entries()).apply([]ledger.Change{e})
			if _, err := ledger.Load(c.Genesis, stored.iterate); err == nil {
				t.Errorf("version %d loads %x", c.Genesis.Version(), e.Key)
			}
		}
	}
}
