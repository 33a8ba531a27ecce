package requirements

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

func newDriver(o Options) *driver {
	f := newFindings(table(o.Span))
	l := &ledger{accounts: map[string]bool{}}

	return &driver{
		options: o, ledger: l, findings: f, sequence: newSequence(o.Seed, l),
		client: dialogue.NewClient(o.Dial, o.Timeout, f.slip),
	}
}

// samples returns new records by name.
func samples() map[string]*record {
	return map[string]*record{
		"a":    newRecord(zeros, "ada", 100, mustPack, mint),
		"twin": newRecord(zeros, "ada", 100, mustPack, mint),
		"more": newRecord(zeros, "ada", 30, mustPack, mint),
		"b":    newRecord(zeros, "bob", 200, mustPack, mint),
		"c":    newRecord(zeros, "cy", 300, mustPack, mint),
		"d":    newRecord(zeros, "di", 400, mustPack, mint),

		"payment":   newRecord("ada", "bob", 40, mustPack, pay),
		"overdraft": newRecord("ada", "cy", 500, mustDrop, overdraft),
		"probe":     newRecord("bob", "ada", 900, mustDrop, balance),
		"first":     newRecord("ada", "cy", doubleAmount, mayPack, extra),
		"second":    newRecord("ada", "di", doubleAmount, mayPack, extra),

		"foreign": newRecord(zeros, "another client", 7, mustPack, mint), // never sent
	}
}

// model is a check without a server.
type model struct {
	*driver
	named       map[string]*record
	differences []difference // of the last observation
}

// replay runs steps that are one second apart, and separated by semicolons. They name records of samples:
//
//	send a b     the check sends two records
//	bind a b     they must leave the pool together
//	reject a     merge has responded with an error
//	review a     the fate of the record is judged
//	c [a b] []   the server shows a pool of one record, and two blocks; "none" is an empty pool
//	a/t=2        it shows a record with a text in one field
func replay(script string) *model {
	m := &model{driver: newDriver(Options{}), named: samples()}

	for i, step := range strings.Split(script, "; ") {
		now := time.Unix(int64(i), 0)
		verb, rest, _ := strings.Cut(step, " ")

		switch verb {
		case "send":
			for _, r := range m.records(rest) {
				m.ledger.add(r, now)
			}
		case "bind":
			bind(m.records(rest)...)
		case "reject":
			m.named[rest].isRejected = true
		case "review":
			m.named[rest].isReviewed = true
			m.named[rest].wasLeft = m.named[rest].isPooled
		default:
			pool, chain := m.view(step)
			m.differences = m.ledger.observe(pool, chain, now)
		}
	}
	return m
}

func (m *model) records(names string) (records []*record) {
	for _, name := range strings.Fields(names) {
		records = append(records, m.named[name])
	}
	return records
}

func (m *model) view(text string) (pool []dialogue.Item, chain [][]dialogue.Item) {
	for _, part := range strings.Split(strings.TrimPrefix(text, "none"), "[") {
		list := []dialogue.Item{}
		for _, word := range strings.Fields(strings.ReplaceAll(part, "]", "")) {
			name, change, _ := strings.Cut(word, "/")
			r := m.named[name]

			item := dialogue.Item{"sender": r.Sender, "receiver": r.Receiver, "amount": float64(r.Amount), "t": "1", "prev_hash": nil}
			if field, value, ok := strings.Cut(change, "="); ok {
				item[field] = value
			}
			list = append(list, item)
		}
		chain = append(chain, list)
	}
	return chain[0], chain[1:]
}

func (m *model) namesOf(records []*record) string {
	var list []string
	for _, r := range records {
		for name, other := range m.named {
			if r == other {
				list = append(list, name)
			}
		}
	}
	return strings.Join(list, " ")
}

// describe returns a line for each difference: "requirement (records): problem".
func (m *model) describe(differences []difference) string {
	var list []string
	for _, d := range differences {
		list = append(list, fmt.Sprintf("%s (%s): %s", d.requirement, m.namesOf(d.records), d.problem))
	}
	return lines(list...)
}

// failures returns a line for each finding: "requirement: problem".
func (d *driver) failures() string {
	var list []string
	for _, r := range d.findings.table {
		if found, ok := d.findings.failed[r.name]; ok {
			list = append(list, fmt.Sprintf("%s: %s", r.name, found.problem))
		}
	}
	return lines(list...)
}

// failEarlier gives each of the requirements a finding with the problem "earlier".
func (f *findings) failEarlier(names string) {
	for _, name := range strings.Fields(names) {
		f.fail(name, finding{problem: phrase.Verbatim("earlier")})
	}
}

// expectText compares a text with a pattern, in which "…" stands for any part of a line.
func expectText(t *testing.T, subject, got, pattern string) {
	t.Helper()

	if !regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), "…", ".*") + "$").MatchString(got) {
		t.Errorf("%s: got %q, want %q", subject, got, pattern)
	}
}

func lines(texts ...string) string { return strings.Join(texts, "\n") }
