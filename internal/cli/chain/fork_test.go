package chain

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestForkError(t *testing.T) {
	ours, theirs := types.Hash{1}, types.Hash{2}
	validators := []message.Validator{
		{Name: "alice", EffectiveStake: 20}, {Name: "bob", EffectiveStake: 20},
		{Name: "carol", EffectiveStake: 20}, {Name: "dave", EffectiveStake: 40},
	}

	// alice has the longest chain.
	for name, tt := range map[string]struct {
		same, other, exited string
		isFork              bool
		wiped               string
	}{
		"all agree":                    {same: "bob carol"},
		"only alice responds":          {},
		"one differs":                  {same: "bob", other: "carol", isFork: true, wiped: "carol"},
		"the quorum needs that one":    {same: "bob carol", other: "dave", isFork: true},
		"one against one":              {other: "bob", isFork: true},
		"two against two":              {same: "bob", other: "carol dave", isFork: true},
		"the longest chain is alone":   {other: "bob carol", isFork: true, wiped: "alice"},
		"one keeps exiting":            {same: "bob", exited: "carol", isFork: true, wiped: "carol"},
		"it runs between two exits":    {same: "bob", other: "carol", exited: "carol", isFork: true, wiped: "carol"},
		"two exit, and alice is alone": {exited: "bob carol", isFork: true},
		"it has recovered":             {same: "bob carol", exited: "carol"},
		"it has recovered, and leads":  {same: "bob", exited: "alice"},
	} {
		c := comparison{longest: "alice", validators: validators, exited: strings.Fields(tt.exited)}
		for _, node := range strings.Fields(tt.same) {
			c.add(message.Status{Name: node, Height: 3, HeadHash: ours}, "alice", ours)
		}
		for _, node := range strings.Fields(tt.other) {
			c.add(message.Status{Name: node, Height: 3, HeadHash: theirs}, "alice", ours)
		}

		var wiped string
		err := c.forkError(func(args ...string) string {
			if args[0] == "fault" {
				wiped = args[2]
			}
			return ""
		})
		if (err != nil) != tt.isFork || wiped != tt.wiped {
			t.Errorf("%s: advises to wipe %q, want %q; the error is %v", name, wiped, tt.wiped, err)
		}
	}
}

func TestOnlyNodesOfOneHistoryAreComparable(t *testing.T) {
	longest := message.Status{Height: 9, EarliestHeight: 4, NetworkID: types.Hash{1}, Reverts: 1}

	for name, tt := range map[string]struct {
		change func(*message.Status)
		want   bool
	}{
		"behind":             {func(s *message.Status) { s.Height = 4 }, true},
		"at a pruned height": {func(s *message.Status) { s.Height = 3 }, false},
		"without blocks":     {func(s *message.Status) { s.Height = 0 }, false},
		"already reverted":   {func(s *message.Status) { s.Reverts = 2 }, false},
		"already reset":      {func(s *message.Status) { s.NetworkID = types.Hash{2} }, false},
	} {
		node := longest
		tt.change(&node)

		if got := areComparable(node, longest); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
