package requirements

import "testing"

func TestStageIsConfirmedOnlyByWhatItHasShown(t *testing.T) {
	for _, test := range []struct {
		name, subject, records, script string
		isMet                          bool
	}{
		{"a payment is packed", pay, "payment", "send a payment; [a payment]", true},
		{"only a mint is packed", pay, "a payment", "send a payment; [a]", false},
		{"only an overdraft is packed", pay, "overdraft", "send overdraft; [overdraft]", false},
		{"only an earlier payment is packed", pay, "payment", "send first payment; [first]", false},

		{"the server can also pay", overdraft, "overdraft", "send a payment overdraft; [a payment]", true},
		{"the server drops every payment", overdraft, "overdraft", "send a payment overdraft; [a]", false},

		{"both sides of a balance", balance, "payment probe", "send payment probe; [payment]", true},
		{"no overdraft was sent", balance, "payment", "send payment; [payment]", false},
		{"no payment is packed", balance, "payment probe", "send payment probe; none", false},

		{"no double spend was sent", extra, "", "none", false},
		{"the first payment has waited", extra, "first second", "send first; first; send second; [first]", true},
		{"it was first seen after the second was sent", extra, "first second", "send first; send second; [first]", true},
		{"the second one is packed", extra, "first second", "send first second; [second]", true},
		{"they did not compete", extra, "first second", "send first; [first]; send second; [first]", false},
	} {
		m := replay(test.script)
		m.conclude(stage{test.subject, m.records(test.records)})

		expectText(t, test.name, m.failures(), "")
		if m.findings.isConfirmed(test.subject) != test.isMet {
			t.Errorf("%s: confirmed is %v", test.name, !test.isMet)
		}
	}
}

func TestExactlyOneOfADoubleSpendIsPacked(t *testing.T) {
	for chain, want := range map[string]string{
		"[]":             "extra: an account with 100 tokens could not pay 60 even once",
		"[first second]": "extra: an account with 100 tokens has paid 60 twice",
	} {
		m := replay("send first second; " + chain)
		m.conclude(stage{extra, m.ledger.records})

		expectText(t, chain, m.failures(), want)
	}
}

func TestRecordsThatAMergeLosesAreSentAgain(t *testing.T) {
	sendTogether := func(b *bench) error {
		err := b.sendTogether(b.ctx, b.sequence.fundTogether())
		if waiting := b.ledger.waiting(); len(waiting) != 2 || waiting[1].Receiver != b.sequence.twice {
			b.t.Errorf("the pool has %v, want both mints", waiting)
		}
		return err
	}
	ignoreLists := onRequest(merge, func(_ *student, args object, correct func() []any) []any {
		if len(args["pool"].([]any)) > 1 {
			return []any{object{"status": 202}}
		}
		return correct()
	})

	runScenarios(t, sendTogether, []scenario{
		{name: "none is lost", sent: "2 at 0s", met: batch},
		{name: "one is lost", server: keepFirstRecord, sent: "2 at 0s, 1 at 13s", failed: "batch: …neither in the pool nor in a block"},
		{name: "both are lost", server: ignoreLists, sent: "2 at 0s, 2 at 13s", failed: "batch: …"},
	})
}

func TestEqualRecordsMustBothWait(t *testing.T) {
	sendTwins := func(b *bench) error {
		_, err := b.sendTwins(b.ctx)
		if hasMore := len(b.equalFillers()) > 0; hasMore == b.findings.hasFailed(pooled) {
			b.t.Errorf("further equal records: got %v", hasMore)
		}
		return err
	}

	runScenarios(t, sendTwins, []scenario{
		{name: "both wait", sent: "2 at 0s"},
		{name: "one is lost", server: replacePool, failed: "pooled: of two equal records, only one is in the pool"},
	})
}
