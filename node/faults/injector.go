// Package faults disconnects a node from other validators, drops or delays its messages to them, or
// makes it misbehave, when a test orders it.
//
// Only the network's authority can sign an order. An order is valid for one node, once, and for a short
// time: it contains a challenge that the node has issued. Faults end by themselves. A node also reads its faults
// from a file, so that they hold while no order can reach it: see package faultfile.
//
// Orders to mine are no faults, but this package verifies them in the same way.
package faults

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"log/slog"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Mesh is the part of p2p.Mesh that this package needs.
type Mesh interface {
	Peers() []p2p.PeerInfo
	SetFaults(map[types.PublicKey]p2p.Fault)
	Faults() map[types.PublicKey]p2p.FaultStatus
}

// Validator is the part of a node that equivocates, withholds or censors.
type Validator interface {
	// SetMisbehavior replaces the misbehavior, unless it returns an error. Empty faults never fail.
	SetMisbehavior(message.Faults) error
	// Misbehavior returns its effects.
	Misbehavior() message.Misbehavior
}

// honestValidator rejects orders to misbehave.
type honestValidator struct{}

func (honestValidator) Misbehavior() message.Misbehavior { return message.Misbehavior{} }

func (honestValidator) SetMisbehavior(f message.Faults) error {
	if f.Misbehaves() {
		return errors.New("this node cannot equivocate, withhold or censor")
	}
	return nil
}

type linkFaults = map[types.PublicKey]p2p.Fault

// Injector follows the orders for one node. It is safe for concurrent use.
type Injector struct {
	network   types.Hash
	authority types.PublicKey
	mesh      Mesh
	validator Validator
	log       *slog.Logger

	mu         sync.Mutex
	challenges challenges
	current    *message.Faults // nil: there are no faults
	end        time.Time       // of the current faults, unless they are renewed
	timer      *time.Timer     // calls check while there are faults
	isActive   atomic.Bool     // there are faults
	due        time.Time       // of the timer
	file       fileState
	isClosed   bool
}

// New returns an injector without faults. authority signs the orders.
func New(network types.Hash, authority types.PublicKey, mesh Mesh, log *slog.Logger) *Injector {
	return &Injector{
		network: network, authority: authority, mesh: mesh, validator: honestValidator{}, log: log,
		challenges: newChallenges(),
	}
}

// SetValidator enables orders to misbehave. Call it before the other methods.
func (i *Injector) SetValidator(v Validator) { i.validator = v }

// Challenge returns a challenge for the next order.
func (i *Injector) Challenge() message.Challenge {
	i.mu.Lock()
	defer i.mu.Unlock()
	return message.Challenge{Network: i.network, Challenge: i.challenges.issue()}
}

// Apply verifies an order and replaces the current faults. Errors are of type *message.Error.
func (i *Injector) Apply(o *message.FaultOrder) (message.FaultStatus, error) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if err := i.verify(faultOrder, o.Challenge, o.IsSignedBy); err != nil {
		return message.FaultStatus{}, err
	}
	if err := checkNotices(o.Notices); err != nil {
		return message.FaultStatus{}, err
	}

	if f := i.readFile(); supersedes(f, o.Faults) {
		i.challenges.use(faultOrder, o.Challenge.Challenge)
		i.end = time.Now().Add(message.MaxFaultDuration)
		i.follow(f)
		return i.status(), nil
	}

	faults, err := i.resolve(o.Faults)
	if err != nil {
		return message.FaultStatus{}, err
	}
	if err := i.validator.SetMisbehavior(o.Faults); err != nil {
		return message.FaultStatus{}, invalid("The order is invalid: %v", err)
	}

	i.challenges.use(faultOrder, o.Challenge.Challenge)
	if o.IsEmpty() {
		i.clear("ordered")
		return i.status(), nil
	}

	i.end = time.Now().Add(o.Duration)
	i.file.followed.Store(nil)
	i.set(o.Faults, faults)
	return i.status(), nil
}

