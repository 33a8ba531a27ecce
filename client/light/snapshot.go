package light

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
	"github.com/posnet/posnet/node/validation/stateproof"
)

// SnapshotOptions are options of FetchSnapshot.
type SnapshotOptions struct {
	// Network is the expected network id. If it is zero, the network is that of the node: the
	// caller must check the id in the snapshot.
	Network types.Hash
	// MaxBytes limits the size of the state. The receiver needs about four times as much memory.
	MaxBytes int64
	// Limits apply to all other responses.
	Limits client.Limits
}

// FetchSnapshot requests the accounts of a network from a node and verifies them. The node need not
// be trusted. It also returns the genesis of the network. The error wraps
// stateproof.ErrTooLarge if the state is larger than the limit.
func FetchSnapshot(ctx context.Context, url string, o SnapshotOptions) (*genesis.Snapshot, *genesis.Genesis, error) {
	v, err := FetchVerifiedSnapshot(ctx, url, o)
	if v == nil {
		return nil, nil, err
	}
	return v.Snapshot, v.Genesis, err
}

// VerifiedSnapshot is the result of FetchVerifiedSnapshot.
type VerifiedSnapshot struct {
	Snapshot    *genesis.Snapshot
	Genesis     *genesis.Genesis
	SkippedSets bool // see validation.ValidatorTracker.HasSkipped
}

// FetchVerifiedSnapshot is FetchSnapshot, and also reports how the snapshot was verified.
func FetchVerifiedSnapshot(ctx context.Context, url string, o SnapshotOptions) (*VerifiedSnapshot, error) {
	c, err := client.Dial(ctx, url, client.Options{Limits: o.Limits})
	if err != nil {
		return nil, err
	}
	defer c.Close()
	start, err := c.Genesis(ctx)
	if err != nil {
		return nil, err
	}
	root, err := parseRoot(start.Genesis)
	if err != nil {
		return nil, fmt.Errorf("invalid genesis from the node: %w", err)
	}
	g, tracker := root.genesis, root.newTracker()
	if id := root.network; !o.Network.IsZero() && id != o.Network {
		return nil, fmt.Errorf("the node belongs to network %s (%s), expected %s", id, g.Name, o.Network)
	}
	proof, err := fetchProof(ctx, url, o.MaxBytes)
	if err != nil {
		if status, statusErr := c.Status(ctx); statusErr == nil && status.Height == 0 {
			state, err := ledger.New(g) // there is no block yet
			if err != nil {
				return nil, err
			}
			s, err := newSnapshot(g, state, validation.GenesisHead(g))
			return &VerifiedSnapshot{Snapshot: s, Genesis: g}, err
		}
		return nil, err
	}
	if err := followValidators(ctx, c, tracker, proof.Height(), func(*message.ValidatorSetChange) {}); err != nil {
		return nil, err
	}
	s, err := verifySnapshot(g, tracker, proof)
	return &VerifiedSnapshot{Snapshot: s, Genesis: g, SkippedSets: tracker.HasSkipped()}, err
}

func fetchProof(ctx context.Context, url string, limit int64) (*stateproof.Proof, error) {
	body, err := client.State(ctx, url)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	return stateproof.Read(body, limit)
}

func verifySnapshot(g *genesis.Genesis, tracker *validation.ValidatorTracker, proof *stateproof.Proof) (*genesis.Snapshot, error) {
	state, head, err := proof.Verify(g, tracker)
	if err != nil {
		return nil, fmt.Errorf("invalid state from the node: %w", err)
	}
	return newSnapshot(g, state, head)
}

func newSnapshot(g *genesis.Genesis, state *ledger.State, head validation.Head) (*genesis.Snapshot, error) {
	s := &genesis.Snapshot{
		Origin:   genesis.Origin{Name: g.Name, Network: g.Network(), Height: head.Height, Hash: head.Hash, Time: head.Time.RoundUp()},
		Accounts: state.AccountsWithStake(),
	}
	return s, s.CheckSize()
}
