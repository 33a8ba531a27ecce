// Package topologytest creates the keys, genesis and configuration files of a network from a
// manifest, with the same code as package localnet and the operator.
package topologytest

import (
	"bytes"
	"cmp"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// Design is a network before its start. It does not depend on the addresses of the nodes.
type Design struct {
	Name      string
	Spec      v1alpha1.PosNetworkSpec // with its defaults filled in
	Keys      map[string]config.Keys  // by validator
	Authority types.PrivateKey        // signs stake changes
	Time      types.Time              // time of the genesis
	Nonce     types.Hash              // nonce of the genesis
	LogLevel  string                  // of all nodes; empty for info
	Snapshot  *genesis.Snapshot       // initial accounts, in addition to those of the spec; nil: none
	Genesis   *genesis.Genesis        // if set, it replaces that of the spec
}

// New returns the design of a manifest. Its spec can be changed until the first call of Topology,
// which creates the keys.
func New(m *v1alpha1.PosNetwork) *Design {
	return &Design{
		Name: m.Name, Spec: m.Spec, Keys: map[string]config.Keys{}, Authority: types.GenerateKey(),
		Time: types.TimeOf(time.Now()), Nonce: types.Hash(types.GenerateKey().Public()),
	}
}

// NewKeys returns the keys of a validator.
func NewKeys() config.Keys { return config.Keys{Sign: types.GenerateKey(), VRF: types.GenerateKey()} }

// Sample returns the design of a manifest in config/samples, such as "classroom".
func Sample(name string) (*Design, error) {
	text, err := samples.Files.ReadFile(name + ".yaml")
	if err != nil {
		return nil, err
	}

	m, err := manifest.Read(name, bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	return New(m), nil
}

// Names returns the names of the validators in the order of the manifest.
func (d *Design) Names() []string { return topology.ValidatorNames(&d.Spec) }

// Topology returns the topology of the network with free ports for its nodes, and for later further ones.
func (d *Design) Topology(later int) (*topology.Topology, *Ports, error) {
	in := topology.Input{
		Name: d.Name, Spec: &d.Spec, HostConfigs: map[string]topology.HostConfig{}, Keys: map[string]topology.Keys{},
		Authority: d.Authority.Public(), Time: d.Time, Nonce: d.Nonce, LogLevel: d.LogLevel, Snapshot: d.Snapshot,
	}
	block, err := freeport.Allocate((len(d.Names()) + later) * portsPerNode)
	if err != nil {
		return nil, nil, err
	}
	ports := &Ports{Block: block, hasConsole: d.Spec.Console.Enabled}
	for _, name := range d.Names() {
		if _, exists := d.Keys[name]; !exists {
			d.Keys[name] = NewKeys()
		}
		in.HostConfigs[name] = ports.Next()
	}
	for name, k := range d.Keys {
		in.Keys[name] = topology.Keys{Sign: k.Sign.Public(), VRF: k.VRF.Public()}
	}
	t, err := topology.New(in)
	if err != nil {
		block.Release()
		return nil, nil, err
	}

	t.Genesis = cmp.Or(d.Genesis, t.Genesis)
	return t, ports, nil
}

// portsPerNode is the number of ports of a node: p2p, client API, monitoring and console.
const portsPerNode = 4

// Ports are the ports of a network's nodes on 127.0.0.1.
type Ports struct {
	*freeport.Block
	hasConsole bool
	nodes      int
}

// Next returns the addresses of another node.
func (p *Ports) Next() topology.HostConfig {
	at := func(i int) string { return p.Address(p.nodes*portsPerNode + i) }
	c := topology.HostConfig{Listen: config.Listen{P2P: at(0), API: at(1), Metrics: at(2)}, DialAddress: at(0), DataDir: "data"}
	if p.hasConsole {
		c.Listen.Console = at(3)
	}
	p.nodes++
	return c
}
