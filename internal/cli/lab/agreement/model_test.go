package agreement

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// defect is a departure of the model from the assignment. The empty one is none.
type defect string

const (
	noGossip     defect = "records are not passed on"
	oneIsMute    defect = "server 1 passes no record on"
	flaky        defect = "the pools are hidden, and the second block loses a record"
	echo         defect = "a known record is pooled again"
	newTime      defect = "a peer's record gets a new time"
	lateBuilder  defect = "a block needs four records"
	ownHashes    defect = "each server has its own hashes"
	neverAdopts  defect = "only an extension of the own chain is adopted"
	losesRecords defect = "abandoned records are lost"
	repeats      defect = "abandoned records are packed again"
	overdraws    defect = "one block spends twice"
	keepsRival   defect = "a payment that cannot be paid stays"
	noCatchUp    defect = "a restarted server waits for a block"
	noReconnect  defect = "a cut never ends"
	refuses      defect = "each merge is refused"
	failsBatches defect = "a follower fails at two records"
	keepsRefused defect = "a follower keeps what it refuses"
	neverRests   defect = "blocks are built without records"
	crashes      defect = "a server ends at a payment"
	sharesData   defect = "a cut has no effect"
	keepsData    defect = "a restart keeps the chain"
	neverListens defect = "a server does not start"
	ignoresTime  defect = "a record's identity lacks its time"
	ignoresOld   defect = "the chain is searched for a record without its time"
	stale        defect = "a late record is not compared with the chain"
	neverCleans  defect = "a pool shows a record of the chain"
	rebuilds     defect = "old blocks return to the pool again and again"
	eager        defect = "a restarted server builds before it has the chain"
	emptiesPools defect = "all servers copy the pool of a restarted one"
	fragile      defect = "a failed handshake is not repeated"
	impatient    defect = "a record is dropped if its message takes five seconds"
	tellsClients defect = "clients get the news, too"
)

type modelRecord struct {
	Sender   string `json:"sender"`
	Receiver string `json:"receiver"`
	Amount   int    `json:"amount"`
	Time     int    `json:"t"`
	PrevHash any    `json:"prev_hash"`

	id int // tells equal records apart, also if a defect changes their time
}

type modelServer struct {
	isUp, isFresh bool
	hasCrashed    bool
	hasSynced     bool
	pool          []modelRecord
	chain         [][]modelRecord
}

// model is a cluster of servers that follow the longest chain. It runs in virtual time.
type model struct {
	defect                 defect
	lag, buildInterval     time.Duration // between two exchanges of state, and two runs of a builder that polls
	breaksNoTie, isWarming bool          // neither is a mistake
	timeout                time.Duration // if it is set, the servers drop the records whose messages take this long
	staleFrom              int           // the id of the first record that a stale server gets late

	mu      sync.Mutex
	servers [Servers]modelServer
	starts  [Servers]int
	clock   int
	isApart bool

	hasRepeated bool // a stale server has got its one late record
}

func (m *model) run(ctx context.Context) {
	for tick := time.Duration(0); ctx.Err() == nil; tick += m.lag {
		time.Sleep(m.lag)
		m.mu.Lock()

		for i := range m.servers {
			for k := range m.servers {
				if to, from := &m.servers[i], &m.servers[k]; i != k && to.isUp && from.isUp && !m.isApart {
					m.sync(i, to, from)
				}
			}
			if m.buildInterval == 0 || tick%m.buildInterval == 0 {
				m.build(&m.servers[i])
			}
		}
		m.mu.Unlock()
	}
}

func has(records []modelRecord, r modelRecord, ignoresTime bool) bool {
	return slices.ContainsFunc(records, func(other modelRecord) bool {
		return other.Receiver == r.Receiver && (ignoresTime || other.id == r.id)
	})
}

func canPay(earlier []modelRecord, r modelRecord) bool {
	hasPaid := slices.ContainsFunc(earlier, func(other modelRecord) bool { return other.Sender == r.Sender })
	return r.Sender[:8] == "00000000" || !hasPaid
}

