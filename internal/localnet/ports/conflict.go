package ports

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/types"
)

const apiFlag = "--api-port"

// ownerTimeout limits the wait for a program that has a port, and may be no node at all.
const ownerTimeout = time.Second

// conflict is a configured port that is in use.
type conflict struct {
	flag  string
	host  string
	port  int
	cause error
}

// explainConflicts reports the first conflict, with the flags that avoid all of them.
func explainConflicts(all []conflict) error {
	var flags []string
	for _, c := range all {
		if flag := c.flag + " 0"; !slices.Contains(flags, flag) {
			flags = append(flags, flag)
		}
	}

	first := all[0]
	advice := "choose another port, or 0 for any free port"
	if len(flags) > 1 {
		advice = "several ports are in use: for free ones, add " + strings.Join(flags, " ")
	}

	if name, isFound := first.findNetwork(); isFound {
		return fmt.Errorf("%w: %s\nnetwork %s has port %d: to stop it instead, run posnet down in its project",
			first.cause, advice, name, first.port)
	}
	return fmt.Errorf("%w: %s", first.cause, advice)
}

// findNetwork returns the name of the network whose client API has the port.
func (c conflict) findNetwork() (name string, isFound bool) {
	if c.flag != apiFlag {
		return "", false
	}

	host := c.host
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = Loopback
	}

	ctx, cancel := context.WithTimeout(context.Background(), ownerTimeout)
	defer cancel()

	node, err := client.Dial(ctx, "ws://"+joinHostPort(host, c.port)+"/ws", client.Options{})
	if err != nil {
		return "", false
	}
	defer node.Close()

	status, err := node.Status(ctx)
	return printable.Line(status.Network, types.MaxNameBytes), err == nil && status.Network != ""
}
