package requirements

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// recommendedSpan is that of docs/lab.md.
const recommendedSpan = 10 * time.Second

// check must run in virtual time. It returns how long the check took.
func check(ctx context.Context, s *student, seed uint64) (Outcome, time.Duration) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go s.runBuilder(ctx)

	start := time.Now()
	outcome := Check(ctx, Options{
		Dial: s.dial, Seed: seed, Span: s.span, Timeout: 10 * time.Second, StartTimeout: 10 * time.Second,
		OnWait: func(string, time.Duration) {},
	})
	return outcome, time.Since(start)
}

func names(o Outcome, keep func(testreport.Requirement) bool) (list []string) {
	for _, r := range o.Requirements {
		if keep(r) {
			list = append(list, r.Name)
		}
	}
	return list
}

func isUnmet(r testreport.Requirement) bool   { return r.Result == testreport.NotMet }
func isBlocked(r testreport.Requirement) bool { return r.BlockedBy != "" }

func find(o Outcome, name string) testreport.Requirement {
	return o.Requirements[slices.IndexFunc(o.Requirements, func(r testreport.Requirement) bool { return r.Name == name })]
}

// TestVariants runs each variant with both rules, and with both kinds of builder. The name of a subtest replays it.
func TestVariants(t *testing.T) {
	suitetest.Long(t)

	intervals := []time.Duration{0, builderInterval}
	intervalsOfMistakes := suitetest.ByTier(t, intervals[:1], intervals)

	for _, v := range slices.Concat(freedoms, mistakes) {
		if v.unmet != "" {
			intervals = intervalsOfMistakes
		}
		spans := map[rule][]time.Duration{bothRules: {0, recommendedSpan}, countOnly: {0}, spanOnly: {recommendedSpan}}[v.rule]

		for _, span := range spans {
			for _, interval := range intervals {
				t.Run(fmt.Sprintf("%s/span=%v,interval=%v", v.name, span, interval), func(t *testing.T) {
					t.Parallel()
					v.testSeeds(t, span, interval)
				})
			}
		}
	}
}

func (v variant) testSeeds(t *testing.T, span, interval time.Duration) {
	for _, seed := range suitetest.SeedsFrom(t, 1, 1, 1) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { v.test(t, span, interval, seed) })
		})
	}
}

func (v variant) test(t *testing.T, span, interval time.Duration, seed uint64) {
	s := newStudent(span)
	s.interval = interval
	v.change(s)

	o, _ := check(t.Context(), s, seed)

	if unmet := strings.Join(names(o, isUnmet), " "); unmet != v.unmet {
		t.Errorf("not met: %q, want %q", unmet, v.unmet)
	}
	for _, name := range names(o, isBlocked) {
		if v.blocked != "*" && !slices.Contains(strings.Fields(v.blocked), name) || find(o, name).BlockedBy != v.unmet {
			t.Errorf("%s is blocked by %s", name, find(o, name).BlockedBy)
		}
	}
	for _, name := range names(o, testreport.Requirement.IsInconclusive) {
		t.Errorf("%s is not checked: %s", name, find(o, name).Reason)
	}

	for _, name := range names(o, isUnmet) {
		r := find(o, name)
		if r.Reason == "" || r.Hint == "" || len(r.Exchanges) == 0 {
			t.Errorf("%s lacks a reason, a hint or a request", name)
		}
		t.Logf("%s: %s", name, r.Reason)
	}
}

func TestDuration(t *testing.T) {
	suitetest.Long(t)

	limits := map[time.Duration]time.Duration{0: time.Minute, recommendedSpan: time.Minute, 3 * time.Minute: 10 * time.Minute}

	for span, limit := range limits {
		synctest.Test(t, func(t *testing.T) {
			s := newStudent(span)
			s.interval = builderInterval

			if o, took := check(t.Context(), s, 1); took > limit || len(names(o, isUnmet)) > 0 {
				t.Errorf("with the span %v, the check took %v and failed %q", span, took, names(o, isUnmet))
			}
		})
	}
}

func TestSpansThatAreAFifthOff(t *testing.T) {
	suitetest.Long(t)

	for _, span := range []time.Duration{recommendedSpan, 3 * time.Minute} {
		for share, want := range map[float64]string{0.8: wait, 1.2: build} {
			synctest.Test(t, func(t *testing.T) {
				s := newStudent(span)
				spanOf(share)(s)

				if o, _ := check(t.Context(), s, 1); !slices.Equal(names(o, isUnmet), []string{want}) {
					t.Errorf("%v of %v fails %q, want %s", share, span, names(o, isUnmet), want)
				}
			})
		}
	}
}