// set makes faults the current ones, after the validator has accepted them. The caller holds i.mu.
func (i *Injector) set(f message.Faults, links linkFaults) {
	if i.current == nil || i.current.Test != f.Test {
		i.log.Info("test faults started", "test", f.Test, "disconnect", f.Disconnect, "cut", f.Cut, "delay", f.Delay,
			"equivocate", f.Equivocate, "withhold", f.Withhold, "censor", f.Censor, "forge", f.Forge)
	}

	i.current = &f
	i.schedule()
	i.mesh.SetFaults(links)
}

func (i *Injector) verify(kind orderKind, c message.Challenge, isSignedBy func(types.PublicKey) bool) error {
	if c.Network != i.network {
		return message.Errorf(message.StatusForbidden, "The order is for the network %s, and this node belongs to %s",
			c.Network.Short(), i.network.Short())
	}
	if err := i.challenges.check(kind, c.Challenge); err != nil {
		return err
	}
	if !isSignedBy(i.authority) {
		return message.Errorf(message.StatusForbidden, "The order is not signed by the network's authority, %s", i.authority.Short())
	}
	return nil
}

// resolve checks the faults and returns them by the keys of the validators.
func (i *Injector) resolve(f message.Faults) (map[types.PublicKey]p2p.Fault, error) {
	keys, faults := map[string]types.PublicKey{}, map[types.PublicKey]p2p.Fault{}
	for _, p := range i.mesh.Peers() {
		keys[p.Name] = p.Key
	}
	for _, name := range slices.AppendSeq(slices.Concat(f.Disconnect, f.Cut), maps.Keys(f.Delay)) {
		key, known := keys[name]
		delay, delayed := f.Delay[name]
		fault := p2p.Fault{
			Disconnected: slices.Contains(f.Disconnect, name), Cut: slices.Contains(f.Cut, name), Delay: delay,
		}
		switch {
		case !known:
			return nil, message.Errorf(message.StatusNotFound, "This node has no peer %s: its peers are %s",
				printable.Quote(name, types.MaxNameBytes), printable.Line(strings.Join(slices.Sorted(maps.Keys(keys)), ", "), 1000))
		case delayed && (delay <= 0 || delay > message.MaxFaultDelay):
			return nil, invalid("The delay of %s is %v: it must be above 0 and at most %v", printable.Quote(name, types.MaxNameBytes), delay, message.MaxFaultDelay)
		case fault.Cut && (fault.Disconnected || delayed):
			return nil, invalid("The validator %s is in cut, and also in disconnect or delay: choose one",
				printable.Quote(name, types.MaxNameBytes))
		}
		faults[key] = fault
	}
	switch {
	case f.IsEmpty():
	case f.Duration <= 0 || f.Duration > message.MaxFaultDuration:
		return nil, invalid("The duration is %v: it must be above 0 and at most %v; repeat the order to prolong it", f.Duration, message.MaxFaultDuration)
	default:
		return faults, checkTest(f.Test)
	}
	return faults, nil
}

func checkTest(name string) error {
	if name == "" || len(name) > message.MaxTestNameBytes || name != printable.Escape(name) {
		return invalid("The name of the test is %s: it must be printable text of 1 to %d bytes",
			printable.Quote(name, message.MaxTestNameBytes), message.MaxTestNameBytes)
	}
	return nil
}

func checkNotices(notices []message.FaultNotice) error {
	if len(notices) > message.MaxFaultNotices {
		return invalid("The order has %d notices: it must have at most %d", len(notices), message.MaxFaultNotices)
	}

	for _, n := range notices {
		if n.Fault == "" || len(n.Fault) > message.MaxFaultNoticeBytes || n.Fault != printable.Escape(n.Fault) {
			return invalid("The fault of a notice is %s: it must be printable text of 1 to %d bytes",
				printable.Quote(n.Fault, message.MaxFaultNoticeBytes), message.MaxFaultNoticeBytes)
		}
	}
	return nil
}

func invalid(format string, args ...any) error {
	return message.Errorf(message.StatusBadRequest, format, args...)
}

// clear ends all faults. The caller holds i.mu.
func (i *Injector) clear(reason string) {
	if i.timer != nil {
		i.log.Info("test faults ended", "test", i.current.Test, "reason", reason)
	}
	i.stopTimer()
	i.isActive.Store(false)
	i.file.followed.Store(nil)
	i.current = nil
	i.mesh.SetFaults(nil)
	_ = i.validator.SetMisbehavior(message.Faults{}) // empty faults never fail
}

