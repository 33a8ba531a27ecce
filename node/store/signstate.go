package store

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/bits"
	"path/filepath"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/basics/failpoint"
	"github.com/posnet/posnet/node/types"
)

// fileSignState is the SignState on disk: a directory with two files per value.
//
//	file  checksum 32 | sequence 8 | uncertain 1 | size 4 | data | unused
//
// Integers are big-endian. The checksum is SHA-256 over the network, the
// validator, the value's number and all that follows up to the end of the data.
//
// Invariants:
//   - Save overwrites the file that does not hold the current value. After a torn write, the
//     current value is therefore still readable. The torn value was never acknowledged.
//   - A torn write cannot be distinguished from corruption. If a file is unreadable, the state is
//     uncertain until the next Save, also after restarts.
//   - Open writes and syncs each value again before the first Load. After a crash or a failed
//     sync, the page cache may contain data that is not on disk.
type fileSignState struct {
	id Identity

	mu        sync.Mutex
	dir       string
	pairs     [signValueCount]signPair
	sequence  uint64 // of the newest write, over all values
	uncertain bool
	buf       []byte
	failure   error // of the disk; every later Save fails with it
}

// signPair is the two files of a value.
type signPair struct {
	files   [2]signFile
	current int // index of the file that holds the value
}

type signFile struct {
	vfs.File
	size int // in bytes, unused ones included
}

const (
	signChecksumBytes = 32
	signHeaderBytes   = signChecksumBytes + 8 + 1 + 4

	// minSignFileBytes is the size in bytes of the smallest file. Files grow to powers
	// of two: a write that changes no size is synced a third faster.
	minSignFileBytes = 4 << 10

	// maxSignPaddingBytes limits that growth, so that the locks of large blocks do not take twice their size.
	maxSignPaddingBytes = 256 << 10

	// maxSignFileBytes is the size of a file with the largest value.
	maxSignFileBytes = 16 << 20

	// maxRetainedBuffer is how many bytes of write buffer are kept between two writes:
	// enough for votes and ordinary blocks.
	maxRetainedBuffer = 1 << 20
)

// signRecord is the content of a file.
type signRecord struct {
	sequence  uint64
	uncertain bool
	data      []byte
}

// openFileSignState opens the double-sign state in dir. If create is set, existing
// files are from an incomplete data directory and are discarded.
func openFileSignState(disk vfs.FS, dir string, id Identity, create bool, logger *slog.Logger) (*fileSignState, error) {
	s := &fileSignState{id: id, dir: dir}
	err := disk.MkdirAll(dir, 0o700)
	if err == nil {
		err = s.openAll(disk)
	}
	if err == nil {
		err = errors.Join(atomicfile.SyncDir(disk, dir), atomicfile.SyncDir(disk, filepath.Dir(dir)))
	}
	if err == nil {
		err = s.recover(create, logger)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("storage: cannot open the double-sign state in %s: %w", dir, err), s.closeAll())
	}
	return s, nil
}

func (s *fileSignState) openAll(disk vfs.FS) error {
	for value := range s.pairs {
		for i := range s.pairs[value].files {
			name := fmt.Sprintf("%s.%d", SignValue(value), i)
			file, err := disk.OpenReadWrite(filepath.Join(s.dir, name), vfs.WriteCategoryUnspecified)
			if err != nil {
				return err
			}
			s.pairs[value].files[i].File = file
		}
	}
	return nil
}

// recover finds the current values and writes them again. It overwrites the file of a current value only
// after the other one has it.
func (s *fileSignState) recover(create bool, logger *slog.Logger) error {
	var newest [signValueCount]*signRecord
	complete := true
	for value := range s.pairs {
		for i := range s.pairs[value].files {
			record, err := s.read(SignValue(value), i)
			if err != nil {
				return err
			}
			if create || record == nil {
				complete = false
				continue
			}
			if newest[value] == nil || record.sequence > newest[value].sequence {
				newest[value], s.pairs[value].current = record, i
			}
			if record.sequence >= s.sequence {
				s.sequence, s.uncertain = record.sequence, record.uncertain
			}
		}
	}
	if !complete && !create {
		logger.Warn("double-sign state is corrupt or missing; voting suspended until it is safe", "directory", s.dir)
	}
	s.uncertain = s.uncertain || !complete
	for value, record := range newest {
		if err := s.rewrite(SignValue(value), record); err != nil {
			return err
		}
	}
	return nil
}

// rewrite writes a value to the file that does not hold it, or to both files if there is none.
func (s *fileSignState) rewrite(value SignValue, record *signRecord) error {
	if record != nil {
		return s.write(value, record.data)
	}
	if err := s.write(value, nil); err != nil {
		return err
	}
	return s.write(value, nil)
}

