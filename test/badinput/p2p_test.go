package badinput_test

import (
	"context"
	"crypto/ed25519"
	crand "crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// An independent implementation of the protocol of package p2p: certificates, handshakes and batches.
const (
	version  = 2
	voteLink = 1
	bulkLink = 2
	lastKind = 11
)

type hello struct {
	version uint32
	network types.Hash
	link    byte
	name    string
}

func (h hello) encode() []byte {
	b := binary.BigEndian.AppendUint32(nil, h.version)
	b = append(append(b, h.network[:]...), h.link)
	return append(binary.BigEndian.AppendUint32(b, uint32(len(h.name))), h.name...)
}

// certificate returns the self-signed certificate of a key.
func certificate(t *testing.T, key types.PrivateKey) tls.Certificate {
	t.Helper()
	seed := key.Seed()
	signer := ed25519.NewKeyFromSeed(seed[:])
	template := &x509.Certificate{SerialNumber: big.NewInt(7)}
	der, err := x509.CreateCertificate(crand.Reader, template, template, signer.Public(), signer)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: signer}
}

// batchEntry is one message of a batch.
func batchEntry(kind byte, payload []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(len(payload))), payload...)
}

// p2pClient is a peer that sends arbitrary messages.
type p2pClient struct {
	*websocket.Conn
	t *testing.T
}

// dialP2P connects to a node with the identity of a key.
func dialP2P(t *testing.T, address string, key types.PrivateKey) *p2pClient {
	t.Helper()
	d := websocket.Dialer{
		HandshakeTimeout: await.Timeout,
		TLSClientConfig:  &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{certificate(t, key)}},
	}
	ws, _, err := d.Dial("wss://"+address+"/p2p", nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ws.Close() })
	ws.SetReadDeadline(time.Now().Add(await.Timeout))
	return &p2pClient{ws, t}
}

func (c *p2pClient) send(data []byte) {
	c.t.Helper()
	if err := c.WriteMessage(websocket.BinaryMessage, data); err != nil {
		c.t.Fatal(err)
	}
}

// closeReason returns why the node closed the connection. It fails if the node sent more than the
// given number of messages before.
func (c *p2pClient) closeReason(messages int) string {
	c.t.Helper()
	for range messages + 1 {
		if _, _, err := c.ReadMessage(); err != nil {
			var closed *websocket.CloseError
			if !errors.As(err, &closed) {
				return "disconnected without a close frame: " + err.Error()
			}
			return fmt.Sprintf("%d: %s", closed.Code, closed.Text)
		}
	}
	return "continues"
}

// handshake completes a handshake.
func (c *p2pClient) handshake(h hello) {
	c.t.Helper()
	c.send(h.encode())
	if _, _, err := c.ReadMessage(); err != nil {
		c.t.Fatalf("the handshake is rejected: %v", err)
	}
	c.send(nil)
	if _, _, err := c.ReadMessage(); err != nil {
		c.t.Fatalf("the connection is rejected: %v", err)
	}
}

