package console

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/width"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/internal/quota"
	"github.com/posnet/posnet/node/types"
)

// session is one connection. It has separate goroutines for reading and writing, so that a slow
// client does not delay others.
type session struct {
	server  *Server
	conn    net.Conn
	guest   *Guest
	limiter *rate.Limiter
	share   *quota.Share // of MaxSessions

	ctx        context.Context // canceled to end the session
	cancel     context.CancelCauseFunc
	lines      *bufio.Reader
	outgoing   chan string   // closed when no more output is queued
	writerDone chan struct{} // closed when the writer has ended
}

var errSlowReader = errors.New("client does not read")

var errReplaced = errors.New("the session was replaced")

func newSession(ctx context.Context, s *Server, conn net.Conn) *session {
	p := &session{
		server: s, conn: conn, limiter: newLimiter(), lines: bufio.NewReaderSize(conn, maxLineBytes),
		outgoing: make(chan string, maxQueuedMessages), writerDone: make(chan struct{}),
	}
	p.ctx, p.cancel = context.WithCancelCause(ctx)
	p.guest = s.options.Guests.New(conn.RemoteAddr().String(), p.replace)
	go p.write()
	return p
}

func (p *session) run() {
	// Unblock a pending read when the session ends.
	defer context.AfterFunc(p.ctx, func() { _ = p.conn.SetReadDeadline(time.Now()) })()
	var err error
	if params := p.server.backend.Params(); params.Guests {
		err = p.runGuest(params)
	} else {
		p.enqueue(fmt.Sprintf("Guests are disabled on this network: you can watch who wins each block, and %s, but not take part in the draw.\n", p.chainNotice()))
		_, err = io.Copy(io.Discard, p.conn) // without a timeout for idle spectators
	}
	if sentence := p.closeMessage(err); sentence != "" {
		p.enqueue("\n" + sentence + " Goodbye.\n")
	}
}

// closeMessage returns the last message to the user, or "" if the client disconnected.
func (p *session) closeMessage(err error) string {
	var wrong *inputError
	switch {
	case errors.Is(context.Cause(p.ctx), errSlowReader):
		return ""
	case errors.Is(context.Cause(p.ctx), errReplaced):
		return "All places are in use, and another guest needs one: connect again later."
	case p.ctx.Err() != nil:
		return "The node is shutting down."
	case errors.As(err, &wrong):
		return wrong.message
	case errors.Is(err, os.ErrDeadlineExceeded):
		return fmt.Sprintf("Nothing was typed for %v.", p.server.options.IdleTimeout)
	case errors.Is(err, bufio.ErrBufferFull):
		return fmt.Sprintf("The line has more than %d bytes: it must be an integer.", maxLineBytes)
	}
	return ""
}

// runGuest handles a guest's input until an error ends the session.
func (p *session) runGuest(params genesis.Params) error {
	balance, err := p.promptNumber("Enter token balance:", "balance", 1, params.MaxGuestBalance)
	if err != nil {
		return err
	}
	p.enqueue(fmt.Sprintf("You are guest %s with a balance of %d, one of at most %d guests. You see who wins each block, and %s.\n", p.guest.Key(), balance, params.MaxGuests, p.chainNotice()))
	for {
		bpm, err := p.promptNumber("\nEnter a new BPM:", "BPM", 0, types.MaxAmount)
		if err != nil {
			return err
		}
		first := !p.guest.Entered()
		err = p.guest.Enter(p.ctx, balance, bpm)
		switch {
		case err != nil && first:
			return &inputError{"You cannot take part: " + err.Error() + "."}
		case err != nil:
			p.enqueue("\nThe BPM was rejected: " + err.Error() + ".\n")
		}
	}
}

func (p *session) chainNotice() string {
	return fmt.Sprintf("every %v the newest %d blocks", p.server.options.ChainInterval, maxPrintedBlocks)
}

// inputError is an error message for the user that ends the session.
type inputError struct{ message string }

func (w *inputError) Error() string { return w.message }

// promptNumber prompts for an integer from low to high. It repeats the prompt after an empty line,
// and at most maxInputRetries times after invalid input.
func (p *session) promptNumber(prompt, what string, low, high uint64) (uint64, error) {
	p.enqueue(prompt)
	for repeats := 0; ; {
		word, err := p.readLine()
		if err != nil {
			return 0, err
		}
		if word == "" {
			p.enqueue(prompt)
			continue
		}
		n, err := types.ParseInteger(word, low)
		if err == nil && n <= high {
			return n, nil
		}
		wrong := &inputError{fmt.Sprintf("The %s is %s: it must be an integer from %d to %d.", what, quote(word), low, high)}
		if repeats++; repeats > maxInputRetries {
			return 0, wrong
		}
		p.enqueue("\n" + wrong.message + "\n" + strings.TrimPrefix(prompt, "\n"))
	}
}

// readLine returns the next line without surrounding white space and byte order marks. Full-width digits,
// which Chinese and Japanese input methods produce, become ASCII.
func (p *session) readLine() (string, error) {
	if err := p.limiter.Wait(p.ctx); err != nil {
		return "", err
	}
	if err := p.conn.SetReadDeadline(time.Now().Add(p.server.options.IdleTimeout)); err != nil {
		return "", err
	}
	if err := p.ctx.Err(); err != nil { // run's deadline may have been overwritten above
		return "", err
	}
	text, err := p.lines.ReadSlice('\n')
	if err != nil {
		return "", err
	}
	p.share.Use() // idle sessions and guests are replaced first
	p.guest.Use()

	line := strings.TrimFunc(string(text), func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) })

	return width.Fold.String(line), nil
}

func (p *session) replace() { p.cancel(errReplaced) }

func quote(word string) string { return printable.Quote(word, 40) }

// enqueue passes text to the writer. If the queue is full, it ends the session.
func (p *session) enqueue(text string) {
	select {
	case p.outgoing <- text:
	default:
		p.cancel(errSlowReader)
	}
}

// write sends queued text, and periodically the chain, until outgoing is closed and empty.
func (p *session) write() {
	defer close(p.writerDone)
	chain := time.NewTicker(p.server.options.ChainInterval)
	defer chain.Stop()
	for {
		text, ok := "", true
		select {
		case text, ok = <-p.outgoing:
		case <-chain.C:
			text = "\n" + p.server.encodeChain()
		}
		if !ok {
			return
		}
		for len(p.outgoing) > 0 { // all queued text in one write
			text += <-p.outgoing
		}
		_ = p.conn.SetWriteDeadline(time.Now().Add(p.server.options.WriteTimeout)) // the write returns the error
		if _, err := io.WriteString(p.conn, text); err != nil {
			p.cancel(errSlowReader)
			return
		}
	}
}

// close sends the queued text and closes the connection.
func (p *session) close() {
	defer p.cancel(nil)
	defer p.conn.Close()
	close(p.outgoing)
	if errors.Is(context.Cause(p.ctx), errSlowReader) {
		p.conn.Close()
	}
	<-p.writerDone
	if tcp, ok := p.conn.(interface{ CloseWrite() error }); ok && tcp.CloseWrite() == nil {
		if p.conn.SetReadDeadline(time.Now().Add(closeTimeout)) == nil {
			_, _ = io.Copy(io.Discard, p.conn) // see closeTimeout
		}
	}
}
