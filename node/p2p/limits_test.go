package p2p

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/gorilla/websocket"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/types"
)

// TestKinds: the limit of each kind allows its largest message, and the message fits into the
// queue.
func TestKinds(t *testing.T) {
	proposal := types.Proposal{RecordIDs: make([]types.Hash, types.MaxBlockRecords)}
	blockBytes := 1000 + types.MaxBlockBytes + 4*types.MaxBlockRecords
	certificate := types.Certificate{Signatures: make([]types.CertificateSignature, types.MaxValidators)}
	for _, c := range []struct {
		kind Kind
		name string
		link LinkKind
		size int
	}{
		{KindProposal, "proposal", VoteLink, len(proposal.Encode())},
		{KindVote, "vote", VoteLink, len((&types.Vote{}).Encode())},
		{KindCandidate, "candidate", VoteLink, len((&types.Candidate{}).Encode())},
		{KindPass, "pass", VoteLink, len((&types.Pass{}).Encode())},
		{KindRoundStatus, "summary", VoteLink, 3 * 2 * types.MaxValidators * len((&types.Vote{}).Encode()) / 2},
		{KindRecords, "records", BulkLink, 1000 * (4 + types.MaxRecordBytes)},
		{KindRecordsRequest, "recordsWanted", BulkLink, 100 + 32*types.MaxBlockRecords},
		{KindRecordsResponse, "recordsFound", BulkLink, 100 + types.MaxBlockBytes + 4*types.MaxBlockRecords},
		{KindBlocksRequest, "blocksWanted", BulkLink, 100},
		{KindBlocksResponse, "blocksFound", BulkLink, types.MaxBlockBytes/2 + blockBytes + len(certificate.Encode())},
		{KindStatus, "status", BulkLink, 200},
		{KindSnapshotRequest, "snapshotWanted", BulkLink, 100},
		{KindSnapshotResponse, "snapshotFound", BulkLink, 700 << 10},
		{KindNodeInfo, "nodeInfo", BulkLink, 100 + 32*types.MaxValidators},
		{KindSystemRecords, "systemRecords", VoteLink, types.MaxSystemRecordBytes + 2<<10},
		{KindEvidence, "evidence", VoteLink, 2 << 10},
		{KindBlockNeeded, "blockNeeded", VoteLink, 8},
	} {
		if c.kind.String() != c.name || c.kind.Link() != c.link {
			t.Errorf("%v is on the %v link, want %s on the %v link", c.kind, c.kind.Link(), c.name, c.link)
		}
		if c.kind.MaxBytes() < c.size {
			t.Errorf("%v has at most %d bytes, and needs %d", c.kind, c.kind.MaxBytes(), c.size)
		}
		if limit := queueLimits[c.link].bytes; limit < 2*c.kind.MaxBytes() {
			t.Errorf("%v of %d bytes hardly fits into a queue of %d", c.kind, c.kind.MaxBytes(), limit)
		}
	}
	for _, k := range []Kind{0, KindBlockNeeded + 1, 255} {
		if k.Link() != 0 || k.MaxBytes() != 0 || k.String() != fmt.Sprintf("kind %d", k) {
			t.Errorf("%v is known: link %v, %d bytes", k, k.Link(), k.MaxBytes())
		}
	}
}

func TestBackoff(t *testing.T) {
	for range 100 {
		var b backoff
		for step := minBackoff; ; step = min(2*step, maxBackoff) {
			if got := b.next(); got < step/2 || got >= step {
				t.Fatalf("a pause of %v, want from %v to less than %v", got, step/2, step)
			}
			if step == maxBackoff {
				break
			}
		}
		if got := b.next(); got >= maxBackoff {
			t.Fatalf("a pause of %v: at most %v", got, maxBackoff)
		}
		b.reset()
		if got := b.next(); got >= minBackoff {
			t.Fatalf("a pause of %v after a reset", got)
		}
	}
}

// TestRedialDelay: after a stable link is lost, the node with the smaller key redials at once, the
// other after the first delay. After a short-lived link, both back off.
func TestRedialDelay(t *testing.T) {
	for own, smaller := range []bool{false, true} { // test key 1 is smaller than test key 0
		mesh := newNode(t, own, nil)
		l := &link{key: testKey(1 - own).Public(), connectedAt: time.Now()}
		var pace backoff
		for step := minBackoff; step < maxBackoff; step *= 2 {
			if got := mesh.redialDelay(l, &pace); got < step/2 {
				t.Errorf("key %d: a pause of %v after a short life, want at least %v", own, got, step/2)
			}
		}
		l.connectedAt = l.connectedAt.Add(-stableLinkAge)
		got := mesh.redialDelay(l, &pace)
		if smaller && got != 0 || !smaller && (got == 0 || got >= minBackoff) {
			t.Errorf("key %d: a pause of %v after a long life", own, got)
		}
	}
}

