package local

import (
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/internal/localnet"
)

// PortFlags returns the flags that set the ports of a network. Their defaults are the current values of ports.
func PortFlags(ports *localnet.Ports) *pflag.FlagSet {
	flags := pflag.NewFlagSet("ports", pflag.ContinueOnError)

	flags.IntVar(&ports.API, "api-port", ports.API,
		"port of the first validator's client API; the other validators count up from it; 0 picks free ports")
	flags.IntVar(&ports.P2P, "p2p-port", ports.P2P,
		"port on which the first validator accepts its peers; the other validators count up from it; 0 picks "+
			"free ports")
	flags.IntVar(&ports.Console, "console-port", ports.Console,
		"port of the first validator's text console, if the manifest enables it; 0 picks a free port")
	flags.IntVar(&ports.Metrics, "metrics-port", ports.Metrics,
		"port of the first validator's Prometheus metrics; 0 picks a free port")

	return flags
}