func (i *Injector) stopTimer() {
	if i.timer != nil {
		i.timer.Stop()
		i.timer = nil
	}
}

// Status returns the current faults; nil: there are none.
func (i *Injector) Status() *message.FaultStatus {
	i.checkIfDue()

	i.mu.Lock()
	defer i.mu.Unlock()
	if i.timer == nil {
		return nil
	}
	s := i.status()
	return &s
}

// IsActive reports whether there are faults. Unlike Status, it never waits for the main loop of the node.
func (i *Injector) IsActive() bool { return i.isActive.Load() }

func (i *Injector) status() message.FaultStatus {
	s := message.FaultStatus{Links: []message.LinkFault{}, Misbehavior: i.validator.Misbehavior()}
	faults := i.mesh.Faults()
	for _, p := range i.mesh.Peers() {
		if f, ok := faults[p.Key]; ok {
			s.Links = append(s.Links, message.LinkFault{
				Validator: p.Name, Disconnected: f.Disconnected, Cut: f.Cut, Delay: f.Delay,
				Sent: f.Sent, Received: f.Received,
			})
		}
	}
	if i.timer != nil {
		s.Test = i.current.Test
		s.SecondsLeft = secondsUntil(i.end)
		for _, n := range i.current.Notices {
			left := secondsUntil(types.Time(n.Until).Std())
			s.Active = append(s.Active, message.ActiveFault{Fault: n.Fault, SecondsLeft: left})
		}
	}

	if len(s.Active) > 0 && i.file.followed.Load() != nil {
		s.Rules = i.file.rules
	}
	return s
}

func secondsUntil(t time.Time) int { return int(math.Ceil(max(0, time.Until(t).Seconds()))) }

// Close stops the injector. The mesh keeps its faults, and is closed next.
func (i *Injector) Close() error {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.isClosed = true
	i.stopTimer()
	return nil
}

// orderKind separates orders that have different senders, so that they do not invalidate each other's challenges.
type orderKind int

const (
	faultOrder orderKind = iota
	miningOrder
	numOrderKinds
)

// challenges issues and checks challenges. A challenge is the time of its issue with a keyed hash. The
// node does not store it, so clients can neither fill the memory nor displace the challenges of others.
type challenges struct {
	secret [32]byte
	start  time.Time // times are relative to it, in nanoseconds
	issued uint64    // time of the last challenge

	used [numOrderKinds]uint64 // time of the newest challenge in a valid order; earlier ones are invalid, too
}

func newChallenges() challenges {
	c := challenges{start: time.Now()}
	_, _ = rand.Read(c.secret[:]) // it never returns an error
	return c
}

func (c *challenges) issue() types.Hash {
	c.issued = max(c.issued+1, uint64(time.Since(c.start)))
	return c.challenge(c.issued)
}

func (c *challenges) challenge(at uint64) (h types.Hash) {
	binary.BigEndian.PutUint64(h[:], at)
	mac := hmac.New(sha256.New, c.secret[:])
	mac.Write(h[:8])
	copy(h[8:], mac.Sum(nil))
	return h
}

func (c *challenges) check(kind orderKind, h types.Hash) error {
	at := binary.BigEndian.Uint64(h[:])
	want := c.challenge(at)
	age := time.Since(c.start) - time.Duration(at)
	switch {
	case !hmac.Equal(h[:], want[:]):
		return message.Errorf(message.StatusForbidden, "The challenge %s is not of this node, or it has restarted: request a new one", h.Short())
	case at <= c.used[kind]:
		return message.Errorf(message.StatusForbidden, "The challenge %s was used, or is older than that of the last order: request a new one", h.Short())
	case age > message.ChallengeLifetime:
		return message.Errorf(message.StatusForbidden, "The challenge %s has expired: it was issued %v ago, and is valid for %v", h.Short(), age.Round(time.Second), message.ChallengeLifetime)
	}
	return nil
}

// use makes a challenge invalid, and all that were issued before it.
func (c *challenges) use(kind orderKind, h types.Hash) { c.used[kind] = binary.BigEndian.Uint64(h[:]) }
