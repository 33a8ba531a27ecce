package liveness

import (
	"slices"
	"strings"
	"testing"
)

// withDrops adds faults to a network. "ab>c" drops the messages from a and b to c, and "ab|c" also those from c to them.
func withDrops(n Network, faults string) Network {
	n.Drops = func(from, to string) bool {
		return slices.ContainsFunc(strings.Fields(faults), func(fault string) bool {
			at := strings.IndexAny(fault, ">|")
			selects := func(from, to string) bool {
				return strings.Contains(fault[:at], from) && strings.Contains(fault[at:], to)
			}

			return selects(from, to) || fault[at] == '|' && selects(to, from)
		})
	}
	return n
}

func TestDropsCutOffValidators(t *testing.T) {
	for name, tt := range map[string]struct{ nodes, faults, want string }{
		"votes are relayed along a line":            {"a b c d", "a|cd b|d", ""},
		"a full node relays votes":                  {"a b c d e:0", "d|abc", ""},
		"so does a suspended peer":                  {"a b c d e:0:suspended", "d|abc", ""},
		"a withholding peer does not":               {"a b c d e:0:withholding", "d|abc", "d"},
		"nor does an offline peer":                  {"a b c d e:0:offline", "d|abc", "d"},
		"a relay must receive the request":          {"a b c d e:0", "abc>d d>e", "d"},
		"and its response must arrive":              {"a b c d e:0", "abc>d e>d", "d"},
		"a relay forwards what it receives one way": {"a b c d e:0", "d>abc e>d", ""},
		"it suffices to reach one voter":            {"a b c d", "d>ab", ""},
		"but not to reach none":                     {"a b c d", "d>abc", "d"},
		"or only a peer that withholds":             {"a b c d e:0:withholding", "d>abc", "d"},
		"the votes of a quorum suffice":             {"a b c d", "a>d d>bc", ""},
		"fewer do not":                              {"a b c d", "ab>d d>c", "d"},
		"a quorum on its own needs no links":        {"a:7 b c d", "a|bcd", "bcd"},
		"f needs the vote of g":                     {"a b c d e f g", "ab>f f>cdeg", ""},
		"so f is cut off together with g":           {"a b c d e f g", "ab>f f>cdeg abcde>g", "fg"},
		"another cause is kept":                     {"a b c d:behind", "d|abc", ""},
	} {
		n := withDrops(parseNetwork(tt.nodes), tt.faults)

		got := ""
		for _, node := range n.applyDrops().Nodes {
			if node.State == cutOff {
				got += node.Name
			}
		}

		if got != tt.want {
			t.Errorf("%s: %q are cut off, want %q", name, got, tt.want)
		}
		if !slices.Equal(n.Nodes, parseNetwork(tt.nodes).Nodes) {
			t.Errorf("%s: the caller's nodes changed to %+v", name, n.Nodes)
		}
	}
}

func TestHaltBlamesValidatorsOutsideLargestGroup(t *testing.T) {
	for name, tt := range map[string]struct{ nodes, faults, want string }{
		"the group need not be the first":        {"a b c d", "a|bcd b|cd", "(cut off: a, b)"},
		"stake counts, not the number of nodes":  {"a b c:3", "ab|c", "(cut off: a, b)"},
		"only voting stake counts":               {"a:2 b:2:silent c:3 d:3", "ab|cd", "(silent: b; cut off: a)"},
		"members must hear each other":           {"a b c:3", "ab>c", "(cut off: a, b)"},
		"in both directions":                     {"a b c:3", "c>ab", "(cut off: a, b)"},
		"a withholding peer splits a line":       {"a b c:withholding d", "d|ab", "(withholding votes: c; cut off: "},
		"a star around it is no group":           {"a b c d:withholding", "a|bc b|c", "(withholding votes: d; cut off: a, b, c)"},
		"no link is blamed if votes are too few": {"a b c:suspended d:suspended", "a|bcd", "(not voting yet: c, d)"},
	} {
		if halt := withDrops(parseNetwork(tt.nodes), tt.faults).Halt(); !haltSays(halt, tt.want) {
			t.Errorf("%s: got %+v, want %q", name, halt, tt.want)
		}
	}
}
