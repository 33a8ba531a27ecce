// Package mine has the command mine of posnet and of kubectl posnet.
package mine

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Selector selects a network by flags.
type Selector interface {
	AddFlags(*cobra.Command)
	Miner(*cobra.Command) (mining.Func, error)
	Advancer(*cobra.Command) (mining.AdvanceFunc, error)
}

// result is the output of the command.
type result struct {
	Blocks uint64 `json:"blocks"`
	Height uint64 `json:"height"` // of the last of them

	Time message.Timestamp `json:"time,omitzero"` // of that block; only with --advance
}

// New returns the command for a program, such as "posnet".
func New(program string, s Selector) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "mine [BLOCKS]",
		Short: "Make a number of blocks at full speed",
		Long: fmt.Sprintf(`Make blocks as fast as possible, for example to skip to the end of an epoch, a
jail term or an unbonding period. BLOCKS is 1 by default, and at most %d.
The command returns when all online nodes have the blocks. Ctrl-C stops it.

These are ordinary blocks: a winner is drawn, the validators vote, and waiting
records are included. A validator that you have stopped can be jailed for
missing them. A validator that is merely slow is not jailed.

Mining ignores the block interval and the builder rule, which normally decide
when a block is made.

To hold a chain still until you mine, set builder.when to "manual". Edits of the
network, faults and guests can still cause a few blocks. The rule "false" holds
less: staking and new validators make the blocks that they wait for.

On a laptop, --advance first moves the time of the chain forward, for example
past a deadline of your application. The last block has the new time, which then
keeps running. Only a revert or a reset takes it back. The command refuses while
unsigned records wait that would expire. See "posnet manual test-your-app".`, message.MaxMiningBlocks),
		Example:           fmt.Sprintf("  %s mine\n  %[1]s mine 200", program),
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
	}
	s.AddFlags(cmd)
	var advance durationOrDays
	cmd.Flags().Var(&advance, "advance", "on a laptop, first move the chain's time forward, such as by 90m or 14d")
	var format output.Format[result]
	format.AddFlag(cmd)

	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		blocks, err := parseBlocks(args)
		if err != nil {
			return err
		}

		miner, err := selectMiner(cmd, s, time.Duration(advance))
		if err != nil {
			return err
		}
		last, err := run(cmd, miner, blocks)
		if err != nil {
			return err
		}

		r := result{Blocks: blocks, Height: last.Target, Time: last.Time}
		return format.Print(cmd, r, r.text())
	}

	return cmd
}

func (r result) text() string {
	text := fmt.Sprintf("mined %d blocks, up to height %d", r.Blocks, r.Height)
	if r.Blocks == 1 {
		text = fmt.Sprintf("mined block %d", r.Height)
	}

	if r.Time != 0 {
		text += ", with the time " + types.Time(r.Time).Std().UTC().Format(time.RFC3339)
	}
	return text
}

// selectMiner returns a miner that first advances the time if the user has asked for that.
func selectMiner(cmd *cobra.Command, s Selector, by time.Duration) (mining.Func, error) {
	if !cmd.Flags().Changed("advance") {
		return s.Miner(cmd)
	}
	if _, err := clockfile.Add(0, by); err != nil {
		return nil, usage.Errorf("%v", err)
	}

	advance, err := s.Advancer(cmd)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
		return advance(ctx, by, blocks, report)
	}, nil
}

func parseBlocks(args []string) (uint64, error) {
	switch {
	case len(args) == 0:
		return 1, nil
	case len(args) > 1:
		return 0, usage.Errorf("BLOCKS must be one integer: received %.80q", args)
	}

	blocks, err := strconv.ParseUint(args[0], 10, 64)
	if err != nil || mining.CheckBlocks(blocks) != nil {
		return 0, usage.Errorf("BLOCKS %.80q is invalid: must be an integer from 1 to %d", args[0], message.MaxMiningBlocks)
	}

	return blocks, nil
}

// run shows the progress, and returns its last state.
func run(cmd *cobra.Command, miner mining.Func, blocks uint64) (mining.Progress, error) {
	line := output.NewStatusLine(cmd.ErrOrStderr())
	defer line.Clear()

	var last mining.Progress
	err := miner(cmd.Context(), blocks, func(p mining.Progress) {
		last = p
		if output.IsTerminal(cmd.ErrOrStderr()) {
			line.Update("mining: %d of %d blocks, height %d", p.Mined(), blocks, p.Height)
		}
	})

	if err != nil && cmd.Context().Err() != nil {
		err = errors.New("interrupted")
		if hasBegun := last.Target > 0; hasBegun && cmd.Flags().Changed("advance") {
			err = errors.New("interrupted, but the time has moved")
		}
	}
	if err != nil && last.Mined() > 0 {
		err = fmt.Errorf("after at least %d of %d blocks: %w", last.Mined(), blocks, err)
	}
	return last, err
}
