package wallet

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/localnet/screen"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// newestBlock is the height by which the API selects the newest block.
const newestBlock = -1

// blockCommand has the flags of the command block.
type blockCommand struct {
	node       endpoint.Endpoint
	format     output.Format[blockResult]
	showRounds bool
}

// blockResult is the block, or with --rounds its rounds.
type blockResult struct {
	output.OneOf
	Block  *message.Block
	Rounds *message.Rounds
}

// NewBlock returns the command block.
func NewBlock(node endpoint.Endpoint) *cobra.Command {
	b := &blockCommand{node: node}
	cmd := &cobra.Command{
		Use:   "block [HEIGHT | HASH]",
		Short: "Print a block with its records, or the votes on it",
		Long: `Print a block, by default the newest one, with its records in their order.
For the newest 1000 blocks, a HASH can be as short as "posnet status" shows it.

The table shows the data of a transfer in quotes if it is text, and otherwise as
hex. Use -o json to get the block as the client API returns it. That has the
complete data as hex, and with staking also the record that lists the signers
of the previous block.

If a block needed several rounds, a line says why each earlier one failed. With
--rounds, the command prints the proposal, the votes and the timeouts of each
round instead of the block, as one node saw them. A node remembers them for
recent heights, until it restarts.

--rounds also accepts the height in progress, which is its default. During a
halt, it shows whose votes are missing.`,
		Example: `  posnet block
  posnet block 12 -o json
  posnet block 12 --rounds
  posnet block --rounds`,
		Args:              usage.Args("[BLOCK]"),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              b.run,
	}

	node.AddFlags(cmd)
	b.format.AddFlag(cmd)
	cmd.Flags().BoolVar(&b.showRounds, "rounds", false, "print how the validators voted, by default on the height in progress")

	return cmd
}

func (b *blockCommand) run(cmd *cobra.Command, args []string) error {
	wanted, err := parseBlockArgument(args)
	if err != nil {
		return err
	}

	c, err := endpoint.Connect(cmd.Context(), b.node)
	if err != nil {
		return err
	}
	defer c.Close()

	c.NoteLag(cmd.ErrOrStderr())
	resolve := endpoint.Read[int64](wanted.resolve).WithTimeout()
	height, err := resolve.Await(cmd.Context(), c, cmd.ErrOrStderr())
	if err != nil {
		return c.ExplainUnknown(cmd.Context(), err, resolve.Need("the block"))
	}
	if b.showRounds {
		return b.printRounds(cmd, c, height)
	}
	if height == newestBlock && c.Node.Height == 0 {
		return fmt.Errorf("node %s has no block yet: send a transfer, or run %s",
			c.Node.Name, endpoint.FindControls(cmd, b.node, c.Node).Command("mine"))
	}

	block, err := readBlock(height).WithTimeout().Await(cmd.Context(), c, cmd.ErrOrStderr())
	if err != nil {
		return c.ExplainPruned(cmd.Context(), err, readBlock(height).Need("the block"))
	}
	if b.format != "" {
		return b.format.Print(cmd, blockResult{Block: &block}, "")
	}

	text := formatTable(append(headerRows(block, c.ChainTime()), readFailedRounds(cmd, c, block)...))

	ctx, cancel := context.WithTimeout(cmd.Context(), endpoint.RequestTimeout)
	defer cancel()

	if block.Count() > 0 {
		text += "\n\n" + formatBlockRecords(ctx, c, block)
	}

	// Each cell is safe for a terminal. format.Print would also escape the spaces and joiners of text.
	_, err = fmt.Fprintln(cmd.OutOrStdout(), text)
	return err
}

func readBlock(height int64) endpoint.Read[message.Block] {
	return func(ctx context.Context, c *endpoint.Connection) (message.Block, error) {
		return c.Block(ctx, height, client.BlockArgs{IDs: true})
	}
}

func headerRows(b message.Block, now time.Time) []string {
	name := printable.Line(b.Name, types.MaxNameBytes)
	winner := conditions.WinnerName(message.Winner{Validator: name, Guest: b.Guest, Key: b.Validator})

	return []string{
		fmt.Sprintf("height\t%d", b.Index),
		fmt.Sprintf("time\t%s (%s ago)", types.Time(b.Timestamp).Std().UTC().Format(time.RFC3339), output.Age(b.Timestamp, now)),
		fmt.Sprintf("winner\t%s, in round %d", screen.FormatWinner(winner), b.Round),
		fmt.Sprintf("hash\t%s", b.Hash),
		fmt.Sprintf("previous\t%s", b.PrevHash),
		fmt.Sprintf("records\t%d", b.Count()),
	}
}

// formatBlockRecords leaves out the signers record, which no command counts.
func formatBlockRecords(ctx context.Context, c *endpoint.Connection, b message.Block) string {
	var records []message.CommittedRecord
	for _, item := range b.Items {
		if item.Type != types.Signers {
			records = append(records, message.CommittedRecord{ID: item.ID(), Height: b.Index, Record: item})
		}
	}

	table := newRecordTable(ctx, c, records)
	rows := []string{recordColumns}
	for _, r := range records {
		isOfGuest := b.Guest && r.Record.Sender == types.KeyedAccount(b.Validator)
		rows = append(rows, table.formatRecord(r.Record.Record, isOfGuest))
	}

	return formatTable(rows)
}
