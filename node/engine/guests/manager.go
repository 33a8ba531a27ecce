// Package guests manages the guests that this validator hosts. A guest enters the draw through the line
// console of its host and brings readings. When it wins, the host proposes a block that contains its
// newest reading.
package guests

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

const (
	// orphanedGuestTTL is how long the node keeps the key of a guest that left before it was in
	// the draw. Its entry may still be in the pool of a peer, and a guest in the draw without a
	// key can neither win nor leave. Entries are a reason for a block, so they do not wait long.
	orphanedGuestTTL = 10 * time.Minute
	// maxOrphanedGuests is the number of sessions that are read after a restart: more than any
	// network allows.
	maxOrphanedGuests = 100_000
)

// Config is the configuration of a Manager. All fields are required.
type Config struct {
	Host   types.PublicKey // this validator
	Chain  *chain.Chain
	Pool   *pool.Pool
	Store  store.Store // holds the keys of the guests
	Peers  *peers.Tracker
	Clock  clock.Clock
	Offset *clockfile.Offset // of the chain's time; may be nil
	Logger *slog.Logger
	// NextTimestamp returns the time for a new record, a later one with each call.
	NextTimestamp func() types.Time
	// Gossip sends encoded records to all peers.
	Gossip func(records []byte)
	// Fail stops the node after an error of the disk.
	Fail func(error)
}

// Manager manages the guests of this validator. Its methods must be called on the goroutine that owns the
// chain.
//
// The records of a guest may be too late for a block, or be dropped. After each block the manager
// therefore compares what each guest wants with the chain, and sends the next record.
type Manager struct {
	Config
	sessions map[types.PublicKey]*session
	pending  map[types.PublicKey]pendingReading // readings on the chain that are in no block yet
	proposed map[types.Hash]int                 // numbers of the readings in blocks for this height, by record id
}

// session is a guest that this validator hosts.
type session struct {
	key             types.PrivateKey
	balance         uint64
	bpm             uint64
	lastReading     int       // number of the newest reading
	lastUsedReading int       // number of the newest reading in a block
	repeats         bool      // a win does not use up the reading
	leftAt          time.Time // when the guest left; zero before
}

func (s *session) isLeaving() bool { return !s.leftAt.IsZero() }

func (s *session) hasUnusedReading() bool {
	return (s.repeats || s.lastReading > s.lastUsedReading) && !s.isLeaving()
}

// NewManager returns a manager without guests.
func NewManager(c Config) *Manager {
	return &Manager{Config: c, sessions: map[types.PublicKey]*session{}, pending: map[types.PublicKey]pendingReading{}, proposed: map[types.Hash]int{}}
}

var errSessionLeft = errors.New("this session has left: start another one")

// Enter adds a reading of a new guest or of one that is in the draw. The error has the kind
// ResourceExhausted if the network has as many guests as it accepts, and only then.
func (m *Manager) Enter(key types.PrivateKey, balance, bpm uint64) error {
	s := m.sessions[key.Public()]
	switch {
	case s == nil:
		return m.start(&session{key: key, balance: balance, bpm: bpm, lastReading: 1})
	case s.isLeaving():
		return errSessionLeft
	}
	before := *s
	s.bpm = bpm
	s.lastReading++
	err := m.reconcile(s)
	if err == nil {
		return nil
	}

	*s = before
	if !m.isInDraw(key.Public()) && m.freePlaces() <= 0 { // a guest of another host was faster
		return m.fullError()
	}
	return err
}

// RepeatReading enters the newest reading of a guest again after each of its wins, in time for the next height.
func (m *Manager) RepeatReading(guest types.PublicKey) {
	if s := m.sessions[guest]; s != nil {
		s.repeats = true
		m.tryReconcile(s)
	}
}

// Leave takes a guest out of the draw.
func (m *Manager) Leave(guest types.PublicKey) {
	if s := m.sessions[guest]; s != nil && !s.isLeaving() {
		s.leftAt = m.Clock.Now()
		m.tryReconcile(s)
	}
}

// start adds a guest. Its key is on disk before its entry leaves the node: a guest without a key would
// stay in the draw forever.
func (m *Manager) start(s *session) error {
	if m.freePlaces() <= m.arrivingGuests() {
		return m.fullError()
	}

	entry, err := m.sign(s, m.newEntry(s))
	if err != nil {
		return err
	}
	guest, seed := s.key.Public(), s.key.Seed()
	if err := m.write(store.Change{Key: blockmeta.GuestSessionKey(guest), Value: seed[:]}); err != nil {
		return err
	}
	if err := m.submit(entry); err != nil {
		return errors.Join(err, m.write(store.Change{Key: blockmeta.GuestSessionKey(guest)}))
	}
	m.sessions[guest] = s
	return nil
}

