package screen

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"charm.land/lipgloss/v2"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/localnet/logs"
)

// maxSentenceBytes limits the text of an event. It is more than maxMessageRows of a wide terminal.
const maxSentenceBytes = 2000

// event is a warning in the words of the screen.
type event struct {
	logs.Warning
	sentence string
	// offense is set for what all nodes report about a validator. Their reports have the same value.
	offense string
	shownAt time.Time
}

const equivocatedMessage = "validator equivocated"

// offenses are the sentences for the log messages with which all nodes report a validator.
var offenses = map[string]string{
	equivocatedMessage:                    "{validator} signed two conflicting {kind}s for block {height}",
	"validator slashed":                   "{validator} was slashed in block {height}: {burned} tokens were burned",
	"validator banned for double signing": "{validator} was banned for double signing in block {height}",
	"validator jailed for downtime":       "{validator} was jailed for downtime in block {height}",
}

const (
	stallMessage  = "no block was committed for a while"
	stallSentence = "no block for {for}, with {onlineStake} of {totalStake} stake online"

	// The address is first, because the list of events cuts off long sentences.
	crowdingMessage  = "one address holds several places in the full draw: restart this validator to remove its guests"
	crowdingSentence = "{address} holds {guests} of {maxGuests} places for guests: restart this validator to free them"
)

var (
	placeholder = regexp.MustCompile(`\{\w+\}`)
	// amountKeys are the attributes of log records that count tokens.
	amountKeys = []string{"burned", "onlineStake", "totalStake"}
)

func newEvent(w logs.Warning, now time.Time) event {
	e := event{Warning: w, shownAt: now}

	if r := w.Record; r == nil {
		e.sentence = w.Node + ": " + w.Text
	} else if text, ok := fill(offenses[r.Message], r); ok {
		e.sentence = text
		e.offense = text
		if r.Message == equivocatedMessage { // a faulty validator does so with every vote
			e.offense = r.Message + " " + r.Attributes["validator"]
		}
	} else {
		e.sentence = w.Node + ": " + describe(r)
	}

	e.sentence = printable.Line(e.sentence, maxSentenceBytes)

	return e
}

// fill replaces each {key} of a sentence with an attribute. It reports false if one is missing, or the sentence is.
func fill(sentence string, r *logs.Record) (text string, ok bool) {
	ok = sentence != ""
	text = placeholder.ReplaceAllStringFunc(sentence, func(match string) string {
		key := strings.Trim(match, "{}")
		value := r.Attributes[key]
		ok = ok && value != ""

		if slices.Contains(amountKeys, key) {
			return groupNumbers(value)
		}
		return value
	})

	return text, ok
}

// describe words a record of one node, in general as "message (details): error".
func describe(r *logs.Record) string {
	if text, ok := fill(stallSentence, r); ok && r.Message == stallMessage {
		if cause := r.Attributes["cause"]; cause != "" {
			return text + ": " + cause
		}
		if names := strings.Fields(strings.Trim(r.Attributes["withholding"], "[]")); len(names) > 0 {
			text += "; " + strings.Join(names, ", ") + " did not propose"
		}
		return text
	}

	if text, ok := fill(crowdingSentence, r); ok && r.Message == crowdingMessage {
		return text
	}

	isNamed := cmp.Or(r.Attributes["peer"], r.Attributes["validator"]) != ""

	var details []string
	for _, key := range slices.Sorted(maps.Keys(r.Attributes)) {
		if isRedundant := key == "key" && isNamed; key != "error" && !isRedundant {
			details = append(details, key+" "+r.Attributes[key])
		}
	}

	text := r.Message
	if len(details) > 0 {
		text += " (" + strings.Join(details, ", ") + ")"
	}
	if cause := r.Attributes["error"]; cause != "" {
		text += ": " + cause
	}

	return text
}

// isRecent reports whether the time to show an event has not passed yet.
func (e event) isRecent(now time.Time) bool {
	duration := warningDuration
	if e.Info {
		duration = infoDuration
	}

	return now.Sub(e.shownAt) < duration
}

func (e event) style() lipgloss.Style {
	switch {
	case e.Error:
		return errorStyle
	case e.Info:
		return okStyle
	}
	return warningStyle
}

// maxShownOffenses is enough for double signing, its slash and its ban.
const maxShownOffenses = 3

// withWarning adds a warning to the history and shows it. It replaces the previous one, except that offenses add up.
func (m Model) withWarning(w logs.Warning) Model {
	if isStall(w) && m.snap != nil && lacksStake(m.snap) {
		return m
	}

	e := newEvent(w, m.now)

	isSame := func(old event) bool { return old.offense == e.offense && old.isRecent(m.now) }
	if e.offense != "" && slices.ContainsFunc(m.past().events, isSame) {
		return m
	}
	m.history = m.past().withEvent(e)

	shown := ptr.Deref(m.shown, nil)
	switch {
	case e.Info && e.Node == m.selected: // the selected row shows the result of a key
	case e.offense != "" && len(shown) > 0 && shown[0].offense != "":
		kept := shown[max(len(shown)+1-maxShownOffenses, 0):]
		m.shown = ptr.To(slices.Concat(kept, []event{e}))
	default:
		m.shown = &[]event{e}
	}

	return m
}

// eventLines returns the lines of the events that are shown above the key hints.
func (m Model) eventLines() (lines []string) {
	for _, e := range ptr.Deref(m.shown, nil) {
		if e.isRecent(m.now) {
			lines = append(lines, shorten(m.wrapMessage(e.style(), e.sentence), maxMessageRows)...)
		}
	}

	return lines
}
