package network

import (
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/devnet"
)

// PortFlags returns the flags that set the ports of a network. Their defaults are the current values of ports.
func PortFlags(ports *devnet.Ports) *pflag.FlagSet {
	flags := pflag.NewFlagSet("ports", pflag.ContinueOnError)

	flags.IntVar(&ports.API, "api-port", ports.API,
		"client API of the first validator; the others have the next ports; 0 for any free ports")
	flags.IntVar(&ports.P2P, "p2p-port", ports.P2P,
		"p2p connections of the first validator; the others have the next ports; 0 for any free ports")
	flags.IntVar(&ports.Console, "console-port", ports.Console,
		"line console of the first validator, if the manifest enables it; 0 for any free port")
	flags.IntVar(&ports.Metrics, "metrics-port", ports.Metrics,
		"Prometheus metrics of the first validator; 0 for any free port")

	return flags
}
