package agreement

import (
	"context"
	"os"
	"regexp"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// breach is a way to break a rule, with the step that must be the first to find it.
type breach struct {
	defect defect
	step   string
}

// rules has the numbered rules of docs/lab2.md, and its other demands. That page lists what no step checks.
var rules = map[string][]breach{
	"arguments": {{neverListens, "start"}},
	"builder":   {{lateBuilder, "third record"}},
	"news":      {{tellsClients, "start"}},

	"1": {
		{noGossip, "single records"}, {oneIsMute, "single records"}, {newTime, "single records"},
		{ignoresTime, "equal payments"}, {ignoresOld, "equal payments"},
	},
	"2": {{ownHashes, "third record"}, {neverAdopts, "simultaneous merges"}, {repeats, "simultaneous merges"}},
	"3": {{neverCleans, "third record"}, {keepsRival, "rival payments"}},
	"4": {{losesRecords, "simultaneous merges"}, {emptiesPools, "restart in use"}},
	"5": {{overdraws, "rival payments"}},
	"6": {{noCatchUp, "restart at rest"}, {eager, "restart in use"}},
	"7": {{fragile, "failed handshakes"}, {impatient, "slow messages"}},

	"status 503": {{refuses, "single records"}, {keepsRefused, "simultaneous merges"}},
	"extra":      {{noReconnect, "cut"}},
}

// firstFinding returns the step in which the check first sees a mistake, a duplicate or the cause of a note.
func firstFinding(t *testing.T, d defect) (name string) {
	m := &model{defect: d, lag: 250 * time.Millisecond}

	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer time.Sleep(m.lag)
		defer cancel()
		go m.run(ctx)

		s := newSession(m.options())
		defer s.closeClients()

		for _, r := range table(s.options) {
			for _, current := range r.steps {
				err := s.playSteps(ctx, requirement{name: r.name, steps: []step{current}})
				if err != nil || s.duplicate != nil || len(s.notes()) > 0 {
					name = current.name
					return
				}
			}
		}
	})
	return name
}

func TestEachRuleHasAStepThatBreaksIt(t *testing.T) {
	t.Parallel()

	page, err := os.ReadFile("../../../../docs/lab2.md")
	if err != nil {
		t.Fatal(err)
	}

	numbered := regexp.MustCompile(`(?m)^(\d+)\. \*\*`).FindAllStringSubmatch(string(page), -1)
	if len(numbered) == 0 {
		t.Error("the assignment has no rules")
	}
	for _, rule := range numbered {
		if len(rules[rule[1]]) == 0 {
			t.Errorf("rule %s has no step", rule[1])
		}
	}

	var used []string
	for rule, breaches := range rules {
		for _, b := range breaches {
			used = append(used, b.step)

			t.Run(rule+": "+string(b.defect), func(t *testing.T) {
				suitetest.Long(t)

				if got := firstFinding(t, b.defect); got != b.step {
					t.Errorf("the step %q finds it, want %q", got, b.step)
				}
			})
		}
	}

	for _, r := range table(new(model).options()) {
		for _, current := range r.steps {
			if !slices.Contains(used, current.name) {
				t.Errorf("the step %q serves no rule", current.name)
			}
		}
	}
}
