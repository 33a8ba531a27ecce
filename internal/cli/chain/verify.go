package chain

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/internal/verify/source"
	"github.com/posnet/posnet/node/genesis"
)

type verifyFlags struct {
	node                 endpoint.Flags
	genesis, trust, plot string
	output               output.Format[*verify.Report]
}

// NewVerify returns the command verify.
func NewVerify() *cobra.Command {
	f := verifyFlags{output: "text"}
	cmd := &cobra.Command{
		Use:   "verify [SOURCE]",
		Short: "Verify a whole chain from its genesis",
		Long: `Re-execute a chain from its genesis, and verify all hashes, links, times,
signatures, certificates, beacon proofs, draws, stakes, balances and state
digests. Then test whether the lottery was fair.

SOURCE can be:
  - the address of a running node, as PORT, HOST:PORT or a URL
  - the data directory of a stopped node
  - the directory of a stopped network, to verify all of its nodes
The command does not modify any directory.

The genesis comes from the source, which could show you another chain. So
compare the printed network id with one that you trust, or pass --network ID or
--genesis.

If the source lacks some blocks, the command verifies the others, and reports
what remains UNVERIFIED. If you know the hash of a block, pass it with --trust.
The command then checks that the chain contains this block.

If the chain is invalid, the command prints the first invalid height and exits
with code 1. If it could verify only a part, the exit code is 3. In a network's
directory, one node with the whole chain is enough.`,
		Example: `  posnet verify                                  # the local network
  posnet verify .posnet/quickstart               # all nodes of a stopped network
  posnet verify 127.0.0.1:9001 --plot draws.svg -o json
  posnet verify 127.0.0.1:9001 --trust 4711:0db5ed1dab0b1c2ad2c1c8e0a6e3d41d25ba6c04d6e8de54b29f5ea0c1b5f24b`,
		Args:              usage.Args("[SOURCE]"),
		ValidArgsFunction: usage.CompleteArgs(usage.CompleteDirs),
		RunE: func(cmd *cobra.Command, args []string) error {
			return f.verify(cmd.Context(), args, cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
	f.node.AddFlags(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.genesis, "genesis", "", "genesis file of the network, instead of the genesis of the source")
	flags.StringVar(&f.trust, "trust", "", "block that the chain must have, as HEIGHT:HASH")
	flags.VarP(&f.output, "output", "o", "text, json or yaml")
	flags.StringVar(&f.plot, "plot", "", "write charts of the fairness tests to this SVG file")
	return cmd
}

func (f *verifyFlags) verify(ctx context.Context, args []string, out, errs io.Writer) error {
	if err := usage.CheckOutput(f.output, "text", "json", "yaml"); err != nil {
		return err
	}
	if f.plot != "" {
		if err := verify.CheckPicture(f.plot); err != nil {
			return usage.Invalid(err)
		}
	}
	trusted, err := parseTrusted(f.trust)
	if err != nil {
		return err
	}
	sources, err := f.openSources(ctx, args, errs)
	if err != nil {
		return err
	}
	defer closeSources(sources)
	g, genesisSource, err := f.loadGenesis(ctx, sources[0])
	if err != nil {
		return err
	}
	line, started := output.NewStatusLine(errs), time.Now()
	r, err := verify.Run(ctx, g, sources, trusted, func(p verify.Progress) {
		line.Update("%s: block %d of %d, %d records, %.0f s", p.Source.Label(), p.Head.Height, p.Source.Head(), p.Records, time.Since(started).Seconds())
	})
	line.Clear()
	if err != nil {
		return err
	}
	r.Network.Genesis, r.Network.Pinned = genesisSource, f.genesis != "" || f.node.HasNetworkID()
	if err := f.print(out, r); err != nil {
		return err
	}
	return f.verifyError(r, trusted)
}

// parseTrusted returns the block of --trust, nil if the flag is not set.
func parseTrusted(flag string) (*verify.TrustedBlock, error) {
	if flag == "" {
		return nil, nil
	}
	height, hash, _ := strings.Cut(usage.Clean(flag), ":")
	var t verify.TrustedBlock
	var err error
	if t.Height, err = strconv.ParseUint(height, 10, 64); err == nil {
		err = t.Hash.UnmarshalText([]byte(usage.CleanHex(hash)))
	}
	if err != nil || t.Height == 0 {
		return nil, usage.Errorf("--trust %q is invalid: must be HEIGHT:HASH, a height from 1 and 64 hex digits, "+
			"as posnet block HEIGHT prints them", flag)
	}
	return &t, nil
}

func (f *verifyFlags) print(out io.Writer, r *verify.Report) error {
	if f.plot != "" {
		if err := r.Picture(f.plot); err != nil {
			return err
		}
	}
	if f.output == "text" {
		return r.Text(output.Escaping(out))
	}
	return f.output.PrintObject(out, r)
}

// openSources opens the argument, or else the node of the flags.
func (f *verifyFlags) openSources(ctx context.Context, args []string, errs io.Writer) ([]source.Source, error) {
	if len(args) == 0 && !f.node.HasURL() {
		url, err := f.node.Address(ctx)
		if err != nil {
			return nil, err
		}
		return f.openNode(ctx, url, errs)
	}

	from := f.node.URL
	if len(args) == 1 {
		from = args[0]
	}
	info, err := os.Stat(from)
	if err != nil || strings.Contains(from, "://") {
		if len(args) == 1 && !strings.Contains(from, ":") && !nodeurl.IsPort(from) {
			return nil, fmt.Errorf("%q is neither a directory nor HOST:PORT", from)
		}
		return f.openNode(ctx, from, errs)
	}
	if !info.IsDir() {
		return nil, fmt.Errorf("%q is a file, not a directory or HOST:PORT: if it is the proof of a record, use "+
			"posnet proof --check FILE --network ID", from)
	}

	dirs, err := source.FindDataDirs(from)
	if networks := admin.Started(from); err != nil && len(networks) == 1 { // a directory as for --dir
		dirs, err = source.FindDataDirs(filepath.Join(from, networks[0]))
	}
	if err != nil {
		return nil, err
	}
	var sources []source.Source
	for _, dir := range dirs {
		s, err := source.OpenDataDir(dir)
		if err != nil {
			closeSources(sources)
			return nil, err
		}
		sources = append(sources, s)
	}
	return sources, nil
}

func (f *verifyFlags) openNode(ctx context.Context, url string, errs io.Writer) ([]source.Source, error) {
	n, err := source.OpenNode(ctx, url)
	if err != nil {
		return nil, endpoint.WithHint(&f.node, err)
	}

	if c, err := endpoint.Connect(ctx, &endpoint.Flags{URL: url}); err == nil {
		c.NoteLag(errs)
		if oldest := c.Node.EarliestHeight; oldest > 1 {
			hasOlder := func(_ context.Context, archive *endpoint.Connection) bool {
				return archive.Node.EarliestHeight < oldest
			}
			endpoint.NoteArchive(ctx, errs, &f.node, c.Node, endpoint.Need{What: "older blocks", IsMet: hasOlder})
		}
		c.Close()
	}

	return []source.Source{n}, nil
}

func closeSources(sources []source.Source) {
	for _, s := range sources {
		_ = s.Close() // sources are read-only
	}
}

// loadGenesis returns the genesis and its source. It checks the id of the network.
func (f *verifyFlags) loadGenesis(ctx context.Context, s source.Source) (g *genesis.Genesis, from string, err error) {
	if f.genesis != "" {
		from = f.genesis
		g, err = genesis.Load(from)
	} else {
		g, from, err = s.Genesis(ctx)
	}
	if err == nil {
		err = f.node.CheckNetwork(g.Name, g.Network())
	}
	return g, from, err
}