// freePlaces returns how many more guests the chain accepts.
func (m *Manager) freePlaces() int {
	free := int(m.Chain.State().Params().MaxGuests)
	for _, guest := range m.Chain.State().Guests() {
		if guest.EligibleUntil == 0 {
			free--
		}
	}
	return free
}

// arrivingGuests counts the guests of this host whose entries are in no block yet.
func (m *Manager) arrivingGuests() int {
	arriving := 0
	for guest := range m.sessions {
		if !m.isInDraw(guest) && m.hasPendingRecord(guest) {
			arriving++
		}
	}
	return arriving
}

func (m *Manager) isInDraw(key types.PublicKey) bool {
	guest, entered := m.Chain.State().Guest(key)
	return entered && guest.EligibleUntil == 0
}

// fullError names the validator that hosts most guests. Only that one knows their addresses, and can evict a guest of
// an address that holds too many places.
func (m *Manager) fullError() error {
	host, guests := m.largestHost()
	name := m.Chain.Name(host)

	remedy := fmt.Sprintf("join at %s, or ask your teacher to restart it", name)
	if host == m.Host { // the caller evicts a guest if it can
		remedy = "try again when a guest has left"
	}

	return errdefs.ResourceExhausted.Errorf(
		"the draw is full: it has %d guests, the maximum of this network, and validator %s hosts %d of them: %s",
		m.Chain.State().Params().MaxGuests, name, guests, remedy)
}

// largestHost returns the validator with the most guests, and their number. This one wins a tie.
func (m *Manager) largestHost() (host types.PublicKey, guests int) {
	byHost := map[types.PublicKey]int{m.Host: m.arrivingGuests()}
	host = m.Host
	for _, guest := range m.Chain.State().Guests() {
		if guest.EligibleUntil != 0 {
			continue
		}

		byHost[guest.Host]++
		if byHost[guest.Host] > byHost[host] {
			host = guest.Host
		}
	}

	if byHost[m.Host] == byHost[host] {
		host = m.Host
	}
	return host, byHost[host]
}

// write writes or deletes the key of a guest.
func (m *Manager) write(c store.Change) error {
	err := m.Store.PutMeta(c)
	if err != nil {
		err = fmt.Errorf("cannot write the session of a guest: %w", err)
		m.Fail(err)
	}
	return err
}

// reconcile sends the next record that a guest needs: an entry with its reading, or its leave. While
// the chain holds an unused reading, there is nothing to do: the block of the guest contains the
// newest one.
func (m *Manager) reconcile(s *session) error {
	if m.hasPendingRecord(s.key.Public()) {
		return nil // the next one is sent after the block with this one
	}
	guest, entered := m.Chain.State().Guest(s.key.Public())
	entered = entered && guest.EligibleUntil == 0
	var next *types.Record
	switch {
	case s.isLeaving() && entered:
		next = &types.Record{Type: types.Leave}
	case s.hasUnusedReading() && !(entered && guest.ReadingPending):
		next = m.newEntry(s)
	default:
		return nil
	}
	r, err := m.sign(s, next)
	if err != nil {
		return err
	}
	return m.submit(r)
}

func (m *Manager) hasPendingRecord(guest types.PublicKey) bool {
	nonce := m.Chain.AccountNonce(guest)
	return m.Pool.NextNonce(guest, nonce) > nonce
}

// tryReconcile is reconcile if no client waits for the result. It is repeated after the next block.
func (m *Manager) tryReconcile(s *session) {
	if err := m.reconcile(s); err != nil {
		m.Logger.Debug("record of a guest is delayed", "guest", s.key.Public().Short(), "error", err)
	}
}

func (m *Manager) newEntry(s *session) *types.Record {
	return &types.Record{Type: types.Entry, Validator: m.Host, Amount: s.balance, BPM: s.bpm}
}

// sign completes a record of a guest. The error says why the state does not allow it.
func (m *Manager) sign(s *session, r *types.Record) (*types.Record, error) {
	r.Session = s.key.Public()
	r.Nonce = m.Chain.AccountNonce(r.Session)
	r.Time = m.NextTimestamp()
	r.Sign(m.Chain.State().Network(), s.key)
	return r, m.Chain.State().CheckRecord(r, r.Time)
}

func (m *Manager) submit(r *types.Record) error {
	arrival := types.TimeOf(m.Offset.HostTime(r.Time))
	if err := m.Pool.Add(types.AssumeRecordVerified(r), arrival); err != nil {
		return errdefs.Unavailable.Wrap(err) // a full pool has the kind ResourceExhausted
	}
	m.Gossip(types.EncodeRecords([]*types.Record{r}))
	return nil
}

