package testreport

import (
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestReportsHaveMeasuresAndFailedRounds(t *testing.T) {
	r := tenSeconds(v1alpha1.TestStep{})
	r.Test.Spec.Measures = map[string]string{"share": "1.0 / 3.0", "none": "1 / 0", "count": "123456789"}
	s := &r.Test.Status.Steps[0]
	s.Name, s.FailedRounds = "slow", 7
	s.Measures = map[string]string{"share": "0.3333333333333333", "count": "123456789"}

	var text strings.Builder
	NewProgress(&text, false).Finish(r)
	page, err := HTML([]*Run{r})
	if err != nil {
		t.Fatal(err)
	}

	want := regexp.MustCompile(`(?si)7 failed rounds.*step\s+count\s+none\s+share\s+slow\s+123456789\s+-\s+0\.333333\s`)
	for _, got := range []string{text.String(), regexp.MustCompile(`<[^>]*>`).ReplaceAllString(string(page), " ")} {
		if !want.MatchString(got) {
			t.Errorf("got\n%s\nwant %s", got, want)
		}
	}
}
