package statesync

import (
	"bytes"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

const (
	// DefaultInterval is the number of heights between snapshots. All nodes take them at the
	// same heights, so that a client can continue a download with another peer. Clients
	// fetch the blocks above the snapshot.
	DefaultInterval = 1000
	// minSnapshotAge is the minimum time between snapshots. The server deletes a snapshot
	// when it has taken two newer ones: this is the time that a client has for its download.
	minSnapshotAge = time.Minute
	// maxSnapshots includes the previous snapshot, which clients may still be downloading.
	maxSnapshots = 2
	// windowBytes is about how much of a snapshot the server holds for a peer. The store and
	// the chunks have different orders: to fill a window, the server reads the whole state.
	windowBytes = 8 << 20
	// maxDownloads limits the memory, and the time that a peer waits for a response. On a
	// busy host, reading a state of a million accounts takes 0.7 s, and the server pauses as
	// long. If all peers need it at once, three million accounts fit into responseTimeout.
	// Further peers get no offer and try another node.
	maxDownloads = 4
	// downloadTimeout is how long a peer may send no request before another takes its place.
	downloadTimeout = responseTimeout
	// maxRequests limits the queue, which has at most one request of each peer.
	maxRequests = types.MaxValidators
	// maxSetChangesRead is enough for one response: changes of 100 validators have 28 kB.
	maxSetChangesRead = 64
)

// History reads committed blocks and the state on disk.
type History interface {
	EarliestHeight() uint64
	Header(height uint64) (*types.Header, error)
	Block(height uint64) (*types.Block, *types.Certificate, error)
	ValidatorSetChanges(from uint64, limit int) ([]blockmeta.ValidatorSetChange, error)
	StateSnapshot() (store.StateSnapshot, error)
	// Seeds returns the seeds from a height down, at most limit.
	Seeds(newest uint64, limit int) ([]lottery.Seed, error)
}

// ServerConfig is the configuration of a Server. All fields are required.
type ServerConfig struct {
	History  History
	Links    p2p.Sender
	Clock    clock.Clock
	Logger   *slog.Logger
	Interval uint64 // see DefaultInterval
	Wake     func() // called when there is work
}

// Server takes snapshots of the state and sends them to peers. A snapshot is a view of the
// store and costs little until a peer requests it.
//
// TakeSnapshot is for the goroutine that owns the chain, Work and Close for the one that serves
// requests. All other methods are safe for concurrent use.
type Server struct {
	ServerConfig
	lastTaken time.Time

	downloads  map[types.PublicKey]*peerDownload // of Work alone
	windowSize int                               // in bytes

	mu        sync.Mutex
	snapshots []*snapshot // the oldest first; Work deletes them
	requests  []request
}

// snapshot is the state after the block of a height.
type snapshot struct {
	height uint64
	view   store.StateSnapshot
	index  *ledger.ChunkIndex // nil until a peer requests the snapshot
}

// peerDownload is the state of a peer that downloads a snapshot.
type peerDownload struct {
	lastActive time.Time // time of its last request or response
	window     *window   // nil until the first request for a chunk
}

// window is a range of encoded chunks.
type window struct {
	snapshot *snapshot
	first    int
	chunks   [][]byte
}

type request struct {
	peer  types.PublicKey
	piece Piece
}

// NewServer returns a server without snapshots.
func NewServer(c ServerConfig) *Server {
	return &Server{ServerConfig: c, downloads: map[types.PublicKey]*peerDownload{}, windowSize: windowBytes}
}

// Oldest returns the height of the oldest snapshot, 0 if there is none.
func (s *Server) Oldest() uint64 {
	if list := s.list(); len(list) > 0 {
		return list[0].height
	}
	return 0
}

// Newest returns the height of the newest snapshot, 0 if there is none.
func (s *Server) Newest() uint64 {
	if list := s.list(); len(list) > 0 {
		return list[len(list)-1].height
	}
	return 0
}

// list returns the snapshots, the oldest first. The slice does not change.
func (s *Server) list() []*snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.snapshots
}

