package lab

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

func TestExit(t *testing.T) {
	for name, tt := range map[string]struct {
		verdict  v1alpha1.Verdict
		writeErr error
		want     int
	}{
		"passed":                {v1alpha1.VerdictPassed, nil, 0},
		"failed":                {v1alpha1.VerdictFailed, nil, usage.ExitFailed},
		"not checked":           {v1alpha1.VerdictError, nil, usage.ExitUnknown},
		"the report is missing": {v1alpha1.VerdictPassed, errors.New("disk full"), usage.ExitUnknown},
	} {
		err := exit(tt.verdict, tt.writeErr)
		if (err == nil) != (tt.want == 0) || (err != nil && usage.ExitCode(err) != tt.want) {
			t.Errorf("%s: got %v, want exit code %d", name, err, tt.want)
		}
	}
}
