package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/localnet/ports"
)

const (
	// reconnectTime is the second that the assignment allows, with a margin.
	reconnectTime = 1200 * time.Millisecond
	// linkTimeout is how much longer a busy host may take. Servers that connect only to send a message always get it.
	linkTimeout = 3 * time.Second
	// maxKeptLines limits the output of each process in a report. A check starts about twenty.
	maxKeptLines = 40
)

// Cluster runs several copies of a student's program, which reach each other only through its links. It must not be
// used concurrently.
type Cluster struct {
	*links
	dir       string
	args      []string
	passwords redact.Filter

	ports   *ports.Pool
	dataDir string // has a directory for each start
	members []member
	output  []string
}

type member struct {
	process *Process // nil: it is stopped
	port    Port
}

// NewCluster returns a cluster whose servers are stopped. The caller must close it, also after an error.
func NewCluster(dir string, args []string, size int, passwords redact.Filter) (c *Cluster, err error) {
	c = &Cluster{links: newLinks(), dir: dir, args: args, passwords: passwords, ports: ports.NewPool(), members: make([]member, size)}
	if c.dataDir, err = os.MkdirTemp("", "posnet-lab-"); err != nil {
		return c, err
	}

	for from := range size {
		for to := range size {
			if from == to {
				continue
			}

			port, err := c.takePort()
			if err == nil {
				err = c.listen(link{from, to}, port.String())
			}
			if err != nil {
				return c, err
			}
		}
	}
	return c, nil
}

// takePort skips a port that an earlier server has used within the last minute.
func (c *Cluster) takePort() (Port, error) {
	for {
		number, err := c.ports.Take()
		if port := (Port{ports.Loopback, number}); err != nil || !port.Lingers() {
			return port, err
		}
	}
}

// Start starts a stopped server, on a new port and with an empty directory.
func (c *Cluster) Start(server int) error {
	port, portErr := c.takePort()
	data, dataErr := os.MkdirTemp(c.dataDir, "data-")
	if err := errors.Join(portErr, dataErr); err != nil {
		return err
	}

	m := &c.members[server]
	m.port = port
	c.setTarget(server, port.String())

	peers := make([]string, len(c.members))
	for i := range peers {
		peers[i] = c.URL(server)
		if i != server {
			peers[i] = urlOf(c.address(link{server, i}))
		}
	}

	args := []string{"--port", strconv.Itoa(port.Number), "--id", strconv.Itoa(server), "--data", data, "--peers", strings.Join(peers, ",")}
	m.process = Start(c.dir, slices.Concat(c.args, args), c.passwords)
	return nil
}

// URL returns the address at which a client reaches a server directly.
func (c *Cluster) URL(server int) string { return urlOf(c.members[server].port.String()) }

func urlOf(address string) string { return "ws://" + address + "/ws" }

// Failure returns why a started server does not run; empty: it does.
func (c *Cluster) Failure(server int) phrase.Text { return c.members[server].process.Failure() }

// AwaitLinks gives the servers the time to connect to those that have just begun to listen.
func (c *Cluster) AwaitLinks(ctx context.Context) {
	pause.For(ctx, reconnectTime)
	poll(ctx, linkTimeout, c.areUp)
}

// Stop ends a server with its children, unless it is stopped. It returns the last lines of its output.
func (c *Cluster) Stop(server int) (lines []string) {
	m := &c.members[server]
	if m.process == nil {
		return nil
	}

	for line := range strings.Lines(m.process.Stop()) {
		lines = append(lines, printable.Line(strings.TrimRight(line, "\n"), maxLineBytes))
	}
	m.process = nil

	lines = lines[max(0, len(lines)-maxKeptLines):]
	for _, line := range lines {
		c.output = append(c.output, fmt.Sprintf("[%d] %s", server, line))
	}
	return lines
}

// Close stops all servers, deletes their data, and returns the output of all that have run.
func (c *Cluster) Close() string {
	for server := range c.members {
		c.Stop(server)
	}
	c.close()
	c.ports.Close()
	_ = os.RemoveAll(c.dataDir) // what a server has made undeletable must not cost it the mark

	return strings.Join(c.output, "\n")
}
