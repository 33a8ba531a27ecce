package source

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
	"github.com/posnet/posnet/node/validation/replay"
)

// Files of a local network: DIR/NETWORK/genesis.json and DIR/NETWORK/VALIDATOR/data.
const (
	genesisFile = "genesis.json"
	dataSubdir  = "data"
)

// FindDataDirs returns the data directories of a path, which is one itself, or the directory of a
// validator or of a network.
func FindDataDirs(path string) ([]string, error) {
	for _, dir := range []string{path, filepath.Join(path, dataSubdir)} {
		if isDataDir(dir) {
			return []string{dir}, nil
		}
	}
	var found []string
	if _, err := os.Stat(filepath.Join(path, genesisFile)); err == nil {
		all, err := fs.Glob(os.DirFS(path), "*/"+dataSubdir)
		if err != nil {
			return nil, fmt.Errorf("cannot read the directory %s: %w", path, err)
		}
		for _, name := range all {
			if dir := filepath.Join(path, name); isDataDir(dir) {
				found = append(found, dir)
			}
		}
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("%s contains no chain: it must be the data directory of a node, such as .posnet/quickstart/alice/data, or the directory of a network, such as .posnet/quickstart", path)
	}
	return found, nil
}

func isDataDir(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, store.IdentityFile))
	return err == nil
}

// DataDir is the data directory of a stopped node.
type DataDir struct {
	dir      string
	store    *store.ReadOnlyData
	earliest uint64
}

// OpenDataDir opens a data directory read-only. It fails if a node is running on it.
func OpenDataDir(dir string) (*DataDir, error) {
	s, err := store.OpenReadOnly(dir, nil)
	if err != nil {
		return nil, err
	}

	// The blocks up to this height may lack their validator sets. After an error, the verification names the fault.
	unproven, _ := chain.NewHistory(s).LastUnprovenHeight()
	return &DataDir{dir: dir, store: s, earliest: max(s.EarliestHeight(), unproven+1)}, nil
}

// Label implements Source.
func (f *DataDir) Label() string { return f.dir }

// Network implements Source.
func (f *DataDir) Network() types.Hash { return f.store.Identity.Network }

// Genesis implements Source. The genesis file is in the directory of the network.
func (f *DataDir) Genesis(context.Context) (*genesis.Genesis, string, error) {
	path := filepath.Join(f.dir, "..", "..", genesisFile)
	g, err := genesis.Load(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, "", fmt.Errorf("%s has no genesis file (%s does not exist): set --genesis to the genesis file of the network", f.dir, path)
	}
	if err != nil {
		return nil, path, err
	}

	return g.ForNetwork(f.Network()), path, nil
}

// Head implements Source.
func (f *DataDir) Head() uint64 { return f.store.Head() }

// EarliestHeight implements Source.
func (f *DataDir) EarliestHeight() uint64 { return f.earliest }

// Read implements Source.
func (f *DataDir) Read(ctx context.Context, yield func(*replay.Block) error) error {
	next, err := f.EarliestHeight(), error(nil)
	readErr := f.store.Blocks(next, func(height uint64, rawBlock, rawCertificate []byte) bool {
		if height != next {
			err = &validation.ValidationError{Height: next, Field: "block", Reason: fmt.Sprintf("it is missing: the next available block is %d", height)}
			return false
		}
		next++
		var b *replay.Block
		if b, err = decodeStoredBlock(height, rawBlock, rawCertificate); err == nil {
			err = yield(b)
		}
		return err == nil && ctx.Err() == nil
	})
	switch {
	case err != nil:
		return err
	case readErr != nil:
		return &validation.ValidationError{Height: next, Field: "block", Reason: readErr.Error()}
	}
	return ctx.Err()
}

func decodeStoredBlock(height uint64, rawBlock, rawCertificate []byte) (*replay.Block, error) {
	block, err := types.DecodeBlock(rawBlock)
	if err != nil {
		return nil, &validation.ValidationError{Height: height, Field: "block", Reason: err.Error()}
	}
	certificate, err := types.DecodeCertificate(rawCertificate)
	if err != nil {
		return nil, &validation.ValidationError{Height: height, Field: "certificate", Reason: err.Error()}
	}
	return &replay.Block{Block: block, Certificate: certificate}, nil
}

// FirstSeedHeight implements Backfilled.
func (f *DataDir) FirstSeedHeight() (uint64, error) {
	return chain.NewHistory(f.store).FirstSeedHeight()
}

// Seed implements Source.
func (f *DataDir) Seed(_ context.Context, height uint64) (lottery.Seed, error) {
	seed, err := chain.NewHistory(f.store).Seed(height)
	if err != nil {
		return lottery.Seed{}, fmt.Errorf("cannot read the seed of height %d in %s: %w", height, f.dir, err)
	}
	return seed, nil
}

// ValidatorSetChanges implements Source.
func (f *DataDir) ValidatorSetChanges(_ context.Context, from uint64) ([]blockmeta.ValidatorSetChange, error) {
	changes, err := blockmeta.LoadValidatorSetChanges(f.store, from, 256)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.dir, err)
	}
	return changes, nil
}

// CheckState implements Source. Nodes store the state before the newest block.
func (f *DataDir) CheckState(newest *types.Header, after *ledger.State) error {
	height, found, err := ledger.StoredDigest(f.store.State)
	if err != nil {
		return &validation.ValidationError{Height: f.Head(), Field: "stored state", Reason: err.Error()}
	}
	var want types.Hash
	switch {
	case newest != nil && height+1 == newest.Height:
		want = newest.State
	case height != f.Head():
		return &validation.ValidationError{Height: f.Head(), Field: "stored state", Reason: fmt.Sprintf("it is the state of height %d, expected height %d", height, max(1, f.Head())-1)}
	case after == nil:
		return nil
	default:
		want = after.Digest()
	}
	if found != want {
		return &validation.ValidationError{Height: height, Field: "stored state", Reason: "it differs from the state of the chain", Expected: want.String(), Found: found.String()}
	}
	return nil
}

// Close implements Source.
func (f *DataDir) Close() error { return f.store.Close() }
