package verify_test

import (
	"math"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestStakingIsReexecuted(t *testing.T) {
	made := testchain.StakingChain()
	r, err := tryVerifyDir(t, made, newPrunedDir(t, made, 1), nil)
	if err != nil || !r.Sound || !r.Complete {
		t.Fatal(r, err)
	}

	c := r.Chains[0]
	totals := message.StakingTotals(made.State.Staking().Totals())
	if *c.State.Staking != totals || min(totals.Burned, totals.Pending, totals.Unbonding) == 0 {
		t.Errorf("got %+v, want %+v", c.State.Staking, totals)
	}
	if c.Records["evidence"] != 1 || c.Records["signers"] != 0 {
		t.Errorf("the records are %v", c.Records)
	}

	expected := map[string]float64{}
	for _, b := range made.Blocks {
		var total uint64
		for _, p := range b.Participants {
			total += p.Weight
		}
		for _, p := range b.Participants {
			v, _ := b.Set.ByKey(p.ID)
			expected[v.Name] += float64(p.Weight) / float64(total)
		}
	}
	for _, p := range r.Fairness.Participants {
		expected[p.Name] -= p.Expected
	}
	for name, rest := range expected {
		if math.Abs(rest) > 1e-9 {
			t.Errorf("the audit does not follow the weight of %s: it differs by %g draws", name, rest)
		}
	}

	pruned := verifyPruned(t, made, 16, nil)
	if pruned.Fault != nil || !strings.Contains(strings.Join(pruned.Unverified, "\n"), "penalties") {
		t.Errorf("a pruned chain: %+v", pruned)
	}
}

func TestQuorumCannotSlashWithForgedEvidence(t *testing.T) {
	made := testchain.StakingChain()
	forged := made.DoubleSign("dave", 13)
	forged.DoubleSign.Validator = testchain.Key("bob").Public()
	made.Blocks[13].Records[1] = forged.Finalize()
	made.Blocks[13].Recertify()

	if f := verifyPruned(t, made, 1, nil).Fault; f == nil || f.Height != 14 || f.Field != "records[1]" {
		t.Errorf("the fault is %v", f)
	}
}
