package node

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

func soleValidator() Options {
	return Options{
		Genesis: testchain.Genesis(map[string]uint64{"alice": 1}),
		Keys:    testchain.KeysOf("alice"),
		Config: &config.Config{
			Name:   "alice",
			Listen: config.Listen{API: "127.0.0.1:0", P2P: "127.0.0.1:0"},
			Builder: config.Builder{
				When: "pool.size >= 1", Interval: config.Duration(time.Second),
				MaxRecords: 1, MaxBytes: types.MaxRecordBytes,
			},
			Consensus: config.Consensus{ProposeTimeout: config.Duration(time.Second)},
		},
	}
}

func TestStartRejectsUnknownProtocol(t *testing.T) {
	o := soleValidator()
	o.Genesis.ProtocolVersion = 99

	if _, err := Start(t.Context(), o); !errors.Is(err, genesis.ErrProtocolVersion) {
		t.Errorf("Start: %v", err)
	}
}

// The list of first starts is next to the peers file. Only a valid list with the node's key counts.
func TestFirstStartFile(t *testing.T) {
	write := func(dir, name string, content []byte) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}

	var log bytes.Buffer
	peersDir := t.TempDir()
	o := soleValidator()
	o.Logger = slog.New(slog.NewTextHandler(&log, nil))
	o.Config.PeersFile = write(peersDir, "peers.json", config.PeerList{}.Encode())

	var err error
	if o.ConfigFile, err = config.Open(write(t.TempDir(), "config.json", o.Config.Encode())); err != nil {
		t.Fatal(err)
	}
	isFirstStart := firstStartReader(o)
	if isFirstStart() {
		t.Error("a first start without the file")
	}

	own := config.FirstStart{Keys: []types.PublicKey{o.Keys.Sign.Public()}}.Encode()
	other := config.FirstStart{Keys: []types.PublicKey{testchain.Key("bob").Public()}}.Encode()
	for _, content := range [][]byte{own, other, own[:20], own[:20], own, config.FirstStart{}.Encode()} {
		write(peersDir, config.FirstStartFile, content)
		if got := isFirstStart(); got != bytes.Equal(content, own) {
			t.Errorf("with %s, the first start is %v", content, got)
		}
	}
	if strings.Count(log.String(), config.FirstStartFile) != 1 {
		t.Errorf("want one error in the log:\n%s", &log)
	}
}

func TestEmptyValidatorObeysTheStartedFile(t *testing.T) {
	o := soleValidator()
	dir := t.TempDir()
	o.Config.DataDir = filepath.Join(dir, "data")
	mark := func(id types.Hash) {
		must(t, os.WriteFile(filepath.Join(dir, config.StartedFile), []byte(id.String()), 0o600))
	}

	path := filepath.Join(dir, "config.json")
	must(t, os.WriteFile(path, o.Config.Encode(), 0o600))
	var err error
	o.ConfigFile, err = config.Open(path)
	must(t, err)

	checkVotes := func(n *Node) error {
		if status, err := n.Backend().Status(t.Context()); err != nil || !status.Voting {
			return fmt.Errorf("it does not vote: %q, %w", status.Warning, err)
		}
		return nil
	}

	mark(o.Genesis.Network())
	held, err := Start(t.Context(), o)
	must(t, err)
	must(t, held.Close())

	n, err := Start(t.Context(), o)
	must(t, err)
	defer n.Close()
	if checkVotes(n) == nil {
		t.Fatal("it begins the chain again")
	}

	mark(types.SumHash([]byte("another network")))
	await.NoError(t, "the validator votes", func() error { return checkVotes(n) })
}
