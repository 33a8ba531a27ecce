package agreement

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/lab/requirements"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func (m *model) options() Options {
	return Options{
		Servers: Servers, Dial: m.dial, Control: m, Seed: 1, Language: phrase.English,
		Timeout: 10 * time.Second, StartTimeout: 30 * time.Second, OnWait: func(string, time.Duration) {},
	}
}

// checkModel returns the outcome, and the virtual time that the check has taken.
func checkModel(t *testing.T, m *model, change func(*Options, context.CancelFunc)) (outcome requirements.Outcome, elapsed time.Duration) {
	if m.lag == 0 {
		m.lag = 250 * time.Millisecond
	}

	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer time.Sleep(m.lag)
		defer cancel()
		go m.run(ctx)

		o := m.options()
		if change != nil {
			change(&o, cancel)
		}

		start := time.Now()
		outcome = Check(ctx, o)
		elapsed = time.Since(start)
	})
	return outcome, elapsed
}

type checked struct {
	outcome requirements.Outcome
	elapsed time.Duration
}

// checkedDefects lets several tests look at one check, because each takes thousands of requests.
var checkedDefects = map[defect]checked{}

func checkDefect(t *testing.T, d defect) (requirements.Outcome, time.Duration) {
	c, isKnown := checkedDefects[d]
	if !isKnown {
		c.outcome, c.elapsed = checkModel(t, &model{defect: d}, nil)
		checkedDefects[d] = c
	}

	return c.outcome, c.elapsed
}

// summarize has a sign for each requirement: + met, - not met, b blocked by a mistake, ? undecided.
func summarize(o requirements.Outcome) (signs string) {
	for _, r := range o.Requirements {
		switch {
		case r.Result == testreport.Met:
			signs += "+"
		case r.Result == testreport.NotMet:
			signs += "-"
		case r.IsInconclusive():
			signs += "?"
		default:
			signs += "b"
		}
	}
	return signs
}

func TestRightServersMeetAll(t *testing.T) {
	for name, tt := range map[string]struct {
		newModel func() *model
		limit    time.Duration
	}{
		"prompt":             {func() *model { return &model{} }, 40 * time.Second},
		"slow messages":      {func() *model { return &model{lag: 3 * time.Second} }, 3 * time.Minute},
		"builder that polls": {func() *model { return &model{lag: time.Second, buildInterval: builderInterval} }, 2 * time.Minute},
		"no rule for ties":   {func() *model { return &model{breaksNoTie: true} }, time.Minute},
		"waits five seconds": {func() *model { return &model{timeout: 5 * time.Second} }, time.Minute},
		"refuses at first":   {func() *model { return &model{isWarming: true} }, time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "prompt" {
				suitetest.Long(t)
			}

			for seed := range suitetest.ByTier[uint64](t, 1, Servers) {
				m := tt.newModel()
				o, elapsed := checkModel(t, m, func(o *Options, _ context.CancelFunc) { o.Seed = seed })
				if summarize(o) != "+++++++" || elapsed > tt.limit {
					t.Errorf("seed %d: after %v, got %+v", seed, elapsed, o)
				}
				if m.starts != [Servers]int{5, 5, 5} {
					t.Errorf("seed %d: the servers have started %v times", seed, m.starts)
				}
			}
		})
	}
}

func TestOneMistakeFailsOneRequirement(t *testing.T) {
	// One for each requirement, and one that leaves all undecided. The others are long tests.
	quick := []defect{neverListens, noGossip, lateBuilder, repeats, crashes, noCatchUp, noReconnect, keepsData}

	for defect, tt := range map[defect]struct{ signs, quoted string }{
		neverListens: {"-bbbbbb", "server 1"},
		refuses:      {"+-bbbbb", "503"},
		noGossip:     {"+-bbbbb", "server 1 lacks #1"},
		flaky:        {"+-bbbbb", "#1"},
		echo:         {"+-bbbbb", "#1"},
		newTime:      {"+-+++++", `"t" of #1`},
		lateBuilder:  {"++-bbbb", "#1 #2 #3"},
		ownHashes:    {"++-bbbb", `"prev_hash"`},
		neverRests:   {"++-bbbb", ""},
		neverAdopts:  {"+++-bbb", "block 1 is [#4 #5 #6] on server 0, but [#7 #8 #9] on server 1"},
		losesRecords: {"+++-bbb", "has accepted"},
		repeats:      {"+++-+++", "more than once"},
		neverCleans:  {"+++-+++", "#1"},
		rebuilds:     {"+++-bbb", "keeps"},
		ignoresTime:  {"+++-+++", "#"},
		ignoresOld:   {"+++-+++", "#"},
		failsBatches: {"+++-+++", "500"},
		keepsRefused: {"+++-+++", "has refused"},
		overdraws:    {"++++-++", "both"},
		keepsRival:   {"++++-++", "keeps"},
		crashes:      {"++++-++", "exit status 1"},
		noCatchUp:    {"+++++-+", "server 0 has 0 of"},
		eager:        {"+++++-+", "has accepted"},
		emptiesPools: {"+++++-+", "has accepted"},
		impatient:    {"+++++-+", "has accepted"},
		fragile:      {"+++++-+", "block"},
		noReconnect:  {"++++++-", "block 0"},
		sharesData:   {"???????", ""},
		keepsData:    {"???????", ""},
	} {
		t.Run(string(defect), func(t *testing.T) {
			if !slices.Contains(quick, defect) {
				suitetest.Long(t)
			}

			o, elapsed := checkDefect(t, defect)
			if got := summarize(o); got != tt.signs || elapsed > 5*time.Minute {
				t.Fatalf("after %v, got %s, want %s: %+v", elapsed, got, tt.signs, o)
			}

			if i := strings.Index(tt.signs, "-"); i >= 0 {
				r := o.Requirements[i]
				if !strings.Contains(r.Reason, tt.quoted) || r.Hint == "" || !slices.Equal(r.Servers[2].Output, []string{"output 2"}) {
					t.Errorf("got %+v, want a reason with %q", r, tt.quoted)
				}
			}
		})
	}
}

