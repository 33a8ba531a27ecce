package pruning

import (
	"sync"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// marks contains the lists of participants and the validator sets that are in use. It has only the start of each hash,
// which saves memory. A collision retains an unused entry.
type marks map[[8]byte]struct{}

func (m marks) add(hash []byte) { m[[8]byte(hash)] = struct{}{} }

func (m marks) has(hash []byte) bool {
	_, ok := m[[8]byte(hash)]
	return ok
}

// hashOf returns the hash in the key of participants or of a validator set, and nil for other keys.
func hashOf(key []byte) []byte {
	if len(key) != 1+len(types.Hash{}) || key[0] != blockmeta.KeyParticipants && key[0] != blockmeta.KeyValidatorSet {
		return nil
	}
	return key[1:]
}

// barrierStore is the write barrier of the collector: an entry that is written during a collection survives it.
type barrierStore struct {
	store.Store

	mu      sync.Mutex // held during writes
	written marks      // since the start of the collection; nil without one
}

func (s *barrierStore) Commit(heights ...store.Commit) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, c := range heights {
		s.mark(c.Meta)
	}
	return s.Store.Commit(heights...)
}

func (s *barrierStore) PutMeta(changes ...store.Change) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.mark(changes)
	return s.Store.PutMeta(changes...)
}

func (s *barrierStore) mark(changes []store.Change) {
	for _, c := range changes {
		if hash := hashOf(c.Key); hash != nil && s.written != nil {
			s.written.add(hash)
		}
	}
}
