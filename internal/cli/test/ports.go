package test

import (
	"errors"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/internal/cli/local"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/localnet/ports"
)

// portFlags are the port flags of posnet up. The default is free ports, so that several runs do not collide.
type portFlags struct {
	ports   ports.Config
	portSet *pflag.FlagSet
}

func (f *portFlags) addPortFlags(flags *pflag.FlagSet) {
	f.ports = ports.Config{Host: ports.Loopback}
	f.portSet = local.PortFlags(&f.ports)

	flags.AddFlagSet(f.portSet)
}

// portArgs returns the name and the value of each flag that selects a port.
func (f *portFlags) portArgs() (args []string) {
	f.portSet.VisitAll(func(flag *pflag.Flag) {
		if value := flag.Value.String(); value != flag.DefValue {
			args = append(args, "--"+flag.Name, value)
		}
	})

	return args
}

// checkPorts rejects a number that is no port, which would otherwise be reported as a test that could not run.
func (f *portFlags) checkPorts() (err error) {
	f.portSet.VisitAll(func(flag *pflag.Flag) {
		if _, parseErr := strconv.ParseUint(flag.Value.String(), 10, 16); parseErr != nil {
			err = usage.Errorf("--%s %s is invalid: must be 1 to 65535, or 0 for any free port", flag.Name, flag.Value)
		}
	})

	return err
}

// RejectPortFlags explains the port flags to a user who gives them to a command for clusters.
func RejectPortFlags(cmd *cobra.Command) {
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		var unknown *pflag.NotExistError
		if errors.As(err, &unknown) && local.PortFlags(&ports.Config{}).Lookup(unknown.GetSpecifiedName()) != nil {
			return usage.Errorf("--%s is for tests on this host: remove it, or run posnet test",
				unknown.GetSpecifiedName())
		}

		return cmd.Parent().FlagErrorFunc()(cmd, err)
	})
}
