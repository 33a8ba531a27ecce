package cluster

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/basics/processgroup"
	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest/containers"
)

const (
	// maxLogRequests limits the concurrent kubectl commands for existing lines.
	maxLogRequests  = 8
	maxLogLineBytes = 1 << 20
	logTimeLayout   = "2006-01-02T15:04:05.000Z"
)

func newLogs(c *cluster) *cobra.Command {
	var follow bool
	var since time.Duration
	var tail int
	cmd := &cobra.Command{
		Use:     "logs [NETWORK]",
		Short:   "Print the logs of all validators, merged by time",
		Example: "  kubectl posnet logs quickstart --follow --since 5m",
		Args:    usage.Args("[NETWORK]"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := c.selectNetwork(cmd.Context()); err != nil {
				return err
			}
			args := []string{fmt.Sprintf("--tail=%d", tail)}
			if since > 0 {
				args = append(args, "--since="+since.String())
			}
			return c.printLogs(cmd.Context(), args, follow, output.TerminalWriter(cmd.OutOrStdout()), output.Escaping(cmd.ErrOrStderr()))
		},
	}
	flags := cmd.Flags()
	flags.BoolVarP(&follow, "follow", "f", false, "continue with new lines until Ctrl-C")
	flags.DurationVar(&since, "since", 0, "print only lines that are newer than this, such as 5m")
	flags.IntVar(&tail, "tail", -1, "number of lines of each validator; -1 for all")
	return cmd
}

// logsArgs returns the arguments of kubectl for the log of a node. Its default is the first container, which can be a sidecar.
func logsArgs(pod string, flags ...string) []string {
	return append([]string{"logs", pod, "--container=" + containers.Node, "--timestamps"}, flags...)
}

type logLine struct {
	time            time.Time
	validator, text string
}

// parseLogLine returns false for a message of the container runtime, which has no time.
func parseLogLine(validator, line string) (logLine, bool) {
	stamp, text, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
	at, err := time.Parse(time.RFC3339Nano, stamp)
	return logLine{at, validator, text}, err == nil
}

// printLogs prints the existing lines of all validators, merged by time. args select them. With follow,
// it continues with each new line until ctx ends, and errs receives the errors of single validators.
func (c *cluster) printLogs(ctx context.Context, args []string, follow bool, out, errs io.Writer) error {
	pods, err := c.pods(ctx)
	if err != nil {
		return err
	}
	if len(pods) == 0 {
		return fmt.Errorf("network %s has no pods: see %s", c.network, c.advisedCommand("posnet", "status", c.network))
	}
	width := 0
	for validator := range pods {
		width = max(width, len(validator))
	}
	var mu sync.Mutex
	write := func(l logLine) error {
		mu.Lock()
		defer mu.Unlock()
		_, err := fmt.Fprintf(out, "%s  %-*s  %s\n", l.time.UTC().Format(logTimeLayout), width, l.validator, l.text)
		return err
	}
	lines, missing := c.readLogs(ctx, pods, args)
	last := map[string]time.Time{}
	for _, l := range lines {
		if err := write(l); err != nil {
			return err
		}
		last[l.validator] = l.time
	}
	if !follow {
		return missing
	}
	if missing != nil {
		fmt.Fprintln(errs, missing)
	}
	group, ctx := errgroup.WithContext(ctx)
	for validator, pod := range pods {
		group.Go(func() error { return c.followLog(ctx, validator, pod.Name, args, last[validator], write) })
	}
	return group.Wait()
}

// readLogs returns the lines that the pods have written so far, sorted by time. The error says which pods
// have no log.
func (c *cluster) readLogs(ctx context.Context, pods map[string]*corev1.Pod, args []string) (lines []logLine, missing error) {
	var mu sync.Mutex
	var group errgroup.Group
	group.SetLimit(maxLogRequests)
	for validator, pod := range pods {
		group.Go(func() error {
			text, err := c.output(ctx, logsArgs(pod.Name, args...)...)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				missing = errors.Join(missing, fmt.Errorf("no log of %s: %w", validator, err))
			}
			for line := range strings.Lines(string(text)) {
				if l, ok := parseLogLine(validator, line); ok {
					lines = append(lines, l)
				}
			}
			return nil
		})
	}
	_ = group.Wait() // the errors are in missing
	slices.SortStableFunc(lines, func(a, b logLine) int { return a.time.Compare(b.time) })
	return lines, missing
}

// followLog writes the lines of a pod after a time, or those that args select, until ctx ends. When the pod
// restarts or the connection breaks, it continues with the next line.
func (c *cluster) followLog(ctx context.Context, validator, pod string, args []string, last time.Time, write func(logLine) error) error {
	for ; ctx.Err() == nil; pause.For(ctx, endpoint.RetryDelay) {
		if !last.IsZero() {
			args = []string{"--since-time=" + last.Format(time.RFC3339Nano)}
		}
		cmd := c.command(ctx, append(logsArgs(pod, args...), "--follow")...)
		cmd.WaitDelay = time.Second
		stdout, err := cmd.StdoutPipe()
		if err != nil {
			continue
		}
		group, err := processgroup.StartInteractive(cmd)
		if err != nil {
			continue
		}
		lines := bufio.NewScanner(stdout)
		lines.Buffer(nil, maxLogLineBytes)
		for lines.Scan() {
			l, ok := parseLogLine(validator, lines.Text())
			if !ok || !l.time.After(last) {
				continue
			}
			last = l.time
			if err := write(l); err != nil {
				group.Close()
				return err
			}
		}
		_ = stdout.Close() // ends kubectl after a line that is too long
		_ = cmd.Wait()     // the pod may be restarting
		group.Close()
	}
	return nil
}
