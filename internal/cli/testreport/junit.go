package testreport

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
)

// The elements of a JUnit report. The xUnit plugin of Jenkins rejects a report with an attribute that its schema
// junit-10.xsd lacks, such as skipped in the root.
type (
	junitReport struct {
		XMLName  xml.Name     `xml:"testsuites"`
		Tests    int          `xml:"tests,attr"`
		Failures int          `xml:"failures,attr"`
		Errors   int          `xml:"errors,attr"`
		Time     junitTime    `xml:"time,attr"`
		Suites   []junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name       string          `xml:"name,attr"`
		Tests      int             `xml:"tests,attr"`
		Failures   int             `xml:"failures,attr"`
		Errors     int             `xml:"errors,attr"`
		Time       junitTime       `xml:"time,attr"`
		Skipped    int             `xml:"skipped,attr"`
		Properties []junitProperty `xml:"properties>property"`
		Cases      []junitCase     `xml:"testcase"`
		Summary    string          `xml:"system-out"`

		caseNames nameSet
	}
	junitProperty struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	}
	junitCase struct {
		Name    string        `xml:"name,attr"`
		Class   string        `xml:"classname,attr"`
		Time    junitTime     `xml:"time,attr"`
		Failure *junitMessage `xml:"failure,omitempty"`
		Error   *junitMessage `xml:"error,omitempty"`
		Skipped *junitMessage `xml:"skipped,omitempty"`
		Output  string        `xml:"system-out,omitempty"`
	}
	junitMessage struct {
		Message string `xml:"message,attr"`
		Details string `xml:",chardata"`
	}
)

// junitTime is a duration in seconds. Jenkins allows three decimals, no exponent and no sign.
type junitTime time.Duration

// MarshalText implements encoding.TextMarshaler.
func (t junitTime) MarshalText() ([]byte, error) {
	return fmt.Appendf(nil, "%.3f", time.Duration(max(t, 0)).Seconds()), nil
}

// nameSet has the names of the suites of a report, or of the cases of a suite. GitLab shows only one of several
// cases with the same name and class.
type nameSet map[string]bool

// add returns a name that is new in the set. It escapes control characters, which XML would make all alike.
func (s nameSet) add(name string) string {
	name = printable.Escape(name)

	unique := name
	for i := 2; s[unique]; i++ {
		unique = fmt.Sprintf("%s (%d)", name, i)
	}
	s[unique] = true
	return unique
}

// checkVerdicts are the verdicts that correspond to the results of a check.
var checkVerdicts = map[v1alpha1.CheckResult]v1alpha1.Verdict{
	v1alpha1.CheckHeld:     v1alpha1.VerdictPassed,
	v1alpha1.CheckViolated: v1alpha1.VerdictFailed,
	v1alpha1.CheckUnknown:  v1alpha1.VerdictError,
}

// JUnit returns a report with a suite for each run, and a case for each step, spec.always and the user's command.
func JUnit(runs []*Run) ([]byte, error) {
	var report junitReport
	names := nameSet{}
	for _, r := range runs {
		suite := newSuite(r, names.add(r.Test.Name))
		report.Suites = append(report.Suites, suite)

		report.Tests += suite.Tests
		report.Failures += suite.Failures
		report.Errors += suite.Errors
		report.Time += max(suite.Time, 0)
	}

	text, err := xml.MarshalIndent(report, "", "  ")
	return []byte(xml.Header + string(text) + "\n"), err
}

func newSuite(r *Run, name string) junitSuite {
	s := &r.Test.Status
	text := strings.Join(append(commandLines(r, math.MaxInt), summary(r, true)...), "\n") // the transcript has a limit
	suite := junitSuite{Name: name, Time: junitTime(r.Duration()), Summary: strings.TrimPrefix(text, "\n"), caseNames: nameSet{}}
	for _, f := range r.withPointsInNote().Facts() {
		suite.Properties = append(suite.Properties, junitProperty{strings.TrimPrefix(f.Key, v1alpha1.ReportPrefix), f.Value})
	}

	suite.addCommand(r)
	for _, requirement := range r.Requirements {
		suite.addRequirement(requirement)
	}

	if len(s.Steps) == 0 && len(r.Requirements) == 0 {
		suite.add(junitCase{Name: "start"}, s.Verdict, r.Message())
	}
	for _, step := range s.Steps {
		c := junitCase{Name: step.Name, Time: junitTime(step.Duration.Duration)}
		c.Output = stepLine(&step, minNameWidth) + "\n" + step.Message
		suite.add(c, step.Verdict, step.Message)
	}
	for _, name := range s.SkippedSteps {
		suite.add(junitCase{Name: name}, "", "the test ended before this step")
	}

	for _, check := range s.Checks {
		if check.Name == "always" && check.Step == "" {
			verdict := checkVerdicts[check.Result]
			if check.Result == v1alpha1.CheckUnknown { // what ended the test has a case of its own
				verdict = ""
			}
			suite.add(junitCase{Name: "spec.always", Output: check.Description}, verdict, check.Evidence)
		}
	}

	if s.Verdict != v1alpha1.VerdictPassed && suite.Failures+suite.Errors == 0 {
		suite.add(junitCase{Name: "run"}, s.Verdict, r.Message())
	}
	return suite
}

// addCommand adds the case of the user's command, if there is one.
func (s *junitSuite) addCommand(r *Run) {
	i := slices.IndexFunc(r.Test.Status.Checks, isCommandCheck)
	if i < 0 {
		return
	}
	check := r.Test.Status.Checks[i]

	c := junitCase{Name: CommandCheck}
	if r.Command != nil {
		c.Time = junitTime(r.Command.End.Sub(r.Command.Start))
		c.Output = r.Command.Output
	}
	s.add(c, checkVerdicts[check.Result], cmp.Or(r.Headline(), check.Evidence))
}

// add adds a case; without a verdict, it was skipped. The text of a failure repeats its message and the summary,
// because GitLab shows nothing else.
func (s *junitSuite) add(c junitCase, verdict v1alpha1.Verdict, message string) {
	details := s.Summary
	if !strings.HasPrefix(details, message) {
		details = message + "\n\n" + details
	}

	switch verdict {
	case v1alpha1.VerdictFailed:
		s.Failures++
		c.Failure = &junitMessage{message, details}
	case v1alpha1.VerdictError:
		s.Errors++
		c.Error = &junitMessage{message, details}
	case "":
		s.Skipped++
		c.Skipped = &junitMessage{message, message}
	}

	c.Name = s.caseNames.add(c.Name)
	c.Class = s.Name
	s.Tests++
	s.Cases = append(s.Cases, c)
}