// OnCommit processes new blocks.
func (m *Manager) OnCommit(blocks []chain.DecidedBlock) {
	for _, b := range blocks {
		m.useReading(b.Block)
	}
	clear(m.proposed)
	m.refreshPending()
	for _, guest := range slices.SortedFunc(maps.Keys(m.sessions), func(a, b types.PublicKey) int { return bytes.Compare(a[:], b[:]) }) {
		s := m.sessions[guest]
		if m.isGone(guest, s) {
			delete(m.sessions, guest)
			_ = m.write(store.Change{Key: blockmeta.GuestSessionKey(guest)}) // after an error the node stops
			continue
		}
		m.tryReconcile(s)
	}
}

// isGone reports whether a guest that leaves will not be in the draw again.
func (m *Manager) isGone(guest types.PublicKey, s *session) bool {
	if _, entered := m.Chain.State().Guest(guest); entered || !s.isLeaving() || m.hasPendingRecord(guest) {
		return false
	}
	return m.Chain.AccountNonce(guest) > 0 || m.Clock.Now().Sub(s.leftAt) > orphanedGuestTTL // it was in the draw, or its entry is lost
}

// Restore reads the guests of an earlier process, whose clients are gone, and takes them out of the draw.
func (m *Manager) Restore() error {
	entries, err := m.Store.MetaRange([]byte{blockmeta.KeyGuestSession}, nil, maxOrphanedGuests)
	if err != nil {
		return fmt.Errorf("cannot read the sessions of guests: %w", err)
	}
	for _, entry := range entries {
		if len(entry.Value) != 32 {
			return fmt.Errorf("cannot read the key of guest %.32x: %w", entry.Key[1:], blockmeta.ErrCorrupt)
		}
		s := &session{key: types.NewPrivateKey([32]byte(entry.Value)), leftAt: m.Clock.Now()}
		m.sessions[s.key.Public()] = s
		m.tryReconcile(s)
	}
	m.refreshPending()
	return nil
}

// maxPendingHeights is for how many heights an unused reading is a reason for blocks: 17 minutes at one
// block per second. A guest that is hardly ever drawn, or whose host has lost its key, must not keep the
// chain busy forever.
const maxPendingHeights = 1_000

// pendingReading is a reading on the chain that waits until its guest wins.
type pendingReading struct {
	host   types.PublicKey
	nonce  uint64 // of the guest, after the record with the reading
	height uint64 // of the block with the reading, or at which this process started
}

// refreshPending finds the unused readings on the chain.
func (m *Manager) refreshPending() {
	before := m.pending
	m.pending = map[types.PublicKey]pendingReading{}
	state := m.Chain.State()
	if !state.Params().Guests {
		return
	}
	for _, guest := range state.Guests() {
		if !guest.ReadingPending || guest.EligibleUntil != 0 {
			continue
		}
		reading := pendingReading{guest.Host, guest.Nonce, m.Chain.Head().Height}
		if old, ok := before[guest.Session]; ok && old.nonce == guest.Nonce {
			reading = old
		}
		m.pending[guest.Session] = reading
	}
}

// NeedBlock reports whether an unused reading on the chain is a reason for a block. Its host must be able
// to propose it.
func (m *Manager) NeedBlock() bool {
	height := m.Chain.Head().Height
	for guest, reading := range m.pending {
		available := m.Peers.Get(reading.host).Connected
		if reading.host == m.Host {
			available = m.sessions[guest] != nil
		}
		if available && height < reading.height+maxPendingHeights {
			return true
		}
	}
	return false
}

// HasReading reports whether a guest has a reading for a block that it wins.
func (m *Manager) HasReading(guest types.PublicKey) bool {
	s := m.sessions[guest]
	return s != nil && s.hasUnusedReading()
}

// ApplyReading signs the newest reading of a guest, and applies it as the last record of its block.
func (m *Manager) ApplyReading(guest types.PublicKey, execution *ledger.BlockExecution) (types.VerifiedRecord, error) {
	s, account := m.sessions[guest], types.KeyedAccount(guest)
	reading := &types.Record{
		Type: types.Reading, Time: m.Offset.ChainTime(m.Clock.Now()).RoundUp(),
		Sender: account, BPM: s.bpm, Nonce: execution.Account(account).Nonce,
	}
	reading.Sign(m.Chain.State().Network(), s.key)
	m.proposed[reading.ID()] = s.lastReading
	r := types.AssumeRecordVerified(reading)
	return r, execution.Apply(r)
}

// useReading records which reading of a guest is in a block.
func (m *Manager) useReading(b *types.Block) {
	s := m.sessions[b.Header.Winner]
	if s == nil || len(b.Records) == 0 {
		return
	}
	last := b.Records[len(b.Records)-1]
	s.lastUsedReading = max(s.lastUsedReading, m.proposed[last.ID()])
}