func TestCheckCanBeRepeated(t *testing.T) {
	suitetest.Long(t)

	for _, span := range []time.Duration{0, recommendedSpan} {
		synctest.Test(t, func(t *testing.T) {
			s := newStudent(span)
			for range 2 {
				if o, _ := check(t.Context(), s, 1); len(names(o, func(r testreport.Requirement) bool { return r.Reason != "" })) > 0 {
					t.Errorf("%+v", o)
				}
			}
		})
	}
}

func TestSmallestExample(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStudent(0)
		s.balanceOf = func(account any, earlier []object) float64 { return sum(earlier, "receiver", account) }

		o, _ := check(t.Context(), s, 1)
		merges := strings.Count(strings.Join(find(o, balance).Transcript(), ""), `"op":"merge"`)

		// One mint, one payment and the overdraft.
		if !strings.HasPrefix(find(o, balance).Reason, "a payment of 1 is in a block") || merges != 3 {
			t.Errorf("%d merges show that %s", merges, find(o, balance).Reason)
		}
	})
}

func TestUnsolicitedMessageIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStudent(0)
		s.greeting = "Welcome!\x1b[2J"

		if o, _ := check(t.Context(), s, 1); len(o.Notes) != 1 || !strings.HasSuffix(o.Notes[0], `unsolicited message: Welcome!\u001b[2J`) {
			t.Errorf("got the notes %q", o.Notes)
		}
	})
}

func TestSecondResponseIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStudent(0)
		onRequest("merge", func(_ *student, args object, correct func() []any) []any {
			if args["pool"] == nil {
				return append(correct(), `{"status":202}`)
			}
			return correct()
		})(s)

		if o, _ := check(t.Context(), s, 1); len(o.Notes) != 1 || !strings.HasSuffix(o.Notes[0], `{"status":202}`) {
			t.Errorf("got the notes %q", o.Notes)
		}
	})
}

// interfere adds a record of another client whenever two have waited for a second.
func interfere(s *student) {
	accept := s.accept
	s.accept = func(records []object) int {
		s.later(time.Second, func() {
			if len(s.pool) == 2 {
				earlierRecords(1)(s)
				s.buildIfDue()
			}
		})
		return accept(records)
	}
}

// The server is not to blame in these cases, so nothing is "not met", and the rest is inconclusive.
func TestCouldNotCheck(t *testing.T) {
	for reason, prepare := range map[string]func(s *student, interrupt func()){
		"no server is at":     func(s *student, _ func()) { s.hasCrashed = true },
		"was interrupted":     func(s *student, interrupt func()) { s.later(2*time.Second, interrupt) },
		"another client":      func(s *student, _ func()) { interfere(s) },
		"took more than":      func(s *student, _ func()) { s.latency = 5 * time.Second },
		"too slowly for this": func(s *student, _ func()) { s.span, s.latency = MinSpan, 400*time.Millisecond },
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()

			s := newStudent(0)
			prepare(s, interrupt)
			o, _ := check(ctx, s, 1)

			inconclusive := names(o, testreport.Requirement.IsInconclusive)
			hasReason := func(name string) bool { return strings.Contains(find(o, name).Reason, reason) }
			if len(names(o, isUnmet)) > 0 || !slices.ContainsFunc(inconclusive, hasReason) {
				t.Errorf("want %q, got %+v", reason, o)
			}
		})
	}
}

func TestFollowsHasNoCycle(t *testing.T) {
	f := newFindings(table(0))

	var visit func(path []string)
	visit = func(path []string) {
		for _, r := range f.table {
			for _, next := range r.follows {
				if r.name == path[len(path)-1] && slices.Contains(path, next) {
					t.Fatalf("cycle: %q", append(path, next))
				} else if r.name == path[len(path)-1] {
					visit(append(path, next))
				}
			}
		}
	}
	for _, r := range f.table {
		visit([]string{r.name})
	}
}

func TestChinese(t *testing.T) {
	for _, r := range Skip(Options{Language: phrase.Chinese}, phrase.Of("the check was interrupted")).Requirements {
		if isASCII := func(text string) bool { return len(text) == len([]rune(text)) }; isASCII(r.Description) || isASCII(r.Reason) {
			t.Errorf("%+v is not in Chinese", r)
		}
	}
}
