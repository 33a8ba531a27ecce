package liveness

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

// parseNetwork reads nodes such as "a b:3 c:new:offline". The stake is 1 unless a node has another.
func parseNetwork(nodes string) (n Network) {
	states := map[string]State{"offline": Offline, "suspended": Suspended, "withholding": Withholding, "behind": Behind, "silent": Silent}

	for spec := range strings.FieldsSeq(nodes) {
		words := strings.Split(spec, ":")
		node := Node{Name: words[0], Stake: 1, IsNewcomer: slices.Contains(words, "new")}

		for _, word := range words[1:] {
			if stake, err := strconv.ParseUint(word, 10, 64); err == nil {
				node.Stake = stake
			} else if state, ok := states[word]; ok {
				node.State = state
			}
		}
		n.Nodes = append(n.Nodes, node)
	}
	return n
}

// haltSays reports whether the message of a halt contains a text. The empty text stands for no halt.
func haltSays(halt *message.Halt, text string) bool {
	if halt == nil {
		return text == ""
	}
	return text != "" && strings.Contains(halt.Message, text)
}

func TestHalt(t *testing.T) {
	const noQuorum, noProposer = message.HaltNoQuorum, message.HaltNoProposer

	for name, tt := range map[string]struct {
		nodes  string
		reason message.HaltReason
		text   string
	}{
		"more than two thirds are online":       {"a:201 b:99:offline", "", ""},
		"exactly two thirds are online":         {"a:200 b:100:offline", noQuorum, "only 200 of 300 stake is online"},
		"more than two thirds vote":             {"a:201 b:99:silent", "", ""},
		"exactly two thirds vote":               {"a:200 b:100:silent", noQuorum, "only 200 of 300 stake can vote"},
		"one validator in the draw suffices":    {"a:9:new b:offline c", "", ""},
		"newcomers cannot propose":              {"a:9:new b:offline c:behind d:new:offline", noProposer, "(offline: b; behind: c)"},
		"neither can a full node":               {"a:9:new b:offline c:0", noProposer, "(offline: b)"},
		"if all are new, all are in the draw":   {"a:9:new b:new:offline c:0", "", ""},
		"a missing quorum is reported first":    {"a:new b:silent", noQuorum, "(silent: b)"},
		"full nodes are not blamed":             {"a b:behind c:0:behind d:0:offline", noQuorum, "(behind: b)"},
		"five names are listed, in their order": {"e:silent d:silent c:silent b:silent a:silent", noQuorum, "(silent: a, b, c, d, e)"},
		"further names are counted": {
			"g:silent f:silent e:silent d:silent c:silent b:silent a:silent", noQuorum, "(silent: a, b, c, d, e, and 2 more)",
		},
		"the names are grouped by cause": {
			"a:silent b:behind c:withholding d:suspended e:offline f", noQuorum,
			"(offline: e; not voting yet: d; withholding votes: c; behind: b; silent: a)",
		},
	} {
		n := parseNetwork(tt.nodes)

		if halt := n.Halt(); !haltSays(halt, tt.text) || halt != nil && halt.Reason != tt.reason {
			t.Errorf("%s: got %+v, want %q with %q", name, halt, tt.reason, tt.text)
		}
		if got := n.LacksProposer(); got != (tt.reason == noProposer) {
			t.Errorf("%s: LacksProposer is %t", name, got)
		}
	}
}

func TestFromValidatorsTakesEffectiveStakeAndStartOfDraw(t *testing.T) {
	list := message.Validators{Height: 116, Validators: []message.Validator{
		{Name: "a", Stake: 9, EffectiveStake: 5, DrawFrom: 116, Online: true},
		{Name: "b", Stake: 9, EffectiveStake: 3, DrawFrom: 117},
	}}

	got := FromValidators(list, func(v message.Validator) State { return VotingIf(v.Online) })
	if want := parseNetwork("a:5 b:3:new:offline"); !slices.Equal(got.Nodes, want.Nodes) {
		t.Errorf("got %+v, want %+v", got.Nodes, want.Nodes)
	}
}

func TestOnlyBehindAndSilentAreAbsences(t *testing.T) {
	for state, want := range map[State]bool{
		Behind: true, Silent: true, Voting: false, Offline: false, Suspended: false, Withholding: false, cutOff: false,
	} {
		if got := state.IsAbsence(); got != want {
			t.Errorf("%q: got %t, want %t", state, got, want)
		}
	}
}
