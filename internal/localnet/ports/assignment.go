// Package ports assigns the addresses of a network on this host, for one run.
//
// Clients store addresses, so they change as rarely as possible:
//
//   - A validator keeps its addresses while it is in the network, also across reverts.
//   - One that returns gets its last addresses, unless another validator or program has taken them.
//   - The console and the metrics belong to the network. One validator serves both, and another one can take over when it leaves.
package ports

import (
	"maps"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

// Config describes the listeners of a network. Port 0 stands for any free port.
type Config struct {
	Host    string // of the client API and the console; p2p and metrics listen on 127.0.0.1
	API     int    // of the first validator; the others have the next ports
	P2P     int    // of the first validator; the others have the next ports
	Console int    // of the first validator, and of any successor if it leaves
	Metrics int    // of the same validator as Console
}

// Defaults returns the documented ports.
func Defaults() Config {
	return Config{Host: Loopback, API: 9000, P2P: 9200, Console: 9090, Metrics: 9464}
}

// HasMoved reports whether a validator has lost the port of its client API, although the user has asked for the same ports.
// That can happen at a start, which counts them up in the order of the manifest, and to a validator that returns.
func (c Config) HasMoved(lastAddress, address string) bool {
	position := portOf(lastAddress) - c.API
	hadSameFlag := c.API != 0 && position >= 0 && position <= types.MaxValidators

	return hadSameFlag && portOf(lastAddress) != portOf(address)
}

type nodeAddresses struct{ api, p2p string }

// Assignment has the addresses of a network. It is immutable, so a change that fails leaves no trace.
type Assignment struct {
	members []string
	nodes   map[string]nodeAddresses // also of former members

	gateway    string // serves the console and the metrics, as long as it is a member
	metrics    string
	console    string
	hasConsole bool // otherwise, its address is only remembered
}

// Hosts returns the addresses of each member.
func (a Assignment) Hosts() map[string]topology.HostConfig {
	hosts := make(map[string]topology.HostConfig, len(a.members))
	for _, name := range a.members {
		listen := config.Listen{API: a.nodes[name].api, P2P: a.nodes[name].p2p}
		if name == a.gateway {
			listen.Metrics = a.metrics
		}
		if name == a.gateway && a.hasConsole {
			listen.Console = a.console
		}

		hosts[name] = topology.HostConfig{DataDir: state.DataDir, Listen: listen, DialAddress: listen.P2P}
	}

	return hosts
}

// Without removes a member.
func (a Assignment) Without(name string) Assignment {
	a.members = slices.DeleteFunc(slices.Clone(a.members), func(member string) bool { return member == name })
	return a
}

// WithGateway gives the console and the metrics to a validator. It must then restart.
func (a Assignment) WithGateway(name string) Assignment {
	a.gateway = name
	return a
}

// ForNewChain gives the addresses of the members to the validators of a new chain. If that renames or omits any, it does so
// by position, so that the first address stays valid.
func (a Assignment) ForNewChain(names []string) Assignment {
	next := a.WithGateway(names[0])
	if !slices.ContainsFunc(a.members, func(member string) bool { return !slices.Contains(names, member) }) {
		return next
	}

	next.members = names[:min(len(names), len(a.members))]
	next.nodes = map[string]nodeAddresses{}
	for i, name := range next.members {
		next.nodes[name] = a.nodes[a.members[i]]
	}

	return next
}

// nextGateway fills a vacancy only with a validator that starts anyway, unless the user asks for a console.
func (a Assignment) nextGateway(members []string, hasConsole bool) string {
	joining := slices.IndexFunc(members, func(name string) bool { return !slices.Contains(a.members, name) })

	switch {
	case slices.Contains(members, a.gateway):
		return a.gateway
	case joining >= 0:
		return members[joining]
	case hasConsole && !a.hasConsole:
		return members[0]
	}
	return a.gateway
}

// portsOf returns the ports of some validators, and that of the metrics.
func (a Assignment) portsOf(names []string, withConsole bool) map[int]bool {
	ports := map[int]bool{portOf(a.metrics): true, portOf(a.console): withConsole}
	for _, name := range names {
		ports[portOf(a.nodes[name].api)] = true
		ports[portOf(a.nodes[name].p2p)] = true
	}

	return ports
}

// Allocator makes the assignments of one network. It must not be used concurrently.
type Allocator struct {
	config   Config
	reserved reservations
}

// NewAllocator returns an allocator, which the caller must close.
func NewAllocator(c Config) *Allocator {
	c.Host = strings.Trim(c.Host, "[]") // IPv6 addresses can have the form of URLs

	return &Allocator{config: c, reserved: reservations{}}
}

// Close lets other networks choose the free ports of this one.
func (a *Allocator) Close() { a.reserved.releaseExcept(nil) }

// Assign returns the assignment that follows the current one, for other members. The caller must stop the members that it
// omits before it starts new ones.
func (a *Allocator) Assign(current Assignment, members []string, hasConsole bool) (Assignment, error) {
	a.reserved.releaseExcept(current.portsOf(slices.Collect(maps.Keys(current.nodes)), true))

	next := current
	next.members = members
	next.hasConsole = hasConsole
	next.gateway = current.nextGateway(members, hasConsole)

	c := a.config
	p := &probe{taken: map[int]bool{}, own: current.portsOf(current.members, current.hasConsole), reserved: a.reserved}
	defer p.release()

	hasMetricsPort := p.reclaim(next.metrics)
	hasConsolePort := hasConsole && p.reclaim(next.console)
	p.taken[c.Console] = hasConsole
	p.take(next.console) // also while it is turned off
	p.taken[c.Metrics] = true

	next.nodes = a.assignNodes(p, current, members)
	if hasConsole && !hasConsolePort {
		delete(p.own, c.Console) // a validator may have got this port while the console was off
		next.console = p.allocate(c.Host, c.Console, "--console-port", "console of "+next.gateway)
	}
	if !hasMetricsPort {
		next.metrics = p.allocate(Loopback, c.Metrics, "--metrics-port", "metrics of "+next.gateway)
	}

	if len(p.conflicts) > 0 {
		return next, explainConflicts(p.conflicts)
	}
	return next, p.err
}

// assignNodes serves the validators in the order of their claims: those that stay, those that return, and new ones.
func (a *Allocator) assignNodes(p *probe, current Assignment, members []string) map[string]nodeAddresses {
	nodes := map[string]nodeAddresses{}
	maps.Copy(nodes, current.nodes)

	var joining []string
	for _, name := range members {
		if slices.Contains(current.members, name) {
			p.take(nodes[name].api, nodes[name].p2p)
		} else {
			joining = append(joining, name)
		}
	}

	hasReturned := func(name string) bool { return p.reclaim(nodes[name].api) && p.reclaim(nodes[name].p2p) }
	api, p2p := a.config.API, a.config.P2P
	for _, name := range slices.DeleteFunc(joining, hasReturned) {
		nodes[name] = nodeAddresses{
			api: p.allocateNext(a.config.Host, &api, apiFlag, "client API of "+name),
			p2p: p.allocateNext(Loopback, &p2p, "--p2p-port", "p2p connections of "+name),
		}
	}

	return nodes
}
