package devnet

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
)

func newReservations(t *testing.T) portReservations {
	t.Helper()

	r := portReservations{}
	t.Cleanup(func() { r.releaseExcept(nil) })

	return r
}

// Nothing listens on the ports, as if all validators were stopped. By chance, the networks would share about ten.
func TestNetworksShareNoFreePort(t *testing.T) {
	var names []string
	for i := range 100 {
		names = append(names, fmt.Sprint("v", i))
	}

	owners := map[string]int{}
	for network := range 3 {
		hosts, err := Ports{Host: loopback}.allocate(names, false, nil, newReservations(t))
		if err != nil {
			t.Fatal(err)
		}

		for _, h := range hosts {
			for _, address := range []string{h.Listen.API, h.Listen.P2P} {
				if owner, isTaken := owners[address]; isTaken {
					t.Errorf("networks %d and %d have %s", owner, network, address)
				}
				owners[address] = network
			}
		}
	}
}

func TestReservationsOfFailedChangesDoNotAccumulate(t *testing.T) {
	ports := Ports{Host: loopback}
	reserved := newReservations(t)

	var current map[string]topology.HostConfig
	for _, names := range [][]string{{"a"}, {"a", "b"}, {"a", "c"}, {"a", "d"}} {
		hosts, err := ports.allocate(names, false, current, reserved)
		if err != nil {
			t.Fatal(err)
		}
		if current == nil {
			current = hosts
		}
	}

	if len(reserved) != 5 {
		t.Errorf("%d ports are reserved, want two for each of two validators, and one for metrics", len(reserved))
	}
}

func TestStoppedValidatorKeepsItsPort(t *testing.T) {
	n := startTestNetwork(t, testManifest(t, "[{name: a, stake: 9}, {name: b, stake: 1}]", ""))
	port := int(netip.MustParseAddrPort(n.hosts["b"].Listen.P2P).Port())

	n.awaitStatus("both are ready", func(s v1alpha1.PosNetworkStatus) bool { return s.ReadyValidators == 2 })
	if err := n.Stop("b"); err != nil {
		t.Fatal(err)
	}
	if newReservations(t).reserve(port) {
		t.Error("another network can choose the port of a stopped validator")
	}

	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	if len(n.reserved) > 0 {
		t.Errorf("a closed network reserves %d ports", len(n.reserved))
	}
}
