package endpoint

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/rpc/message"
)

// selectingFlags select the network, in posnet and in the plugin of kubectl.
var selectingFlags = []string{"url", "dir", "network"}

type clusterFlagsKey struct{}

// WithClusterFlags returns the context for a command of the plugin. Its advice ends with the flags that select its cluster.
func WithClusterFlags(ctx context.Context, flags func() []string) context.Context {
	return context.WithValue(ctx, clusterFlagsKey{}, flags)
}

// Command returns a command line that selects its network with the same flags as cmd.
func Command(cmd *cobra.Command, args ...string) string { return repeatFlags(cmd).Command(args...) }

func repeatFlags(cmd *cobra.Command) admin.CommandLines {
	var flags []string
	for _, name := range selectingFlags {
		if !cmd.Flags().Changed(name) {
			continue
		}

		value := cmd.Flag(name).Value.String()
		if name == "url" {
			value = nodeurl.Redact(value)
		}
		flags = append(flags, "--"+name+"="+value)
	}

	if clusterFlags, isPlugin := cmd.Context().Value(clusterFlagsKey{}).(func() []string); isPlugin {
		flags = append(flags, clusterFlags()...)
	}

	return admin.LinesWith(cmd.Root().CommandPath(), flags...)
}

// Controls describes how the user can change a network. The commands for that accept no address of a node.
type Controls struct {
	admin.CommandLines

	stopped      []string // nodes that posnet start can start
	isTested     bool     // only the steps of a test stop and start its nodes
	isHibernated bool
}

// LocalControls returns the controls of a network in a scope.
func LocalControls(scope admin.Scope, n *admin.Network) Controls {
	c := Controls{CommandLines: n.Lines(), isTested: scope.Origin == admin.FromTest, isHibernated: n.IsHibernated}
	for _, node := range n.Nodes {
		if !node.Running {
			c.stopped = append(c.stopped, node.Name)
		}
	}

	return c
}

// FindControls returns the controls of the network that has reported a status to cmd.
func FindControls(cmd *cobra.Command, e Endpoint, s message.Status) Controls {
	flags, isLocal := e.(*Flags)
	if !isLocal {
		return Controls{CommandLines: repeatFlags(cmd)}
	}

	if n, isFound := flags.findLocal(cmd.Context(), s.NetworkID); isFound {
		return LocalControls(flags.locate(), n)
	}
	return Controls{CommandLines: admin.LinesWith("posnet", "--dir", "DIR", "--network", s.Network)}
}

// Remedy says how to get the next block, if it does not come without the user. A fault comes first, because a node
// that it has stopped cannot be started.
func (c Controls) Remedy(s message.Status) (text string, isNeeded bool) {
	switch {
	case s.Halt == nil && blockbuilder.IsManual(s.BuilderRule):
		return fmt.Sprintf(`to make a block, run "%s"`, c.Command("mine")), true
	case s.Halt == nil, c.isTested:
		return "", false
	case c.isHibernated:
		return fmt.Sprintf(`to end the hibernation, run "%s"`, c.Command("set", "hibernate: false")), true
	case s.Faults != nil && len(s.Faults.Active) > 0:
		return fmt.Sprintf(`to end the fault now, run "%s"`, c.Command("fault", "clear")), true
	case len(c.stopped) == 0:
		return "", false
	}

	var starts []string
	for _, name := range c.stopped {
		starts = append(starts, c.Command("start", name))
	}
	return fmt.Sprintf(`to continue the chain, run "%s"`, strings.Join(starts, `" and "`)), true
}

// WithRemedy adds a line to an error if the user can end the halt of a chain.
func (c Controls) WithRemedy(err error, s message.Status) error {
	if remedy, isNeeded := c.Remedy(s); isNeeded && s.Halt != nil {
		return fmt.Errorf("%w\n%s", err, remedy)
	}
	return err
}

// remedyTimeout keeps a frozen node from delaying the result of a command.
const remedyTimeout = 2 * time.Second

// Remedy is Controls.Remedy for the current status of the node. Without a response, no remedy is known.
func (c *Connection) Remedy(cmd *cobra.Command) (text string, isNeeded bool) {
	ctx, cancel := context.WithTimeout(cmd.Context(), remedyTimeout)
	defer cancel()

	status, err := c.Status(ctx)
	if err != nil {
		return "", false
	}
	return FindControls(cmd, c.endpoint, status).Remedy(status)
}