// A race decides when a late record arrives, and must not decide the mark.
func TestDuplicateCostsOnceWheneverItAppears(t *testing.T) {
	suitetest.Long(t)

	for id := 1; ; id += suitetest.ByTier(t, 16, 4) {
		m := &model{defect: stale, staleFrom: id}
		o, _ := checkModel(t, m, nil)
		if !m.hasRepeated {
			if id < 40 {
				t.Errorf("the check has sent fewer than %d records", id)
			}
			return
		}

		if got := summarize(o); got != "+++-+++" {
			t.Errorf("with a duplicate of record %d, got %s: %+v", id, got, o)
		}
	}
}

func TestNewsForClientsGetsANote(t *testing.T) {
	suitetest.Long(t)

	for defect, notes := range map[defect]int{"": 0, tellsClients: 1} {
		o, _ := checkDefect(t, defect)

		if summarize(o) != "+++++++" || len(o.Notes) != notes {
			t.Errorf("%q: got %s and the notes %q", defect, summarize(o), o.Notes)
		}
	}
}

func TestBuildersThatPollMakeRivalBlocks(t *testing.T) {
	suitetest.Long(t)

	o, _ := checkModel(t, &model{defect: losesRecords, buildInterval: builderInterval}, nil)

	if got := summarize(o); !strings.HasPrefix(got, "+++-") {
		t.Errorf("got %s", got)
	}
}

func TestReportBeginsBeforeTheFirstDifference(t *testing.T) {
	suitetest.Long(t)

	o, _ := checkDefect(t, neverAdopts)

	failed := o.Requirements[3]
	for server, own := range []string{"#4 #5 #6", "#7 #8 #9", "#10 #11 #12"} {
		shown := failed.Servers[server].Ledger
		got := fmt.Sprint(shown.Start, shown.Blocks[:2], len(shown.Blocks) <= maxBlocks)
		if !strings.HasSuffix(got, "] false} {1 ["+own+"] true}] true") || shown.Start != 0 {
			t.Errorf("server %d shows %s", server, got)
		}

		isSent := func(event string) bool { return strings.HasSuffix(event, fmt.Sprint(own, " to server ", server)) }
		if !slices.ContainsFunc(failed.Story, isSent) {
			t.Errorf("the story does not say that server %d got %s: %q", server, own, failed.Story)
		}
	}
}

func TestReportShowsTheOffendingRecords(t *testing.T) {
	suitetest.Long(t)

	for defect, count := range map[defect]int{overdraws: 2, repeats: 1, ownHashes: 1, neverCleans: 1, ignoresTime: 1, keepsRefused: 1} {
		o, _ := checkDefect(t, defect)

		failed := o.Requirements[strings.Index(summarize(o), "-")]
		shown := strings.FieldsFunc(failed.Servers[0].Ledger.String(), func(r rune) bool { return strings.ContainsRune(" []", r) })
		if len(failed.Offending) != count {
			t.Errorf("%s: the report marks %q, want %d records", defect, failed.Offending, count)
		}

		for _, name := range failed.Offending {
			if !slices.Contains(shown, name) || !strings.Contains(failed.Reason, name) {
				t.Errorf("%s: the report marks %s, but shows %q for the reason %q", defect, name, shown, failed.Reason)
			}
		}
	}
}

// All of these lose a record, and each needs another remedy.
func TestLossesHaveTheirOwnHints(t *testing.T) {
	suitetest.Long(t)

	defectsByHint := map[string][]defect{}
	for _, d := range []defect{losesRecords, ignoresTime, eager, emptiesPools, impatient} {
		o, _ := checkDefect(t, d)

		hint := o.Requirements[strings.Index(summarize(o), "-")].Hint
		if defectsByHint[hint] = append(defectsByHint[hint], d); len(defectsByHint[hint]) > 1 {
			t.Errorf("%q share the hint %q", defectsByHint[hint], hint)
		}
	}
}

func TestCheckByURL(t *testing.T) {
	for defect, want := range map[defect]string{"": "+++++", newTime: "+-bbb", overdraws: "++++-", neverListens: "?????"} {
		m := &model{defect: defect}
		for server := range Servers {
			m.Start(server)
		}
		m.servers[0].pool = []modelRecord{{Sender: "00000000", Receiver: "another client"}}

		if o, _ := checkModel(t, m, func(o *Options, _ context.CancelFunc) { o.Control = nil }); summarize(o) != want || len(o.Notes) != 1 {
			t.Errorf("%q: got %s, want %s: %+v", defect, summarize(o), want, o)
		}
	}
}

func TestInterruptionBlamesNoServer(t *testing.T) {
	suitetest.Long(t)

	for after := time.Second / 2; ; after += suitetest.ByTier(t, 4*time.Second, time.Second) {
		o, _ := checkModel(t, &model{}, func(_ *Options, cancel context.CancelFunc) { time.AfterFunc(after, cancel) })

		signs := summarize(o)
		if strings.Trim(strings.TrimLeft(signs, "+"), "?") != "" {
			t.Fatalf("after %v, got %s", after, signs)
		}
		if !strings.Contains(signs, "?") {
			return
		}
	}
}
