package plan

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/manifest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

func TestMergeSettings(t *testing.T) {
	current, err := manifest.Read("test", strings.NewReader(`{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: alpha},
  spec: {validators: [{name: a, stake: 1}, {name: b, stake: 1, replicas: 2}, {name: full, stake: 0}]}}`))
	if err != nil {
		t.Fatal(err)
	}

	for _, tt := range []struct{ edit, remove, want string }{
		{`{"validators": [{"name": "a", "stake": 2}]}`, "", "[a b full], of which [] are new"},
		{`{"validators": [{"name": "c", "stake": 2}]}`, "a b", "[full c], of which [c] are new"},
		{`{}`, "b b", "[a full], of which [] are new"},
		{`{}`, "a c", `cannot remove "c": must be one of a, b, full`},
		{`{}`, "b-1", "cannot remove b-1, because it is a replica"},
		{`{}`, "a b", "cannot remove a, b: spec.validators"},
		{`{}`, "a b full", "cannot remove a, b, full: spec.validators"},
		{`{"logLevel": "loud", "pprof": 1}`, "", "invalid settings: 2 problems\n  spec."},
	} {
		edits := []json.RawMessage{[]byte(tt.edit)}
		remove := strings.Fields(tt.remove)
		next, err := MergeSettings(current, edits, remove)

		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%v, of which %v are new", listedNames(&next.Spec), AddedValidators(&current.Spec, &next.Spec))
		}
		if !strings.HasPrefix(got, tt.want) {
			t.Errorf("%s without %q: got %q, want %q", tt.edit, tt.remove, got, tt.want)
		}

		if err == nil {
			checkLaterEdits(t, current, next, edits, remove)
		}
	}
}

// checkLaterEdits changes the manifest while posnet set waits.
func checkLaterEdits(t *testing.T, before, applied *v1alpha1.PosNetwork, edits []json.RawMessage, remove []string) {
	t.Helper()

	unrelated := applied.DeepCopy()
	unrelated.Spec.LogLevel = "warn"
	paused := applied.DeepCopy()
	paused.Spec.Paused = true

	for now, want := range map[*v1alpha1.PosNetwork]string{
		applied:   "<nil>",
		unrelated: "<nil>",
		paused:    "was paused",
		before:    "has replaced",
	} {
		if got := fmt.Sprint(CheckKept(applied, now, edits, remove, admin.CommandLines{})); !strings.Contains(got, want) {
			t.Errorf("%s without %q: got %q, want %q", edits, remove, got, want)
		}
	}
}
