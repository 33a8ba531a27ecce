package faults

import (
	"log/slog"
	"maps"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func testKey(name string) types.PrivateKey { return types.NewPrivateKey(types.SumHash([]byte(name))) }

var (
	network   = types.SumHash([]byte("a network"))
	authority = testKey("authority")
)

// fakeMesh is a node with the peers bob and carol.
type fakeMesh struct {
	faults map[types.PublicKey]p2p.Fault
}

func (m *fakeMesh) Peers() []p2p.PeerInfo {
	return []p2p.PeerInfo{{Name: "bob", Key: testKey("bob").Public()}, {Name: "carol", Key: testKey("carol").Public()}}
}

func (m *fakeMesh) SetFaults(faults map[types.PublicKey]p2p.Fault) { m.faults = faults }

func (m *fakeMesh) Faults() map[types.PublicKey]p2p.FaultStatus {
	out := map[types.PublicKey]p2p.FaultStatus{}
	for key, f := range m.faults {
		out[key] = p2p.FaultStatus{Fault: f, Sent: 2, Received: 3}
	}
	return out
}

func newInjector() (*Injector, *fakeMesh) {
	mesh := &fakeMesh{}
	return New(network, authority.Public(), mesh, slog.New(slog.DiscardHandler)), mesh
}

var bobAway = message.Faults{Test: "one-away", Disconnect: []string{"bob"}, Duration: 20 * time.Second}

func (i *Injector) order(t *testing.T, f message.Faults) message.FaultStatus {
	t.Helper()
	o := message.NewFaultOrder(f, i.Challenge(), authority)
	s, err := i.Apply(&o)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestFaultsEnd checks that faults end after their duration, unless they are renewed.
func TestFaultsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i, mesh := newInjector()
		defer i.Close()
		i.order(t, bobAway)
		time.Sleep(15 * time.Second)
		i.order(t, bobAway)
		time.Sleep(19*time.Second + time.Millisecond)
		if s := i.Status(); s == nil || s.SecondsLeft != 1 || s.Test != "one-away" {
			t.Errorf("after 19 of 20 s the status is %+v", s)
		}
		time.Sleep(time.Second)
		synctest.Wait()
		if s := i.Status(); s != nil || mesh.faults != nil {
			t.Errorf("after 20 s the status is %+v, and the faults are %v", s, mesh.faults)
		}
	})
}

// TestFaultsAreReplaced checks that each order replaces all faults.
func TestFaultsAreReplaced(t *testing.T) {
	i, mesh := newInjector()
	defer i.Close()
	i.order(t, bobAway)
	s := i.order(t, message.Faults{
		Test: "slow", Disconnect: []string{"carol"}, Delay: map[string]time.Duration{"bob": time.Second, "carol": time.Minute / 6}, Duration: 30 * time.Second,
	})
	want := message.FaultStatus{Test: "slow", SecondsLeft: 30, Links: []message.LinkFault{
		{Validator: "bob", Delay: time.Second, Sent: 2, Received: 3}, {Validator: "carol", Disconnected: true, Delay: 10 * time.Second, Sent: 2, Received: 3},
	}}
	if !reflect.DeepEqual(s, want) {
		t.Errorf("the status is %+v, want %+v", s, want)
	}
	if s := i.order(t, message.Faults{}); len(s.Links) != 0 || i.Status() != nil || len(mesh.faults) != 0 {
		t.Errorf("after an empty order the status is %+v, and the faults are %v", s, mesh.faults)
	}
}

