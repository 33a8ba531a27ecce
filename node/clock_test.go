package node

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/node/config/clockfile"
)

func TestOnlyALaptopReadsTheClockFile(t *testing.T) {
	o, dir := soleValidator(), t.TempDir()
	write := func(name string, content []byte) string {
		path := filepath.Join(dir, name)
		must(t, os.WriteFile(path, content, 0o600))
		return path
	}
	files := Files{
		Genesis: write("genesis.json", o.Genesis.Encode()),
		Config:  write("config.json", o.Config.Encode()),
		Keys:    write("keys.json", o.Keys.Encode()),
	}

	write(clockfile.Name, []byte(`{"ahead": "5h"}`))
	if loaded, err := files.load(); err != nil || loaded.Offset.Ahead() != 5*time.Hour {
		t.Errorf("the offset is %v: %v", loaded.Offset.Ahead(), err)
	}

	write(clockfile.Name, []byte(`{`))
	if _, err := files.load(); err == nil {
		t.Error("a corrupt file is ignored")
	}

	o.Config.PeersFile = write("peers.json", []byte(`{"peers": []}`))
	write("config.json", o.Config.Encode())
	if loaded, err := files.load(); err != nil || loaded.Offset != nil {
		t.Errorf("in a cluster, the offset is %v: %v", loaded.Offset, err)
	}
}
