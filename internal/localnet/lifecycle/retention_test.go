package lifecycle

import (
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

// keeping returns a spec with the validator a.
func keeping(blocks int64, isArchive bool) *v1alpha1.PosNetworkSpec {
	return &v1alpha1.PosNetworkSpec{
		Storage:    v1alpha1.Storage{KeepBlocks: &blocks},
		Validators: []v1alpha1.Validator{{Name: "a", Stake: 3, Storage: &v1alpha1.StorageOverride{Archive: isArchive}}},
	}
}

func TestKeepRetention(t *testing.T) {
	few := keeping(1000, false)
	more := keeping(2000, false)
	all := keeping(0, false)
	archive := keeping(1000, true)

	for name, tt := range map[string]struct {
		declared, current, manifest, want *v1alpha1.PosNetworkSpec
		kept                              int
	}{
		"nothing was set":                   {few, few, few, few, 0},
		"more blocks were set":              {few, more, few, more, 1},
		"all blocks were set":               {few, all, few, all, 1},
		"fewer blocks were set":             {more, few, more, more, 0},
		"the manifest keeps all":            {all, few, all, all, 0},
		"the manifest has a new number":     {few, all, more, more, 0},
		"an archive was set":                {few, archive, few, archive, 1},
		"the manifest has it now":           {few, archive, archive, archive, 0},
		"the manifest turns it off":         {archive, archive, few, few, 0},
		"the manifest edits only the other": {more, keeping(2000, true), few, archive, 1},
		"both were set":                     {few, keeping(0, true), few, keeping(0, true), 2},
	} {
		original := tt.manifest.DeepCopy()

		got, kept := KeepRetention(tt.manifest, RetentionOf(tt.current), RetentionOf(tt.declared))
		if !reflect.DeepEqual(got, tt.want) || len(kept) != tt.kept || !reflect.DeepEqual(tt.manifest, original) {
			t.Errorf("%s: got %+v, with %q", name, RetentionOf(got), kept)
		}
	}
}

func TestKeepRetentionKeepsEveryArchive(t *testing.T) {
	manifest := &v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{{Name: "a"}, {Name: "b"}, {Name: "c"}, {Name: "d"}}}
	current := Retention{Archives: []string{"b", "d"}}

	spec, _ := KeepRetention(manifest, current, RetentionOf(manifest))
	if got := RetentionOf(spec); !reflect.DeepEqual(got, current) {
		t.Errorf("got %+v, want %+v", got, current)
	}
}

func TestRemovedArchives(t *testing.T) {
	empty := &v1alpha1.PosNetworkSpec{}
	replicated := keeping(1000, true)
	replicated.Validators[0].Replicas = new(int32(2))

	for name, tt := range map[string]struct {
		current, next *v1alpha1.PosNetworkSpec
		names, undo   string
	}{
		"an archive leaves":   {keeping(1000, true), empty, "a", "[{name: a, stake: 3, storage: {archive: true}}]"},
		"it has replicas":     {replicated, empty, "a", ", replicas: 2}]"},
		"it remains":          {keeping(1000, true), keeping(1000, false), "", "[]"},
		"another node leaves": {keeping(1000, false), empty, "", "[]"},
	} {
		if names, undo := RemovedArchives(tt.current, tt.next); strings.Join(names, ",") != tt.names || !strings.HasSuffix(undo, tt.undo) {
			t.Errorf("%s: got %q, %s", name, names, undo)
		}
	}
}

func TestUndoOfRemovalHasValidRegion(t *testing.T) {
	for _, tt := range []struct{ own, others, want string }{
		{"japan", "europe", "stake: 1, region: japan}]"},
		{"lab", "europe", "stake: 1, region: europe}]"}, // the edit has also removed that region
		{"", "europe", "stake: 1, region: europe}]"},
		{"japan", "", "stake: 1}]"},
	} {
		current := keeping(1000, false)
		current.Validators = []v1alpha1.Validator{{Name: "removed", Stake: 1, Region: tt.own}}
		next := &v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{{Name: "other", Stake: 2, Region: tt.others}}}

		if _, undo := RemovedPruningNodes(current, next); !strings.HasSuffix(undo, tt.want) {
			t.Errorf("%+v: got %s", tt, undo)
		}
	}
}

func TestYAMLName(t *testing.T) {
	for name, want := range map[string]string{"alice": "alice", "no": "'no'", "null": "'null'", "y": "'y'"} {
		if got := yamlName(name); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
