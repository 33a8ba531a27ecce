package testreport

import (
	"encoding/xml"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
)

// The elements of a JUnit report. Times are in seconds.
type (
	junitReport struct {
		XMLName xml.Name     `xml:"testsuites"`
		Suites  []junitSuite `xml:"testsuite"`
	}
	junitSuite struct {
		Name       string          `xml:"name,attr"`
		Tests      int             `xml:"tests,attr"`
		Failures   int             `xml:"failures,attr"`
		Errors     int             `xml:"errors,attr"`
		Time       float64         `xml:"time,attr"`
		Skipped    int             `xml:"skipped,attr"`
		Properties []junitProperty `xml:"properties>property"`
		Cases      []junitCase     `xml:"testcase"`
		Summary    string          `xml:"system-out"`
	}
	junitProperty struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	}
	junitCase struct {
		Name    string        `xml:"name,attr"`
		Class   string        `xml:"classname,attr"`
		Time    float64       `xml:"time,attr"`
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

// checkVerdicts are the verdicts that correspond to the results of a check.
var checkVerdicts = map[v1alpha1.CheckResult]v1alpha1.Verdict{
	v1alpha1.CheckHeld:     v1alpha1.VerdictPassed,
	v1alpha1.CheckViolated: v1alpha1.VerdictFailed,
	v1alpha1.CheckUnknown:  v1alpha1.VerdictError,
}

// JUnit returns a report with a suite for each run, and a case for each step, spec.always and the user's command.
func JUnit(runs []*Run) ([]byte, error) {
	var report junitReport
	for _, r := range runs {
		report.Suites = append(report.Suites, newSuite(r))
	}

	text, err := xml.MarshalIndent(report, "", "  ")
	return []byte(xml.Header + string(text) + "\n"), err
}

func newSuite(r *Run) junitSuite {
	s := &r.Test.Status
	suite := junitSuite{Name: r.Test.Name, Time: r.Duration().Seconds(), Summary: strings.Join(summary(r, true), "\n")}
	for _, f := range r.Facts() {
		suite.Properties = append(suite.Properties, junitProperty{f.Key, f.Value})
	}

	if len(s.Steps) == 0 {
		suite.add(junitCase{Name: "start"}, s.Verdict, r.Message())
	}
	for _, step := range s.Steps {
		c := junitCase{Name: step.Name, Time: step.Duration.Seconds(), Output: stepLine(&step) + "\n" + step.Message}
		suite.add(c, step.Verdict, step.Message)
	}
	for _, name := range s.SkippedSteps {
		suite.add(junitCase{Name: name}, "", "the test ended before this step")
	}

	for _, check := range s.Checks {
		switch {
		case check.Name == CommandCheck:
			c := junitCase{Name: CommandCheck}
			if r.Command != nil {
				c.Time = r.Command.End.Sub(r.Command.Start).Seconds()
				c.Output = r.Command.Output
			}
			suite.add(c, checkVerdicts[check.Result], check.Evidence)

		case check.Name == "always" && check.Step == "":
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

// add adds a case; without a verdict, it was skipped. A failure repeats the summary, because many CI systems show
// nothing else.
func (s *junitSuite) add(c junitCase, verdict v1alpha1.Verdict, message string) {
	switch verdict {
	case v1alpha1.VerdictFailed:
		s.Failures++
		c.Failure = &junitMessage{message, s.Summary}
	case v1alpha1.VerdictError:
		s.Errors++
		c.Error = &junitMessage{message, s.Summary}
	case "":
		s.Skipped++
		c.Skipped = &junitMessage{Message: message}
	}

	c.Class = s.Name
	s.Tests++
	s.Cases = append(s.Cases, c)
}
