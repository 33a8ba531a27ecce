package testreport

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/manifest/document"
)

var (
	//go:embed page.html
	pageTemplate string
	//go:embed page.css
	pageStyle string
)

const (
	// maxPageBytes limits the page for each test, so that CI systems and mail accept it.
	maxPageBytes = 2_000_000
	// maxSpecBytes limits the copy of the test in the page. Its edits can have any size.
	maxSpecBytes = 64 << 10
	// maxTextBytes is the length of the longest expression.
	maxTextBytes = 1024
	// maxDivisor is the most by which texts are shortened. With it, the largest test fits.
	maxDivisor = 64
)

// HTML returns a page that needs no other file and no script. It reads the logs of the runs.
func HTML(runs []*Run) ([]byte, error) {
	p := page{Style: template.CSS(pageStyle), Divisor: 1, Language: phrase.English}
	for _, r := range runs {
		p.Language = cmp.Or(r.Language, p.Language)

		s := &r.Test.Status
		v := runView{Run: r, Status: s, Violation: FirstViolation(s)}
		if r.Experiment != nil {
			v.Comparison = newExperimentView(r.Experiment)
		} else {
			v.Timeline = newTimeline(r)
		}
		if v.Timeline != nil {
			p.Moments = max(p.Moments, len(v.Timeline.Moments))
		}
		p.Runs = append(p.Runs, v)
	}

	limit := func(maxBytes int) func(string) string {
		return func(text string) string { return printable.Truncate(text, maxBytes/p.Divisor) }
	}
	t, err := template.New("page").Funcs(template.FuncMap{
		"duration": formatDuration, "heights": describeHeights, "load": describeLoad, "withPool": withPool,
		"join": strings.Join, "fitSpec": limit(maxSpecBytes), "fitText": limit(maxTextBytes),
		"fitLine": limit(2 * maxLineBytes), "svg": inlineSVG, "failedRounds": describeFailedRounds, "measures": newMeasureTable,
		"blocks": newBlockTable, "uplinks": newUplinkTable, "regions": newRegionChart, "markNames": markNames,
		"say": func(english any) string { return Label(fmt.Sprint(english), p.Language) },
	}).Parse(pageTemplate)
	if err != nil {
		return nil, err
	}

	// Escaping can make a text five times as long, so only the result shows whether the page fits.
	for ; ; p.Divisor *= 4 {
		var text bytes.Buffer
		err = t.Execute(&text, p)
		if err != nil || text.Len() < maxPageBytes*len(runs) || p.Divisor == maxDivisor {
			return text.Bytes(), err
		}
	}
}

type page struct {
	Style   template.CSS
	Runs    []runView
	Moments int // the most of a run
	Divisor int // of the limits of texts

	Language phrase.Language
}

func (p page) Title() string {
	if len(p.Runs) == 1 {
		return fmt.Sprintf("%s: %s", Label(string(p.Runs[0].Status.Verdict), p.Language), p.Runs[0].Test.Name)
	}

	passed := 0
	for _, r := range p.Runs {
		if r.Status.Verdict == v1alpha1.VerdictPassed {
			passed++
		}
	}
	return phrase.Of("%d of %d tests passed", passed, len(p.Runs)).In(p.Language)
}

type runView struct {
	*Run
	Status    *v1alpha1.PosTestStatus
	Violation *v1alpha1.TestCheck // the first one
	Timeline  *timeline           // nil: no step has begun

	Comparison *experimentView // an experiment has this instead of the details of one run
}

// Checks returns the checks of a step, or with an empty name those of the whole test.
func (v runView) Checks(step string) []checkView {
	var checks []checkView
	for i := range v.Status.Checks {
		if c := &v.Status.Checks[i]; c.Step == step {
			checks = append(checks, checkView{
				TestCheck: c, Result: shownResult(v.Status, c), At: v.Offset(c.Time), IsFirstViolation: c == v.Violation,
			})
		}
	}
	return checks
}

type checkView struct {
	*v1alpha1.TestCheck
	Result           v1alpha1.CheckResult // replaces the stored one
	At               string
	IsFirstViolation bool
}

// Offset returns a time as on the axis of the timeline.
func (v runView) Offset(t *metav1.MicroTime) string {
	if t == nil {
		return ""
	}
	return v.OffsetOf(t.Time)
}

// OffsetOf is Offset for a time that is known.
func (v runView) OffsetOf(t time.Time) string {
	if v.Timeline == nil {
		return ""
	}
	return formatDuration(t.Sub(v.Timeline.begin))
}

// Count returns the number of checks with a result.
func (v runView) Count(result v1alpha1.CheckResult) int {
	count := 0
	for _, c := range v.Status.Checks {
		if shownResult(v.Status, &c) == result {
			count++
		}
	}
	return count
}

func (v runView) Spec() (string, error) {
	text, err := document.EncodeYAML(v.Test.Spec)
	return string(text), err
}

// formatDuration rounds for reading, and omits trailing zero units.
func formatDuration(d time.Duration) string {
	if d < time.Second {
		return d.Round(time.Millisecond).String()
	}

	text := strings.Replace(d.Round(100*time.Millisecond).String(), "m0s", "m", 1)
	return strings.Replace(text, "h0m", "h", 1)
}
