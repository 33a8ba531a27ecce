// Package console serves the line console. Users connect with nc, enter a balance, and take part in
// the draw as guests until they disconnect.
package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/basics/serverlog"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/internal/quota"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Server is the line console of one node.
type Server struct {
	backend      Backend
	options      Options
	sessionQuota *quota.Quota

	mu       sync.Mutex
	sessions map[*session]bool
	newest   []blockLine // at most maxPrintedBlocks
	wg       sync.WaitGroup
}

// New returns a console server. Serve starts it.
func New(backend Backend, options Options) *Server {
	options = options.withDefaults()
	if options.Guests == nil {
		options.Guests = NewGuests(backend, options.ReplaceAfter)
	}
	return &Server{
		backend: backend, options: options, sessions: map[*session]bool{}, newest: []blockLine{},
		sessionQuota: quota.New(int64(options.MaxSessions), options.ReplaceAfter),
	}
}

// Serve accepts sessions on l until ctx ends, and then returns nil. Before it returns, it closes l
// and all sessions and waits for its goroutines. It must be called once.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	ctx, cancel := context.WithCancel(ctx)
	defer s.wg.Wait()
	defer cancel()
	defer context.AfterFunc(ctx, func() { l.Close() })()

	head := s.backend.Head() // before the first session, which must not miss a winner
	s.wg.Go(func() { s.watchChain(ctx, head) })

	log := serverlog.New(s.options.Logger)
	room := semaphore.NewWeighted(int64(s.options.MaxSessions) + maxPendingRejections)
	for room.Acquire(ctx, 1) == nil {
		conn, err := l.Accept()
		switch {
		case err == nil:
			s.wg.Go(func() {
				defer room.Release(1)
				defer log.Recover("console session", func() { conn.Close() })
				s.serve(ctx, conn)
			})
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("the console on %s: %w", l.Addr(), err)
		default: // possibly temporary, such as too many open files
			room.Release(1)
			s.options.Logger.Warn("cannot accept console connection", "error", err)
			pause.For(ctx, time.Second)
		}
	}
	return nil
}

func (s *Server) serve(ctx context.Context, conn net.Conn) {
	p := newSession(ctx, s, conn)
	defer p.close()
	if p.share = s.sessionQuota.Take(conn.RemoteAddr().String(), 1, p.replace); p.share == nil {
		p.enqueue(fmt.Sprintf("The console has the maximum of %d sessions: try again later, or use another node.\n", s.options.MaxSessions))
		return
	}
	defer p.share.Release()
	defer p.guest.Leave()
	s.mu.Lock()
	s.sessions[p] = true
	s.mu.Unlock()
	defer s.remove(p)
	s.options.Logger.Debug("console session", "address", conn.RemoteAddr(), "session", p.guest.Key().Short())
	p.run()
}

func (s *Server) remove(p *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.sessions, p)
}

// Backend is the console's interface to the node. All methods must be safe for concurrent use.
type Backend interface {
	// Params returns the parameters of the network.
	Params() genesis.Params

	// Enter adds an entry record with a guest's reading to the pool. The backend keeps the
	// session's key until Leave, to sign the guest's reading when the guest wins. The first call
	// adds the guest to the draw unless it fails; later calls must have the same balance and
	// replace a pending reading. Errors are shown to the guest. The error has the kind
	// errdefs.ResourceExhausted if Params.MaxGuests is reached, and only then.
	Enter(ctx context.Context, session types.PrivateKey, balance, bpm uint64) error
	// Leave removes a guest from the draw, with a leave record if an entry is pending or committed,
	// and deletes the key. The backend retries failures. Leave is idempotent and may be called for
	// a session that never entered.
	Leave(session types.PublicKey)
	// RepeatReading makes the backend enter a guest's reading again after each of its wins.
	RepeatReading(session types.PublicKey)
	// Validators returns the validators of a height, each with the number of its guests; 0 means Head+1.
	Validators(ctx context.Context, height uint64) (message.Validators, error)

	Chain
}

// Chain reads the committed blocks.
type Chain interface {
	// Head returns the height of the newest committed block, 0 for genesis.
	Head() uint64
	// EarliestHeight returns the height of the oldest available block: 1 if no block was pruned.
	EarliestHeight() uint64
	// Block returns the committed block of a height from EarliestHeight to Head, and its
	// certificate.
	Block(ctx context.Context, height uint64) (*types.Block, *types.Certificate, error)
	// WaitBlock waits until Head is at least height. It returns the context's error if that ends
	// first.
	WaitBlock(ctx context.Context, height uint64) error
	// Name returns the name of a current or former validator, or the empty string.
	Name(validator types.PublicKey) string
}

// Options configures a Server. The zero value is ready to use.
type Options struct {
	Logger *slog.Logger // nil: no log
	Guests *Guests      // shared with the web page; nil: the console creates its own

	// MaxSessions limits concurrent sessions. Default: 500, which use about 20 MB. A further one
	// replaces a session of the address that has the most.
	MaxSessions int
	// ReplaceAfter is the idle time after which a session may be replaced by another one from the
	// same address. Default: 1 min.
	ReplaceAfter time.Duration
	// IdleTimeout closes a guest's session without input. Default: 30 min.
	IdleTimeout time.Duration
	// ChainInterval is how often the chain is printed. Default: 30 s.
	ChainInterval time.Duration
	// WriteTimeout limits a write to a client that does not read. Default: 10 s.
	WriteTimeout time.Duration
}

const (
	defaultReplaceAfter = time.Minute
	// maxLineBytes limits an input line.
	maxLineBytes = 1024
	// maxPrintedBlocks is how many of the newest blocks are printed.
	maxPrintedBlocks = 100
	// maxQueuedMessages limits the output queue. A session whose queue is full is closed.
	maxQueuedMessages = 1024
	// maxReadingsPerSecond limits the input rate of a session, since each reading is signed and
	// sent to all nodes.
	maxReadingsPerSecond = 50
	// maxInputRetries is how often a prompt is repeated after invalid input.
	maxInputRetries = 3
	// guestSlotTimeout limits how long a new guest waits for an evicted one to leave, which takes
	// one or two blocks.
	guestSlotTimeout = 30 * time.Second
	// maxPendingRejections limits the connections beyond MaxSessions that receive an error message
	// concurrently. Further ones wait to be accepted.
	maxPendingRejections = 64
	// closeTimeout is how long input is discarded after the last message. Closing with unread input
	// would reset the connection and could lose the message.
	closeTimeout = time.Second
)

func (o Options) withDefaults() Options {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	o.MaxSessions = cmp.Or(o.MaxSessions, 500)
	o.ReplaceAfter = cmp.Or(o.ReplaceAfter, defaultReplaceAfter)
	o.IdleTimeout = cmp.Or(o.IdleTimeout, 30*time.Minute)
	o.ChainInterval = cmp.Or(o.ChainInterval, 30*time.Second)
	o.WriteTimeout = cmp.Or(o.WriteTimeout, 10*time.Second)
	return o
}
