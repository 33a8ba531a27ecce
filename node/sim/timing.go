package sim

import "time"

// The limits of Timing.Latency. One seed in eight has the slow one, that of a network between continents.
const (
	minLatency      = 2 * time.Millisecond
	maxUsualLatency = 50 * time.Millisecond
	slowLatency     = 300 * time.Millisecond
)

// Timing is all by which a seed slows a Network. Its links lose nothing, its disks and processors take no time, and
// its clocks agree.
type Timing struct {
	// Latency is the longest time that a message takes. Without IsExact, it is raised to 2 ms.
	Latency time.Duration
	// IsExact makes each message take the whole Latency. No seed chooses this.
	IsExact bool
	// LateNotice is the longest time until a node notices a lost connection; 0: it does so within 20 ms.
	LateNotice time.Duration
}

// TimingOf returns the timing that a seed chooses.
func TimingOf(seed uint64) Timing {
	rng := seeded(seed, 6)

	t := Timing{Latency: Range{minLatency, maxUsualLatency}.pick(rng)}
	if rng.IntN(2) == 1 {
		t.LateNotice = lateNotice.To
	}
	if rng.IntN(8) == 0 {
		t.Latency = slowLatency
	}
	return t
}

// IsSlow reports whether messages take longer than with most seeds.
func (t Timing) IsSlow() bool { return t.Latency > maxUsualLatency }

// SetTiming replaces the timing of the seed.
func (n *Network) SetTiming(t Timing) {
	n.w.Delay = Range{time.Millisecond, max(t.Latency, minLatency)}
	if t.IsExact {
		n.w.Delay = Range{t.Latency, t.Latency}
	}

	n.w.DownNotice = promptNotice
	if t.LateNotice > 0 {
		n.w.DownNotice = Range{min(lateNotice.From, t.LateNotice), t.LateNotice}
	}
}
