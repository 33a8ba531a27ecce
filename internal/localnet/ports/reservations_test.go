package ports

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/internal/manifest/topology"
)

func newAllocator(t *testing.T, c Config) *Allocator {
	a := NewAllocator(c)
	t.Cleanup(a.Close)

	return a
}

// allocate returns the addresses of a first start.
func allocate(t *testing.T, c Config, names []string, hasConsole bool) (map[string]topology.HostConfig, error) {
	assigned, err := newAllocator(t, c).Assign(Assignment{}, names, hasConsole)

	return assigned.Hosts(), err
}

// Nothing listens on the ports, as if all validators were stopped. By chance, the networks would share about ten.
func TestNetworksShareNoFreePort(t *testing.T) {
	var names []string
	for i := range 100 {
		names = append(names, fmt.Sprint("v", i))
	}

	owners := map[string]int{}
	for network := range 3 {
		hosts, err := allocate(t, Config{Host: Loopback}, names, false)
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
	a := newAllocator(t, Config{Host: Loopback})

	var current Assignment
	for i, names := range [][]string{{"a"}, {"a", "b"}, {"a", "c"}, {"a", "d"}} {
		next, err := a.Assign(current, names, false)
		if err != nil {
			t.Fatal(err)
		}
		if i == 0 {
			current = next
		}
	}

	if len(a.reserved) != 5 {
		t.Errorf("%d ports are reserved, want two for each of two validators, and one for metrics", len(a.reserved))
	}
}
