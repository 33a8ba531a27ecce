package faults_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

// An independent decoder of the double-sign state on disk, which packages store and rejoin describe.
const (
	signDir            = "signed"
	signHeaderSize     = 32 + 8 + 1 + 4
	signSequenceOffset = 32
	signLengthOffset   = signHeaderSize - 4
)

// signValues are the names of the values by number.
var signValues = []string{"proposal", "votes", "lock"}

// readValue returns the newest valid content of the two files of a value, or nil.
func readValue(t *testing.T, p *processes.Process, network types.Hash, number int) []byte {
	t.Helper()
	var newest []byte
	for _, end := range []string{".0", ".1"} {
		file, err := os.ReadFile(filepath.Join(p.DataDir(), signDir, signValues[number]+end))
		if err != nil && !os.IsNotExist(err) {
			t.Fatal(err)
		}
		if len(file) < signHeaderSize || int(binary.BigEndian.Uint32(file[signLengthOffset:])) > len(file)-signHeaderSize {
			continue // incomplete write
		}
		file = file[:signHeaderSize+int(binary.BigEndian.Uint32(file[signLengthOffset:]))]
		self := keyOf(t, p)
		sum := sha256.New()
		for _, part := range [][]byte{[]byte("posnet/sign-state/v1"), network[:], self[:], {byte(number)}, file[32:]} {
			sum.Write(part)
		}
		if !bytes.Equal(sum.Sum(nil), file[:32]) {
			continue // incomplete write
		}
		if newest == nil || bytes.Compare(file[signSequenceOffset:signSequenceOffset+8], newest[signSequenceOffset:signSequenceOffset+8]) > 0 {
			newest = file
		}
	}
	if newest == nil {
		return nil
	}
	return newest[signHeaderSize:]
}

// readSigned returns the newest messages in the double-sign state of a stopped node.
func readSigned(t *testing.T, p *processes.Process, network types.Hash) map[signSlot]types.Hash {
	t.Helper()
	signed := map[signSlot]types.Hash{}
	if raw := readValue(t, p, network, 0); len(raw) > 0 {
		signed[signSlot{height: binary.BigEndian.Uint64(raw), round: binary.BigEndian.Uint32(raw[8:]), kind: "proposal"}] = types.SumHash(raw)
	}
	vote := func(raw []byte) (rest []byte) {
		size := binary.BigEndian.Uint32(raw)
		v := raw[4:][:size]
		if size > 0 {
			signed[signSlot{height: binary.BigEndian.Uint64(v[1:]), round: binary.BigEndian.Uint32(v[9:]), kind: types.VoteKind(v[0]).String()}] = types.SumHash(v)
		}
		return raw[4+size:]
	}
	if raw := readValue(t, p, network, 1); len(raw) > 0 {
		vote(vote(raw))
	}
	if raw := readValue(t, p, network, 2); len(raw) > 0 {
		vote(raw)
	}
	return signed
}

// signHistory contains all messages that were ever in a double-sign state.
type signHistory struct {
	all       map[signSlot]types.Hash
	lostBelow map[types.PublicKey]uint64 // the newest signed height before the state was lost
}

func newSignHistory() *signHistory {
	return &signHistory{all: map[signSlot]types.Hash{}, lostBelow: map[types.PublicKey]uint64{}}
}

// check checks the double-sign state of a stopped node. It must be consistent with all earlier ones
// and cover all messages that the observer received.
func (r *signHistory) check(t *testing.T, e *p2pObserver, network types.Hash, p *processes.Process) {
	t.Helper()
	self := keyOf(t, p)
	signed, last := readSigned(t, p, network), signSlot{}
	for at, digest := range signed {
		if last.before(at) {
			last = at
		}
		at.validator = self
		if before, again := r.all[at]; again && before != digest {
			t.Errorf("the double-sign state of %s has another %s than before", p.Name, at)
		}
		r.all[at] = digest
	}
	if len(signed) == 0 {
		return
	}
	for at, digest := range e.messagesOf(self, r.lostBelow[self]+1) {
		at.validator = types.PublicKey{}
		if stored, exists := signed[at]; last.before(at) || exists && stored != digest {
			t.Errorf("%s sent its %s, but its double-sign state ends with its %s", p.Name, at, last)
		}
	}
}

// noteStateLoss records that a stopped node is about to lose its double-sign state.
func (r *signHistory) noteStateLoss(t *testing.T, e *p2pObserver, p *processes.Process) {
	t.Helper()
	self := keyOf(t, p)
	for at := range e.messagesOf(self, 0) {
		r.lostBelow[self] = max(r.lostBelow[self], at.height)
	}
}

// before reports whether a validator signs p before q.
func (p signSlot) before(q signSlot) bool {
	if p.height != q.height {
		return p.height < q.height
	}
	if p.round != q.round {
		return p.round < q.round
	}
	steps := map[string]int{"proposal": 1, "prevote": 2, "precommit": 3}
	return steps[p.kind] < steps[q.kind]
}

func keyOf(t *testing.T, p *processes.Process) types.PublicKey {
	t.Helper()
	keys, err := config.LoadKeys(p.Keys)
	if err != nil {
		t.Fatal(err)
	}
	return keys.Sign.Public()
}
