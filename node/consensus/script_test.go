package consensus

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

// scriptedDriver executes the commands of a script with one core and formats the resulting actions.
// Most commands are one event. "own" passes back all signed messages. Validators and blocks have
// names of one letter.
type scriptedDriver struct {
	t                  testing.TB
	core               *Core
	set                *types.ValidatorSet
	schedule           testSchedule
	height             uint64
	blocks             map[string]types.Header
	blockNames         map[types.Hash]string
	pendingOwnMessages []types.SignedMessage   // signed messages to pass back
	signLog            []types.SignedMessage   // persisted messages of the height
	restoreSignLog     bool                    // the next height includes the log
	timers             [NumTimerKinds]SetTimer // last timer of each kind
	replacedTimers     [NumTimerKinds]SetTimer // the one before it
	self               types.PublicKey
}

type testSchedule []Slot

func (o testSchedule) Len() int      { return len(o) }
func (o testSchedule) At(i int) Slot { return o[i] }

func testKey(name string) (k types.PublicKey) {
	copy(k[:], name)
	return k
}

func keyName(k types.PublicKey) string { return strings.TrimRight(string(k[:]), "\x00") }

// testSet returns a validator set for names and stakes such as "a:1 b:2".
func testSet(t testing.TB, spec []string) *types.ValidatorSet {
	var list []types.Validator
	for _, s := range spec {
		name, stake, _ := strings.Cut(s, ":")
		list = append(list, types.Validator{Name: name, Key: testKey(name), VRFKey: testKey("vrf " + name), Stake: uint64(parseInt(t, stake))})
	}
	set, err := types.NewValidatorSet(list)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func parseInt(t testing.TB, s string) int64 {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil {
		t.Fatalf("%q is not a number", s)
	}
	return n
}

// run executes a command and returns the resulting actions, one per line.
func (s *scriptedDriver) run(line string) string {
	args := strings.Fields(line)
	name, args := args[0], args[1:]

	var out strings.Builder
	switch name {
	case "core": // self validators...
		s.self = testKey(args[0])
		s.core = New(s.self, 3*time.Second)
		s.set = testSet(s.t, args[1:])
		s.blocks, s.blockNames, s.pendingOwnMessages = map[string]types.Header{}, map[types.Hash]string{}, nil
	case "restart": // creates a new core; the next height includes the log unless "wiped"
		s.core, s.pendingOwnMessages, s.restoreSignLog = New(s.self, 3*time.Second), nil, len(args) == 0
	case "next": // later messages are of the next height
		s.height++
	case "previous": // later messages are of the previous height
		s.height--
	case "block": // name round [field=...]
		s.defineBlock(args[0], uint32(parseInt(s.t, args[1])), args[2:])
	case "show":
		fmt.Fprintf(&out, "  %s\n", s.formatStatus())
	case "answered":
		fmt.Fprintf(&out, "  by %s\n", s.formatAnswered())
	default:
		for _, e := range s.events(name, args) {
			for _, a := range s.core.Step(e) {
				fmt.Fprintf(&out, "  %s\n", s.formatAction(a))
			}
		}
	}
	return out.String()
}

func (s *scriptedDriver) events(name string, args []string) []Event {
	arg := func(i int) string {
		if i >= len(args) {
			s.t.Fatalf("%s %v: missing argument", name, args)
		}
		return args[i]
	}
	switch name {
	case "height": // number order [wait] [third]
		return []Event{s.newHeight(uint64(parseInt(s.t, arg(0))), strings.Split(arg(1), ","), args[2:])}
	case "ready", "unready":
		return []Event{CandidateReady{Ready: name == "ready"}}
	case "candidate": // validator
		return []Event{MessageReceived{types.AssumeVerified(&types.Candidate{Height: s.height, Validator: testKey(arg(0))})}}
	case "pass": // validator round
		return []Event{MessageReceived{types.AssumeVerified(&types.Pass{Height: s.height, Round: uint32(parseInt(s.t, arg(1))), Validator: testKey(arg(0))})}}
	case "proposal": // validator round block [valid round]
		return []Event{MessageReceived{types.AssumeVerified(s.proposal(arg(0), uint32(parseInt(s.t, arg(1))), arg(2), args[3:]))}}
	case "prevote", "precommit": // round block validators...
		return s.votes(name, uint32(parseInt(s.t, arg(0))), arg(1), args[2:])
	case "checked": // block valid|invalid
		h := s.blocks[arg(0)]
		return []Event{BlockChecked{Block: h.Hash(), Valid: arg(1) == "valid"}}
	case "built": // round block|none
		return []Event{s.blockBuilt(uint32(parseInt(s.t, arg(0))), arg(1))}
	case "timer": // kind
		return []Event{TimerFired{s.timers[s.timerKind(arg(0))].Timer}}
	case "replaced": // kind of a timer
		return []Event{TimerFired{s.replacedTimers[s.timerKind(arg(0))].Timer}}
	case "link": // validator up|down
		return []Event{PeerConnectionChanged{Validator: testKey(arg(0)), Connected: arg(1) == "up"}}
	case "voting": // on|off
		return []Event{VotingAllowed{Allowed: arg(0) == "on"}}
	case "status": // from height round [field=...]
		return []Event{s.parseRoundStatus(args)}
	case "own":
		var events []Event
		for _, m := range s.pendingOwnMessages {
			events = append(events, MessageReceived{types.AssumeVerified(m)})
		}
		s.pendingOwnMessages = nil
		return events
	default:
		s.t.Fatalf("unknown command: %s", name)
	}
	return nil
}

func (s *scriptedDriver) newHeight(height uint64, order, rest []string) Event {
	s.height = height
	s.schedule = nil
	for _, o := range order { // "a", or "g@a" for a guest hosted by a
		winner, host, guest := strings.Cut(o, "@")
		if !guest {
			host = winner
		}
		s.schedule = append(s.schedule, Slot{Winner: testKey(winner), Proposer: testKey(host)})
	}
	if !s.restoreSignLog {
		s.signLog = nil
	}
	e := NewHeight{Height: height, Validators: s.set, Schedule: s.schedule, Restored: s.signLog}
	s.restoreSignLog = false
	for _, option := range rest {
		if option == "third" {
			e.FollowThird = true
			continue
		}

		wait, err := time.ParseDuration(option)
		if err != nil {
			s.t.Fatal(err)
		}
		e.StartDelay = wait
	}
	return e
}

// header returns the block with a name. The first use determines its round.
func (s *scriptedDriver) header(name string, round uint32) types.Header {
	h, ok := s.blocks[name]
	if !ok {
		turn := s.schedule[int(round)%len(s.schedule)]
		h = types.Header{Height: s.height, Round: round, RecordsRoot: types.MerkleRoot(nil), Winner: turn.Winner, Proposer: turn.Proposer, Validators: s.set.Hash()}
		copy(h.State[:], name)
		s.blocks[name] = h
		s.blockNames[h.Hash()] = name
	}
	return h
}

// defineBlock creates a block whose header differs from the one that its round requires.
func (s *scriptedDriver) defineBlock(name string, round uint32, fields []string) {
	h := s.header(name, round)
	for _, f := range fields {
		switch field, value, _ := strings.Cut(f, "="); field {
		case "height":
			h.Height = uint64(parseInt(s.t, value))
		case "winner":
			h.Winner = testKey(value)
		case "proposer":
			h.Proposer = testKey(value)
		case "validators":
			h.Validators = testSet(s.t, strings.Split(value, ",")).Hash()
		default:
			s.t.Fatalf("unknown field of a block: %s", field)
		}
	}

	s.blocks[name] = h
	s.blockNames[h.Hash()] = name
}

func (s *scriptedDriver) proposal(validator string, round uint32, block string, rest []string) *types.Proposal {
	p := &types.Proposal{Height: s.height, Round: round, ValidRound: types.NoRound, Header: s.header(block, round), Validator: testKey(validator)}
	if len(rest) > 0 {
		p.ValidRound = parseInt(s.t, rest[0])
	}
	return p
}

func (s *scriptedDriver) hash(name string) types.Hash {
	if name == "nil" {
		return types.Hash{}
	}
	h := s.header(name, 0)
	return h.Hash()
}

func (s *scriptedDriver) blockName(h types.Hash) string {
	if h.IsZero() {
		return "nil"
	}
	return s.blockNames[h]
}

func (s *scriptedDriver) votes(kind string, round uint32, block string, from []string) []Event {
	var events []Event
	for _, f := range from {
		v := &types.Vote{Kind: types.Prevote, Height: s.height, Round: round, Block: s.hash(block), Validator: testKey(f)}
		if kind == "precommit" {
			v.Kind = types.Precommit
		}
		events = append(events, MessageReceived{types.AssumeVerified(v)})
	}
	return events
}

func (s *scriptedDriver) blockBuilt(round uint32, block string) Event {
	if block == "none" {
		return BlockBuilt{Height: s.height, Round: round}
	}
	h := s.header(block, round)
	return BlockBuilt{Height: s.height, Round: round, Block: &h}
}

func (s *scriptedDriver) timerKind(kind string) int {
	for k := range NumTimerKinds {
		if TimerKind(k).String() == kind {
			return k
		}
	}
	s.t.Fatalf("unknown timer: %s", kind)
	return 0
}

// parseRoundStatus parses "b 1 0 proposal=X prevotes=ab precommits=a candidates=b missing=Y
// pol=0:X:ab passed".
func (s *scriptedDriver) parseRoundStatus(args []string) Event {
	sum := RoundStatus{Height: uint64(parseInt(s.t, args[1])), Round: uint32(parseInt(s.t, args[2])), POLRound: types.NoRound}
	for _, a := range args[3:] {
		field, value, _ := strings.Cut(a, "=")
		switch field {
		case "proposal":
			sum.Proposal = s.hash(value)
		case "passed":
			sum.Passed = true
		case "prevotes":
			sum.Prevotes = s.parseBitmap(value)
		case "precommits":
			sum.Precommits = s.parseBitmap(value)
		case "candidates":
			sum.Candidates = s.parseBitmap(value)
		case "missing":
			sum.MissingBlock = s.hash(value)
		case "pol":
			parts := strings.Split(value, ":")
			sum.POLRound, sum.POLBlock, sum.POLPrevotes = parseInt(s.t, parts[0]), s.hash(parts[1]), s.parseBitmap(parts[2])
		default:
			s.t.Fatalf("unknown field of a status: %s", field)
		}
	}
	return RoundStatusReceived{From: testKey(args[0]), Status: sum}
}

func (s *scriptedDriver) parseBitmap(names string) (b Bitmap) {
	for _, n := range names {
		i, ok := s.set.Find(testKey(string(n)))
		if !ok {
			s.t.Fatalf("%c is not a validator", n)
		}
		b.Set(i)
	}
	return b
}
