package local

import (
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/internal/localnet/ports"
)

// PortFlags returns the flags that set the ports of a network. Their defaults are the current values of c.
func PortFlags(c *ports.Config) *pflag.FlagSet {
	flags := pflag.NewFlagSet("ports", pflag.ContinueOnError)

	flags.IntVar(&c.API, "api-port", c.API,
		"port of the first validator's client API; the other validators count up from it; 0 picks free ports")
	flags.IntVar(&c.P2P, "p2p-port", c.P2P,
		"port on which the first validator accepts its peers; the other validators count up from it; 0 picks "+
			"free ports")
	flags.IntVar(&c.Console, "console-port", c.Console,
		"port of the first validator's text console, if the manifest enables it; 0 picks a free port")
	flags.IntVar(&c.Metrics, "metrics-port", c.Metrics,
		"port of the first validator's Prometheus metrics; 0 picks a free port")

	return flags
}
