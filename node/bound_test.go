package node

import (
	"bytes"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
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

// A node that began without its bound would look ready above it, until it next reads the file.
func TestNodeHasItsBoundFromTheStartAndFollowsChanges(t *testing.T) {
	o := soleValidator()
	dir := t.TempDir()
	o.Config.DataDir = filepath.Join(dir, "data")
	setSize := func(size uint64) {
		sizes := config.Sizes{Size: map[string]uint64{o.Config.Name: size}}
		must(t, os.WriteFile(filepath.Join(dir, config.SizesFile), sizes.Encode(), 0o600))
	}

	path := filepath.Join(dir, "config.json")
	must(t, os.WriteFile(path, o.Config.Encode(), 0o600))
	var err error
	o.ConfigFile, err = config.Open(path)
	must(t, err)

	setSize(100 << 20)
	n, err := Start(t.Context(), o)
	must(t, err)
	defer n.Close()

	checkBound := func(want uint64) error {
		status, err := n.Backend().Status(t.Context())
		if err == nil && status.Disk.Bound != want {
			return fmt.Errorf("the bound is %d, want %d", status.Disk.Bound, want)
		}
		return err
	}
	must(t, checkBound(100<<20))

	setSize(200 << 20)
	await.NoError(t, "the larger bound", func() error { return checkBound(200 << 20) })
}
