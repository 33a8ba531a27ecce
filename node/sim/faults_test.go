package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

func (f Fault) schedule(w *Simulation) {
	w.after(f.From, func() { f.add(w, 1) })
	w.after(f.To, func() { f.add(w, -1) })
}

// addFaults adds random faults.
func (s *Scenario) addFaults(rng *rand.Rand) {
	for range rng.IntN(8) {
		from := time.Duration(rng.Int64N(int64(s.HealTime)))
		span := Span{from, from + time.Duration(rng.Int64N(int64(s.HealTime-from)+1))}
		random := s.randomNetworkFault
		if rng.IntN(5) < 3 {
			random = s.randomNodeFault
		}
		s.Faults = append(s.Faults, random(rng, span, rng.IntN(len(s.Keys))))
	}
}

func (s *Scenario) randomNetworkFault(rng *rand.Rand, span Span, node int) Fault {
	switch rng.IntN(6) {
	case 0:
		delay := Range{5 * time.Millisecond, 400 * time.Millisecond}.pick(rng)
		return Fault{span, fmt.Sprintf("messages take %v longer", delay), func(w *Simulation, n int) { w.net.extraDelay += time.Duration(n) * delay }}
	case 1:
		chance := rng.Float64() * 0.5
		return Fault{span, fmt.Sprintf("messages are lost with chance %.2f", chance), func(w *Simulation, n int) { w.net.loss += float64(n) * chance }}
	case 2:
		chance := rng.Float64()
		return Fault{span, fmt.Sprintf("messages arrive twice with chance %.2f", chance), func(w *Simulation, n int) { w.net.duplication += float64(n) * chance }}
	case 3:
		return Fault{span, "messages arrive in any order", func(w *Simulation, n int) { w.net.reordering += n }}
	case 4:
		other := (node + 1) % len(s.Keys)
		return Fault{span, fmt.Sprintf("n%d and n%d are disconnected", node, other), func(w *Simulation, n int) { w.net.cut(node, other, n) }}
	}
	sides := Sides(rng.Uint64())
	return Fault{span, fmt.Sprintf("nodes are partitioned by %b", sides), func(w *Simulation, n int) {
		for a := range w.nodes {
			for b := range a {
				if sides.has(a) != sides.has(b) {
					w.net.cut(a, b, n)
				}
			}
		}
	}}
}

func (s *Scenario) randomNodeFault(rng *rand.Rand, span Span, node int) Fault {
	switch rng.IntN(9) {
	case 0:
		skew := Range{-time.Second, time.Second}.pick(rng)
		return Fault{span, fmt.Sprintf("the clock of n%d is %v ahead", node, skew), func(w *Simulation, n int) { w.nodes[node].skew += time.Duration(n) * skew }}
	case 1:
		return partitionAtDecision(span, rng.IntN(2) == 0)
	case 2:
		interval := (s.HealTime - span.To) / time.Duration(len(s.Keys))
		return powerCut(span, time.Duration(rng.Int64N(int64(interval)+1)))
	case 3:
		return signStateFailure(span, node)
	case 4:
		return suspension(span.From, Range{0, 3 * time.Hour}.pick(rng))
	case 5, 6:
		return crash(span, node)
	}
	return powerFailure(span, node, 1+rng.IntN(30), rng.IntN(2) == 0)
}

// crash stops a node and starts it again.
func crash(span Span, node int) Fault {
	return Fault{span, fmt.Sprintf("n%d crashes", node), func(w *Simulation, n int) {
		if n > 0 {
			w.nodes[node].crash()
		} else {
			w.nodes[node].start()
		}
	}}
}

// diskLoss is like crash. The node starts again with an empty disk.
func diskLoss(span Span, node int) Fault {
	f := crash(span, node)
	return Fault{span, fmt.Sprintf("n%d loses its disk", node), func(w *Simulation, n int) {
		if f.add(w, n); n > 0 {
			w.nodes[node].loseDisk()
		}
	}}
}

// recoverableDiskLoss is like diskLoss, but only a crash if no other honest node has the newest block on that disk.
func recoverableDiskLoss(span Span, index int) Fault {
	return Fault{span, fmt.Sprintf("n%d crashes, and may lose its disk", index), func(w *Simulation, n int) {
		crash(span, index).add(w, n)

		lost := w.nodes[index]
		hasCopy := func(other *node) bool {
			return other != lost && other.adversary == nil && other.head >= max(1, lost.head)
		}
		if n > 0 && slices.ContainsFunc(w.nodes, hasCopy) {
			lost.loseDisk()
		}
	}}
}

// powerCut stops all nodes at once and starts them one after another.
func powerCut(span Span, restartInterval time.Duration) Fault {
	return Fault{span, fmt.Sprintf("power cut, with a restart every %v", restartInterval), func(w *Simulation, n int) {
		for i, node := range w.nodes {
			if n > 0 {
				node.crash()
			} else {
				w.after(time.Duration(i)*restartInterval, node.start)
			}
		}
	}}
}

// powerFailure crashes a node during a write, after a number of calls of onSync. With repeat, the
// power fails again after each start.
func powerFailure(span Span, node, syncs int, repeat bool) Fault {
	return Fault{span, fmt.Sprintf("the power of n%d fails at sync %d, again: %v", node, syncs, repeat), func(w *Simulation, n int) {
		if n < 0 {
			w.nodes[node].syncsUntilFailure, w.nodes[node].failsAgain = 0, false
		} else {
			w.nodes[node].syncsUntilFailure, w.nodes[node].failsAgain = syncs, repeat
		}
	}}
}

// signStateFailure lets all writes of a node's double-sign state fail.
func signStateFailure(span Span, node int) Fault {
	return Fault{span, fmt.Sprintf("n%d cannot write its double-sign state", node), func(w *Simulation, n int) { w.nodes[node].signStateFails = n > 0 }}
}

// suspension suspends all nodes, as if their host slept: the clocks advance and the timers do not.
func suspension(at, duration time.Duration) Fault {
	return Fault{Span{at, at}, fmt.Sprintf("all hosts sleep for %v", duration), func(w *Simulation, n int) {
		for _, node := range w.nodes {
			node.skew += time.Duration(max(n, 0)) * duration // it is not set back
		}
	}}
}

// partitionAtDecision waits until the first honest node decides a height, which the others do not know
// yet. It drops all messages in flight, disconnects that node, and may crash the others.
func partitionAtDecision(span Span, crash bool) Fault {
	isolate := func(n *node) {
		w := n.w
		w.onDecide = nil
		n.log("is disconnected as it decides", nil)
		w.net.dropInFlight()
		for _, other := range w.nodes {
			w.net.cut(n.index, other.index, 1)
			w.after(span.To-w.now, func() { w.net.cut(n.index, other.index, -1) })
			if crash && other != n {
				other.crash()
				w.after(Range{0, 50 * time.Millisecond}.pick(w.rng), other.start)
			}
		}
	}
	return Fault{span, fmt.Sprintf("partition at a decision, crash: %v", crash), func(w *Simulation, n int) {
		w.onDecide = nil
		if n > 0 {
			w.onDecide = isolate
		}
	}}
}

// dropInFlight drops all messages in flight.
func (net *network) dropInFlight() { net.dropped = net.w.count }
