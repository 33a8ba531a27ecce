package journal

import "github.com/posnet/posnet/internal/localnet"

// CommandLines writes the commands that a message advises, so that they select its network.
type CommandLines struct {
	Dir     string // Options.Dir
	Network string
}

// Posnet returns a command line for the directory of the network.
func (c CommandLines) Posnet(args ...string) string {
	return localnet.InDir(c.Dir).Command(args...)
}

// Set returns the command line that applies settings.
func (c CommandLines) Set(settings string) string {
	return c.Posnet("set", settings, "--network", c.Network)
}
