package sim

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// roundsWitness knows what has really happened to each honest engine. It shares no code with the node's record.
type roundsWitness struct {
	w         *Simulation
	seen      *tally
	processes map[*engineProcess]*experience
	draws     map[uint64]*validation.HeightContext
	signed    map[statement]bool // with a valid signature, wherever it went
	hasForged map[types.PublicKey]bool
}

// place is where an honest validator signs one message.
type place struct {
	height uint64
	round  uint32
	signer types.PublicKey
	kind   string
}

// statement is a message without its signature.
type statement struct {
	place
	block      types.Hash
	validRound int64
}

// arrival is a message that a process has received or signed.
type arrival struct {
	statement
	at       types.Time // by the clock of the process
	isDirect bool
	isValid  bool
}

type linkChange struct {
	at          types.Time
	isConnected bool
}

// experience is what one process has gone through.
type experience struct {
	firstHeight   uint64
	skew          time.Duration   // of its clock at the start
	hasClockMoved bool            // its durations can be wrong from then on
	offered       map[uint64]bool // the heights that peers' blocks or snapshots may have covered
	arrivals      map[place][]arrival
	links         map[types.PublicKey][]linkChange
	// farAhead has the newest height of each peer's own messages that may have been beyond the node's reach.
	farAhead map[types.PublicKey]uint64
}

// watchRounds adds a witness to a scenario. It checks the newest heights often, and all of them now and then.
func watchRounds(s *Scenario, seen *tally) *Scenario {
	const interval, checksPerFullCheck = 300 * time.Millisecond, 10

	x := &roundsWitness{
		seen: seen, processes: map[*engineProcess]*experience{}, draws: map[uint64]*validation.HeightContext{},
		signed: map[statement]bool{}, hasForged: map[types.PublicKey]bool{},
	}
	s.Engines.witness = x

	for i, f := range s.Faults {
		s.Faults[i].add = func(w *Simulation, n int) {
			f.add(w, n)
			for p, e := range x.processes {
				e.hasClockMoved = e.hasClockMoved || p.skew != e.skew
			}
		}
	}

	var check func(number int)
	check = func(number int) {
		x.w.after(interval, func() { check(number + 1) })
		x.checkAll(number%checksPerFullCheck == 0)
	}

	start := Fault{Name: "a witness of rounds", add: func(w *Simulation, n int) {
		if n > 0 {
			x.w = w
			x.noteDraw(nil)
			w.onCommit = x.noteDraw
			w.after(interval, func() { check(1) })
		}
	}}
	s.Faults = append(s.Faults, start)

	return s
}

func (x *roundsWitness) noteDraw(*types.Block) {
	next := x.w.reference.chain.Next()
	x.draws[next.Height] = next
}

func (x *roundsWitness) onStart(p *engineProcess) {
	x.processes[p] = &experience{
		firstHeight: p.data.Store.Head() + 1, skew: p.skew,
		arrivals: map[place][]arrival{}, links: map[types.PublicKey][]linkChange{}, farAhead: map[types.PublicKey]uint64{},
		offered: map[uint64]bool{},
	}
}

func clockOf(p *engineProcess) types.Time { return epoch.Add(p.w.now + p.skew) }

func (x *roundsWitness) onLink(p *engineProcess, peer types.PublicKey, isConnected bool) {
	e := x.processes[p]
	e.links[peer] = append(e.links[peer], linkChange{clockOf(p), false}) // an old link ends first
	e.links[peer] = append(e.links[peer], linkChange{clockOf(p), isConnected})
}

func (x *roundsWitness) onBroadcast(p *engineProcess, m rawMessage) {
	x.hasForged[p.key] = x.hasForged[p.key] || p.misbehavior.Misbehavior().Forge != nil
	x.onReceive(p, p.key, m)
}

func (x *roundsWitness) onReceive(p *engineProcess, from types.PublicKey, raw rawMessage) {
	e := x.processes[p]
	if raw.kind == p2p.KindBlocksResponse || raw.kind == p2p.KindSnapshotResponse {
		for height := p.data.Store.Head() + 1; height <= uint64(len(p.w.checker.chain))+1; height++ {
			e.offered[height] = true
		}
	}

	decoded, err := raw.decode()
	m, isSigned := decoded.(types.SignedMessage)
	if err != nil || !isSigned {
		return
	}

	var s statement
	switch m := m.(type) {
	case *types.Proposal:
		s = statement{place{m.Height, m.Round, m.Validator, "proposal"}, m.Block(), m.ValidRound}
	case *types.Pass:
		s = statement{place{m.Height, m.Round, m.Validator, "pass"}, types.Hash{}, types.NoRound}
	case *types.Vote:
		s = statement{place{m.Height, m.Round, m.Validator, m.Kind.String()}, m.Block, types.NoRound}
	default:
		return
	}

	_, _, signature := m.Signed()
	a := arrival{s, clockOf(p), from == s.signer, types.VerifySignature(s.signer, m.SignBytes(p.w.networkID), signature)}
	e.arrivals[s.place] = append(e.arrivals[s.place], a)
	x.signed[s] = x.signed[s] || a.isValid

	const nearRounds = 8
	if a.isDirect && (s.height > p.data.Store.Head()+2 || s.round > nearRounds) {
		e.farAhead[from] = max(e.farAhead[from], s.height)
	}
}

// wasDisconnected reports whether a peer had no link at some moment of a period, including its ends.
func (e *experience) wasDisconnected(peer types.PublicKey, from, to types.Time) bool {
	isConnected := false
	for _, change := range e.links[peer] {
		switch {
		case change.at < from:
			isConnected = change.isConnected
		case change.at <= to:
			return true // each change begins without a link
		}
	}
	return !isConnected
}

// wasConnected reports whether a peer had a link at a moment.
func (e *experience) wasConnected(peer types.PublicKey, at types.Time) (isConnected bool) {
	for _, change := range e.links[peer] {
		if change.at <= at.Add(2*time.Microsecond) {
			isConnected = change.isConnected || (isConnected && isSameMoment(change.at, at))
		}
	}
	return isConnected
}

// isSameMoment allows for the rounding of a report.
func isSameMoment(a, b types.Time) bool { return a.Sub(b).Abs() <= 2*time.Microsecond }

// direct returns the valid messages that came from their signer.
func (e *experience) direct(at place) []arrival {
	return slices.DeleteFunc(slices.Clone(e.arrivals[at]), func(a arrival) bool { return !a.isDirect || !a.isValid })
}
