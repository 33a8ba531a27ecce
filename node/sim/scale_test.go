package sim

import (
	"fmt"
	"testing"
	"time"
)

// TestMessagesPerBlock compares the messages of 31 healthy validators with those that the algorithm
// needs: a proposal, and two votes of each validator, to all others.
func TestMessagesPerBlock(t *testing.T) {
	const (
		n       = 31
		warmUp  = 5 // heights during which the nodes connect
		heights = 10
		limit   = 1.15 * (2*n + 1) * (n - 1)
	)

	for name, change := range map[string]func(*Scenario){
		"local network":   func(*Scenario) {},
		"slow disks":      func(s *Scenario) { s.Sync = Range{5 * time.Millisecond, 40 * time.Millisecond} },
		"long distances":  func(s *Scenario) { s.Delay = Range{10 * time.Millisecond, 150 * time.Millisecond} },
		"overloaded host": func(s *Scenario) { s.Delay = Range{200 * time.Millisecond, 450 * time.Millisecond} },
		"block interval":  func(s *Scenario) { s.Interval = 5 * time.Second },
	} {
		t.Run(name, func(t *testing.T) {
			s := faultFree(1, warmUp+heights, n, nil)
			s.Execute = Range{time.Millisecond, 2 * time.Millisecond}
			change(s)

			messages := 0
			byType := map[string]int{}
			s.DropMessage = func(w *Simulation, from, _ int, message any) bool {
				if head := w.nodes[from].head; head >= warmUp && head < warmUp+heights {
					messages++
					byType[fmt.Sprintf("%T", message)]++
				}
				return false
			}

			if r := Run(s, nil); r.Err != nil {
				t.Fatal(r.Err)
			}

			perBlock := float64(messages) / heights
			t.Logf("%.0f messages per block, in all %v", perBlock, byType)
			if perBlock > limit {
				t.Errorf("want at most %.0f", limit)
			}
		})
	}
}

// TestRoundGossipLiveness checks that a network in which statuses are not broadcast commits blocks
// during faults that never end.
func TestRoundGossipLiveness(t *testing.T) {
	for _, n := range []int{13, 26} { // the larger one sends statuses less often
		t.Run(fmt.Sprint(n), func(t *testing.T) { checkRoundGossipLiveness(t, n) })
	}
}

func checkRoundGossipLiveness(t *testing.T, n int) {
	notNeighbors := func(a, b int) bool { return (a-b+n)%n > 2 && (b-a+n)%n > 2 }
	acrossBridge := func(a, b int) bool { return a != 0 && b != 0 && a%2 != b%2 }

	faults := map[string]func(*Scenario){
		"lost messages": func(s *Scenario) {
			s.DropMessage = func(w *Simulation, _, _ int, _ any) bool { return w.rng.Float64() < 0.4 }
		},
		"silent ring":   func(s *Scenario) { silenceLinks(s, notNeighbors) },
		"silent bridge": func(s *Scenario) { silenceLinks(s, acrossBridge) },
		"cut bridge":    func(s *Scenario) { cutLinks(s, acrossBridge) },
		"announcement to a deaf proposer": func(s *Scenario) {
			s.Leaders = []int{1, 0}
			clear(s.CandidateRules[1:])
			silenceLinks(s, func(from, to int) bool { return from == 0 && to == 1 })
		},
	}
	if n > 13 {
		delete(faults, "silent ring") // so many hops take longer than the rounds
		delete(faults, "cut bridge")  // slow to simulate
	}

	for name, change := range faults {
		t.Run(name, func(t *testing.T) {
			for seed := range uint64(3) {
				s := faultFree(seed, 5, n, nil)
				change(s)

				r := Run(s, nil)
				t.Logf("seed %d: %v", seed, r.Duration)
				if r.Err != nil {
					t.Errorf("seed %d: %v", seed, r.Err)
				}
			}
		})
	}
}

// silenceLinks drops all messages of some links, which stay connected.
func silenceLinks(s *Scenario, selected func(from, to int) bool) {
	s.DropMessage = func(_ *Simulation, from, to int, _ any) bool { return selected(from, to) }
}

// cutLinks disconnects some links for the whole run.
func cutLinks(s *Scenario, selected func(a, b int) bool) {
	s.Faults = []Fault{{Span{0, time.Hour}, "links are cut", func(w *Simulation, by int) {
		for a := range w.nodes {
			for b := range a {
				if selected(a, b) {
					w.net.cut(a, b, by)
				}
			}
		}
	}}}
}
