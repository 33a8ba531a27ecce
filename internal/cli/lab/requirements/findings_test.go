package requirements

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

func resultOf(f *findings, name string) testreport.Requirement {
	return find(Outcome{Requirements: f.results(phrase.English)}, name)
}

func TestOneMistakeFailsOneRequirement(t *testing.T) {
	const (
		met, notMet, notChecked = testreport.Met, testreport.NotMet, testreport.NotChecked

		timing = "the server's timing has hidden it: repeat the check"
	)

	// Each row has the result of the requirement start, which follows items, which follows fields.
	for _, test := range []struct {
		name                                 string
		isConfirmed                          bool
		failed, culprit, doubt, interruption string

		result            testreport.Result
		reason, blockedBy string
	}{
		{name: "confirmed", isConfirmed: true, failed: items, doubt: "busy", interruption: "stopped", result: met},
		{name: "a finding outweighs a confirmation", isConfirmed: true, failed: start, result: notMet, reason: "earlier"},
		{name: "an unrelated mistake explains nothing", failed: "hash start", result: notMet, reason: "earlier"},
		{name: "a basic mistake explains a finding", isConfirmed: true, failed: "start items", doubt: "busy",
			result: notChecked, blockedBy: items},
		{name: "the most basic mistake is named", failed: "start items mint fields", result: notChecked, blockedBy: fields},
		{name: "a basic mistake hides it", failed: "items error", culprit: missing, result: notChecked, blockedBy: items},
		{name: "a mistake has ended the check", failed: "pooled build", culprit: build, result: notChecked, blockedBy: pooled},
		{name: "a mistake in the builder upsets the timing", failed: wait, result: notChecked, blockedBy: wait},
		{name: "a mistake in a hash does not", failed: hash, result: notChecked, reason: timing},
		{name: "a doubt", failed: items, doubt: "busy\n", result: notChecked, reason: `busy\u000a`},
		{name: "an interruption outweighs a doubt", doubt: "busy", interruption: "stopped", result: notChecked, reason: "stopped"},
	} {
		f := newFindings(table(0))
		f.failEarlier(test.failed)
		f.culprit = test.culprit
		if test.isConfirmed {
			f.confirm(start, nil)
		}
		if test.doubt != "" {
			f.doubts[start] = phrase.Verbatim(test.doubt)
		}
		if test.interruption != "" {
			f.interruption = phrase.Verbatim(test.interruption)
		}
		if test.blockedBy != "" {
			test.reason = fmt.Sprintf("needs %q", test.blockedBy)
		}

		if r := resultOf(f, start); r.Result != test.result || r.Reason != test.reason || r.BlockedBy != test.blockedBy {
			t.Errorf("%s: got %+v", test.name, r)
		}
	}
}

func TestFirstObservationIsShown(t *testing.T) {
	f := newFindings(table(0))
	for _, request := range []string{"first", "second"} {
		exchanges := []testreport.Exchange{{Request: request}}
		f.confirm(pool, exchanges)
		f.fail(merge, finding{exchanges: exchanges})
	}

	for _, name := range []string{pool, merge} {
		if exchanges := resultOf(f, name).Exchanges; len(exchanges) != 1 || exchanges[0].Request != "first" {
			t.Errorf("%s shows %v", name, exchanges)
		}
	}
}

func TestSlipFailsOnlyItsFirstOperation(t *testing.T) {
	f := newFindings(table(0))
	f.slip(&dialogue.Mistake{Op: pool, Cause: "one"}, nil)
	f.slip(&dialogue.Mistake{Op: blocks, Cause: "one"}, nil)
	f.slip(&dialogue.Mistake{Op: merge, Cause: "another"}, nil)

	unmet := names(Outcome{Requirements: f.results(phrase.English)}, isUnmet)
	expectText(t, "not met", strings.Join(unmet, " "), "pool merge")
}

func TestMostSpecificHintIsGiven(t *testing.T) {
	for want, m := range map[string]*dialogue.Mistake{
		"its own":             {Status: 500, Hint: phrase.Verbatim("its own")},
		`Respond like …pool…`: {Status: 501},
		`Status 500 often means an exception…Respond like …`: {Status: 500},
	} {
		f := newFindings(table(0))
		f.fail(pool, findingOf(m, nil))

		expectText(t, "hint", resultOf(f, pool).Hint, want)
	}
}
