package requirements

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

func TestRequirementsFollowTheMarkingGuide(t *testing.T) {
	o := Skip(Options{}, phrase.Verbatim("skipped"))

	listed := names(o, testreport.Requirement.IsInconclusive)
	expectText(t, "order", strings.Join(listed, " "), "connect … error build … start pay … balance extra")
	if len(listed) != 21 {
		t.Errorf("got %d requirements, want 20 and the extra", len(listed))
	}

	isExtra := func(r testreport.Requirement) bool { return r.Extra }
	expectText(t, "optional", strings.Join(names(o, isExtra), " "), extra)
}

func TestRequirementsDescribeTheChosenRule(t *testing.T) {
	for span, want := range map[time.Duration]string{
		0:               lines("Three records…", "Two records…", "Four records…"),
		recommendedSpan: lines("Records 10s apart…", "Records less than 10s apart…", "A record in between…"),
	} {
		o := Skip(Options{Span: span}, phrase.Verbatim("skipped"))
		expectText(t, span.String(), lines(find(o, build).Description, find(o, wait).Description, find(o, trigger).Description), want)
	}
}
