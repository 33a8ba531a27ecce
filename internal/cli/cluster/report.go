package cluster

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/cli/usage"
)

type reportResult struct {
	File    string   `json:"file"`
	Missing []string `json:"missing"`
}

func newReport(c *cluster) *cobra.Command {
	var file string
	var format output.Format[reportResult]
	cmd := &cobra.Command{
		Use:   "report [NETWORK]",
		Short: "Write a zip file for a bug report",
		Long: `Write the objects, events, logs and versions of a network to a zip file for a
bug report. It never contains a Secret.`,
		Example: "  kubectl posnet report quickstart",
		Args:    usage.Args("[NETWORK]"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := c.selectNetwork(cmd.Context()); err != nil {
				return err
			}
			if _, err := c.output(cmd.Context(), "get", networkResource, c.network); err != nil {
				return err // there is nothing to report
			}
			if file == "" {
				file = fmt.Sprintf("posnet-%s-%s.zip", c.network, time.Now().Format("20060102-150405"))
			}
			missing, err := c.report(cmd.Context(), file)
			for _, line := range missing {
				fmt.Fprintln(output.Escaping(cmd.ErrOrStderr()), "missing:", line)
			}
			if err != nil {
				return err
			}

			result := reportResult{File: file, Missing: append([]string{}, missing...)}
			return format.Print(cmd, result, "wrote "+file+": read it before you publish it")
		},
	}
	cmd.Flags().StringVar(&file, "file", "", "path of the zip file")
	format.AddFlag(cmd)
	return cmd
}

// reportedKinds are the kinds of objects in a report. Secrets are never among them.
const reportedKinds = "statefulsets,pods,services,configmaps,persistentvolumeclaims,poddisruptionbudgets,networkpolicies,serviceaccounts"

const (
	// reportTimeout limits each kubectl command of a report.
	reportTimeout = time.Minute
	// reportLogLines is the number of lines of each log.
	reportLogLines = "10000"
)

type reportEntry struct {
	name string
	args []string
}

// report writes a new zip file that describes a network for a bug report: objects, their events,
// logs and versions. What cannot be read is described in errors.txt, whose lines are returned.
func (c *cluster) report(ctx context.Context, path string) (missing []string, err error) {
	if _, err := c.currentNetworks(ctx); errors.As(err, new(staleError)) {
		missing = append(missing, "current status: "+err.Error())
	}

	pods, err := c.pods(ctx)
	if err != nil {
		missing = append(missing, "pods: "+err.Error())
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	archive := zip.NewWriter(file)
	add := func(name string, content []byte) {
		w, addErr := archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.Now()})
		if addErr == nil {
			_, addErr = w.Write(content)
		}
		err = errors.Join(err, addErr)
	}
	add("posnet-version.txt", []byte(c.pluginVersion+"\n"))
	for _, entry := range reportEntries(c.network, pods) {
		content, readErr := c.read(ctx, entry.args)
		if readErr != nil {
			missing = append(missing, entry.name+": "+readErr.Error())
		}
		if len(content) > 0 {
			add(entry.name, content)
		}
	}
	if len(missing) > 0 {
		add("errors.txt", []byte(strings.Join(missing, "\n")+"\n"))
	}
	if err = errors.Join(err, ctx.Err(), archive.Close(), file.Close()); err != nil {
		err = errors.Join(fmt.Errorf("write %s: %w", path, err), os.Remove(path))
	}
	return missing, err
}

func reportEntries(network string, pods map[string]*corev1.Pod) []reportEntry {
	selector := "--selector=" + networkLabel + network
	entries := []reportEntry{
		{"kubernetes-version.yaml", []string{"version", "--output=yaml"}},
		{"network.yaml", []string{"get", networkResource, network, "--output=yaml"}},
		{"network.txt", []string{"describe", networkResource, network}},
		{"objects.yaml", []string{"get", reportedKinds, selector, "--output=yaml"}},
		{"objects.txt", []string{"describe", reportedKinds, selector}}, // with their events
	}
	for _, validator := range slices.Sorted(maps.Keys(pods)) {
		args := logsArgs(pods[validator].Name, "--tail="+reportLogLines)
		entries = append(entries, reportEntry{"logs/" + validator + ".txt", args},
			reportEntry{"logs/" + validator + "-previous.txt", append(slices.Clone(args), "--previous", "--ignore-errors")})
	}
	return entries
}

func (c *cluster) read(ctx context.Context, args []string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	content, err := c.output(ctx, args...)
	if err != nil && slices.Contains(args, "--previous") {
		return nil, nil // most containers have not restarted
	}
	return content, err
}
