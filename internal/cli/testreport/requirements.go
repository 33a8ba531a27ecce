package testreport

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/nettest"
)

// Result is what a check found out about a requirement.
type Result string

// The results.
const (
	Met        Result = "met"
	NotMet     Result = "not met"
	NotChecked Result = "not checked"
)

// Requirement is something that a server must do, with the result of its check. All texts are printable lines.
type Requirement struct {
	Name        string     `json:"name"`
	Description string     `json:"description"`
	Extra       bool       `json:"extra"` // it does not affect the verdict
	Result      Result     `json:"result"`
	Reason      string     `json:"reason,omitempty"` // why it is not met, or not checked
	Hint        string     `json:"hint,omitempty"`
	Exchanges   []Exchange `json:"exchanges,omitempty"`
	Points      string     `json:"-"` // for the page, such as "0/15"

	// If several servers have not met it, Story tells what the check has done, and Servers what each then returned.
	Story   []string `json:"story,omitempty"`
	Servers []Server `json:"servers,omitempty"`
	// Offending has the names of the records that the reason is about.
	Offending []string `json:"offending,omitempty"`

	// BlockedBy is the requirement whose mistake keeps this one from being checked. If it is empty for the result
	// NotChecked, the server is not to blame.
	BlockedBy string `json:"blockedBy,omitempty"`
}

// Exchange is a request with its response.
type Exchange struct {
	Request  string `json:"request"`
	Response string `json:"response"` // empty: none arrived
}

// IsInconclusive reports whether the check could not decide the requirement, through no mistake of the server.
func (r Requirement) IsInconclusive() bool { return r.Result == NotChecked && r.BlockedBy == "" }

// Verdict returns what the requirement contributes to the verdict of its run; empty: nothing.
func (r Requirement) Verdict() v1alpha1.Verdict {
	switch {
	case r.Result == Met:
		return v1alpha1.VerdictPassed
	case r.Result == NotMet && !r.Extra:
		return v1alpha1.VerdictFailed
	case r.IsInconclusive() && !r.Extra:
		return v1alpha1.VerdictError
	}
	return ""
}

// Transcript returns a line for each event of the story, for each request and response, and for each server.
func (r Requirement) Transcript() []string {
	lines := slices.Clone(r.Story)
	for _, e := range r.Exchanges {
		lines = append(lines, "→ "+e.Request)
		if e.Response != "" {
			lines = append(lines, "← "+e.Response)
		}
	}
	return append(lines, serverLines(r.Servers)...)
}

// FromRequirements returns a run that ends now. It has passed if all requirements except the extras are met.
func FromRequirements(name string, start time.Time, requirements []Requirement, l phrase.Language) *Run {
	count := map[Result]int{}
	total := 0
	for _, r := range requirements {
		if !r.Extra {
			count[r.Result]++
			total++
		}
	}

	message := phrase.Of("%d of %d requirements met", count[Met], total)
	if count[NotMet] > 0 {
		message = phrase.Of("%v, %d not met", message, count[NotMet])
	}
	if count[NotChecked] > 0 {
		message = phrase.Of("%v, %d not checked", message, count[NotChecked])
	}

	verdict := v1alpha1.VerdictPassed
	switch {
	case count[NotMet] > 0:
		verdict = v1alpha1.VerdictFailed
	case count[NotChecked] > 0:
		verdict = v1alpha1.VerdictError
	}

	r := &Run{Test: &v1alpha1.PosTest{}, Requirements: requirements, Language: l}
	r.Test.Name = name
	r.Test.Status.StartTime = &metav1.MicroTime{Time: start}
	nettest.Restore(&r.Test.Status, time.Now(), verdict, message.In(l))

	return r
}

// FailuresFirst returns the requirements in the order of their urgency for the author of the server.
func (r *Run) FailuresFirst() []Requirement {
	order := []Result{NotMet, NotChecked, Met}

	return slices.SortedStableFunc(slices.Values(r.Requirements), func(a, b Requirement) int {
		return slices.Index(order, a.Result) - slices.Index(order, b.Result)
	})
}

// withPointsInNote returns a copy for JUnit, where scripts read the points from the property note.
func (r *Run) withPointsInNote() *Run {
	noted := *r
	if r.Points != "" {
		noted.Note = strings.TrimSuffix(r.Points+"; "+r.Note, "; ")
	}
	return &noted
}

// addRequirement adds a case. An extra that is not met counts as skipped, so that it does not fail a pipeline.
func (s *junitSuite) addRequirement(r Requirement) {
	message := fmt.Sprintf("%s: %s", r.Result, r.Reason)
	if r.Hint != "" {
		message += "\nhint: " + r.Hint
	}

	c := junitCase{Name: r.Name + ": " + r.Description, Output: strings.Join(r.Transcript(), "\n")}
	s.add(c, r.Verdict(), message)
}