// TestInvalidOrders checks that an invalid order changes nothing, and what its error says.
func TestInvalidOrders(t *testing.T) {
	for name, c := range map[string]struct {
		change func(f *message.Faults, c *message.Challenge)
		key    types.PrivateKey
		want   string
	}{
		"another network": {func(_ *message.Faults, c *message.Challenge) { c.Network = types.SumHash(nil) }, authority, "belongs to"},
		"another key":     {nil, testKey("mallory"), "is not signed by the network's authority"},
		"no challenge":    {func(_ *message.Faults, c *message.Challenge) { c.Challenge = types.Hash{} }, authority, "is not of this node"},
		"another node's challenge": {func(_ *message.Faults, c *message.Challenge) {
			other, _ := newInjector()
			*c = other.Challenge()
		}, authority, "is not of this node"},
		"expired challenge":    {func(*message.Faults, *message.Challenge) { time.Sleep(31 * time.Second) }, authority, "has expired: it was issued 31s ago"},
		"unknown validator":    {func(f *message.Faults, _ *message.Challenge) { f.Disconnect = []string{"bob", "dave"} }, authority, `no peer "dave": its peers are bob, carol`},
		"too long":             {func(f *message.Faults, _ *message.Challenge) { f.Duration = 31 * time.Second }, authority, "The duration is 31s"},
		"no duration":          {func(f *message.Faults, _ *message.Challenge) { f.Duration = 0 }, authority, "The duration is 0s"},
		"too slow":             {func(f *message.Faults, _ *message.Challenge) { f.Delay = map[string]time.Duration{"bob": time.Minute} }, authority, "The delay of \"bob\" is 1m0s"},
		"unknown receiver":     {func(f *message.Faults, _ *message.Challenge) { f.Cut = []string{"dave"} }, authority, `no peer "dave"`},
		"cut and disconnected": {func(f *message.Faults, _ *message.Challenge) { f.Cut = f.Disconnect }, authority, `"bob" is in cut, and also`},
		"cut and delayed": {func(f *message.Faults, _ *message.Challenge) {
			f.Cut, f.Delay = []string{"carol"}, map[string]time.Duration{"carol": time.Second}
		}, authority, `"carol" is in cut, and also`},
		"cut without a duration": {func(f *message.Faults, _ *message.Challenge) {
			*f = message.Faults{Test: "one-way", Cut: []string{"bob"}}
		}, authority, "The duration is 0s"},
		"no validator":     {func(f *message.Faults, _ *message.Challenge) { f.Censor = true }, authority, "cannot equivocate"},
		"no name":          {func(f *message.Faults, _ *message.Challenge) { f.Test = "" }, authority, "The name of the test"},
		"control sequence": {func(f *message.Faults, _ *message.Challenge) { f.Test = "\x1b[2J" }, authority, "The name of the test"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				i, mesh := newInjector()
				defer i.Close()
				i.order(t, message.Faults{Test: "before", Delay: map[string]time.Duration{"carol": time.Second}, Duration: message.MaxFaultDuration})
				f, challenge, before := bobAway, i.Challenge(), maps.Clone(mesh.faults)
				if c.change != nil {
					c.change(&f, &challenge)
				}
				if name == "expired challenge" {
					before = nil // as the earlier faults
				}
				o := message.NewFaultOrder(f, challenge, c.key)
				_, err := i.Apply(&o)
				if err == nil || !strings.Contains(err.Error(), c.want) {
					t.Errorf("the error is %v, want %q", err, c.want)
				}
				if !maps.Equal(mesh.faults, before) {
					t.Errorf("the faults are %v, want %v", mesh.faults, before)
				}
			})
		})
	}
}

// TestChallengesAreValidOnce checks that an order cannot be repeated, changed, or delayed until after a
// later one.
func TestChallengesAreValidOnce(t *testing.T) {
	i, _ := newInjector()
	defer i.Close()
	early := message.NewFaultOrder(message.Faults{}, i.Challenge(), authority)
	o := message.NewFaultOrder(bobAway, i.Challenge(), authority)
	changed := o
	changed.Duration++
	if _, err := i.Apply(&changed); err == nil {
		t.Error("a changed order is accepted")
	}
	if _, err := i.Apply(&o); err != nil {
		t.Error(err)
	}
	for name, order := range map[string]*message.FaultOrder{"repeated": &o, "late": &early} {
		if _, err := i.Apply(order); err == nil || !strings.Contains(err.Error(), "was used, or is older") {
			t.Errorf("a %s order: %v", name, err)
		}
	}
}