// IsDue reports whether a snapshot should be taken at a height.
func (s *Server) IsDue(height uint64) bool { return height > 0 && height%s.Interval == 0 }

// TakeSnapshot takes a snapshot of the state on disk if one is due. That state has the given
// height, 0 if it cannot be served. A snapshot is always due if there is none that peers can use: the
// other nodes may have none either, and no block may be committed before a peer gets one.
func (s *Server) TakeSnapshot(height uint64) error {
	now, newest := s.Clock.Now(), s.Newest()
	usable := newest > 0 && newest+1 >= s.History.EarliestHeight() // otherwise Work deletes it
	if height == 0 || usable && (!s.IsDue(height) || now.Sub(s.lastTaken) < minSnapshotAge) {
		return nil
	}
	view, err := s.History.StateSnapshot()
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.snapshots) == 2*maxSnapshots {
		return view.Close() // Work is busy and has not deleted the old ones
	}
	s.lastTaken = now
	s.snapshots = append(slices.Clip(s.snapshots), &snapshot{height: height, view: view})
	s.Wake()
	return nil
}

// HandleRequest queues the request of a peer, unless one of that peer is queued already.
func (s *Server) HandleRequest(from types.PublicKey, payload []byte) error {
	p, content, err := DecodePiece(payload)
	if err == nil && len(content) > 0 {
		err = fmt.Errorf("a state sync request has %d extra bytes", len(content))
	}
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.requests) < maxRequests && !slices.ContainsFunc(s.requests, func(r request) bool { return r.peer == from }) {
		s.requests = append(s.requests, request{from, p})
		s.Wake()
	}
	return nil
}

// Work deletes a snapshot or responds to a request. It reports whether there was anything to do. After a
// state sync of this node, it deletes all older snapshots, because the blocks that prove them are gone.
func (s *Server) Work() bool {
	s.mu.Lock()
	switch list := s.snapshots; {
	case len(list) > maxSnapshots || len(list) > 0 && list[0].height+1 < s.History.EarliestHeight():
		s.snapshots = list[1:]
		s.mu.Unlock()
		s.release(list[0])
	case len(s.requests) > 0:
		r := s.requests[0]
		s.requests = slices.Delete(s.requests, 0, 1)
		s.mu.Unlock()
		s.respond(r)
	default:
		s.mu.Unlock()
		return false
	}
	return true
}

// Close releases all snapshots. Call it after all other methods have returned.
func (s *Server) Close() {
	for _, x := range s.snapshots {
		s.release(x)
	}
}

// release closes a snapshot and frees its chunks.
func (s *Server) release(x *snapshot) {
	for _, d := range s.downloads {
		if d.window != nil && d.window.snapshot == x {
			d.window = nil
		}
	}
	if err := x.view.Close(); err != nil {
		s.Logger.Warn("cannot close a snapshot", "height", x.height, "error", err)
	}
}

// respond sends a piece to a peer, without content if the server does not have it.
func (s *Server) respond(r request) {
	content, err := s.content(r)
	if err != nil {
		s.Logger.Warn("cannot serve a state sync request", "peer", r.peer.Short(), "piece", r.piece, "error", err)
		content = nil
	}
	s.Links.Send(r.peer, p2p.KindSnapshotResponse, r.piece.Encode(content))
	if d := s.downloads[r.peer]; d != nil {
		d.lastActive = s.Clock.Now()
	}
}

func (s *Server) content(r request) ([]byte, error) {
	switch r.piece.Kind {
	case KindOffer:
		return s.offer(r.peer)
	case KindSetChanges:
		return s.setChanges(r.piece.Height, r.piece.Index)
	case KindChunk:
		return s.chunk(r)
	case KindSeeds:
		return s.seeds(r.piece.Height, r.piece.Index)
	}
	return nil, nil
}