func (m *model) sync(index int, to, from *modelServer) {
	own, other := fmt.Sprint(idsOf(to.chain)), fmt.Sprint(idsOf(from.chain))
	isBetter := len(from.chain) > len(to.chain) || (len(from.chain) == len(to.chain) && other > own && !m.breaksNoTie)
	isExtension := isBetter && own == fmt.Sprint(idsOf(from.chain[:len(to.chain)]))

	var abandoned []modelRecord
	switch {
	case !isBetter, m.defect == neverAdopts && !isExtension:
	case m.defect == noCatchUp && len(to.chain) == 0 && len(from.chain) > 1:
	default:
		abandoned = slices.Concat(to.chain...)
		to.chain = slices.Clone(from.chain)
	}

	isFirstSync := !to.hasSynced
	to.hasSynced = true

	switch m.defect {
	case losesRecords:
		abandoned = nil
	case eager:
		if isFirstSync {
			abandoned = nil
		}
	case stale:
		m.repeatOnce(to)
	case repeats:
		if !isExtension && len(abandoned) > 0 {
			to.chain = append(to.chain, abandoned[:1])
		}
	case ownHashes:
		for i, block := range to.chain {
			to.chain[i] = slices.Clone(block)
			to.chain[i][0].PrevHash = index
		}
	case echo:
		to.pool = append(to.pool, from.pool...)
		return
	}

	to.pool = append(to.pool, abandoned...)
	for _, r := range from.pool {
		if m.defect == newTime {
			r.Time++
		}
		isMute := m.defect == noGossip || (m.defect == oneIsMute && from == &m.servers[1])
		if !isMute {
			to.pool = append(to.pool, r)
		}
	}
	m.clean(to)
}

// repeatOnce packs one record a second time, as a race would.
func (m *model) repeatOnce(s *modelServer) {
	packed := slices.Concat(s.chain...)

	if i := slices.IndexFunc(packed, func(r modelRecord) bool { return r.id >= m.staleFrom }); i >= 0 && !m.hasRepeated {
		s.chain = append(slices.Clone(s.chain), packed[i:i+1])
		m.hasRepeated = true
	}
}

func idsOf(chain [][]modelRecord) (all []int) {
	for _, r := range slices.Concat(chain...) {
		all = append(all, r.id)
	}
	return all
}

func (m *model) clean(s *modelServer) {
	packed := slices.Concat(s.chain...)

	var kept []modelRecord
	for _, r := range s.pool {
		isKnown := has(packed, r, m.defect == ignoresOld) || has(kept, r, m.defect == ignoresTime)
		if !isKnown && (canPay(packed, r) || m.defect == keepsRival) {
			kept = append(kept, r)
		}
	}
	s.pool = kept
}

func (m *model) build(s *modelServer) {
	if m.defect == neverRests && len(s.chain) > 0 {
		s.chain = append(s.chain, []modelRecord{})
	}
	if len(s.pool) < blockSize || (m.defect == lateBuilder && len(s.pool) == blockSize) {
		return
	}

	packed := slices.Concat(s.chain...)
	var block []modelRecord
	for _, r := range s.pool {
		if canPay(packed, r) && (canPay(block, r) || m.defect == overdraws) {
			block = append(block, r)
		}
	}

	if m.defect == flaky && len(s.chain) == 1 {
		block = block[1:]
	}

	s.chain = append(s.chain, block)
	m.clean(s)
}

