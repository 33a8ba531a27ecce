package lifecycle

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
)

func TestCannotRestart(t *testing.T) {
	for _, tt := range []struct{ validator, reason, want string }{
		{"intact", conditions.ReasonKeysLost, ""},
		{"intact", conditions.ReasonAuthorityLost, ""},
		{"intact", conditions.ReasonGenesisLost, "the issue"},
		{"intact", conditions.ReasonGenesisInvalid, "the issue"},
		{"new", conditions.ReasonKeysLost, ""},
		{"lost", conditions.ReasonKeysLost, "Secret alpha-lost-keys is missing"},
		{"unlabeled", conditions.ReasonKeysLost, "alpha-unlabeled-keys lacks labels"},
	} {
		got := KeyInventory{
			Network:       "alpha",
			InUse:         map[string]topology.Keys{"intact": {}, "lost": {}, "unlabeled": {}},
			Stored:        map[string]config.Keys{"intact": {}},
			Issues:        []conditions.Issue{{Reason: conditions.ReasonNameConflict}, {Reason: tt.reason, Message: "the issue"}},
			MissingLabels: withoutLabels("Secret alpha-unlabeled-keys"),
		}.CannotRestart(tt.validator)

		if (got == "") != (tt.want == "") || !strings.HasPrefix(got, tt.want) {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}