// testInvalidHandshakes sends invalid handshakes and those of peers that may not connect.
func testInvalidHandshakes(t *testing.T, n *processes.Network) {
	alice, at := seededKeys("alice").Sign, n.Nodes[0].Config.Listen.P2P
	bob, mallory := seededKeys("bob").Sign, seededKey("mallory")
	good := hello{version: version, network: n.Genesis.Network(), link: voteLink, name: "bob"}
	with := func(change func(*hello)) []byte {
		h := good
		change(&h)
		return h.encode()
	}
	if got := sendRaw(t, at, "GET / HTTP/1.0\r\n\r\n"); !strings.HasPrefix(got, "HTTP/1.0 400 Bad Request") {
		t.Errorf("the response to a browser is %q", got)
	}
	if got := sendRaw(t, at, "hello\r\n\r\n"); got != "" {
		t.Errorf("the response to a connection without TLS is %q", got)
	}
	for name, test := range map[string]struct {
		key  types.PrivateKey
		say  []byte
		want string
	}{
		"noise":              {bob, []byte("\x00\x00\x00\x02hello"), "1008: invalid hello: "},
		"too long":           {bob, make([]byte, 300), "1009: the hello exceeds "},
		"another version":    {bob, with(func(h *hello) { h.version = 7 }), "1008: the protocol version differs: "},
		"another network":    {bob, with(func(h *hello) { h.network = types.SumHash([]byte("x")) }), "1008: the genesis differs: "},
		"the node's own key": {alice, good.encode(), "1008: key " + alice.Public().Short() + " is in use by two nodes"},
		"a stranger's key":   {mallory, good.encode(), "1008: key " + mallory.Public().Short() + " is neither a validator of this network nor a configured peer"},
		"another link":       {bob, with(func(h *hello) { h.link = 9 }), "1008: unexpected link kind 9"},
		"an endless name":    {bob, with(func(h *hello) { h.name = strings.Repeat("x", 64) }), "1009: the hello exceeds "},
	} {
		c := dialP2P(t, at, test.key)
		c.send(test.say)
		if got := c.closeReason(0); !strings.HasPrefix(got, test.want) {
			t.Errorf("%s: the response is %q, want %q", name, got, test.want)
		}
	}
	c := dialP2P(t, at, bob)
	if err := c.WriteMessage(websocket.TextMessage, good.encode()); err != nil {
		t.Fatal(err)
	}
	if got := c.closeReason(0); !strings.HasPrefix(got, "1008: unexpected text message") {
		t.Errorf("the response to a text frame is %q", got)
	}
}

// testHalfOpenP2P connects and then sends nothing, or only half of a handshake.
func testHalfOpenP2P(t *testing.T, n *processes.Network) {
	at, dave := n.Nodes[1].Config.Listen.P2P, seededKeys("dave").Sign
	openConnections(t, at, "\x16\x03\x01")
	silent, half := dialP2P(t, at, dave), dialP2P(t, at, dave)
	half.send(hello{version: version, network: n.Genesis.Network(), link: voteLink, name: "dave"}.encode())
	if got := silent.closeReason(0); !strings.HasPrefix(got, "1008: no hello received within ") {
		t.Errorf("without a handshake the node responds with %q", got)
	}
	if got := half.closeReason(1); !strings.HasPrefix(got, "1008: no confirmation received within ") {
		t.Errorf("with half of a handshake the node responds with %q", got)
	}
}

// testUnknownPeers starts nodes that are not part of the network. They run and log the reason, but
// never connect.
func testUnknownPeers(t *testing.T, n *processes.Network) {
	alice := n.Nodes[0]
	peer := config.Peer{Name: "alice", Key: seededKeys("alice").Sign.Public(), Address: alice.Config.Listen.P2P}
	for _, test := range []struct {
		name    string
		genesis func(t *testing.T, p *processes.Process)
		peer    func(*config.Peer)
		want    string
	}{
		{
			"othernet", func(t *testing.T, p *processes.Process) {
				other := *n.Genesis
				other.Name = "other"
				p.Genesis = filepath.Join(p.Dir, "genesis.json")
				if err := os.WriteFile(p.Genesis, other.Encode(), 0o600); err != nil {
					t.Fatal(err)
				}
			}, nil,
			"the genesis differs: ",
		},
		{
			"stranger", nil, nil,
			"key " + seededKeys("stranger").Sign.Public().Short() + " is neither a validator of this network nor a configured peer",
		},
	} {
		c := *alice.Config
		own := n.Ports.Next()
		c.Name, c.Key, c.Listen, c.Peers = test.name, seededKeys(test.name).Sign.Public(), own.Listen, []config.Peer{peer}
		p, err := n.Add(&c, seededKeys(test.name))
		if err != nil {
			t.Fatal(err)
		}
		if test.genesis != nil {
			test.genesis(t, p)
		}
		if err := p.Start(); err != nil {
			t.Fatal(err)
		}
		awaitLog(t, p, "cannot connect to peer", "the peer closed the connection: "+test.want)
		awaitLog(t, alice, "connection rejected", test.want)
		if err := p.Stop(); err != nil {
			t.Error(err)
		}
	}
}