func (m *model) respond(index int, text string) (any, error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	var request struct {
		Op   string
		Args struct{ Pool []modelRecord }
	}
	s := &m.servers[index]
	if err := json.Unmarshal([]byte(text), &request); err != nil || !s.isUp {
		return nil, io.EOF
	}

	switch request.Op {
	case "pool":
		pool := append([]modelRecord{}, s.pool...)
		if m.defect == rebuilds && len(s.chain) > 1 {
			pool = append(pool, s.chain[0]...)
		}
		if m.defect == flaky {
			pool = pool[:0]
		}
		if m.defect == neverCleans && len(s.chain) > 0 {
			pool = append(pool, s.chain[0][0])
		}
		return map[string]any{"status": 200, "response": map[string]any{"pool": pool}}, nil
	case "blocks":
		blocks := []any{}
		for _, block := range s.chain {
			blocks = append(blocks, map[string]any{"items": block})
		}
		return map[string]any{"status": 200, "response": map[string]any{"blocks": blocks}}, nil
	}

	if m.defect == refuses || (m.isWarming && s.isFresh) {
		s.isFresh = false
		return map[string]any{"status": 503}, nil
	}

	isFollowersPair := index > 0 && len(request.Args.Pool) == 2
	if m.defect == failsBatches && isFollowersPair {
		return map[string]any{"status": 500}, nil
	}

	for _, r := range request.Args.Pool {
		m.clock++
		r.Time = m.clock
		r.id = m.clock
		s.pool = append(s.pool, r)

		if m.defect == crashes && r.Sender[:8] != "00000000" {
			*s = modelServer{hasCrashed: true}
			return nil, io.EOF
		}
	}
	if m.buildInterval == 0 {
		m.build(s)
	}
	if m.defect == keepsRefused && isFollowersPair {
		return map[string]any{"status": 503}, nil
	}
	return map[string]any{"status": 202}, nil
}

func (m *model) locked(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
}

func (m *model) Start(server int) error {
	m.locked(func() {
		m.starts[server]++
		started := modelServer{isUp: m.defect != neverListens || server != 1, isFresh: true}
		if m.defect == keepsData {
			started.chain = m.servers[server].chain
		}
		m.servers[server] = started

		m.isApart = m.isApart && m.defect != fragile
		if m.defect == emptiesPools {
			m.emptyPools()
		}
	})
	return nil
}

func (m *model) emptyPools() {
	for i := range m.servers {
		m.servers[i].pool = nil
	}
}

func (m *model) Stop(server int) []string {
	m.locked(func() { m.servers[server].isUp = false })
	return []string{fmt.Sprint("output ", server)}
}

func (m *model) Failure(server int) (failure phrase.Text) {
	m.locked(func() {
		if m.servers[server].hasCrashed {
			failure = phrase.Verbatim("exit status 1")
		}
	})
	return failure
}

func (m *model) AwaitLinks(context.Context) { time.Sleep(time.Second) }

func (m *model) Hold() func() {
	start := time.Now()
	m.locked(func() { m.isApart = true })

	return func() {
		m.locked(func() {
			m.isApart = false

			held := time.Since(start)
			hasTimedOut := m.timeout > 0 && held >= m.timeout
			if hasTimedOut || (m.defect == impatient && held > 4*time.Second) {
				m.emptyPools()
			}
		})
	}
}

func (m *model) BreakHandshakes() func() {
	m.locked(func() { m.isApart = m.defect == fragile })
	return func() {}
}

func (m *model) Cut() func() {
	m.locked(func() { m.isApart = m.defect != sharesData })
	return func() { m.locked(func() { m.isApart = m.defect == noReconnect }) }
}

func (m *model) dial(_ context.Context, server int) (dialogue.Socket, error) {
	if _, err := m.respond(server, `{"op":"pool"}`); err != nil {
		return nil, &dialogue.Mistake{Cause: dialogue.NotListening, Problem: phrase.Verbatim("refused")}
	}
	return &modelSocket{model: m, server: server, responses: make(chan []byte, 2)}, nil
}

type modelSocket struct {
	*model
	server    int
	responses chan []byte
}

func (s *modelSocket) Send(text string) error {
	response, err := s.respond(s.server, text)
	if err != nil {
		return err
	}

	if s.defect == tellsClients {
		s.responses <- []byte(`{"kind":"news"}`)
	}

	encoded, err := json.Marshal(response)
	s.responses <- encoded
	return err
}

func (s *modelSocket) Receive() ([]byte, error) {
	if response, isOpen := <-s.responses; isOpen {
		return response, nil
	}
	return nil, errors.New("closed")
}

func (s *modelSocket) Close() { close(s.responses) }
