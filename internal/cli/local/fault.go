package local

import (
	"regexp"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/fault"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/localnet/admin"
)

// NewFault returns the command fault.
func NewFault() *cobra.Command { return fault.New("posnet", &faultFlags{}) }

// faultFlags select a network that posnet up runs.
type faultFlags struct{ networkFlags }

func (f *faultFlags) AddFlags(cmd *cobra.Command) {
	f.addDir(cmd)
	cmd.Flags().StringVar(&f.network, "network", "",
		"name or id of the network; needed only if several networks are running")
	usage.CompleteFlag(cmd, "network", usage.Complete(f.networks))

	// The check of --output occupies PreRunE.
	cmd.PersistentPreRunE = func(cmd *cobra.Command, _ []string) (err error) {
		f.locate(cmd)
		f.network, err = f.admit(networkName(f.dir, f.network))

		return err
	}
}

// isNamed reports whether the user has chosen the network. Within a test, its name may come from the scope instead.
func (f *faultFlags) isNamed(cmd *cobra.Command) bool {
	return cmd.Flags().Changed("network")
}

func (f *faultFlags) FaultTarget(cmd *cobra.Command) (livefault.Target, error) {
	n, err := admin.Find(cmd.Context(), f.dir, f.network)
	if err != nil {
		return nil, err
	}
	if changesNetwork(cmd) {
		if err := f.checkEnvironment(cmd, n.Name); err != nil {
			return nil, err
		}
	}
	return n.Faults(), nil
}

// faultWord matches the words of a fault, such as those of "cut alice:bob,carol".
var faultWord = regexp.MustCompile(`[\w-]+`)

// WithNames implements fault.Namer.
func (f *faultFlags) WithNames(cmd *cobra.Command, text string) string {
	n, err := admin.Find(cmd.Context(), f.dir, f.network)
	if err != nil { // FaultTarget reports it
		return text
	}
	return faultWord.ReplaceAllStringFunc(text, readNodeNames(n.Dir).resolve)
}

func (f *faultFlags) Validators(cmd *cobra.Command, _ []string) (names []string) {
	f.locate(cmd)
	n, err := admin.Find(cmd.Context(), f.dir, networkName(f.dir, f.network))
	if err != nil {
		return nil
	}

	for _, node := range n.Nodes {
		names = append(names, node.Name)
	}
	return names
}

func (f *faultFlags) networks(cmd *cobra.Command, _ []string) (names []string) {
	f.locate(cmd)
	running, _ := admin.Running(cmd.Context(), f.dir)
	for _, n := range running {
		names = append(names, n.Name)
	}
	return names
}
