package requirements

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// finding is a difference between a server and the assignment.
type finding struct {
	problem   phrase.Text
	hint      phrase.Text // empty: that of the requirement
	exchanges []testreport.Exchange

	isException bool // the server has responded with status 500
}

func findingOf(m *dialogue.Mistake, exchanges []testreport.Exchange) finding {
	return finding{
		problem: m.Problem, hint: m.Hint, exchanges: exchanges,
		isException: m.Status == http.StatusInternalServerError,
	}
}

// findings collects what a check observes, at any time and for any requirement. The maps are by requirement, except slips.
type findings struct {
	table []requirement

	failed   map[string]finding // the first one
	evidence map[string][]testreport.Exchange
	doubts   map[string]phrase.Text    // why an observation has decided nothing
	slips    map[dialogue.Cause]string // the requirement that each has failed
	notes    []phrase.Text

	latest       string      // the requirement of the latest finding
	culprit      string      // the requirement whose mistake has ended the check
	interruption phrase.Text // what else has ended it
}

func newFindings(table []requirement) *findings {
	return &findings{
		table: table, failed: map[string]finding{}, evidence: map[string][]testreport.Exchange{},
		doubts: map[string]phrase.Text{}, slips: map[dialogue.Cause]string{},
	}
}

func (f *findings) fail(name string, found finding) {
	if !f.hasFailed(name) {
		f.failed[name] = found
	}
	f.latest = name
}

// slip counts a wrong form only for the first operation that shows it.
func (f *findings) slip(m *dialogue.Mistake, exchanges []testreport.Exchange) {
	if f.slips[m.Cause] == "" {
		f.slips[m.Cause] = m.Op
		f.fail(m.Op, findingOf(m, exchanges))
	}
}

func (f *findings) hasFailed(name string) bool {
	_, ok := f.failed[name]
	return ok
}

// confirm records that the server has shown the behavior of a requirement. A finding outweighs that.
func (f *findings) confirm(name string, exchanges []testreport.Exchange) {
	if !f.isConfirmed(name) {
		f.evidence[name] = exchanges
	}
}

func (f *findings) isConfirmed(name string) bool {
	_, ok := f.evidence[name]
	return ok
}

// origin returns the requirement whose mistake explains the finding of another one. That is the same one, unless it
// follows a requirement that has failed. So one mistake fails one requirement.
func (f *findings) origin(name string) string {
	return cmp.Or(f.failedBasis(name), name)
}

// failedBasis returns the origin of the first failed requirement that one follows; empty: there is none.
func (f *findings) failedBasis(name string) string {
	r := f.table[slices.IndexFunc(f.table, func(r requirement) bool { return r.name == name })]

	if i := slices.IndexFunc(r.follows, f.hasFailed); i >= 0 {
		return f.origin(r.follows[i])
	}
	return ""
}

// blocker returns the failed requirement that has kept the check from observing another one; empty: none has.
func (f *findings) blocker(name string) string {
	if basis := f.failedBasis(name); basis != "" {
		return basis
	}
	if f.culprit != "" {
		return f.origin(f.culprit)
	}

	// A mistake in the pool or the builder can upset the timing for any requirement, unlike one in a form or a hash.
	return f.failedBasis(extra)
}

func (f *findings) results(l phrase.Language) (results []testreport.Requirement) {
	for _, r := range f.table {
		results = append(results, f.result(r, l))
	}
	return results
}

func (f *findings) result(r requirement, l phrase.Language) testreport.Requirement {
	result := testreport.Requirement{
		Name: r.name, Description: r.description.In(l), Extra: r.name == extra, Result: testreport.NotChecked,
	}

	found, hasFailed := f.failed[r.name]
	doubt := f.doubt(r.name)

	var reason phrase.Text
	switch {
	case hasFailed && f.origin(r.name) == r.name:
		result.Result = testreport.NotMet
		result.Hint = found.hintFor(r).In(l)
		result.Exchanges = found.exchanges
		reason = found.problem
	case !hasFailed && f.isConfirmed(r.name):
		result.Result = testreport.Met
		result.Exchanges = f.evidence[r.name]
	case !hasFailed && !doubt.IsEmpty():
		reason = doubt
	default:
		result.BlockedBy = f.blocker(r.name)
		reason = phrase.Of("needs %q", result.BlockedBy)
	}

	result.Reason = printable.Escape(reason.In(l))
	return result
}

// doubt returns why a requirement is undecided, unless that is a mistake of the server.
func (f *findings) doubt(name string) phrase.Text {
	switch {
	case !f.interruption.IsEmpty():
		return f.interruption
	case !f.doubts[name].IsEmpty():
		return f.doubts[name]
	case f.blocker(name) == "":
		return phrase.Of("the server's timing has hidden it: repeat the check")
	}
	return phrase.Text{}
}

func (found finding) hintFor(r requirement) phrase.Text {
	switch {
	case !found.hint.IsEmpty():
		return found.hint
	case found.isException:
		return phrase.Of(`Status 500 often means an exception: read "error" and the server's output. %s`, r.hint)
	}
	return r.hint
}
