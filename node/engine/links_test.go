package engine

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// latency is the delay of a message.
const latency = time.Millisecond

// memoryLinks are the links of one node. Messages to each peer pass through a separate queue and
// goroutine, in order.
type memoryLinks struct {
	node         *testNode
	mu           sync.Mutex
	disconnected map[types.PublicKey]bool
	dropMessage  func(to *testNode, kind p2p.Kind, payload []byte) bool // messages that get lost
	queues       map[types.PublicKey]chan queuedMessage
	delay        time.Duration // in addition to latency; of messages from and to this node
	sent         map[p2p.Kind]int
	wg           sync.WaitGroup
}

type queuedMessage struct {
	due     time.Time
	deliver func()
}

func newMemoryLinks(n *testNode) *memoryLinks {
	return &memoryLinks{node: n, disconnected: map[types.PublicKey]bool{}, queues: map[types.PublicKey]chan queuedMessage{}, sent: map[p2p.Kind]int{}}
}

// dropQueued drops all messages in the queues.
func (l *memoryLinks) dropQueued() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for to, out := range l.queues {
		close(out)
		delete(l.queues, to)
	}
}

// close closes the links permanently.
func (l *memoryLinks) close() {
	l.dropQueued()
	l.mu.Lock()
	l.queues = nil
	l.mu.Unlock()
	l.wg.Wait()
}

// Send implements Links. Own votes and proposals must be in the double-sign state by then.
func (l *memoryLinks) Send(to types.PublicKey, kind p2p.Kind, payload []byte) bool {
	l.checkSigned(kind, payload)
	l.mu.Lock()
	defer l.mu.Unlock()
	peer := l.node.cluster.nodeByKey(to)
	if l.queues == nil || peer == nil || l.disconnected[to] {
		return false
	}
	if len(payload) > kind.MaxBytes() {
		l.node.cluster.t.Errorf("a %v of %d bytes is sent: at most %d are allowed", kind, len(payload), kind.MaxBytes())
		return false
	}
	at := peer.handler.Load()
	if at == nil {
		return false
	}
	l.sent[kind]++
	if l.dropMessage != nil && l.dropMessage(peer, kind, payload) {
		return true
	}
	if l.queues[to] == nil {
		parcels := make(chan queuedMessage, 10_000)
		l.queues[to] = parcels
		l.wg.Go(func() { deliverMessages(parcels) })
	}
	from := l.node.key()
	select {
	case l.queues[to] <- queuedMessage{time.Now().Add(latency + l.delay + peer.links.delay), func() { at.Message(from, kind, payload) }}:
		return true
	default:
		return false
	}
}

func deliverMessages(parcels chan queuedMessage) {
	for p := range parcels {
		time.Sleep(time.Until(p.due))
		p.deliver()
	}
}

// checkSigned checks that a validator's signed message is in its double-sign state before it is
// sent.
func (l *memoryLinks) checkSigned(kind p2p.Kind, payload []byte) {
	if end := l.node.handler.Load(); end == nil || end.Handler != p2p.Handler(l.node.Engine) {
		return // scripts keep no state
	}
	var by types.PublicKey
	switch kind {
	case p2p.KindVote:
		v, _ := types.DecodeVote(payload)
		by = v.Validator
	case p2p.KindProposal:
		p, _ := types.DecodeProposal(payload)
		by = p.Validator
	}
	if by != l.node.key() {
		return
	}
	if !l.node.signedMessages.has(payload) {
		l.node.cluster.t.Errorf("%s sends a %v that is not in its double-sign state", l.node.config.Name, kind)
	}
}

// signedMessageLog contains all messages that a validator has ever written to its double-sign
// state.
type signedMessageLog struct {
	mu       sync.Mutex
	messages map[string]bool
}

func (s *signedMessageLog) has(raw []byte) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.messages[string(raw)]
}

// recordedSignState is a double-sign state that logs its messages.
type recordedSignState struct {
	store.SignState
	*signedMessageLog
}

func (r recordedSignState) Save(value store.SignValue, data []byte) error {
	if err := r.SignState.Save(value, data); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if value == store.LastProposal {
		r.messages[string(data)] = true
		return nil
	}
	votes := types.NewDecoder(data) // the own ones come first
	r.messages[string(votes.Bytes(len(data)))] = true
	if value == store.LastVotes {
		r.messages[string(votes.Bytes(len(data)))] = true
	}
	return nil
}

// resetDisk gives a node an empty disk.
func (n *testNode) resetDisk() {
	n.data = store.NewMemory()
	n.data.SignState = recordedSignState{n.data.SignState, &n.signedMessages}
}

