package requirements

import "testing"

func TestObservationsAreComparedWithTheModel(t *testing.T) {
	for _, test := range []struct{ name, script, want string }{
		{"records move into blocks", "send a b c; a b; c [b a/prev_hash=x]; [b a/prev_hash=x] [c]", ""},
		{"a record can skip the pool", "send a; [a/t=2]", ""},
		{"other clients may send anything", "send a; foreign foreign a [foreign foreign]", ""},
		{"equal records can swap places", "send a twin; a twin/t=2; twin/t=2 a; [twin/t=2 a]; [a twin/t=2]", ""},

		{"a waiting record keeps its amount", "send a b; a b/amount=1", `fields (b): "amount" is …"1", expected 200`},
		{"a waiting record keeps its time", "send a; a; a/t=2", `fields (a): "t" of a record has changed…`},
		{"a record waits once", "send a; a a", "pooled (a): …in the pool twice"},

		{"a packed record keeps its amount", "send a b; [a b/amount=1]", `items (b): "amount" is …"1", expected 200`},
		{"a packed record keeps its time", "send a; a; [a/t=2]", `items (a): "t" was …"1" in the pool, and is …"2" in the block`},
		{"a record is packed once", "send a; [a] [a]", "pack (a): …in the chain 2 times"},
		{"a block keeps its position", "send a; [a]; [] [a]", "start (a): …from position 0 to 1"},
		{"a block loses no record", "send a b; [a]; [b]", "items (a): …no longer in the chain"},
		{"a block gains no record", "send a b; [a]; [a b]", "items (b): …added to a block that existed already"},
		{"a block keeps its hashes", "send a; [a]; [a/prev_hash=x]", "items (a): …has changed"},
	} {
		m := replay(test.script)
		expectText(t, test.name, m.describe(m.differences), test.want)
	}
}

func TestItemsAreMatchedWithRecords(t *testing.T) {
	for _, test := range []struct{ name, script, pooled, packed string }{
		{"the pool is that of the latest observation", "send a b; a; b", "b", ""},
		{"a record can be in both places", "send a b; a [a]", "a", "a"},
		{"a lost record hides no later one", "send a b c; [b]; [b] [c]", "", "b c"},
		{"another client's record hides none", "send a; foreign a", "a", ""},
		{"the amount distinguishes records", "send a more; a [more]", "a", "more"},
		{"a record with a wrong field is recognized", "send a more b; more/sender=x [b/amount=1]", "more", "b"},
		{"a repeated item is no similar record", "send more a; a/sender=x a/sender=x", "a", ""},
		{"one item is the first of equal records", "send a twin; a", "a", ""},
		{"two items are both equal records", "send a twin; [a a]", "", "a twin"},
		{"of equal records, the unpacked one waits", "send a twin; a [a]", "twin", "a"},
		{"a packed record waits before one does twice", "send a twin; a a [a]", "a twin", "a"},
	} {
		m := replay(test.script)

		isPooled := func(r *record) bool { return r.isPooled }
		expectText(t, test.name+", pooled", m.namesOf(filter(m.ledger.records, isPooled)), test.pooled)
		expectText(t, test.name+", packed", m.namesOf(filter(m.ledger.records, (*record).isPacked)), test.packed)
	}
}

func TestRecordArrivesWhenItIsFirstSeen(t *testing.T) {
	m := replay("send a b c; a; a [b]; a [b]")

	a, b, c := m.named["a"], m.named["b"], m.named["c"]
	if a.seenAt.Unix() != 1 || b.seenAt.Unix() != 2 || !c.seenAt.IsZero() {
		t.Errorf("got %v, %v and %v, want the seconds 1 and 2, and no time", a.seenAt, b.seenAt, c.seenAt)
	}
}

func TestRecordIsDecidedOnceTheBuilderHadItsChance(t *testing.T) {
	for _, test := range []struct {
		name, script, decided, waiting string
		isSettled                      bool
	}{
		{"no block yet", "send a b; a", "", "a", false},
		{"all are packed", "send a b; [a b]", "a b", "", true},
		{"another client's record waits", "send a; foreign [a]", "a", "", false},
		{"another client's record has left", "send a; foreign a; [foreign a]", "a", "", true},
		{"a later record is packed", "send a b; [b]", "a b", "", true},
		{"only an earlier record is packed", "send a b; [a]", "a", "", false},
		{"the record may have arrived after the block", "send a b; a [b]", "b", "a", false},
		{"it was seen before the later one was sent", "send a; a; send b; a [b]; a [b]", "a b", "", true},
		{"a companion is packed", "send a b; bind a b; b [a]", "a b", "", true},
		{"it was rejected", "send a; reject a; none", "a", "", true},
		{"it was rejected, but waits", "send a; reject a; a", "", "a", false},
		{"it was reviewed", "send a; a; review a", "a", "", true},
	} {
		m := replay(test.script)

		expectText(t, test.name+", decided", m.namesOf(filter(m.ledger.records, m.ledger.isDecided)), test.decided)
		expectText(t, test.name+", waiting", m.namesOf(m.ledger.waiting()), test.waiting)
		if m.ledger.isSettled() != test.isSettled {
			t.Errorf("%s: settled is %v", test.name, !test.isSettled)
		}
	}
}

func TestSharesBlockWithForeign(t *testing.T) {
	for script, want := range map[string]bool{
		"send a; [] [foreign a]":    true,
		"send a; [foreign] [a]":     false,
		"send a; a [foreign]":       false,
		"send a; [foreign a]; none": false, // the chain has shrunk
	} {
		if m := replay(script); m.ledger.sharesBlockWithForeign(m.named["a"]) != want {
			t.Errorf("%s: want %v", script, want)
		}
	}
}

func TestBalanceCountsOnlyPackedRecords(t *testing.T) {
	m := replay("send a b payment overdraft more; more [a b] [payment]")

	for account, want := range map[string]int{"ada": 60, "bob": 240, "cy": 0} {
		if got := m.ledger.balance(account); got != want {
			t.Errorf("%s has %d, want %d", account, got, want)
		}
	}
}
