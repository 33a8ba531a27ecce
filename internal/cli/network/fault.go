package network

import (
	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/fault"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/localnet"
)

// NewFault returns the command fault.
func NewFault() *cobra.Command { return fault.New("posnet", &faultFlags{}) }

// faultFlags select a network that posnet up runs.
type faultFlags struct{ dir, network string }

func (f *faultFlags) AddFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.dir, "dir", defaultDir(), dirHelp)
	cmd.Flags().StringVar(&f.network, "network", "",
		"name or id of the network; needed only if several networks are running")
	usage.CompleteFlag(cmd, "network", usage.Complete(f.networks))

	// The check of --output occupies PreRunE.
	cmd.PersistentPreRun = func(*cobra.Command, []string) { f.network = networkName(f.dir, f.network) }
}

func (f *faultFlags) FaultTarget(cmd *cobra.Command) (livefault.Target, error) {
	n, err := localnet.Find(cmd.Context(), f.dir, f.network)
	if err != nil {
		return nil, err
	}
	return n.Faults(), nil
}

func (f *faultFlags) Validators(cmd *cobra.Command, _ []string) (names []string) {
	n, err := localnet.Find(cmd.Context(), f.dir, networkName(f.dir, f.network))
	if err != nil {
		return nil
	}

	for _, node := range n.Nodes {
		names = append(names, node.Name)
	}
	return names
}

func (f *faultFlags) networks(cmd *cobra.Command, _ []string) (names []string) {
	running, _ := localnet.Running(cmd.Context(), f.dir)
	for _, n := range running {
		names = append(names, n.Name)
	}
	return names
}