// read returns the content of a file, or nil if it is torn, corrupt or new.
func (s *fileSignState) read(value SignValue, i int) (*signRecord, error) {
	file := &s.pairs[value].files[i]
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	file.size = int(min(info.Size(), maxSignFileBytes))
	raw := make([]byte, file.size)
	if _, err := file.ReadAt(raw, 0); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	return s.decode(value, raw), nil
}

// encode writes a file's content to the buffer.
func (s *fileSignState) encode(value SignValue, data []byte) {
	b := append(s.buf[:0], make([]byte, signChecksumBytes)...)
	b = binary.BigEndian.AppendUint64(b, s.sequence)
	b = append(b, 0)
	if s.uncertain {
		b[len(b)-1] = 1
	}
	b = binary.BigEndian.AppendUint32(b, uint32(len(data)))
	b = append(b, data...)
	sum := s.sum(value, b[signChecksumBytes:])
	copy(b, sum[:])
	s.buf = b
}

// decode returns nil for anything but what encode wrote for this value.
func (s *fileSignState) decode(value SignValue, raw []byte) *signRecord {
	if len(raw) < signHeaderBytes {
		return nil
	}
	size := uint64(binary.BigEndian.Uint32(raw[signHeaderBytes-4:]))
	if size > uint64(len(raw)-signHeaderBytes) {
		return nil
	}
	raw = raw[:signHeaderBytes+int(size)]
	if types.Hash(raw[:signChecksumBytes]) != s.sum(value, raw[signChecksumBytes:]) {
		return nil
	}
	return &signRecord{
		sequence: binary.BigEndian.Uint64(raw[signChecksumBytes:]), uncertain: raw[signHeaderBytes-5] != 0, data: raw[signHeaderBytes:],
	}
}

func (s *fileSignState) sum(value SignValue, rest []byte) types.Hash {
	return types.SumHash([]byte("posnet/sign-state/v1"), s.id.Network[:], s.id.Validator[:], []byte{byte(value)}, rest)
}

// write stores a value in the file that does not hold the current one.
func (s *fileSignState) write(value SignValue, data []byte) error {
	s.sequence++
	s.encode(value, data)
	pair := &s.pairs[value]
	file := &pair.files[1-pair.current]
	if n := len(s.buf); n > file.size {
		file.size = max(minSignFileBytes, min(1<<bits.Len(uint(n-1)), n+maxSignPaddingBytes))
		s.buf = append(s.buf, make([]byte, file.size-n)...)
	}
	if _, err := file.WriteAt(s.buf, 0); err != nil {
		return err
	}
	failpoint.Hit(failpoint.SignWritten)
	if err := file.SyncData(); err != nil {
		return err
	}
	pair.current = 1 - pair.current
	if cap(s.buf) > maxRetainedBuffer {
		s.buf = nil
	}
	return nil
}

func (s *fileSignState) Save(value SignValue, data []byte) error {
	if err := checkSignSize(value, data); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failure != nil {
		return s.failure
	}
	s.uncertain = false
	if err := s.write(value, data); err != nil {
		s.failure = fmt.Errorf("storage: cannot write the double-sign state in %s, the validator must not vote: %w", s.dir, err)
	}
	return s.failure
}

func (s *fileSignState) Load(value SignValue) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	record, err := s.read(value, s.pairs[value].current)
	if err != nil {
		return nil, fmt.Errorf("storage: cannot read the double-sign state in %s: %w", s.dir, err)
	}
	if record == nil {
		return nil, fmt.Errorf("storage: the double-sign state in %s was corrupted while the node was running: restart the node", s.dir)
	}
	return record.data, nil
}

func (s *fileSignState) Uncertain() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.uncertain
}

func (s *fileSignState) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if errors.Is(s.failure, errClosed) {
		return nil
	}
	s.failure = errClosed
	return s.closeAll()
}

func (s *fileSignState) closeAll() error {
	var errs []error
	for _, pair := range s.pairs {
		for _, file := range pair.files {
			if file.File != nil {
				errs = append(errs, file.Close())
			}
		}
	}
	return errors.Join(errs...)
}

// errClosed is the error of a write after Close.
var errClosed = errors.New("storage: already closed")

func checkSignSize(value SignValue, data []byte) error {
	if len(data) > MaxSignBytes {
		return fmt.Errorf("storage: %s for the double-sign state has %d bytes: at most %d bytes are allowed", value, len(data), MaxSignBytes)
	}
	return nil
}
