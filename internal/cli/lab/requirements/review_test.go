package requirements

import "testing"

func TestFatesAreComparedWithTheAssignment(t *testing.T) {
	const vanished = "…neither in the pool nor in a block"

	for _, test := range []struct{ name, script, want string }{
		{"valid records are packed", "send a b payment; bind a b; [a b] [payment]", ""},
		{"an overdraft is dropped", "send a overdraft; bind a overdraft; [] [a]", ""},
		{"an optional payment has both fates", "send a first second; [a first]", ""},

		{"a packed record stays in the pool", "send a; a [a]", "clear (a): …in a block, and still in the pool"},
		{"a valid record stays in the pool", "send a b; b [a]", "clear (b): the builder leaves records in the pool"},
		{"an overdraft stays in the pool", "send a probe; probe [a]", "overdraft (probe): …still in the pool"},
		{"a double spend stays in the pool", "send a second; second [a]", "extra (second): …still in the pool"},

		{"no mint is ever packed", "send a; none", "mint (a): …account of zeros…"},
		{"a mint is lost", "send a b; [a]", "pack (b): " + vanished},
		{"a mint is lost with an overdraft", "send a overdraft b; [a]", "overdraft (b): …together with an overdraft"},
		{"a mint is lost next to a packed payment", "send a first b; [a first]", "pack (b): " + vanished},
		{"a lost mint explains a lost payment", "send a payment b; [a]", "pack (b): " + vanished},
		{"an equal mint is lost", "send a twin; [a]", "pack (twin): of two equal records, only one…"},
		{"a pool is split", "send a b; bind a b; [a] [b]", lines("pack (a b): …different blocks", "pack (a b): …different blocks")},

		{"a payment is lost", "send a b more payment; [a b more]",
			"pay (a more payment): a payment of 40 is in no block, although its sender had received 130 and sent 0"},
		{"an overdraft is packed", "send a payment overdraft more; [a payment] [overdraft more]",
			"overdraft (a payment overdraft): a payment of 500 is in a block, although its sender had received 100 and sent 40"},
		{"dropped records of the sender are shown", "send overdraft probe a payment; [a]", "pay (overdraft probe a payment): …"},
		{"those of other accounts are not", "send overdraft probe; [probe]", "balance (probe): …"},
		{"the smallest example comes first", "send a overdraft b; b [a overdraft]", lines("clear (b): …", "overdraft (a overdraft): …")},
	} {
		m := replay(test.script)
		expectText(t, test.name, m.describe(m.ledger.review(m.ledger.records)), test.want)
	}
}
