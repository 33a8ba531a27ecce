package testreport

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/printable"
)

var (
	//go:embed page.html
	pageTemplate string
	//go:embed page.css
	pageStyle string
)

// maxSpecBytes limits the copy of the test in the page. Its edits can have any size.
const maxSpecBytes = 64 << 10

// HTML returns a page that needs no other file and no script.
func HTML(runs []*Run) ([]byte, error) {
	functions := template.FuncMap{"duration": formatDuration, "load": describeLoad, "withPool": withPool}
	t, err := template.New("page").Funcs(functions).Parse(pageTemplate)
	if err != nil {
		return nil, err
	}

	p := page{Style: template.CSS(pageStyle)}
	for _, r := range runs {
		s := &r.Test.Status
		p.Runs = append(p.Runs, runView{Run: r, Status: s, Violation: FirstViolation(s), Timeline: newTimeline(r)})
	}

	var text bytes.Buffer
	err = t.Execute(&text, p)
	return text.Bytes(), err
}

type page struct {
	Style template.CSS
	Runs  []runView
}

func (p page) Title() string {
	if len(p.Runs) == 1 {
		return fmt.Sprintf("%s: %s", p.Runs[0].Status.Verdict, p.Runs[0].Test.Name)
	}

	passed := 0
	for _, r := range p.Runs {
		if r.Status.Verdict == v1alpha1.VerdictPassed {
			passed++
		}
	}
	return fmt.Sprintf("%d of %d tests passed", passed, len(p.Runs))
}

type runView struct {
	*Run
	Status    *v1alpha1.PosTestStatus
	Violation *v1alpha1.TestCheck // the first one
	Timeline  *timeline           // nil: no step has begun
}

// Checks returns the checks of a step, or with an empty name those of the whole test.
func (v runView) Checks(step string) []checkView {
	var checks []checkView
	for i := range v.Status.Checks {
		if c := &v.Status.Checks[i]; c.Step == step {
			checks = append(checks, checkView{TestCheck: c, At: v.Offset(c.Time), IsFirstViolation: c == v.Violation})
		}
	}
	return checks
}

type checkView struct {
	*v1alpha1.TestCheck
	At               string
	IsFirstViolation bool
}

// Offset returns a time as on the axis of the timeline.
func (v runView) Offset(t *metav1.MicroTime) string {
	if t == nil || v.Timeline == nil {
		return ""
	}
	return formatDuration(t.Sub(v.Timeline.begin))
}

// Count returns the number of checks with a result.
func (v runView) Count(result v1alpha1.CheckResult) int {
	count := 0
	for _, c := range v.Status.Checks {
		if c.Result == result {
			count++
		}
	}
	return count
}

func (v runView) Spec() (string, error) {
	text, err := yaml.Marshal(v.Test.Spec)
	return printable.Truncate(string(text), maxSpecBytes), err
}

// formatDuration rounds for reading, and omits trailing zero units.
func formatDuration(d time.Duration) string {
	if d < time.Second {
		return d.Round(time.Millisecond).String()
	}

	text := strings.Replace(d.Round(100*time.Millisecond).String(), "m0s", "m", 1)
	return strings.Replace(text, "h0m", "h", 1)
}
