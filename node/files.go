package node

import (
	"context"
	"io"
	"log/slog"
	"path/filepath"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/config/revertfile"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
)

// Files are the paths of the three files that a node needs.
type Files struct{ Genesis, Config, Keys string }

// ProcessOptions are the options of StartFromFiles that the files do not contain.
type ProcessOptions struct {
	Version      string    // of the program, for GET /version
	Log          io.Writer // receives the log as JSON lines; required
	IsDisposable bool      // see Options.IsDisposable
}

// StartFromFiles starts a node from its files and applies changes of its peers in the config file.
// A relative data directory is relative to the config file.
func StartFromFiles(ctx context.Context, f Files, p ProcessOptions) (*Node, error) {
	o, err := f.load()
	if err != nil {
		return nil, err
	}
	level, err := o.Config.Level()
	if err != nil {
		return nil, err
	}

	o.Version, o.IsDisposable = p.Version, p.IsDisposable
	o.Logger = newLogger(p.Log, level).With("node", o.Config.Name)
	n, err := Start(ctx, o)
	if err != nil {
		return nil, err
	}

	at := n.Addresses()
	o.Logger.Info("node started", "network", o.Genesis.Name, "id", n.network.String(),
		"api", at.API, "p2p", at.P2P, "console", at.Console, "metrics", at.Metrics)
	return n, nil
}

// newLogger returns a logger that writes durations as text, such as 11s: the default is nanoseconds.
func newLogger(out io.Writer, level slog.Level) *slog.Logger {
	return slog.New(slog.NewJSONHandler(out, &slog.HandlerOptions{Level: level, ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Value.Kind() == slog.KindDuration {
			a.Value = slog.StringValue(a.Value.String())
		}
		return a
	}}))
}

func (f Files) load() (o Options, err error) {
	if o.Genesis, err = genesis.Load(f.Genesis); err != nil {
		return o, err
	}
	if o.ConfigFile, err = config.Open(f.Config); err != nil {
		return o, err
	}
	o.Config = o.ConfigFile.Config()
	o.Reverts, _ = revertfile.Read(filepath.Dir(f.Genesis)) // posnet up reports an error, and elsewhere the file is not ours

	if isInCluster := o.Config.PeersFile != ""; !isInCluster {
		if o.Offset, err = clockfile.Open(filepath.Dir(f.Genesis)); err != nil {
			return o, err
		}
	}
	if o.Reverts > 0 { // the id of a large genesis takes long to compute
		if last, ok := revertfile.ReadLast(filepath.Dir(f.Genesis), o.Genesis.Network(), o.Reverts); ok {
			o.LastRevert = &message.Revert{Checkpoint: last.Checkpoint, Height: last.Height}
		}
	}
	if o.Keys, err = config.LoadKeys(f.Keys); err != nil {
		return o, err
	}
	if o.Config.DataDir != "" && !filepath.IsAbs(o.Config.DataDir) {
		o.Config.DataDir = filepath.Join(filepath.Dir(f.Config), o.Config.DataDir)
	}
	return o, nil
}

// Wait returns when ctx has ended and the node is closed, or with the error that has stopped the
// node. After such an error nothing is closed: the caller exits the process, which closes all
// connections.
func (n *Node) Wait(ctx context.Context) error {
	select {
	case <-ctx.Done():
		n.log.Info("node stopping")
		return n.Close()
	case <-n.Done():
		return n.Err()
	}
}
