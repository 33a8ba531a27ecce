package testreport

import (
	"encoding/xml"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/api/v1alpha1"
)

// element is any element of a report, as a CI system reads it.
type element struct {
	XMLName    xml.Name
	Attributes []xml.Attr `xml:",any,attr"`
	Children   []element  `xml:",any"`
	Text       string     `xml:",chardata"`
}

func (e element) attribute(name string) string {
	for _, a := range e.Attributes {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// count returns the number of elements with a name, at any depth.
func (e element) count(name string) (n int) {
	for _, child := range e.Children {
		n += child.count(name)
	}
	if e.XMLName.Local == name {
		n++
	}
	return n
}

// elementRules are what both readers accept. The xUnit plugin of Jenkins rejects a report with any other attribute
// or child. GitLab needs a class name, and takes the duration of the report from its root.
var elementRules = map[string]struct{ required, optional, children string }{
	"testsuites": {"time", "name tests failures errors", "testsuite"},
	"testsuite":  {"name tests failures errors", "time skipped timestamp", "properties testcase system-out"},
	"properties": {"", "", "property"},
	"property":   {"name value", "", ""},
	"testcase":   {"name classname", "time", "failure error skipped system-out"},
	"failure":    {"", "message", ""},
	"error":      {"", "message", ""},
	"skipped":    {"", "message", ""},
	"system-out": {},
}

var (
	// jenkinsTime has no sign, no exponent, and at most three decimals.
	jenkinsTime = regexp.MustCompile(`^\d+(\.\d{1,3})?$`)
	// counted has the element that each attribute counts.
	counted = map[string]string{"tests": "testcase", "failures": "failure", "errors": "error", "skipped": "skipped"}
)

func checkElement(t *rapid.T, e element, cases map[[2]string]bool) {
	kind := e.XMLName.Local
	rules := elementRules[kind]
	for name := range strings.FieldsSeq(rules.required) {
		if e.attribute(name) == "" {
			t.Errorf("%s lacks %s", kind, name)
		}
	}

	for _, a := range e.Attributes {
		switch name := a.Name.Local; {
		case !slices.Contains(strings.Fields(rules.required+" "+rules.optional), name),
			name == "time" && !jenkinsTime.MatchString(a.Value),
			counted[name] != "" && a.Value != strconv.Itoa(e.count(counted[name])):
			t.Errorf("%s has %s=%q", kind, name, a.Value)
		}
	}

	if message := e.attribute("message"); !strings.Contains(e.Text, message) {
		t.Errorf("GitLab shows only the text of %s, which lacks %q", kind, message)
	}
	if kind == "testcase" {
		key := [2]string{e.attribute("classname"), e.attribute("name")}
		if cases[key] {
			t.Errorf("GitLab drops the second case %q", key)
		}
		cases[key] = true
	}

	for _, child := range e.Children {
		if !slices.Contains(strings.Fields(rules.children), child.XMLName.Local) {
			t.Errorf("%s contains %s", kind, child.XMLName.Local)
		}
		checkElement(t, child, cases)
	}
}

func genRun(t *rapid.T) *Run {
	texts := rapid.SampledFrom([]string{
		"a", "a (2)", "command", "run", "spec.always", "中", "\x00", "\x01", "\xff", "\ufffe", "\uffff",
		"\x1b[31m<b>&\"]]>\r\n",
	})
	verdicts := rapid.SampledFrom([]v1alpha1.Verdict{
		v1alpha1.VerdictPassed, v1alpha1.VerdictFailed, v1alpha1.VerdictError,
	})
	results := rapid.SampledFrom([]v1alpha1.CheckResult{
		v1alpha1.CheckHeld, v1alpha1.CheckViolated, v1alpha1.CheckUnknown,
	})
	duration := time.Duration(rapid.Int64Range(-1e9, 1e16).Draw(t, "duration")) // a clock can be set back

	r := tenSeconds(v1alpha1.TestStep{})
	r.Test.Name = rapid.SampledFrom([]string{"a", "b"}).Draw(t, "name")
	r.Note = texts.Draw(t, "note")
	r.Command = &Command{Start: at(0).Time, End: at(0).Add(duration), Output: texts.Draw(t, "output")}

	s := &r.Test.Status
	s.Verdict = verdicts.Draw(t, "verdict")
	s.StartTime = &metav1.MicroTime{Time: r.Command.Start}
	s.CompletionTime = &metav1.MicroTime{Time: r.Command.End}
	s.SkippedSteps = rapid.SliceOfN(texts, 0, 2).Draw(t, "skipped")

	s.Steps = nil
	for _, name := range rapid.SliceOfN(texts, 0, 3).Draw(t, "steps") {
		s.Steps = append(s.Steps, v1alpha1.TestStepStatus{
			Name: name, Verdict: verdicts.Draw(t, "step"), Message: texts.Draw(t, "message"),
			Duration: metav1.Duration{Duration: duration},
		})
	}
	for _, name := range []string{CommandCheck, "always"}[:rapid.IntRange(0, 2).Draw(t, "checks")] {
		check := v1alpha1.TestCheck{Name: name, Result: results.Draw(t, "result"), Evidence: texts.Draw(t, "evidence")}
		s.Checks = append(s.Checks, check)
	}
	return r
}

func TestJUnitSuitsJenkinsAndGitLab(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		runs := rapid.SliceOfN(rapid.Custom(genRun), 1, 3).Draw(t, "runs")
		text, err := JUnit(runs)
		if err != nil {
			t.Fatal(err)
		}

		var root element
		if err := xml.Unmarshal(text, &root); err != nil || root.count("testsuite") != len(runs) {
			t.Fatalf("got %v, want %d suites in\n%s", err, len(runs), text)
		}
		checkElement(t, root, map[[2]string]bool{})
	})
}