// awaitLog waits until the log of a node has a message with an error that starts with prefix.
func awaitLog(t *testing.T, p *processes.Process, message, prefix string) {
	t.Helper()
	await.NoError(t, fmt.Sprintf("the log of %s contains %q, %q", p.Name, message, prefix), func() error {
		text, err := os.ReadFile(p.LogFile())
		if err != nil {
			return err
		}
		for line := range strings.Lines(string(text)) {
			var fields struct{ Msg, Error string }
			if json.Unmarshal([]byte(line), &fields) == nil && fields.Msg == message && strings.HasPrefix(fields.Error, prefix) {
				return nil
			}
		}
		return fmt.Errorf("the error is %s", text)
	})
}

// A Byzantine validator sends malformed messages. Its peers log errors and may close the
// connection, but keep running. They accept the validator again when it behaves correctly.
func TestMalformedP2PMessages(t *testing.T) {
	t.Parallel()
	n := writeNetwork(t, t.TempDir(), "alice", "bob", "carol", "dave")
	startNetwork(t, n)
	mintBlock(t, n.Nodes[0])
	byzantine := n.Nodes[3]
	if err := byzantine.Stop(); err != nil {
		t.Fatal(err)
	}
	key := seededKeys("dave").Sign
	random := rand.New(rand.NewChaCha8([32]byte(types.SumHash([]byte("byzantine")))))
	noise := func(n int) []byte {
		b := make([]byte, n)
		for i := range b {
			b[i] = byte(random.Uint32())
		}
		return b
	}
	at := n.Nodes[0].Config.Listen.P2P
	for _, link := range []byte{voteLink, bulkLink} {
		for kind := byte(0); kind <= lastKind+1; kind++ {
			for _, batch := range [][]byte{
				batchEntry(kind, nil), batchEntry(kind, noise(1)), batchEntry(kind, noise(200)), batchEntry(kind, noise(5000)),
				batchEntry(kind, make([]byte, 200)), batchEntry(kind, noise(1<<20)),
				append(batchEntry(kind, noise(10)), 1, 2), binary.BigEndian.AppendUint32([]byte{kind}, 1<<31),
			} {
				c := dialP2P(t, at, key)
				c.handshake(hello{version: version, network: n.Genesis.Network(), link: link, name: "dave"})
				_ = c.WriteMessage(websocket.BinaryMessage, batch) // the node may close the connection early
				c.Close()
			}
		}
	}
	for _, p := range n.Nodes[:3] {
		if err := p.ExitError(); err != nil {
			t.Fatal(err)
		}
	}
	mintBlock(t, n.Nodes[0])
	checkPeerKeyMismatch(t, byzantine)
	if err := byzantine.Start(); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), await.Timeout)
	defer cancel()
	if err := n.AwaitConnected(ctx); err != nil {
		t.Fatal(err)
	}
	mintBlock(t, byzantine)
	for _, p := range n.Nodes {
		err := p.AwaitStatus(ctx, func(s message.Status) error {
			if s.Height != 3 || s.Evidence != 0 {
				return fmt.Errorf("its status is %+v", s)
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	}
}

// checkPeerKeyMismatch starts a node that expects another key at the address of a peer, and waits
// until it logs the error.
func checkPeerKeyMismatch(t *testing.T, p *processes.Process) {
	t.Helper()
	wrong := *p.Config
	wrong.Peers = slices.Clone(wrong.Peers)
	real := wrong.Peers[0].Key
	wrong.Peers[0].Key = seededKey("mallory").Public()
	if err := os.WriteFile(p.ConfigFile, wrong.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	own := seededKeys(p.Name).Sign.Public()
	mismatch := fmt.Sprintf("key %s has dialed key %s, but reached key %s", own.Short(), wrong.Peers[0].Key.Short(), real.Short())
	awaitLog(t, p, "cannot connect to peer", mismatch)
	if err := p.Stop(); err != nil {
		t.Error(err)
	}
	if err := os.WriteFile(p.ConfigFile, p.Config.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}
}
