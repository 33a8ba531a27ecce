package manifest

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

func TestSnapshotFiles(t *testing.T) {
	s := &genesis.Snapshot{
		Origin:   genesis.Origin{Name: "alpha", Network: types.SumHash([]byte("alpha")), Height: 7, Time: 1_700_000_000_500_000_000},
		Accounts: []genesis.Account{{Account: types.KeyedAccount(types.NewPrivateKey([32]byte{1}).Public()), Balance: 5, Nonce: 2}},
	}
	dir := t.TempDir()
	write := func(name, text string) string {
		t.Helper()
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	text := string(EncodeSnapshot("monday", s))
	found, err := LoadSnapshot(write("backup.yaml", text))
	if err != nil || !reflect.DeepEqual(found, s) {
		t.Errorf("got %v, %v", found, err)
	}

	edited := write("edited.yaml", strings.Replace(text, `"balance":5`, `"balance":9`, 1))
	if _, err := LoadSnapshot(edited); err == nil || !strings.Contains(err.Error(), "checksum") || !strings.Contains(err.Error(), edited) {
		t.Errorf("an edited file: %v", err)
	}
}