// offer returns the offer of the newest snapshot, unless the server is busy with other peers.
func (s *Server) offer(peer types.PublicKey) ([]byte, error) {
	list := s.list()
	if len(list) == 0 || s.admit(peer) == nil {
		return nil, nil
	}
	x := list[len(list)-1]
	header, err := s.History.Header(x.height)
	if err != nil {
		return nil, err
	}
	next, certificate, err := s.History.Block(x.height + 1)
	if err != nil {
		return nil, err
	}
	if x.index == nil {
		if x.index, err = ledger.NewChunkIndex(x.view.State); err != nil {
			return nil, err
		}
	}
	s.Logger.Info("snapshot offered", "peer", peer.Short(), "height", x.height, "bytes", x.index.TotalBytes, "chunks", x.index.Chunks())
	return encodeOffer(header, &next.Header, certificate.Encode(), x.index.Manifest), nil
}

func (s *Server) setChanges(from, to uint64) ([]byte, error) {
	changes, err := s.History.ValidatorSetChanges(from, maxSetChangesRead)
	if err != nil {
		return nil, err
	}
	changes = slices.DeleteFunc(changes, func(c blockmeta.ValidatorSetChange) bool { return c.Header.Height > to })
	return EncodeSetChanges(changes), nil
}

func (s *Server) seeds(oldest, newest uint64) ([]byte, error) {
	if oldest > newest {
		return nil, nil
	}

	seeds, err := s.History.Seeds(newest, int(min(newest-oldest, MaxSeeds-1))+1)
	if len(seeds) == 0 {
		return nil, err
	}
	return EncodeSeeds(seeds), nil
}

// admit returns the download of a peer, nil if the server is busy with others.
func (s *Server) admit(peer types.PublicKey) *peerDownload {
	now := s.Clock.Now()
	d := s.downloads[peer]
	if d == nil {
		maps.DeleteFunc(s.downloads, func(_ types.PublicKey, d *peerDownload) bool { return now.Sub(d.lastActive) >= downloadTimeout })
		if len(s.downloads) >= maxDownloads {
			return nil
		}
		d = &peerDownload{}
		s.downloads[peer] = d
	}
	d.lastActive = now
	return d
}

// chunk returns a chunk, unless the server is busy with other peers. The last chunk ends the download.
func (s *Server) chunk(r request) ([]byte, error) {
	list := s.list()
	i := slices.IndexFunc(list, func(x *snapshot) bool { return x.height == r.piece.Height })
	if i < 0 || list[i].index == nil || r.piece.Index >= uint64(list[i].index.Chunks()) {
		return nil, nil
	}
	d := s.admit(r.peer)
	if d == nil {
		return nil, nil
	}
	x, index := list[i], int(r.piece.Index)
	if err := s.fillWindow(d, x, index); err != nil {
		return nil, err
	}
	if index == x.index.Chunks()-1 {
		delete(s.downloads, r.peer)
	}
	return d.window.chunks[index-d.window.first], nil
}

// fillWindow gives a peer the window with a chunk. All windows of a snapshot begin at multiples of the
// same size, so that peers at about the same chunk share one.
func (s *Server) fillWindow(d *peerDownload, x *snapshot, index int) (err error) {
	size := max(1, s.windowSize/max(1, x.index.TotalBytes/x.index.Chunks()))
	first := index - index%size
	for _, other := range s.downloads {
		if w := other.window; w != nil && w.snapshot == x && w.first == first {
			d.window = w
			return nil
		}
	}
	d.window = nil // frees its memory
	d.window, err = readWindow(x, first, min(x.index.Chunks(), first+size))
	return err
}

// readWindow reads the chunks from first to end, not including end.
func readWindow(x *snapshot, first, end int) (*window, error) {
	entries := make([][]ledger.Change, end-first)
	err := x.view.State(func(key, value []byte) error {
		if i := x.index.ChunkOf(key); i >= first && i < end {
			entries[i-first] = append(entries[i-first], ledger.Change{Key: bytes.Clone(key), Value: bytes.Clone(value)})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	w := &window{snapshot: x, first: first, chunks: make([][]byte, len(entries))}
	for i := range entries {
		w.chunks[i] = encodeChunk(entries[i])
		entries[i] = nil
	}
	return w, nil
}
