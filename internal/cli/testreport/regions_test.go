package testreport

import (
	"regexp"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
)

func TestReportsHaveTheLatencyByRegion(t *testing.T) {
	ms := func(n int) metav1.Duration { return metav1.Duration{Duration: time.Duration(n) * time.Millisecond} }
	r := tenSeconds(v1alpha1.TestStep{})
	r.Test.Status.Steps[0].LatencyByRegion = []v1alpha1.TestRegionLatency{
		{Region: "japan", Committed: 7, P50: ms(100), P99: ms(500), P99IsLowerBound: true},
		{Region: "europe", Committed: 8, P50: ms(300), P99: ms(350)},
		{Region: "brazil"},
	}

	var text strings.Builder
	NewProgress(&text, false).Finish(r)
	page, err := HTML([]*Run{r})
	if err != nil {
		t.Fatal(err)
	}

	if note := experiment.ExplainEmptyRegion(3); !strings.Contains(text.String(), note) || !strings.Contains(string(page), note) {
		t.Errorf("a report does not say why brazil has no latency:\n%s", &text)
	}

	// The width of a bar remains as a number.
	pageText := regexp.MustCompile(`<\w style="width:([\d.]+)%">|<[^>]*>`).ReplaceAllString(string(page), " $1 ")
	for got, want := range map[string]string{
		text.String(): `japan europe brazil .* p50 100ms 300ms - .* p99 >= 500ms 350ms - `,
		pageText:      `japan 7 100ms &gt;= 500ms 20 80 europe 8 300ms 350ms 60 10 brazil 0 - - 0 0 `,
	} {
		if !regexp.MustCompile(want).MatchString(strings.Join(strings.Fields(got), " ")) {
			t.Errorf("got\n%s\nwant %s", got, want)
		}
	}
}
