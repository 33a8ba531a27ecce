package devnet

import (
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/localnet"
)

// command returns a command line of posnet for the directory of this network. The arguments must be quoted already.
func (n *Network) command(args string) string {
	if localnet.IsStartDir(n.options.Dir) {
		return "posnet " + args
	}

	return fmt.Sprintf("posnet %s --dir '%s'", args, strings.ReplaceAll(n.options.Dir, "'", `'\''`))
}

// setCommand returns the command line that applies settings, which must consist of field names, node names and numbers.
func (n *Network) setCommand(settings string) string {
	return n.command(fmt.Sprintf("set %q --network %s", settings, n.Name()))
}
