package requirements

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
)

func TestStartIsCheckedAtBothEndsOfTheChain(t *testing.T) {
	packAndCheck := func(b *bench) error {
		b.sendSamples("a b c")
		b.requests = nil

		return b.checkStart(b.ctx)
	}
	expectingStarts := func(firstBlock int, starts string) func(*bench) error {
		return func(b *bench) error {
			b.firstBlock = firstBlock
			err := packAndCheck(b)

			var want []string
			for _, position := range strings.Fields(starts) {
				want = append(want, `{"op":"blocks","args":{"start":`+position+`}}`)
			}
			b.expectRequests(want...)

			return err
		}
	}

	runScenarios(t, packAndCheck, []scenario{
		{name: "one block", run: expectingStarts(0, "0 1"), met: start},
		{name: "five blocks", server: earlierBlocks(4), run: expectingStarts(0, "0 1 4 5"), met: start},
		{name: "earlier pages are skipped", server: all(earlierBlocks(4), paging), run: expectingStarts(4, "4 5"), met: start},
		{name: "nothing is packed", server: noBuilder, run: expectingStarts(0, ""), open: start},
		{name: "start is ignored", server: listing(func(chain []object, _ int) []object { return chain }),
			failed: "start: with start 1, the list has 1 blocks, expected 0", open: start},
		{name: "start causes an error", err: "the status is 500…", open: start,
			server: onRequest(blocks, func(_ *student, args object, correct func() []any) []any {
				if args != nil {
					return []any{object{"status": 500}}
				}
				return correct()
			})},
	})
}

func TestPageContinuesTheChainAfterTheSkippedBlocks(t *testing.T) {
	m := replay("none")
	_, chain := m.view("[] [a] [b] [c]")

	for _, test := range []struct {
		name, page string
		isPaged    bool
		want       string
	}{
		{"the rest of the chain", "[b] [c]", false, ""},
		{"a new block", "[b] [c] [d]", false, ""},
		{"a new block that is empty like an old one", "[b] [c] []", false, ""},
		{"a part of it as a page", "[b]", true, ""},
		{"a part of it", "[b]", false, "the list has 1 blocks, expected 2"},
		{"an empty page", "", true, "the list has 0 blocks, expected 2"},
		{"an old block at the end", "[b] [c] [a]", false, "the list has 3 blocks, expected 2"},
		{"a skipped block", "[a] [b] [c]", false, "…does not continue the chain…"},
		{"another last block", "[b] [d]", false, "…does not continue the chain…"},
	} {
		_, list := m.view(test.page)
		expectText(t, test.name, compareTail(dialogue.Page{Blocks: list, IsPaged: test.isPaged}, chain, 2).String(), test.want)
	}
}

func TestHashesMustVary(t *testing.T) {
	// In these chains, "a#1" is the record a with the prev_hash 1.
	for _, test := range []struct {
		name, chain, failed string
		isMet, hasNote      bool
	}{
		{name: "all differ", chain: "[a#1 b#2] [c#3 d#4]", isMet: true},
		{name: "first records have none", chain: "[a b#1] [c d#2]", isMet: true},
		{name: "first records have a placeholder", chain: "[a#0 b#1] [c#0 d#2]", isMet: true},
		{name: "one block shows too little", chain: "[a b#1 c#2]"},
		{name: "one hash shows too little", chain: "[a b#1] [c]"},
		{name: "a hash repeats after equal records", chain: "[a twin#1 b#1 c#2]"},
		{name: "one hash for each block", chain: "[a#1 b#1 c#1] [d#2]", isMet: true, hasNote: true},

		{name: "none has one", chain: "[a] [b c]", failed: "hash: in 2 of the 2 records…"},
		{name: "one more lacks it", chain: "[a b#1 c]", failed: "hash: in 2 of the 3 records…"},
		{name: "all are the same", chain: "[a#1 b#1] [c#1 d#1]", failed: "hash: in 2 of the 2 records…"},
		{name: "two hashes alternate", chain: "[a#1 b#2 c#1 d#2]", failed: "hash: in 2 of the 4 records…"},
		{name: "equal records excuse one repetition", chain: "[a twin#1 b#1 c#1]", failed: "hash: in 3 of the 4 records…"},
		{name: "a failure needs no note", chain: "[a#1 b#1 c#1] [d more]", failed: "hash: in 2 of the 2 records…"},
	} {
		sent := "send a b c d more; "
		if strings.Contains(test.chain, "twin") {
			sent += "send twin; "
		}

		m := replay(sent + strings.ReplaceAll(test.chain, "#", "/prev_hash="))
		m.checkHashes()

		expectText(t, test.name, m.failures(), test.failed)
		isMet := m.findings.isConfirmed(hash) && !m.findings.hasFailed(hash)
		if isMet != test.isMet || len(m.findings.notes) != count(test.hasNote) {
			t.Errorf("%s: met is %v, and the notes are %v", test.name, isMet, m.findings.notes)
		}
	}
}

func TestTimesMustDifferAfterMoreThanTwoSeconds(t *testing.T) {
	for _, test := range []struct{ name, script, want string }{
		{"no record was in the pool", "send a; [a]", ""},
		{"the same time after two seconds", "send a; a; a; send b; a b", ""},
		{"another time after three", "send a; a; a; a; send b; a b/t=2", ""},
		{"the same time after three", "send a; a; a; a; send b c; a b [c]", `fields: "t" is …"1" for records that arrived seconds apart`},
	} {
		m := replay(test.script)
		m.checkTimes()

		expectText(t, test.name, m.failures(), test.want)
	}
}
