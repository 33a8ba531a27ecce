package local

import (
	"bufio"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/admin"
)

const followInterval = 200 * time.Millisecond

type logsFlags struct {
	networkFlags
	follow bool
	tail   int
	output output.Format[logRecord]
}

// logRecord is a line of a log in JSON.
type logRecord struct{ line admin.LogLine }

// MarshalJSON implements json.Marshaler.
func (r logRecord) MarshalJSON() ([]byte, error) { return []byte(r.line.JSON()), nil }

// NewLogs returns the command logs.
func NewLogs() *cobra.Command {
	f := logsFlags{networkFlags: networkFlags{allowsTest: true}}
	cmd := &cobra.Command{
		Use:   "logs [NETWORK | [NETWORK/]VALIDATOR]",
		Short: "Print the logs of a network or of one validator",
		Long: `Print the logs of a running or stopped network, sorted by time. The logs also
show when a changed manifest was applied, and when a validator exited.`,
		Example: `  posnet logs
  posnet logs bob --tail 20 --follow`,
		Args:              usage.Args("[NAME]"),
		ValidArgsFunction: completeArg(f.names),
		RunE:              f.run,
	}

	f.add(cmd)
	cmd.Flags().BoolVarP(&f.follow, "follow", "f", false, "print new lines until Ctrl-C")
	cmd.Flags().IntVar(&f.tail, "tail", -1, "number of existing lines to print; -1 for all")
	cmd.Flags().VarP(&f.output, "output", "o", "json for one object per line")

	return cmd
}

func (f *logsFlags) names(cmd *cobra.Command) (names []string) {
	networks := f.stored(cmd)
	if selected := networkName(f.dir, f.network); slices.Contains(networks, selected) {
		return admin.NodesWithLogs(filepath.Join(f.dir, selected))
	}

	for _, network := range networks {
		for _, node := range admin.NodesWithLogs(filepath.Join(f.dir, network)) {
			if len(networks) > 1 {
				node = network + "/" + node
			}
			names = append(names, node)
		}
	}

	return append(names, networks...)
}

func (f *logsFlags) run(cmd *cobra.Command, args []string) error {
	if err := usage.CheckOutput(f.output, "", "json"); err != nil {
		return err
	}
	if f.tail < -1 {
		return usage.Errorf("--tail %d is invalid: must be a number of lines, or -1 for all", f.tail)
	}

	reader, err := f.newReader(cmd, args)
	if err != nil {
		return err
	}

	for tail := f.tail; ; tail = -1 {
		lines, err := reader.Read(tail)
		if err != nil {
			return err
		}
		if err := f.print(cmd.OutOrStdout(), lines); err != nil || !f.follow {
			return err
		}

		select {
		case <-cmd.Context().Done():
			return nil
		case <-time.After(followInterval):
		}
	}
}

func (f *logsFlags) newReader(cmd *cobra.Command, args []string) (*admin.LogReader, error) {
	f.locate(cmd)

	node := ""
	if len(args) > 0 && !f.isNetwork(args[0]) {
		network, validator, err := splitValidator(args[0])
		if err != nil {
			return nil, err
		}
		node = validator
		args = strings.Fields(network)
	}

	name, err := f.selectStored(cmd, args)
	if err != nil {
		return nil, err
	}

	path := filepath.Join(f.dir, name)
	node = readNodeNames(path).resolve(node)
	if nodes := admin.NodesWithLogs(path); node != "" && !slices.Contains(nodes, node) {
		names := strings.Join(append(nodes, name), ", ")
		return nil, fmt.Errorf("network %s has no log of %q: must be one of %s", name, node, names)
	}

	return admin.NewLogReader(path, node), nil
}

// isNetwork reports whether the argument names a network. A validator of the network that --network selects takes
// precedence over another network of that name.
func (f *logsFlags) isNetwork(argument string) bool {
	stored := admin.Stored(f.dir)

	selected := networkName(f.dir, f.network)
	if slices.Contains(stored, selected) && slices.Contains(admin.NodesWithLogs(filepath.Join(f.dir, selected)), argument) {
		return false
	}

	return slices.Contains(stored, networkName(f.dir, argument))
}

func (f *logsFlags) print(out io.Writer, lines []admin.LogLine) error {
	buffer := bufio.NewWriter(out)
	for _, line := range lines {
		if f.output == "" {
			fmt.Fprintln(buffer, printable.Escape(line.String()))
		} else if err := f.output.PrintLine(output.Escaping(buffer), logRecord{line}); err != nil {
			return err
		}
	}

	return buffer.Flush()
}
