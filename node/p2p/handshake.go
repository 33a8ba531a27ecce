package p2p

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/types"
)

// setHandshakeDeadline sets one deadline for the whole handshake.
func (l *link) setHandshakeDeadline() {
	deadline := time.Now().Add(l.timeouts.handshakeTimeout)
	l.ws.SetReadDeadline(deadline)
	l.ws.SetWriteDeadline(deadline)
}

// endHandshake replaces the handshake's deadline by the idle timeout.
func (l *link) endHandshake() {
	l.ws.SetReadDeadline(time.Time{})
	l.conn.idleTimeout = l.timeouts.idleTimeout
	l.conn.pending.Release()
}

func (l *link) writeHandshake(data []byte) error {
	return l.ws.WriteMessage(websocket.BinaryMessage, data)
}

// readHandshake reads one message of at most limit bytes; what names it in errors.
func (l *link) readHandshake(what string, limit int) ([]byte, error) {
	messageType, r, err := l.ws.NextReader()
	if err != nil {
		return nil, l.timeoutError(what, err)
	}
	if messageType != websocket.BinaryMessage {
		return nil, policyViolation("unexpected text message: the %s must be binary", what)
	}
	data, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	if err != nil {
		return nil, l.timeoutError(what, err)
	}
	if len(data) > limit {
		return nil, messageTooBig("the %s exceeds %d bytes", what, limit)
	}
	return data, nil
}

func (l *link) timeoutError(what string, err error) error {
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return policyViolation("no %s received within %v", what, l.timeouts.handshakeTimeout)
	}
	return err
}

func (l *link) readHello() (*handshakeHello, error) {
	raw, err := l.readHandshake("hello", maxHelloBytes)
	if err != nil {
		return nil, err
	}
	theirs, err := decodeHello(raw)
	if err != nil {
		return nil, policyViolation("invalid hello: %v", err)
	}
	l.name = theirs.Name
	return theirs, nil
}

// confirmation is the empty message with which each end accepts the link.
var confirmation = []byte{}

func (l *link) readConfirmation() error {
	_, err := l.readHandshake("confirmation", len(confirmation))
	return err
}

// initiateHandshake runs the dialer's side of a handshake and registers the link.
func (m *Mesh) initiateHandshake(l *link, p Peer, kind LinkKind) error {
	if !m.claimSlot(l, p.Key, kind) {
		return errAlreadyConnected
	}
	defer m.releaseSlot(l, p.Key, kind)
	if err := l.writeHandshake(m.newHello(kind).encode()); err != nil {
		return err
	}
	theirs, err := l.readHello()
	if err != nil {
		return err
	}
	if err := m.checkHello(theirs, l.key, kind, p.Key); err != nil {
		return err
	}
	if m.activeLink(p.Key, kind) != nil { // see attach
		return errAlreadyConnected
	}
	if err := l.writeHandshake(confirmation); err != nil {
		return err
	}
	if err := l.readConfirmation(); err != nil {
		return err
	}
	return m.attach(l, kind, nil)
}

// acceptHandshake runs the listener's side of a handshake and registers the link. runLink sends
// this node's confirmation.
func (m *Mesh) acceptHandshake(l *link) error {
	theirs, err := l.readHello()
	if err != nil {
		return err
	}
	if err := m.checkHello(theirs, l.key, theirs.Link, types.PublicKey{}); err != nil {
		return err
	}
	seen := m.activeLink(l.key, theirs.Link)
	if err := l.writeHandshake(m.newHello(theirs.Link).encode()); err != nil {
		return err
	}
	if err := l.readConfirmation(); err != nil {
		return err
	}
	return m.attach(l, theirs.Link, seen)
}

// protocolVersion must be the same at both ends.
const protocolVersion = 2

const maxHelloBytes = 4 + 32 + 1 + 4 + types.MaxNameBytes

// handshakeHello is the first message of each end of a connection.
type handshakeHello struct {
	Version uint32
	Network types.Hash
	Link    LinkKind
	Name    string // for logs only
}

func (m *Mesh) newHello(kind LinkKind) *handshakeHello {
	return &handshakeHello{Version: protocolVersion, Network: m.config.Network, Link: kind, Name: m.config.Name}
}

func (h *handshakeHello) encode() []byte {
	e := types.NewEncoder("", maxHelloBytes)
	e.Uint32(h.Version)
	e.Fixed(h.Network[:])
	e.Uint8(uint8(h.Link))
	e.Bytes([]byte(h.Name))
	return e.Data()
}

// decodeHello decodes a hello. For another protocol version it decodes only the version, since the
// rest may differ.
func decodeHello(raw []byte) (*handshakeHello, error) {
	d := types.NewDecoder(raw)
	h := &handshakeHello{Version: d.Uint32()}
	if d.Err() == nil && h.Version != protocolVersion {
		return h, nil
	}
	d.Fixed(h.Network[:])
	h.Link = LinkKind(d.Uint8())
	h.Name = string(d.Bytes(types.MaxNameBytes))
	if err := d.Finish(); err != nil {
		return nil, err
	}
	if !isPrintable(h.Name) {
		return nil, fmt.Errorf("the name must be printable text, not %q", h.Name)
	}
	return h, nil
}

func isPrintable(s string) bool { return printable.Escape(s) == s }

// checkHello reports why a peer must be rejected. key is the peer's authenticated key, kind the
// requested link, and expected the required key, or zero for any allowed key.
//
// Both nodes log the error, so it names each of them by its key.
func (m *Mesh) checkHello(h *handshakeHello, key types.PublicKey, kind LinkKind, expected types.PublicKey) error {
	switch {
	case h.Version != protocolVersion:
		return policyViolation("the protocol version differs: key %s has %d, key %s has %d",
			m.self.Short(), protocolVersion, key.Short(), h.Version)
	case h.Network != m.config.Network:
		return policyViolation("the genesis differs: key %s has network %s, key %s has %s: use the same genesis file",
			m.self.Short(), m.config.Network.Short(), key.Short(), h.Network.Short())
	case key == m.self:
		return policyViolation("key %s is in use by two nodes: only one may use a validator's key", key.Short())
	case !expected.IsZero() && key != expected:
		return policyViolation("key %s has dialed key %s, but reached key %s", m.self.Short(), expected.Short(), key.Short())
	case !m.allowed(key):
		return policyViolation("key %s is neither a validator of this network nor a configured peer of key %s",
			key.Short(), m.self.Short())
	case h.Link != kind || h.Link != VoteLink && h.Link != BulkLink:
		return policyViolation("unexpected link kind %d: the vote link is 1, the bulk link is 2", h.Link)
	}
	return nil
}
