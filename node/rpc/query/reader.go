// Package query executes the queries of clients about the chain, the pool and the network. It is the
// read model of the client API and of the line console.
//
// Errors have the kinds of package errdefs: NotFound, Pruned, and Unavailable while the node stops.
package query

import (
	"context"
	"io"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/fairness"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation/stateproof"
)

// Config is the configuration of a Reader. All fields are required.
type Config struct {
	Validator types.PublicKey // this node's
	Version   string
	Genesis   *genesis.Genesis
	Node      *config.Config
	Chain     *chain.Chain
	Evidence  *chain.EvidencePool
	Pool      *pool.Pool
	Auditor   *fairness.Auditor
	Tracker   *peers.Tracker
	// Mesh returns the configured and the connected peers.
	Mesh func() []p2p.PeerInfo
	// Consensus returns the state of consensus at the current height.
	Consensus func() *consensus.Status
	// IsVoting reports whether the validator votes. It does not after it has lost its disk.
	IsVoting func() bool
	// CheckReady returns an error if the node is not ready to serve clients.
	CheckReady func() error
	// Err returns the error that stopped the node, or nil. The state in memory may then differ
	// from that on disk.
	Err func() error
	// Stopped is closed when the node stops.
	Stopped <-chan struct{}
	// Voters returns the fields Absent and Unheard of the status; nil: they are empty.
	Voters func() (absent []message.Absence, unheard []string)
	// Now returns the time of the node's clock; nil: the status has no time.
	Now    func() time.Time
	Offset *clockfile.Offset // of the chain's time; may be nil
	// FirstProvenHeight returns the oldest block whose validators are known; nil: that is the earliest one.
	FirstProvenHeight func() uint64
}

// Reader executes queries. It is safe for concurrent use. All responses include a block as
// soon as it is on disk.
type Reader struct {
	config  Config
	network types.Hash // computing it encodes the whole genesis
}

// NewReader returns a reader.
func NewReader(c Config) *Reader {
	if c.FirstProvenHeight == nil {
		c.FirstProvenHeight = c.Chain.EarliestHeight
	}

	return &Reader{config: c, network: c.Chain.State().Network()}
}

// view opens a view of the chain, unless the node has failed.
func (r *Reader) view() (chain.View, error) {
	view := r.config.Chain.View()
	if r.config.Err() != nil {
		view.Close()
		return chain.View{}, errdefs.ErrStopping
	}
	return view, nil
}

// head returns the newest block on disk.
func (r *Reader) head() *chain.Head {
	view := r.config.Chain.View()
	defer view.Close()
	return view.Head()
}

// Head returns the height of the newest block, 0 for genesis.
func (r *Reader) Head() uint64 {
	height, _ := r.config.Chain.Height()
	return height
}

// EarliestHeight returns the height of the oldest block that the node has not pruned.
func (r *Reader) EarliestHeight() uint64 { return r.config.Chain.EarliestHeight() }

// Block returns a block and its certificate.
func (r *Reader) Block(_ context.Context, height uint64) (*types.Block, *types.Certificate, error) {
	return r.config.Chain.Block(height)
}

// BlockOutline returns a block without its records, and its certificate.
func (r *Reader) BlockOutline(height uint64) (types.BlockOutline, *types.Certificate, error) {
	return r.config.Chain.BlockOutline(height)
}

// MerkleProof returns the audit path of a record in a block.
func (r *Reader) MerkleProof(height uint64, index int) ([]types.Hash, error) {
	return r.config.Chain.MerkleProof(height, index)
}

// WaitBlock waits for the block of a height. The error is that of the context or of a node that stops.
func (r *Reader) WaitBlock(ctx context.Context, height uint64) error {
	return r.WaitBlockOrOlder(ctx, height, 1)
}

// WaitBlockOrOlder is like WaitBlock, but also returns once the node has a block below the height earliest.
func (r *Reader) WaitBlockOrOlder(ctx context.Context, height, earliest uint64) error {
	for {
		head, next := r.config.Chain.Height()
		if head >= height || r.EarliestHeight() < earliest {
			return nil
		}
		select {
		case <-next:
		case <-ctx.Done():
			return ctx.Err()
		case <-r.config.Stopped:
			return errdefs.ErrStopping
		}
	}
}

// Name returns the name of a current or former validator, or "".
func (r *Reader) Name(validator types.PublicKey) string {
	view := r.config.Chain.View()
	name := view.Name(validator)
	view.Close()

	if name == "" {
		name, _, _ = r.config.Chain.StoredName(validator) // an error of the store stops the node
	}
	return name
}

// WriteState writes the newest state with its proof.
func (r *Reader) WriteState(w io.Writer) error {
	if err := r.config.Err(); err != nil {
		return err
	}
	view, err := r.config.Chain.StateSnapshot()
	if err != nil {
		return err
	}
	defer view.Close()
	return stateproof.Write(w, view, r.config.Chain)
}
