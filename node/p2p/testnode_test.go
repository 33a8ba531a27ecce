package p2p

import (
	"bytes"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/types"
)

func TestMain(m *testing.M) {
	if os.Getenv(childEnv) != "" {
		runChild()
		return
	}
	goleak.VerifyTestMain(m)
}

var testNetwork = types.SumHash([]byte("a network for tests"))

// testKey returns the same key for the same number, so that tests are reproducible.
func testKey(n int) types.PrivateKey {
	return types.NewPrivateKey(types.SumHash(fmt.Appendf(nil, "test key %d", n)))
}

// receivedMessage is one message that a recorder received.
type receivedMessage struct {
	from    types.PublicKey
	kind    Kind
	payload []byte
}

// recorder is a Handler that records messages and events.
type recorder struct {
	beforeMessage func(Kind) // called before a message is kept; may block

	mu              sync.Mutex
	messages        []receivedMessage
	events          map[types.PublicKey][]string
	running         map[types.PublicKey]int
	overlapDetected bool // two of LinkUp and LinkDown of one peer ran at once
}

func (r *recorder) Message(from types.PublicKey, kind Kind, payload []byte) {
	if r.beforeMessage != nil {
		r.beforeMessage(kind)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.messages = append(r.messages, receivedMessage{from, kind, payload})
}

func (r *recorder) LinkUp(peer types.PublicKey)   { r.event(peer, "up") }
func (r *recorder) LinkDown(peer types.PublicKey) { r.event(peer, "down") }

func (r *recorder) event(peer types.PublicKey, what string) {
	r.mu.Lock()
	if r.events == nil {
		r.events, r.running = map[types.PublicKey][]string{}, map[types.PublicKey]int{}
	}
	r.events[peer] = append(r.events[peer], what)
	r.running[peer]++
	r.overlapDetected = r.overlapDetected || r.running[peer] > 1
	r.mu.Unlock()
	time.Sleep(10 * time.Microsecond) // room for another call to run into this one
	r.mu.Lock()
	r.running[peer]--
	r.mu.Unlock()
}

func (r *recorder) count() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.messages)
}

func (r *recorder) all() []receivedMessage {
	r.mu.Lock()
	defer r.mu.Unlock()
	return append([]receivedMessage(nil), r.messages...)
}

func (r *recorder) eventsOf(peer types.PublicKey) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return strings.Join(r.events[peer], " ")
}

// logBuffer stores a log for checks.
type logBuffer struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

func (b *logBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buf.Write(p)
}

func (b *logBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buf.String()
}

// testNode is a mesh with its recorder, log and metrics.
type testNode struct {
	*Mesh
	*recorder
	key      types.PublicKey
	logs     *logBuffer
	registry *prometheus.Registry
}

// testTimeout is how long a test waits for an event that must occur.
const testTimeout = await.Timeout

// longTimeouts do not expire while a test waits, however slow the machine is. An event that a test observes is
// therefore not the effect of a timeout.
var longTimeouts = timeoutConfig{
	handshakeTimeout:  time.Hour,
	heartbeatInterval: defaultTimeouts.heartbeatInterval,
	idleTimeout:       time.Hour,
	writeTimeout:      time.Hour,
}

// newNode creates a node with key n but does not start it. change, if not nil, can modify its
// config.
func newNode(t testing.TB, n int, change func(*Config)) *testNode {
	t.Helper()
	return newNodeWithTimeouts(t, longTimeouts, n, change)
}

func newNodeWithTimeouts(t testing.TB, times timeoutConfig, n int, change func(*Config)) *testNode {
	t.Helper()
	node := &testNode{recorder: &recorder{}, key: testKey(n).Public(), logs: &logBuffer{}, registry: prometheus.NewRegistry()}
	c := Config{
		Key: testKey(n), Network: testNetwork, Name: fmt.Sprintf("node-%d", n), Dial: virtualtest.Dial,
		Handler: node.recorder, Metrics: node.registry,
		Logger: slog.New(slog.NewTextHandler(node.logs, &slog.HandlerOptions{Level: slog.LevelDebug})),
	}
	if change != nil {
		change(&c)
	}
	if c.Listen == "" && c.Listener == nil {
		c.Listener = virtualtest.Listen(t)
	}

	mesh, err := newMesh(c, times)
	if err != nil {
		t.Fatal(err)
	}
	node.Mesh = mesh
	t.Cleanup(node.Close)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log of node-%d:\n%s", n, node.logs)
		}
	})
	return node
}

// reserveAddress returns a TCP address that no other test takes while its node is down.
func reserveAddress(t *testing.T) string {
	ports, err := freeport.Allocate(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)

	return ports.Address(0)
}

func peerOf(n int, address net.Addr) Peer {
	return Peer{Name: fmt.Sprintf("node-%d", n), Key: testKey(n).Public(), Address: address.String()}
}

// newNetwork creates and starts nodes that have each other in their configs.
func newNetwork(t testing.TB, size int, change func(n int, c *Config)) []*testNode {
	t.Helper()
	listeners := make([]net.Listener, size)
	for n := range listeners {
		listeners[n] = virtualtest.Listen(t)
	}
	nodes := make([]*testNode, size)
	for n := range nodes {
		nodes[n] = newNode(t, n, func(c *Config) {
			c.Listener = listeners[n]
			for other, l := range listeners {
				if other != n {
					c.Peers = append(c.Peers, peerOf(other, l.Addr()))
				}
			}
			if change != nil {
				change(n, c)
			}
		})
	}
	for _, node := range nodes {
		node.Start()
	}
	return nodes
}

// eventually waits until cond returns true.
func eventually(t testing.TB, what string, cond func() bool) {
	t.Helper()
	deadline := time.Now().Add(testTimeout)
	for pause := time.Duration(50_000); !cond(); pause = min(2*pause, 5*time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timeout after %v: %s", testTimeout, what)
		}
		time.Sleep(pause)
	}
}

// isUp reports whether the last notification about the peer was that it is up.
func (n *testNode) isUp(peer types.PublicKey) bool {
	return strings.HasSuffix(n.eventsOf(peer), "up")
}

func waitAllUp(t testing.TB, nodes []*testNode) {
	t.Helper()
	for _, a := range nodes {
		for _, b := range nodes {
			if a != b {
				eventually(t, fmt.Sprintf("%s linked to %s", a.config.Name, b.config.Name), func() bool { return a.isUp(b.key) })
			}
		}
	}
}

// metric returns the value of a metric whose labels contain all of labels.
func (n *testNode) metric(t testing.TB, name string, labels ...string) float64 {
	t.Helper()
	families, err := n.registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	sum := 0.0
	for _, f := range families {
		if f.GetName() != name {
			continue
		}
		for _, m := range f.GetMetric() {
			text := m.String()
			matches := true
			for _, l := range labels {
				matches = matches && strings.Contains(text, `"`+l+`"`)
			}
			if matches {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	return sum
}

// allow returns a Config.Allowed for the test keys with some numbers.
func allow(numbers ...int) func(types.PublicKey) bool {
	keys := map[types.PublicKey]bool{}
	for _, n := range numbers {
		keys[testKey(n).Public()] = true
	}
	return func(k types.PublicKey) bool { return keys[k] }
}