// TestCloseReasonTruncation: a close reason is truncated to the size of a close frame and stays
// valid UTF-8.
func TestCloseReasonTruncation(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := rapid.OneOf(rapid.String(), rapid.Map(rapid.SliceOf(rapid.Byte()), func(b []byte) string { return string(b) })).Draw(t, "reason")
		s = strings.Repeat(s, rapid.IntRange(1, 40).Draw(t, "times"))
		var r *closeError
		if !errors.As(policyViolation("%s", s), &r) {
			t.Fatal("no refusal")
		}
		text := r.closePayload()[2:]
		if len(text) > 123 || !utf8.Valid(text) { // RFC 6455, 5.5
			t.Fatalf("%q has %d bytes, valid %v", text, len(text), utf8.Valid(text))
		}
		valid := strings.ToValidUTF8(s, "?")
		start, cut := strings.CutSuffix(string(text), "…")
		if valid != string(text) && (!cut || !strings.HasPrefix(valid, start) || len(start) < maxReasonBytes-3) {
			t.Fatalf("%q was cut to %q", s, text)
		}
	})
}

func TestSanitizeError(t *testing.T) {
	for _, c := range []struct {
		err  error
		want string
	}{
		{&websocket.CloseError{Code: 1008, Text: "go away"}, "the peer closed the connection: go away"},
		{&websocket.CloseError{Code: 1008, Text: "clear\x1b[2J\nscreen"}, "the peer closed the connection: clear [2J screen"},
		{&websocket.CloseError{Code: 1008}, "the peer closed the connection"},
		{&websocket.CloseError{Code: websocket.CloseAbnormalClosure, Text: "unexpected EOF"}, "the peer closed the connection"},
		{io.EOF, "the peer closed the connection"},
		{&net.OpError{Op: "read", Err: os.ErrDeadlineExceeded}, "the peer took too long"},
		{&net.OpError{Op: "dial", Net: "tcp", Err: errors.New("connect: connection refused")}, "connect: connection refused"},
		{errSlowPeer, errSlowPeer.Error()},
	} {
		if got := sanitizeError(c.err).Error(); got != c.want {
			t.Errorf("%v reads %q, want %q", c.err, got, c.want)
		}
	}
}

// TestPendingLimit: a new connection replaces the oldest pending one. Those with a complete handshake do
// not count.
func TestPendingLimit(t *testing.T) {
	rejected := make(chan net.Addr, 10)
	g := newPendingLimiter(virtualtest.Listen(t), func(a net.Addr) { rejected <- a })
	defer g.Close()
	accept := func() *conn {
		dialTCP(t, g.Addr())
		c, err := g.Accept()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c.(*conn)
	}
	established := accept()
	established.pending.Release()
	oldest := accept()
	for range maxPending - 1 {
		accept()
	}
	if len(rejected) != 0 {
		t.Fatal("a connection below the limit is rejected")
	}
	accept()
	if len(rejected) != 1 || (<-rejected).String() != oldest.RemoteAddr().String() {
		t.Error("the oldest connection is not rejected")
	}
	oldest.Close()
	established.Close()
	accept().Close()
	accept()
	if len(rejected) != 1 {
		t.Errorf("%d further connections were rejected, want 1", len(rejected))
	}
}

// TestAcceptRate: clients that connect repeatedly do not exhaust the CPU.
func TestAcceptRate(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		g := newPendingLimiter(virtualtest.Listen(t), func(net.Addr) {})
		defer g.Close()
		const beyond = 200 // connections after the burst
		go func() {
			for range maxPending + beyond {
				if c, err := virtualtest.Dial(t.Context(), "tcp", g.Addr().String()); err == nil {
					c.Close()
				}
			}
		}()
		began := time.Now()
		for range maxPending + beyond {
			c, err := g.Accept()
			if err != nil {
				t.Fatal(err)
			}
			c.Close()
		}
		if took, least := time.Since(began), beyond*time.Second/acceptRate; took < least {
			t.Errorf("%d connections were accepted in %v, want at least %v", maxPending+beyond, took, least)
		}
	})
}

// The dialer disconnects from a listener whose response does not end, and buffers little of it.
func TestDialEndlessResponse(t *testing.T) {
	l, err := tls.Listen("tcp", "127.0.0.1:0", testTLS(t, 1))
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			for _, err = io.WriteString(c, "HTTP/1.1 101 Switching Protocols\r\nx: "); err == nil; {
				_, err = c.Write(bytes.Repeat([]byte("x"), 1<<10))
			}
			c.Close()
		}
	}()
	node := newNode(t, 0, nil)
	fuzzcheck.CheckAllocation(t, 4<<20, func() { // with what else is kept of a connection
		if _, err := node.connect(t.Context(), l.Addr().String(), func() {}); err == nil || !strings.Contains(err.Error(), errHandshakeTooLarge.Error()) {
			t.Errorf("got %v", err)
		}
	})
	l.Close()
	<-ended
}
