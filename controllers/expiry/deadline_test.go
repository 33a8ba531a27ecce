package expiry

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/controllers/internal/testdriver"
)

func TestDeadline(t *testing.T) {
	const (
		labeled  = "labels: {posnet.dev/experiment: study}"
		finished = "verdict: Failed, completionTime: '2027-01-02T03:04:05.000006Z'"
		recorded = `uid: one, annotations: {posnet.dev/run: '{"uid": "one", "verdict": "Failed"}'}`
	)
	want := time.Date(2027, 1, 2, 3, 19, 5, 6000, time.UTC)

	for name, tt := range map[string]struct {
		metadata, status string
		expires          bool
	}{
		"finished":             {labeled, finished, true},
		"trimmed by the cache": {labeled + ", " + recorded, finished, true},
		"an empty value":       {"labels: {posnet.dev/experiment: ''}", finished, true},
		"no label":             {"", finished, false},
		"another label":        {"labels: {experiment: study}", finished, false},
		"an annotation":        {"annotations: {posnet.dev/experiment: study}", finished, false},
		"being deleted":        {labeled + ", deletionTimestamp: '2027-01-02T03:05:00Z'", finished, false},
		"running":              {labeled, "startTime: '2020-01-02T03:04:05.000000Z'", false},
		"no verdict":           {labeled, "completionTime: '2027-01-02T03:04:05.000006Z'", false},
		"no time":              {labeled, "verdict: Passed", false},
		"an invalid time":      {labeled, "verdict: Passed, completionTime: 5", false},
	} {
		test := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte("{metadata: {"+tt.metadata+"}, status: {"+tt.status+"}}"), &test.Object); err != nil {
			t.Fatal(err)
		}
		testdriver.TrimFinished(test)

		if at, expires := deadline(test); expires != tt.expires || (expires && !at.Equal(want)) {
			t.Errorf("%s: got %v, %v, want %v, %v", name, at, expires, want, tt.expires)
		}
	}
}
