package processes

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
)

const pollInterval = 20 * time.Millisecond

// Network is a network of node processes.
type Network struct {
	Design      *topologytest.Design
	Genesis     *genesis.Genesis
	GenesisFile string
	Nodes       []*Process // in the order of the manifest
	Ports       *topologytest.Ports
	dir         string
	binary      string
}

// Build copies a program of this module, such as "node", to dir, and returns its path. Unlike
// "go build", "go run" links it only if its source or the build tags have changed. With an empty cache
// that takes minutes, so ctx should have no deadline.
//
// The cached result of a test that calls Build depends on the program's sources. That does not hold for a call in TestMain.
func Build(ctx context.Context, program, dir string, tags ...string) (string, error) {
	source := "github.com/posnet/posnet/cmd/" + program
	if err := suitetest.DependOnProgram(source, tags...); err != nil {
		return "", err
	}

	path := filepath.Join(dir, program+".program") // validator names contain no dot
	c := exec.CommandContext(ctx, "go", "run", "-exec", "cp", "-tags", strings.Join(tags, ","), source, path)
	if out, err := c.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot build the program %s: %w: %s", program, err, out)
	}
	return path, nil
}

// WriteNetwork writes the files of a new network to dir without starting it. It reserves ports for
// later further nodes.
func WriteNetwork(d *topologytest.Design, binary, dir string, later int) (*Network, error) {
	t, ports, err := d.Topology(later)
	if err != nil {
		return nil, err
	}
	n := &Network{Design: d, Genesis: t.Genesis, GenesisFile: filepath.Join(dir, "genesis.json"), Ports: ports, dir: dir, binary: binary}
	err = os.WriteFile(n.GenesisFile, t.Genesis.Encode(), 0o600)
	for _, planned := range t.Nodes {
		p, addErr := n.Add(planned.Config, d.Keys[planned.Name])
		n.Nodes, err = append(n.Nodes, p), errors.Join(err, addErr)
	}
	if err != nil {
		ports.Release()
	}
	return n, err
}

// Add writes the files of a node that is not in the peer lists of the network.
func (n *Network) Add(c *config.Config, keys config.Keys) (*Process, error) {
	p := &Process{
		Name: c.Name, Dir: filepath.Join(n.dir, c.Name), Config: c, Binary: n.binary, Genesis: n.GenesisFile,
	}
	p.ConfigFile, p.Keys = filepath.Join(p.Dir, "config.json"), filepath.Join(p.Dir, "keys.json")
	if err := os.MkdirAll(p.Dir, 0o700); err != nil {
		return nil, err
	}
	if err := os.WriteFile(p.ConfigFile, c.Encode(), 0o600); err != nil {
		return nil, err
	}
	return p, os.WriteFile(p.Keys, keys.Encode(), 0o600)
}

// Start starts all nodes and calls AwaitConnected.
func (n *Network) Start(ctx context.Context) error {
	for _, p := range n.Nodes {
		if err := p.Start(); err != nil {
			return err
		}
	}
	return n.AwaitConnected(ctx)
}

// AwaitConnected waits until every node is ready, votes, and is connected to all others.
func (n *Network) AwaitConnected(ctx context.Context) error {
	for _, p := range n.Nodes {
		err := p.AwaitStatus(ctx, func(s message.Status) error {
			switch {
			case !s.Ready:
				return errors.New(s.NotReadyReason)
			case !s.Voting:
				return errors.New("the node does not vote")
			case s.Peers < len(n.Nodes)-1:
				return fmt.Errorf("the node is connected to %d peers", s.Peers)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// AwaitStatus polls the status of a node until it satisfies a condition or ctx ends.
func (p *Process) AwaitStatus(ctx context.Context, condition func(message.Status) error) error {
	for {
		s, err := p.Status(ctx)
		if err == nil {
			if err = condition(s); err == nil {
				return nil
			}
		}
		if died := p.ExitError(); died != nil {
			return died
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("node %s: %w (%w)", p.Name, err, ctx.Err())
		case <-time.After(pollInterval):
		}
	}
}

// Status requests the status of a node.
func (p *Process) Status(ctx context.Context) (message.Status, error) {
	c, err := p.Dial(ctx)
	if err != nil {
		return message.Status{}, err
	}
	defer c.Close()
	return c.Status(ctx)
}

// Dial connects to a node's client API.
func (p *Process) Dial(ctx context.Context) (*client.Client, error) {
	return client.Dial(ctx, p.Config.Listen.API, client.Options{})
}

// Stop stops all nodes and returns their errors.
func (n *Network) Stop() error {
	defer n.Ports.Release()
	errs := make([]error, len(n.Nodes))
	var wg sync.WaitGroup
	for i, p := range n.Nodes {
		wg.Go(func() { errs[i] = p.Stop() })
	}
	wg.Wait()
	return errors.Join(errs...)
}