// setDropMessage sets which messages are dropped; nil: none.
func (l *memoryLinks) setDropMessage(lose func(to *testNode, kind p2p.Kind, payload []byte) bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.dropMessage = lose
}

// count returns how many messages of a kind were sent.
func (l *memoryLinks) count(kind p2p.Kind) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.sent[kind]
}

func (l *memoryLinks) isConnected(other *testNode) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.disconnected[other.key()]
}

func (l *memoryLinks) Broadcast(kind p2p.Kind, payload []byte) {
	for _, n := range l.node.cluster.nodes {
		if n != l.node {
			l.Send(n.key(), kind, payload)
		}
	}
}

func (l *memoryLinks) Peers() []p2p.PeerInfo {
	l.mu.Lock()
	defer l.mu.Unlock()
	var out []p2p.PeerInfo
	for _, n := range l.node.cluster.nodes {
		if n != l.node {
			up := n.handler.Load() != nil && !l.disconnected[n.key()]
			out = append(out, p2p.PeerInfo{Name: n.config.Name, Key: n.key(), Up: up})
		}
	}
	return out
}

func (w *testCluster) nodeByKey(key types.PublicKey) *testNode {
	for _, n := range w.nodes {
		if n.key() == key {
			return n
		}
	}
	return nil
}

// setDisconnected cuts or restores the link between two nodes.
func (w *testCluster) setDisconnected(a, b int, cut bool) {
	for _, ends := range [][2]*testNode{{w.nodes[a], w.nodes[b]}, {w.nodes[b], w.nodes[a]}} {
		l := ends[0].links
		l.mu.Lock()
		l.disconnected[ends[1].key()] = cut
		l.mu.Unlock()
		switch end := ends[0].handler.Load(); {
		case end == nil:
		case cut:
			end.LinkDown(ends[1].key())
		default:
			end.LinkUp(ends[1].key())
		}
	}
}

// setPartitioned cuts or restores all links between two groups.
func (w *testCluster) setPartitioned(as, bs []int, cut bool) {
	for _, a := range as {
		for _, b := range bs {
			w.setDisconnected(a, b, cut)
		}
	}
}

// scriptedPeer is a peer whose behavior is a function of the test.
type scriptedPeer struct {
	node      *testNode
	onMessage func(s *scriptedPeer, from types.PublicKey, kind p2p.Kind, payload []byte)
	onLinkUp  func(s *scriptedPeer, peer types.PublicKey)
}

func (s *scriptedPeer) Message(from types.PublicKey, kind p2p.Kind, payload []byte) {
	if s.onMessage != nil {
		s.onMessage(s, from, kind, payload)
	}
}

func (s *scriptedPeer) LinkUp(peer types.PublicKey) {
	if s.onLinkUp != nil {
		s.onLinkUp(s, peer)
	}
}

func (s *scriptedPeer) LinkDown(types.PublicKey) {}

func (s *scriptedPeer) send(to types.PublicKey, kind p2p.Kind, payload []byte) {
	s.node.links.Send(to, kind, payload)
}

// logRecorder records the log of a node.
type logRecorder struct {
	mu    sync.Mutex
	lines []slog.Record
}

// count returns how many log lines contain a text.
func (b *logRecorder) count(message string) (n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, r := range b.lines {
		if r.Message == message {
			n++
		}
	}
	return n
}

// last returns the attributes of the last line.
func (b *logRecorder) last() map[string]any {
	b.mu.Lock()
	defer b.mu.Unlock()
	out := map[string]any{}
	if len(b.lines) > 0 {
		b.lines[len(b.lines)-1].Attrs(func(a slog.Attr) bool { out[a.Key] = a.Value.Any(); return true })
	}
	return out
}

// wrapHandler returns a handler that records warnings and errors, and forwards everything.
func (b *logRecorder) wrapHandler(h slog.Handler) slog.Handler { return recordingHandler{h, b} }

type recordingHandler struct {
	slog.Handler
	recorder *logRecorder
}

func (k recordingHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn || k.Handler.Enabled(ctx, level)
}

func (k recordingHandler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level >= slog.LevelWarn {
		k.recorder.mu.Lock()
		k.recorder.lines = append(k.recorder.lines, r)
		k.recorder.mu.Unlock()
	}
	if k.Handler.Enabled(ctx, r.Level) {
		return k.Handler.Handle(ctx, r)
	}
	return nil
}

func (k recordingHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return recordingHandler{k.Handler.WithAttrs(attrs), k.recorder}
}
