package p2p

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/basics/printable"
)

// closeError is an error that one end sends to the other in a close frame.
type closeError struct {
	code   int // of RFC 6455, 7.4
	reason string
}

func (r *closeError) Error() string { return r.reason }

func policyViolation(format string, args ...any) error {
	return &closeError{websocket.ClosePolicyViolation, fmt.Sprintf(format, args...)}
}

func messageTooBig(format string, args ...any) error {
	return &closeError{websocket.CloseMessageTooBig, fmt.Sprintf(format, args...)}
}

func (r *closeError) closePayload() []byte {
	return websocket.FormatCloseMessage(r.code, printable.Truncate(strings.ToValidUTF8(r.reason, "?"), maxReasonBytes))
}

// closeDuplicateLink is a private close code (RFC 6455, 7.4.2) for the surplus one of two
// connections between the same nodes.
const closeDuplicateLink = 4000

var (
	errReplaced         = &closeError{closeDuplicateLink, "replaced by a newer link"}
	errAlreadyConnected = &closeError{closeDuplicateLink, "already connected"}
	errShuttingDown     = &closeError{websocket.CloseGoingAway, "node is shutting down"}
)

// isExpectedClose reports whether a link or handshake ended because of a duplicate connection or a
// shutdown.
func isExpectedClose(err error) bool {
	var r *closeError
	return errors.As(err, &r) && (r.code == closeDuplicateLink || r.code == websocket.CloseGoingAway)
}

// isProtocolError reports whether one end violated the protocol, as opposed to a network failure.
func isProtocolError(err error) bool {
	return (errors.Is(err, errSlowPeer) || errors.As(err, new(*closeError))) && !isExpectedClose(err)
}

// sanitizeError converts the peer's close frame, and removes local ports from a connection error, so
// that repeated failures have equal texts.
func sanitizeError(err error) error {
	var closed *websocket.CloseError
	var op *net.OpError
	switch {
	case errors.As(err, &closed) && closed.Code != websocket.CloseAbnormalClosure && closed.Text != "":
		return &closeError{closed.Code, "the peer closed the connection: " + printable.Line(closed.Text, maxReasonBytes)}
	case errors.As(err, &closed), errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("the peer closed the connection")
	case errors.Is(err, os.ErrDeadlineExceeded):
		return errors.New("the peer took too long")
	case errors.As(err, &op):
		return op.Err
	}
	return err
}
