package screen

import (
	"fmt"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/rpc/message"
)

// shows reports whether a screen has a text, wherever its lines break.
func shows(screen, text string) bool {
	squeeze := func(s string) string { return strings.Join(strings.Fields(ansi.Strip(s)), "") }

	return strings.Contains(squeeze(screen), squeeze(text))
}

// readPage opens a page with a key, and returns all that scrolling to its end reveals.
func readPage(m Model, key string) string {
	m = sendMessages(m, keyPress(key))
	lines := lastRows(m, m.height)[:m.height-footerRows]

	for {
		next := sendMessages(m, keyPress("j"))
		if next == m {
			return strings.Join(lines, "\n")
		}

		m = next
		lines = append(lines, lastRows(m, 1+footerRows)[0])
	}
}

// longName generates names of up to half a line.
var longName = rapid.Map(rapid.IntRange(1, 40), func(n int) string { return strings.Repeat("n", n) })

// prose generates messages of one line up to most of a screen.
var prose = rapid.Custom(func(rt *rapid.T) string {
	phrase := rapid.StringMatching(`(--)?[a-z]{1,9}(-[0-9])? [a-z]{1,9},? `).Draw(rt, "phrase")

	return strings.Repeat(phrase, rapid.IntRange(1, 50).Draw(rt, "repeats")) + "advice"
})

func randomNetwork(rt *rapid.T) *watch.Snapshot {
	name := longName.Draw(rt, "validator")

	var members []testValidator
	for i := range rapid.IntRange(1, 9).Draw(rt, "validators") {
		members = append(members, testValidator{fmt.Sprint(name, i), 1_000_000, 1})
	}

	s := snapshot(rapid.Int64Range(0, 9_999_999).Draw(rt, "height"), members...)
	s.Nodes[0].Pprof = rapid.Bool().Draw(rt, "pprof")
	s.Fairness.Fair = rapid.Bool().Draw(rt, "fair")
	if rapid.Bool().Draw(rt, "jailed") {
		s.Status.ValidatorStatuses[0].Staking.State = v1alpha1.ValidatorJailed
	}

	return s
}

// In 80 by 24 characters, each message is either complete, or names the key that shows all of it.
func TestNoMessageIsCut(t *testing.T) {
	for name, add := range map[string]func(Model, string) Model{
		"problem": func(m Model, text string) Model {
			m.snap.Status.Conditions = []metav1.Condition{
				{Type: v1alpha1.ConditionDegraded, Status: "True", Message: text},
			}
			return m
		},
		"fault": func(m Model, text string) Model {
			m.snap.Head.Faults = &message.FaultStatus{Test: text}
			return m
		},
		"event":    func(m Model, text string) Model { return sendMessages(m, logs.Warning{Node: "a", Text: text}) },
		"question": func(m Model, text string) Model { return sendMessages(m, &faultPrompt{harm: text}) },
		"prompt":   func(m Model, text string) Model { return sendMessages(m, &faultPrompt{text: text}) },
	} {
		t.Run(name, rapid.MakeCheck(func(rt *rapid.T) {
			text := prose.Draw(rt, "text")
			m := add(sendMessages(newModel(nil), randomNetwork(rt)), text)

			screen := m.render()
			if shows(screen, "press m") {
				screen = readPage(m, "m")
			}
			if !shows(screen, text) {
				rt.Fatalf("the screen lacks a part of %q:\n%s", text, ansi.Strip(screen))
			}
		}))
	}
}

func TestNoLineIsCut(t *testing.T) {
	key := rapid.SampledFrom([]string{"j", "?", "m", "R", "f"})

	rapid.Check(t, func(rt *rapid.T) {
		name := longName.Draw(rt, "network")
		m := sendMessages(New(name, "./.posnet/"+name, &faultRecorder{}, startTime), randomNetwork(rt))
		for _, k := range rapid.SliceOfN(key, 0, 3).Draw(rt, "keys") {
			m = sendMessages(m, keyPress(k))
		}

		if screen := ansi.Strip(m.render()) + "\n"; strings.Contains(screen, "…\n") {
			rt.Fatalf("a line is cut:\n%s", screen)
		}
	})
}

func TestHelpListsAllNodes(t *testing.T) {
	for _, s := range []*watch.Snapshot{quickstart(1), manyValidators(30)} {
		s.Manifest.Spec.Ledger.DevAccounts = &v1alpha1.DevAccounts{Count: 10, Balance: 1_000_000}
		m := sendMessages(newModel(nil), s)

		page := sendMessages(m, keyPress("?")).render()
		if len(s.Nodes) > 4 { // the usual network needs no scrolling
			page = readPage(m, "?")
		}

		for _, n := range s.Nodes {
			if !shows(page, n.Name+" "+n.URL()) {
				t.Fatalf("the help lacks %s:\n%s", n.Name, ansi.Strip(page))
			}
		}
	}
}

func TestJailedValidator(t *testing.T) {
	for want, tt := range map[string]struct{ until, tokens, weight int64 }{
		"carol is jailed for 41 more blocks.": {until: 170, tokens: 3},
		"carol is jailed for 1 more block.":   {until: 130, tokens: 3},
		"carol has served its jail term":      {until: 129, tokens: 3},
		"carol is jailed forever":             {until: 170},
		"carol jailed - 0":                    {until: 170, tokens: 3},
		"carol jailed no 30":                  {until: 170, tokens: 3, weight: 30}, // it still votes
	} {
		s := punished()
		carol := &s.Status.ValidatorStatuses[2]
		carol.EffectiveStake = tt.weight
		carol.Staking.JailedUntil = tt.until
		carol.Staking.DelegatedStake = tt.tokens

		if screen := sendMessages(newModel(nil), s).render(); !shows(screen, want) {
			t.Errorf("the screen lacks %q:\n%s", want, ansi.Strip(screen))
		}
	}
}
