package chain

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/screen"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

type watcher struct {
	node   endpoint.Endpoint
	output output.Format[message.Winner]
	count  int

	out, errs io.Writer
	started   bool
	height    uint64     // of the block printed last
	lastTime  types.Time // of that block, 0 if unknown
	printed   int

	isWaitExplained bool // since that block
}

// NewWatch returns the command watch.
func NewWatch(node endpoint.Endpoint) *cobra.Command {
	w := watcher{node: node}
	cmd := &cobra.Command{
		Use:   "watch",
		Short: "Print each new block with its winner",
		Long: `Print each new block with its winner until Ctrl-C. If the connection breaks, the
command reconnects and continues with the next block. It warns on standard error
if the node is silent, lags behind, or cannot commit blocks.

If the network is reset, the command follows the new chain. To make it fail
instead, pass the id of the network with --network.`,
		Example: `  posnet watch
  posnet watch --count 1 -o json`,
		Args: usage.Args(""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := usage.CheckOutput(w.output, "", "json"); err != nil {
				return err
			}
			if w.count < 0 {
				return usage.Errorf("--count %d is invalid: must be at least 1, or 0 for no limit", w.count)
			}
			w.out = output.TerminalWriter(cmd.OutOrStdout())
			w.errs = output.Escaping(cmd.ErrOrStderr())
			return w.run(cmd.Context())
		},
	}
	node.AddFlags(cmd)
	cmd.Flags().VarP(&w.output, "output", "o", "format of each line: json")
	cmd.Flags().IntVar(&w.count, "count", 0, "stop after this number of blocks; 0 for no limit")
	return cmd
}

// errWatched ends a watch that has printed --count blocks.
var errWatched = errors.New("all blocks are printed")

// printError ends a watch whose output fails.
type printError struct{ error }

func (e printError) Unwrap() error { return e.error }

func (w *watcher) run(ctx context.Context) error {
	c, err := endpoint.Connect(ctx, w.node)
	if err != nil {
		return err
	}
	defer c.Close()

	err = w.follow(ctx, c)
	switch {
	case errors.Is(err, errWatched), ctx.Err() != nil && w.count == 0:
		return nil
	case ctx.Err() != nil:
		return fmt.Errorf("interrupted after %d of %d blocks", w.printed, w.count)
	}

	return err
}

// follow prints blocks until an error that a new connection does not resolve.
func (w *watcher) follow(ctx context.Context, c *endpoint.Connection) error {
	var reverts uint32

	for {
		err := w.stream(ctx, c)
		c.Client.Close()
		if ctx.Err() != nil || errors.Is(err, errWatched) || errors.As(err, new(printError)) {
			return err
		}
		if endpoint.IsRejected(err) { // such as for missed blocks that the node has pruned
			return c.ExplainPruned(ctx, err, w.readNext().Need("the missed blocks"))
		}

		fmt.Fprintf(w.errs, "%v: connecting again\n", err)
		network := c.Node.NetworkID
		reverts = max(reverts, c.Node.Reverts)
		if err := c.Reconnect(ctx); err != nil {
			return err
		}

		if c.Node.NetworkID != network {
			fmt.Fprintf(w.errs, "following a new chain: network %s, id %s\n", c.Node.Network, c.Node.NetworkID)
			w.height = c.Node.Height
			if w.height <= winnersPerPage { // the blocks since a reset, but not the history of an old network
				w.height = 0
			}
			w.lastTime = 0
			reverts = 0
		} else if c.Node.Reverts > reverts {
			w.height = c.Node.Height
			if revert := c.Node.LastRevert; revert != nil { // the chain may have grown since
				w.height = revert.Height
			}
			w.lastTime = 0
			fmt.Fprintf(w.errs, "the network was reverted to a checkpoint: continuing after block %d\n", w.height)
		}
	}
}

// readNext returns the request for the first block that is not printed yet.
func (w *watcher) readNext() endpoint.Read[[]message.Winner] {
	return func(ctx context.Context, c *endpoint.Connection) ([]message.Winner, error) {
		return c.WinnersUpTo(ctx, w.height+1, 1)
	}
}

