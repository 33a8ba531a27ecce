package node

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/store/diskspace"
	"github.com/posnet/posnet/node/types"
)

func TestBoundFollowsItsFile(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	c := config.Config{
		Name: "alice", Listen: config.Listen{API: "127.0.0.1:0", P2P: "127.0.0.1:0"},
		Builder:   config.Builder{When: "true", Interval: config.Duration(time.Second), MaxRecords: 1, MaxBytes: types.MaxRecordBytes},
		Consensus: config.Consensus{ProposeTimeout: config.Duration(time.Second)},
	}
	dir := t.TempDir()
	must(os.WriteFile(filepath.Join(dir, "config.json"), c.Encode(), 0o600))
	file, err := config.Open(filepath.Join(dir, "config.json"))
	must(err)

	var log bytes.Buffer
	read := boundReader(Options{Config: &c, ConfigFile: file, Logger: slog.New(slog.NewTextHandler(&log, nil))})
	path := filepath.Join(dir, config.SizesFile)

	for _, step := range []struct {
		content string
		want    uint64
	}{
		{`{"size": {"alice": 100000000, "bob": 200000000}}`, 100_000_000},
		{`{"size": {"alice": 3`, 100_000_000},
		{`{"size": {"alice": 3`, 100_000_000},
		{`{"size": {"bob": 200000000}}`, diskspace.NoBound},
		{`{"size": {"alice": 300000000}}`, 300_000_000},
	} {
		must(os.WriteFile(path, []byte(step.content), 0o600))
		if got := read(); got != step.want {
			t.Errorf("with %s, the bound is %d, want %d", step.content, got, step.want)
		}
	}

	must(os.Remove(path))
	if got := read(); got != diskspace.NoBound {
		t.Errorf("without the file, the bound is %d", got)
	}
	if lines := strings.Count(log.String(), "\n"); lines != 1 {
		t.Errorf("want one error, got:\n%s", &log)
	}
}
