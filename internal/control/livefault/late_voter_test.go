package livefault_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
)

// A wipe of d needs the votes of all others, and the status lacks that of c.
func TestWipeNamesLateVoter(t *testing.T) {
	for name, tt := range map[string]struct {
		isOffline bool
		absence   v1alpha1.Absence
		lasting   []livefault.Request
		want      string
	}{
		"c seems healthy":       {want: "c"},
		"c is offline":          {isOffline: true},
		"its peers miss c":      {absence: v1alpha1.AbsenceSilent},
		"c withholds its votes": {lasting: []livefault.Request{livefault.NewRequest("withhold c", start, time.Hour)}},
	} {
		n := newNetwork(1, 1, 1, 1)
		c := &n.Status.ValidatorStatuses[2]
		c.Voting = false
		c.Online = !tt.isOffline
		c.Absence = tt.absence

		_, err := n.Admit(tt.lasting, livefault.NewRequest("wipe d", start, time.Minute), start)
		if err == nil || !strings.Contains(err.Error(), "the others cannot restore d") {
			t.Errorf("%s: got %v, want a refusal", name, err)
		}

		got := ""
		if late, isLate := errors.AsType[*livefault.LateVoterError](err); isLate {
			got = late.Validator
		}
		if got != tt.want || c.Voting {
			t.Errorf("%s: the late voter is %q, want %q; the status has %+v", name, got, tt.want, *c)
		}
	}
}
