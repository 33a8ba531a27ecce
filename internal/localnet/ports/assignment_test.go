package ports

import (
	"math/rand/v2"
	"net"
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
)

var allNames = []string{"a", "b", "c", "d", "e"}

// Each step replaces the members at random, as a revert can, while the old ones still listen.
func TestAddressesOutlastChanges(t *testing.T) {
	const portsPerKind = 20

	block, err := freeport.Allocate(2 + 2*portsPerKind)
	if err != nil {
		t.Fatal(err)
	}
	defer block.Release()

	first := portOf(block.Address(0))
	fixed := Config{Host: Loopback, Console: first, Metrics: first + 1, API: first + 2, P2P: first + 2 + portsPerKind}
	random := rand.New(rand.NewPCG(suitetest.Seed(t), 0))

	for _, c := range []Config{fixed, {Host: Loopback}} {
		allocator := newAllocator(t, c)
		seen := addressHistory{last: map[string]config.Listen{}}

		var current Assignment
		for range 100 {
			members := slices.Clone(allNames)
			random.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
			members = members[:1+random.IntN(len(members))]

			stop := listenOnAll(t, current)
			next, err := allocator.Assign(current.WithGateway(members[0]), members, true)
			stop()
			if err != nil {
				t.Fatalf("from %v to %v: %v", current.members, members, err)
			}
			seen.check(t, current, next)

			if current = next; len(members) > 1 && random.IntN(2) == 0 {
				current = next.Without(members[0]).WithGateway(members[1])
				seen.check(t, next, current)
			}
		}
	}
}

// listenOnAll also finds an address that is assigned twice.
func listenOnAll(t *testing.T, a Assignment) (stop func()) {
	var open probe
	for name, host := range a.Hosts() {
		for _, address := range []string{host.Listen.API, host.Listen.P2P, host.Listen.Console, host.Listen.Metrics} {
			if address == "" {
				continue
			}

			l, err := net.Listen("tcp", address)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			open.listeners = append(open.listeners, l)
		}
	}
	return open.release
}

type addressHistory struct {
	last             map[string]config.Listen
	console, metrics string
}

func (h *addressHistory) check(t *testing.T, before, next Assignment) {
	var console, metrics string
	for name, host := range next.Hosts() {
		last, isKnown := h.last[name]
		hasMoved := isKnown && (host.Listen.API != last.API || host.Listen.P2P != last.P2P)
		isTaken := next.portsOf(next.members, true)[portOf(last.API)]
		if hasMoved && (slices.Contains(before.members, name) || !isTaken) {
			t.Fatalf("from %v to %v, %s moves from %+v to %+v", before.members, next.members, name, last, host.Listen)
		}

		h.last[name] = host.Listen
		console += host.Listen.Console
		metrics += host.Listen.Metrics
	}

	if len(before.members) == 0 {
		h.console, h.metrics = console, metrics
	}
	if console != h.console || metrics != h.metrics {
		t.Fatalf("%v serve the console at %q and the metrics at %q, want %s and %s", next.members, console, metrics, h.console, h.metrics)
	}
}

// Nothing listens on the port, as if the validator were stopped.
func TestFreePortIsReservedUntilClose(t *testing.T) {
	allocator := newAllocator(t, Config{Host: Loopback})

	var current Assignment
	for _, members := range [][]string{{"a", "b"}, {"a"}, {"a", "c"}} {
		var err error
		if current, err = allocator.Assign(current, members, false); err != nil {
			t.Fatal(err)
		}
		if newAllocator(t, Config{}).reserved.reserve(portOf(current.nodes["b"].p2p)) {
			t.Errorf("with %v, another network can choose the port of b", members)
		}
	}

	if allocator.Close(); len(allocator.reserved) > 0 {
		t.Errorf("a closed network reserves %d ports", len(allocator.reserved))
	}
}

func TestHasMoved(t *testing.T) {
	for _, tt := range []struct {
		first     int
		last, now string
		want      bool
	}{
		{9000, "127.0.0.1:9002", "127.0.0.1:9001", true},
		{9000, "127.0.0.1:9002", "0.0.0.0:9002", false},
		{8000, "127.0.0.1:9002", "127.0.0.1:8002", false},
		{0, "127.0.0.1:12000", "127.0.0.1:13000", false},
	} {
		if got := (Config{API: tt.first}).HasMoved(tt.last, tt.now); got != tt.want {
			t.Errorf("%+v: got %v", tt, got)
		}
	}
}

func TestRemovalOfTheFirstValidator(t *testing.T) {
	allocator := newAllocator(t, Config{Host: Loopback})
	assign := func(current Assignment, hasConsole bool, members ...string) Assignment {
		next, err := allocator.Assign(current, members, hasConsole)
		if err != nil {
			t.Fatal(err)
		}
		return next
	}

	first := assign(Assignment{}, false, "a", "b")
	vacant := first.Without("a")
	if assign(vacant, false, "b").Hosts()["b"].Listen != first.Hosts()["b"].Listen {
		t.Error("any edit restarts b")
	}
	if assign(vacant, false, "b", "c").Hosts()["c"].Listen.Metrics != first.metrics {
		t.Error("a new validator does not take over the metrics")
	}
	if assign(vacant, true, "b").Hosts()["b"].Listen.Console == "" {
		t.Error("no validator serves a new console")
	}
	if reset := assign(vacant.ForNewChain(first.members), false, "a", "b"); !reflect.DeepEqual(reset, first) {
		t.Errorf("after a reset, the addresses are %+v, want %+v", reset, first)
	}
}
