// Package load has the command load, which sends transfers to a running network.
package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/cli/wallet"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	maxRate = 100_000 // records per second, more than any network commits
	// maxLoadAccounts is the number of mints that networks accept per second by default.
	maxLoadAccounts = 100
	loadTokens      = 2000 // of each account: those in flight at the highest rates
	// loadSeconds is for how many seconds of load there are records in flight at most. A network
	// that needs longer for a block gets a lower rate.
	loadSeconds = 10
	// fundTimeout limits the time for the payments to the accounts.
	fundTimeout = time.Minute
	// refundTimeout limits the wait for the return of the tokens of --from. Some builder rules give it no block.
	refundTimeout = 5 * time.Second
)

type flags struct {
	node      endpoint.Endpoint
	rate      int
	dataBytes int
	duration  time.Duration
	from      string
	output    output.Format[report]

	nodeStatus atomic.Pointer[message.Status] // the latest one during the load
}

// New returns the command load.
func New(node endpoint.Endpoint) *cobra.Command {
	f := &flags{node: node}
	cmd := &cobra.Command{
		Use:   "load",
		Short: "Send transfers at a constant rate, and check that none is lost",
		Long: `Send signed transfers at a constant rate. The command fails unless the chain
includes each of them exactly once. If a signal ends the load early, the command
prints its report, and fails too.

The transfers go between new accounts. These get their tokens from the faucet,
or from the key that you name with --from. If the network is overloaded and
rejects a transfer, the command sends it again. If the chain halts for a while,
the load continues afterwards.

With --from, the key pays 2,000 tokens to each of 10 to 100 accounts, depending
on the rate. At its end, the command sends them back once, and waits five
seconds for the block. The tokens are lost if no block includes that refund, or
if you kill the command.

Latency is measured from the moment at which a transfer was scheduled to be
sent, until its block arrives. So it includes the time spent on retries. If
the command itself falls behind, it says so, and prints no latencies.`,
		Example: `  posnet load --rate 500 --for 1m
  posnet load --rate 50 --for 10s -o json`,
		Args: usage.Args(""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := usage.CheckOutput(f.output, "", "json", "yaml"); err != nil {
				return err
			}
			if f.rate < 1 || f.rate > maxRate {
				return usage.Errorf("--rate %d is invalid: must be 1 to %d", f.rate, maxRate)
			}
			if f.dataBytes < 0 || f.dataBytes > types.MaxDataBytes {
				return usage.Errorf("--data-bytes %d is invalid: must be 0 to %d", f.dataBytes, types.MaxDataBytes)
			}
			if f.duration <= 0 {
				return usage.Errorf("--for %v is invalid: must be greater than 0, such as 1m", f.duration)
			}
			return f.run(cmd)
		},
	}
	node.AddFlags(cmd)
	set := cmd.Flags()
	set.IntVar(&f.rate, "rate", 100, "transfers per second")
	set.IntVar(&f.dataBytes, "data-bytes", 0, "size of the random data in each transfer, up to ledger.maxDataBytes of the network")
	set.DurationVar(&f.duration, "for", 30*time.Second, "duration of the load")
	set.StringVar(&f.from, "from", "", "name of the key that pays the accounts, such as dev0, instead of the faucet")
	set.VarP(&f.output, "output", "o", "format of the result: json or yaml")
	usage.CompleteFlag(cmd, "from", wallet.CompleteKeys)
	return cmd
}

func (f *flags) run(cmd *cobra.Command) error {
	ctx, out, errs := cmd.Context(), cmd.OutOrStdout(), cmd.ErrOrStderr()

	c, err := endpoint.Connect(ctx, f.node)
	if err != nil {
		return err
	}
	defer c.Close()

	if limit := int(c.Node.Params.MaxDataBytes); f.dataBytes > limit {
		return fmt.Errorf("--data-bytes is %d, but ledger.maxDataBytes of this network is %d: "+
			"send less, or raise that limit in a new chain or a fork", f.dataBytes, limit)
	}
	if err := checkNode(ctx, c.Client); err != nil {
		return endpoint.FindControls(cmd, f.node, c.Node).WithRemedy(err, c.Node)
	}
	if remedy, isNeeded := c.Remedy(cmd); isNeeded {
		fmt.Fprintln(output.Escaping(errs), "Warning: the load waits for blocks:", remedy)
	}

	c.KeepNetwork()
	f.nodeStatus.Store(new(c.Node))
	nodes := loadgen.Options{Nodes: []string{c.URL}, Fallbacks: c.URLs} // completeBlocks changes c

	background, stop := context.WithCancel(ctx)
	defer stop()
	var wg sync.WaitGroup
	wg.Go(func() { completeBlocks(background, c, func(s message.Status) { f.nodeStatus.Store(&s) }) })
	stats, err := f.fundAndLoad(ctx, nodes, errs)
	stop()
	wg.Wait()

	interruption := f.checkInterruption(ctx, stats)
	if interruption != nil && stats.Sent == 0 {
		return interruption
	}
	if err != nil {
		if reason := checkNode(context.WithoutCancel(ctx), c.Client); reason != nil {
			err = fmt.Errorf("%w; %w", err, reason)
		}
	}
	if stats.Sent == 0 {
		return cmp.Or(err, errors.New("the load ended before its first transfer: increase --for"))
	}

	r := newReport(stats, f.rate, f.duration, err)
	if f.output != "" {
		return errors.Join(interruption, err, f.output.PrintObject(out, r))
	}
	return errors.Join(interruption, err, r.print(out))
}

