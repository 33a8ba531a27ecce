package query

import (
	"errors"
	"log/slog"
	"math"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/chaintest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/chain/fairness"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
)

// racingStore calls a writer before one of the reads.
type racingStore struct {
	store.Store
	countdown int
	write     func()
}

func (s *racingStore) beforeRead() store.Store {
	if s.countdown--; s.countdown == 0 {
		s.write()
	}
	return s.Store
}

func (s *racingStore) EarliestHeight() uint64                 { return s.beforeRead().EarliestHeight() }
func (s *racingStore) Meta(key []byte) ([]byte, bool, error)  { return s.beforeRead().Meta(key) }
func (s *racingStore) Block(h uint64) ([]byte, []byte, error) { return s.beforeRead().Block(h) }

func errorOf[T any](_ T, err error) error { return err }

// Blocks can be deleted between any two reads. A reader then succeeds, or reports that they are pruned.
func TestReadsDuringDeletion(t *testing.T) {
	blocks := testchain.TransferChain(5, 1)
	snapshot := store.InstalledSnapshot{
		Height: 5, DropPrefixes: [][]byte{{blockmeta.KeyBlockMeta}, {blockmeta.KeyParticipants}}, // as after a garbage collection
		Meta: []store.Change{{Key: []byte{blockmeta.KeyInstalledHeader}, Value: blocks.Blocks[4].Header.Encode()}},
	}
	writers := map[string]func(store.Store) error{
		"pruning":    func(s store.Store) error { return errorOf(chain.NewHistory(s).Prune(1)) },
		"state sync": func(s store.Store) error { return s.InstallSnapshot(snapshot) },
	}
	readers := map[string]func(*Reader) error{
		"header":        func(r *Reader) error { return errorOf(r.config.Chain.Header(2)) },
		"pruned header": func(r *Reader) error { return errorOf(r.config.Chain.Header(1)) },
		"draw":          func(r *Reader) error { return errorOf(r.Draw(t.Context(), 2, 1)) },
		"winners":       func(r *Reader) error { return errorOf(r.Winners(t.Context(), 0, math.MaxInt)) },
		"validators":    func(r *Reader) error { return errorOf(r.ValidatorSet(t.Context(), 2)) },
		"stakes":        func(r *Reader) error { return errorOf(r.StakeSample(2)) },
		"audit":         auditError,
	}

	for writer, write := range writers {
		for reader, read := range readers {
			for position, hasRaced := 1, true; hasRaced; position++ {
				db := &racingStore{Store: store.NewMemory().Store}
				c, err := chain.Open(blocks.Genesis, db)
				if err != nil {
					t.Fatal(err)
				}
				chaintest.Commit(t, c, blocks.Blocks[:4]...)
				_, writeErr := c.Prune(1)

				db.countdown = position
				db.write = func() { writeErr = errors.Join(writeErr, write(db.Store)) }
				err = read(NewReader(Config{Genesis: blocks.Genesis, Chain: c}))
				hasRaced = db.countdown <= 0

				if isExplained := err == nil || errdefs.KindOf(err) == errdefs.Pruned; !isExplained || writeErr != nil {
					t.Errorf("%s with %s before read %d: %v", reader, writer, position, errors.Join(err, writeErr))
				}
			}
		}
	}
}

func auditError(r *Reader) error {
	var log strings.Builder
	for a := fairness.NewAuditor(r.config.Chain, slog.New(slog.NewTextHandler(&log, nil))); a.AuditNext(); {
	}

	if log.Len() > 0 {
		return errors.New(log.String())
	}
	return nil
}
