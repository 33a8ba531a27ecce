package screen

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/logs"
)

// logged returns the screen after a node has logged a warning.
func logged(m Model, node, message string, args ...any) Model {
	stderr := logs.NewStderrWriter(io.Discard, node, func(w logs.Warning) { m = sendMessages(m, w) })
	slog.New(slog.NewJSONHandler(stderr, nil)).With("node", node).Warn(message, args...)

	return m
}

func lastRows(m Model, count int) []string {
	rows := strings.Split(ansi.Strip(m.render()), "\n")

	return rows[len(rows)-count:]
}

// Whatever a node logs, the key hints stay, and no row has the form of a log line.
func TestWarningsKeepTheHints(t *testing.T) {
	word := rapid.StringMatching(`[a-z]{1,12}`)

	rapid.Check(t, func(rt *rapid.T) {
		m := sendMessages(newModel(nil), quickstart(128))
		for _, key := range rapid.SliceOfN(rapid.SampledFrom([]string{"j", "?"}), 0, 2).Draw(rt, "keys") {
			m = sendMessages(m, keyPress(key))
		}
		hints := lastRows(m, 1)[0]

		var args []any
		for range rapid.IntRange(0, 40).Draw(rt, "attributes") {
			args = append(args, word.Draw(rt, "key"), word.Draw(rt, "value"))
		}
		m = logged(m, "bob", "cannot continue", args...)

		if got := lastRows(m, 1)[0]; got != hints {
			rt.Errorf("the last row is %q, want %q", got, hints)
		}
		if text := m.render(); !strings.Contains(text, "bob: ") || regexp.MustCompile(`\w=`).MatchString(text) {
			rt.Errorf("the screen has no sentence:\n%s", text)
		}
	})
}

func TestSentences(t *testing.T) {
	for want, record := range map[string][]any{
		"dave was jailed for downtime in block 7": {"validator jailed for downtime", "validator", "dave", "height", 7},
		"bob: no block for 1m30s, with 50,000 of 100,000 stake online": {
			"no block was committed for a while", "height", 9, "round", 0, "for", "1m30s",
			"onlineStake", 50_000, "totalStake", 100_000,
		},
		"bob: no block for 30s, with 9 of 9 stake online; dave did not propose": {
			"no block was committed for a while", "for", "30s",
			"onlineStake", 9, "totalStake", 9, "withholding", []string{"dave"},
		},
		"bob: cannot connect to peer (address [::1]:1, peer carol): refused": {
			"cannot connect to peer", "peer", "carol", "key", "36aa57ab", "address", "[::1]:1",
			"error", errors.New("refused"),
		},
		"bob: slow disk (duration 2.5s)": {"slow disk", "duration", "2.5s"},
		// A user's build of the node can log anything.
		"bob: validator slashed (validator dave)": {"validator slashed", "validator", "dave"},
		"bob: odd (text  [2J x)":                  {"odd", "text", "\x1b[2J\nx"},
	} {
		m := logged(sendMessages(newModel(nil), quickstart(128)), "bob", record[0].(string), record[1:]...)
		if got := lastRows(m, 2)[0]; got != " "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Each node reports each conflicting vote, also after the ban. The screen shows each step once.
func TestDoubleSigningIsShownOnce(t *testing.T) {
	m := sendMessages(newModel(nil), punished())
	logByAll := func(message string, args ...any) {
		for _, node := range []string{"alice", "bob", "carol", "dave"} {
			m = logged(m, node, message, append(args, "validator", "dave")...)
		}
	}

	logByAll("validator equivocated", "key", "36aa57ab", "height", 126, "round", 0, "kind", "precommit")
	logByAll("validator slashed", "height", 127, "burned", 100045)
	logByAll("validator banned for double signing", "height", 127)
	logByAll("validator equivocated", "key", "36aa57ab", "height", 128, "round", 0, "kind", "prevote")

	checkGolden(t, "testdata/80x24-double-signing.txt", ansi.Strip(m.render()))
	if events := len(m.past().events); events != 3 {
		t.Errorf("the history has %d events, want 3", events)
	}
}

func TestStakesHaveSeparators(t *testing.T) {
	s := snapshot(128, testValidator{"alice", 8_435_450, 100}, testValidator{"bob", 1_200_000, 28})
	s.Manifest.Spec.Staking = &v1alpha1.Staking{}
	s.Status.ValidatorStatuses[0].Staking = v1alpha1.ValidatorStaking{
		State: v1alpha1.ValidatorActive, DelegatedStake: 1_435_450,
	}
	check := func() {
		t.Helper()

		text := ansi.Strip(sendMessages(newModel(nil), s).render())
		if !strings.Contains(text, "DELEGATED  EXPECTED") {
			t.Errorf("the separators hide a column:\n%s", text)
		}
		if !strings.Contains(text, "8,435,450  1,435,450") || regexp.MustCompile(`\s\d{5,7}\s`).MatchString(text) {
			t.Errorf("a stake has no separators:\n%s", text)
		}
	}
	check()

	s.Status.OnlineStake = 1_200_000
	s.Status.Conditions = []metav1.Condition{{
		Type: v1alpha1.ConditionQuorumLost, Status: metav1.ConditionTrue,
		Message: "validators with 1200000 of a total stake of 9635450 are online",
	}}
	check()
}

// A sentence is no longer used if the node renames its message or an attribute.
func TestSentencesMatchTheNode(t *testing.T) {
	subjects, _ := filepath.Glob("../../../node/*/*.go") // the patterns are valid
	parts, _ := filepath.Glob("../../../node/*/*/*.go")

	sentences := maps.Clone(offenses)
	sentences[stallMessage] = stallSentence
	sentences[crowdingMessage] = crowdingSentence

	for _, path := range append(subjects, parts...) {
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}

		maps.DeleteFunc(sentences, func(message, sentence string) bool {
			lacksKey := func(match string) bool {
				return !bytes.Contains(source, []byte(`"`+strings.Trim(match, "{}")+`", `))
			}
			return bytes.Contains(source, []byte(`Warn("`+message+`"`)) &&
				!slices.ContainsFunc(placeholder.FindAllString(sentence, -1), lacksKey)
		})
	}

	if len(sentences) > 0 {
		t.Errorf("the node logs no records for %q", sentences)
	}
}
