// Package inprocess runs networks in the process of a test. The nodes use real sockets and data
// directories, and the test can read their logs.
package inprocess

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/await"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/genesis"
)

// Version is the program version that the nodes report.
const Version = "test"

// Network runs until the end of a test.
type Network struct {
	Design  *topologytest.Design
	Genesis *genesis.Genesis
	Nodes   []*Node // in the order of the manifest
	Ports   *topologytest.Ports
	t       testing.TB
	dir     string
}

// Node is one validator.
type Node struct {
	*node.Node
	Name    string
	Config  *config.Config
	Log     *Log
	Clock   clock.Clock       // from the next Start; nil: that of the system
	Offset  *clockfile.Offset // from the next Start; may be nil
	File    *config.File      // from the next Start; nil: the node reads no files
	network *Network
	keys    config.Keys
}

// Start starts a network and waits until its nodes are connected. It reserves ports for later
// further nodes. The network stops at the end of the test.
func Start(t testing.TB, d *topologytest.Design, later int) *Network {
	t.Helper()
	topology, ports, err := d.Topology(later)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)
	n := &Network{Design: d, Genesis: topology.Genesis, Ports: ports, t: t, dir: t.TempDir()}
	t.Cleanup(n.stop)
	for _, planned := range topology.Nodes {
		n.Nodes = append(n.Nodes, n.Add(planned.Config, d.Keys[planned.Name]))
	}
	n.AwaitConnected()
	return n
}

// Add starts a node that is not in the peer lists of the network. It stops at the end of the test.
func (n *Network) Add(c *config.Config, keys config.Keys) *Node {
	n.t.Helper()
	own := *c
	own.DataDir = filepath.Join(n.dir, c.Name)
	v := &Node{Name: c.Name, Config: &own, Log: &Log{}, network: n, keys: keys}
	v.Start()
	n.t.Cleanup(func() {
		v.Stop()
		if n.t.Failed() {
			n.t.Logf("end of the log of %s:\n%s", v.Name, v.Log.tail())
		}
	})
	return v
}

// Start starts or restarts the node.
func (v *Node) Start() {
	v.network.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), await.Timeout)
	defer cancel()
	var err error
	v.Node, err = node.Start(ctx, node.Options{
		Genesis: v.network.Genesis, Config: v.Config, ConfigFile: v.File, Keys: v.keys, Version: Version, Clock: v.Clock, Offset: v.Offset,
		Logger: slog.New(slog.NewJSONHandler(v.Log, &slog.HandlerOptions{Level: slog.LevelDebug})).With("node", v.Name),
	})
	if err != nil {
		v.network.t.Fatalf("node %s: %v", v.Name, err)
	}
}

// Stop stops the node and keeps its data.
func (v *Node) Stop() {
	v.network.t.Helper()
	if v.Node == nil {
		return
	}
	if err := v.Close(); err != nil {
		v.network.t.Errorf("stop node %s: %v", v.Name, err)
	}
	if err := v.Err(); err != nil {
		v.network.t.Errorf("node %s had failed: %v", v.Name, err)
	}
}

// stop stops all nodes concurrently.
func (n *Network) stop() {
	var wg sync.WaitGroup
	for _, v := range n.Nodes {
		wg.Go(v.Stop)
	}
	wg.Wait()
}

// AwaitConnected waits until every node is ready, votes, is connected to all others, and has heard that they vote.
func (n *Network) AwaitConnected() {
	n.t.Helper()
	for _, v := range n.Nodes {
		await.NoError(n.t, "node "+v.Name+" is ready, votes, and is connected to all others", func() error {
			s, err := v.Backend().Status(context.Background())
			if err != nil || !s.Ready || !s.Voting || s.Peers < len(n.Nodes)-1 {
				return fmt.Errorf("ready %v (%s), voting %v, %d peers (%w)", s.Ready, s.NotReadyReason, s.Voting, s.Peers, err)
			}
			return n.checkPeersVote(v)
		})
	}
}

// checkPeersVote returns an error while a node takes another one for suspended. It may report a halt until then.
func (n *Network) checkPeersVote(v *Node) error {
	peers, err := v.Backend().Peers(context.Background())
	for _, peer := range peers {
		isOfNetwork := slices.ContainsFunc(n.Nodes, func(other *Node) bool { return other.Name == peer.Name })
		if isOfNetwork && peer.Suspended {
			return fmt.Errorf("it has not heard that %s votes", peer.Name)
		}
	}
	return err
}

// Dial connects to the client API until the end of the test.
func (v *Node) Dial() *client.Client {
	v.network.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), await.Timeout)
	defer cancel()
	c, err := client.Dial(ctx, v.Addresses().API, client.Options{EventBuffer: 1 << 16})
	if err != nil {
		v.network.t.Fatalf("node %s: %v", v.Name, err)
	}
	v.network.t.Cleanup(c.Close)
	return c
}
