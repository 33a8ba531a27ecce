package state

import (
	"io/fs"
	"testing"
	"testing/fstest"
)

func TestFindUserEntry(t *testing.T) {
	for name, want := range map[string]bool{
		"network.lock": false, "posnet.txt.tmp": false, ".DS_Store": false,
		"posnet.txt": true, "genesis.json": true, "thesis.txt": true,
	} {
		entries, _ := fstest.MapFS{".gitkeep": {}, name: {}}.ReadDir(".")
		if got, isFound := findUserEntry(entries); isFound != want || (isFound && got != name) {
			t.Errorf("%s: got %q, %v", name, got, isFound)
		}
	}
}

func TestIsForeign(t *testing.T) {
	for path, want := range map[string]bool{
		".": false, "reset.deleting": false, "reset.trash/notes.txt": false,
		"genesis.json": false, "GENESIS.JSON": false, "control.json.tmp": false, "alice": false, "notes.txt": true,
		"alice/keys.json": false, "alice/data": false, "alice/notes.txt": true,
		"alice/data/chain": false, "alice/data/.DS_Store": true,
	} {
		if got := isForeign(path); got != want {
			t.Errorf("%s: got %v", path, got)
		}
	}
}

func TestIsValidator(t *testing.T) {
	missing := fs.ErrNotExist

	for name, tt := range map[string]struct {
		name, config      string
		keysErr, chainErr error
		want              bool
	}{
		"member":                     {"alice", `{"name": "alice"}`, nil, nil, true},
		"only keys":                  {"alice", "", nil, missing, true},
		"only a chain":               {"alice", "", missing, nil, true},
		"neither":                    {"alice", `{"name": "alice"}`, missing, missing, false},
		"member with another config": {"alice", `{"name": "bob"}`, nil, nil, true},
		"former member":              {"bob", `{"name": "bob"}`, nil, nil, true},
		"config without a name":      {"bob", `{}`, nil, nil, true},
		"corrupt config":             {"bob", `{"name": "ali`, nil, nil, true},
		"copy":                       {"alice-backup", `{"name": "alice"}`, nil, nil, false},
	} {
		s := subdirectory{name: tt.name, config: []byte(tt.config), keysErr: tt.keysErr, chainErr: tt.chainErr}
		if got := s.isValidator([]string{"alice"}); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