// checkInterruption returns an error if a signal has ended the load before its time.
func (f *flags) checkInterruption(ctx context.Context, stats loadgen.Stats) error {
	switch {
	case ctx.Err() == nil:
		return nil
	case stats.Sent == 0:
		return errors.New("interrupted before the first transfer")
	case stats.Duration() < f.duration:
		return fmt.Errorf("interrupted after %v of %v", stats.Duration().Truncate(100*time.Millisecond), f.duration)
	}
	return nil
}

// fundAndLoad runs the load with new accounts, which get their tokens from the faucet or from the key of --from.
func (f *flags) fundAndLoad(ctx context.Context, options loadgen.Options, errs io.Writer) (loadgen.Stats, error) {
	accounts := min(max(10, f.rate/5), maxLoadAccounts)
	funding, cancel := context.WithTimeoutCause(ctx, fundTimeout, fmt.Errorf("no block within %v", fundTimeout))
	defer cancel()

	if f.from == "" {
		keys, err := loadgen.Fund(funding, options.Nodes[0], accounts, loadTokens)
		if err != nil {
			return loadgen.Stats{}, fmt.Errorf("%w; --from NAME uses the tokens of a key instead", err)
		}
		return f.load(ctx, options, keys, errs)
	}

	payer, err := wallet.FindKey(f.from)
	if errors.Is(err, fs.ErrNotExist) {
		err = usage.Errorf("--from %.80q has no key: use dev0, or a name of posnet key list", f.from)
	}
	if err != nil {
		return loadgen.Stats{}, err
	}

	fmt.Fprintf(errs, "the load takes %d tokens from %s, and tries to return them at its end\n", accounts*loadTokens, f.from)
	loan := &loadgen.Loan{Payer: payer, Tokens: loadTokens}
	defer f.refund(ctx, loan, slices.Concat(options.Nodes, options.Fallbacks), errs)

	if err := loan.Pay(funding, options.Nodes[0], accounts); err != nil {
		return loadgen.Stats{}, err
	}
	return f.load(ctx, options, loan.Keys, errs)
}

// refund returns the tokens of --from, also after a signal. Its result is no part of that of the load.
func (f *flags) refund(ctx context.Context, loan *loadgen.Loan, nodes []string, errs io.Writer) {
	if len(loan.Keys) == 0 {
		return
	}

	late := fmt.Errorf("no block within %v, but a later one can include the refund", refundTimeout)
	ctx, cancel := context.WithTimeoutCause(context.WithoutCancel(ctx), refundTimeout, late)
	defer cancel()

	returned, err := loan.Repay(ctx, nodes)
	text := fmt.Sprintf("returned %d of %d tokens to %s", returned, len(loan.Keys)*loadTokens, f.from)
	if err != nil {
		text = fmt.Sprintf("Warning: %s: %v", text, err)
	}
	fmt.Fprintln(output.Escaping(errs), text)
}

func (f *flags) load(ctx context.Context, options loadgen.Options, keys []types.PrivateKey, errs io.Writer) (loadgen.Stats, error) {
	line := output.NewStatusLine(errs)
	defer line.Clear()

	accounts := len(keys)
	options.Keys = keys
	options.Rate = f.rate
	options.DataBytes = f.dataBytes
	options.BatchSize = max(1, f.rate/1000)
	options.InFlight = max(1, (f.rate*loadSeconds+accounts-1)/accounts) // of each account

	var meter rateMeter
	var hasWarned bool
	return loadgen.Run(ctx, options, f.duration, func(s loadgen.Stats) {
		// The load continues, and its refund succeeds, if the user gives the node space in time.
		if err := nodestatus.CheckSpace(f.nodeStatus.Load()); err != nil && !hasWarned {
			hasWarned = true
			line.Print("Warning: %v", err)
		}

		latencies := fmt.Sprintf("latency %v, p99 %v", latency(s, 50), latency(s, 99))
		if s.FellBehind {
			latencies = "generator behind"
		}

		line.Update("%v  %.0f of %d records/s  %s  %d in flight  %d rejections", s.Duration().Round(time.Second),
			meter.update(s.Duration(), float64(s.Sent-s.InFlight)), f.rate, latencies, s.InFlight, s.Rejected)
	})
}

// checkNode returns an error if the chain is halted, or if the node lacks the space for a load.
func checkNode(ctx context.Context, c *client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, endpoint.RequestTimeout)
	defer cancel()
	status, err := c.Status(ctx)
	if err != nil {
		return err
	}

	var halt error
	if status.Halt != nil {
		halt = errors.New(nodestatus.ExplainHalt(status))
	}
	return errors.Join(nodestatus.CheckSpace(&status), halt)
}

// completeBlocks mints tokens while records wait, one per RetryDelay. Otherwise the last records would
// wait forever where a rule requires several, such as pool.size >= 3. It passes each status that it reads to onStatus.
func completeBlocks(ctx context.Context, c *endpoint.Connection, onStatus func(message.Status)) {
	receiver := types.KeyedAccount(types.GenerateKey().Public())
	for c.Reconnect(ctx) == nil {
		status, err := c.Status(ctx)
		if err != nil {
			continue
		}
		onStatus(status)

		if status.PoolSize > 0 && status.Params.Faucet && !nodestatus.IsBlocked(status) {
			_ = c.Merge(ctx, client.Mint(receiver, 1)) // repeated with the next iteration
		}
	}
}