// readMissed returns the request for the blocks that are not printed yet, up to a height.
func (w *watcher) readMissed(to uint64) endpoint.Read[[]message.Winner] {
	return func(ctx context.Context, c *endpoint.Connection) ([]message.Winner, error) {
		// A list ends without an error at the oldest block, even if backfill will bring the others.
		if _, err := w.readNext()(ctx, c); endpoint.IsBackfilling(err) {
			return nil, err
		}
		return c.WinnersUpTo(ctx, to, int(to-w.height))
	}
}

// winnersPerPage is the most that a node returns at once.
const winnersPerPage = 1000

// stream prints blocks until the connection ends, beginning with those since the last connection.
func (w *watcher) stream(ctx context.Context, c *endpoint.Connection) error {
	defer context.AfterFunc(ctx, c.Client.Close)()

	requestCtx, cancel := context.WithTimeout(ctx, endpoint.RequestTimeout)
	winners, err := c.Subscribe(requestCtx, message.TopicWinners)
	cancel()
	if err != nil {
		return describeTimeout(err)
	}
	if !w.started {
		w.started = true
		w.height = winners.Height
	}

	for w.height < winners.Height {
		to := min(w.height+winnersPerPage, winners.Height)
		missed, err := w.readMissed(to).WithTimeout().Await(ctx, c, w.errs)
		if err != nil {
			return describeTimeout(err)
		}
		if lastSkipped := to - min(to, uint64(len(missed))); lastSkipped > w.height {
			fmt.Fprintf(w.errs, "skipping the blocks %d to %d, which the node has pruned\n", w.height+1, lastSkipped)
		}

		slices.Reverse(missed)
		for _, one := range missed {
			if err := w.print(one); err != nil {
				return err
			}
		}
		w.height = to
	}

	return w.printEvents(ctx, c.Client, winners.Events)
}

const (
	// idleTimeout is the time without a block after which the node is polled, to tell an idle chain from a failure.
	idleTimeout = 2 * time.Second
	// statusTimeout is the time for the node to respond, after which the command connects again.
	statusTimeout = 4 * time.Second
)

// printEvents prints new blocks until the connection ends or the node is silent.
func (w *watcher) printEvents(ctx context.Context, c *client.Client, events <-chan message.Event) error {
	for {
		var err error

		select {
		case event, ok := <-events:
			if !ok {
				return c.Err()
			}
			err = w.print(*event.Winner)
		case <-time.After(idleTimeout):
			err = w.explainWait(ctx, c)
		}

		if err != nil {
			return err
		}
	}
}

// explainWait says once why no blocks arrive, unless the chain is merely idle.
func (w *watcher) explainWait(ctx context.Context, c *client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()

	status, err := c.Status(ctx)
	if err != nil {
		return describeTimeout(err)
	}

	var reason string
	switch {
	case status.Height < w.height:
		reason = fmt.Sprintf("the node has block %d, and is behind block %d", status.Height, w.height)
	case !failover.IsHealthy(status):
		reason = "the node cannot commit blocks: " + cmp.Or(status.NotReadyReason, status.Warning, nodestatus.ExplainHalt(status))
	}

	if reason != "" && !w.isWaitExplained {
		fmt.Fprintf(w.errs, "waiting: %s\n", printable.Line(reason, maxReasonBytes))
	}
	w.isWaitExplained = reason != ""

	return nil
}

// maxReasonBytes limits the text of a node, which may be untrusted.
const maxReasonBytes = 900

func describeTimeout(err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return errors.New("the node does not respond")
	}
	return err
}

func (w *watcher) print(b message.Winner) error {
	if b.Height <= w.height { // this node is behind the previous one
		return nil
	}

	var err error
	if w.output == "json" {
		err = w.output.PrintLine(w.out, b)
	} else {
		_, err = fmt.Fprintln(w.out, screen.FormatBlock(b, w.lastTime))
	}
	if err != nil {
		return printError{err}
	}

	w.height, w.lastTime = b.Height, types.Time(b.Time)
	w.isWaitExplained = false
	if w.printed++; w.printed == w.count {
		return errWatched
	}
	return nil
}
