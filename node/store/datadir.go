package store

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/basics/clutter"
	"github.com/posnet/posnet/internal/basics/failpoint"
)

// Files in a data directory.
const (
	IdentityFile = "IDENTITY" // owner of the directory
	lockFile     = "LOCK"     // locked while a process uses the directory
	chainDir     = "chain"    // Pebble database with blocks, state and indexes
	signDir      = "signed"   // double-sign state
	tempSuffix   = ".tmp"     // of files that will replace another file
)

// formatVersion is the version of the data directory. Changes: 2 added the next validators to
// headers, 3 the headers of validator set changes. 4 stores the state before the newest block
// instead of the one after it. 5 replaced the log of signed messages with the double-sign state.
const formatVersion = 5

// dirIdentity is the content of the identity file. Ready is false until the database and the
// double-sign state are complete. This distinguishes an interrupted creation from missing files.
type dirIdentity struct {
	Posnet string `json:"posnet"` // always identityMagic
	Format int    `json:"format"`
	Identity
	Ready bool `json:"ready"`
}

const identityMagic = "data folder of a validator"

// maxIdentityBytes limits the size of the identity file, which has about 300 bytes.
const maxIdentityBytes = 4 << 10

// Open opens the data directory of a validator and creates it if it does not exist. It fails
// without changing anything if the directory belongs to another network, validator or program, is
// in use, or is corrupt. It migrates the directory of an earlier release. logger can be nil.
func Open(dir string, id Identity, logger *slog.Logger) (*Data, error) {
	return OpenWith(dir, id, Options{Logger: logger})
}

// OpenDisposable is like Open, but omits fsync. It is only for a network that is deleted with its test.
//
// The data survives the kill of the process, because each write still reaches the operating system before its call
// returns. After a power failure, it can be corrupt, or lack a vote that was sent.
func OpenDisposable(dir string, id Identity, logger *slog.Logger) (*Data, error) {
	return OpenWith(dir, id, Options{Logger: logger, IsDisposable: true})
}

// Options are those of OpenWith.
type Options struct {
	Logger       *slog.Logger // can be nil
	IsDisposable bool         // see OpenDisposable
	// Bound limits the space that Store.Volume reports, in bytes, unless it is diskspace.NoBound. The store rejects no write
	// for it, and also opens if it is larger.
	Bound uint64
}

// OpenWith is like Open.
func OpenWith(dir string, id Identity, o Options) (*Data, error) {
	return openFS(failpoint.FileSystem(hostFS{FS: vfs.Default, omitsSyncs: o.IsDisposable}), dir, id, newSizeBound(o.Bound), o.Logger)
}

// OpenFS is Open on any file system, for tests.
func OpenFS(disk vfs.FS, dir string, id Identity, logger *slog.Logger) (*Data, error) {
	return openFS(disk, dir, id, &sizeBound{}, logger)
}

func openFS(disk vfs.FS, dir string, id Identity, bound *sizeBound, logger *slog.Logger) (*Data, error) {
	if logger == nil {
		logger = slog.New(slog.DiscardHandler)
	}
	if err := createDir(disk, dir); err != nil {
		return nil, err
	}
	if err := checkUsable(disk, dir, id); err != nil {
		return nil, err
	}
	lock, err := lockDir(disk, dir)
	if err != nil {
		return nil, err
	}

	stop := newFailStop()
	data, err := openLocked(disk, dir, id, bound, stop, logger)
	if err != nil {
		return nil, errors.Join(err, stop.unlock(lock))
	}
	data.unlock = sync.OnceValue(func() error { return stop.unlock(lock) })

	return data, nil
}

// checkUsable rejects a directory before the lock file is created in it.
func checkUsable(disk vfs.FS, dir string, id Identity) error {
	s, err := readIdentity(disk, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return checkNoForeignFiles(disk, dir)
	}
	if err != nil {
		return err
	}

	return s.check(dir, id)
}

func createDir(disk vfs.FS, dir string) error {
	info, err := disk.Stat(dir)
	if errors.Is(err, fs.ErrNotExist) {
		if err = disk.MkdirAll(dir, 0o700); err == nil {
			err = atomicfile.SyncDir(disk, filepath.Dir(dir))
		}
	} else if err == nil && !info.IsDir() {
		return fmt.Errorf("storage: %s is a file: the data directory must be a directory", dir)
	}
	if err != nil {
		return fmt.Errorf("storage: cannot create the data directory %s: %w", dir, err)
	}
	return nil
}

// checkNoForeignFiles rejects a directory without an identity file that contains files of other
// programs.
func checkNoForeignFiles(disk vfs.FS, dir string) error {
	names, err := disk.List(dir)
	if err != nil {
		return fmt.Errorf("storage: cannot read the data directory %s: %w", dir, err)
	}

	slices.Sort(names) // the error is the same on every file system
	for _, name := range names {
		if name != lockFile && name != IdentityFile+tempSuffix && !clutter.Is(name) {
			return fmt.Errorf("storage: %s is not a posnet data directory and contains other files, such as %q: use an empty or new directory", dir, name)
		}
	}
	return nil
}

func lockDir(disk vfs.FS, dir string) (io.Closer, error) {
	// Locks are registered by path, so the process must always use the same path for a directory.
	path, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("storage: cannot use the data directory %s: %w", dir, err)
	}
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real
	}
	lock, err := Lock(disk, filepath.Join(path, lockFile))
	if errors.Is(err, ErrLocked) {
		return nil, fmt.Errorf("storage: the data directory %s is in use by another node: stop it or use another directory (%w)", dir, err)
	}
	if err != nil {
		return nil, fmt.Errorf("storage: cannot write to the data directory %s: %w", dir, err)
	}
	return lock, nil
}

// ErrLocked means that this or another process holds a lock.
var ErrLocked = errors.New("already locked")

// Lock creates and locks a file. It returns ErrLocked if the file is already locked.
func Lock(disk vfs.FS, path string) (io.Closer, error) {
	lock, err := disk.Lock(path)
	var opening *fs.PathError
	if err == nil || errors.As(err, &opening) || errors.Is(err, fs.ErrPermission) {
		return lock, err
	}
	return nil, fmt.Errorf("%w: %w", ErrLocked, err)
}

func openLocked(disk vfs.FS, dir string, id Identity, bound *sizeBound, stop *failStop, logger *slog.Logger) (*Data, error) {
	s, err := readIdentity(disk, dir)
	if errors.Is(err, fs.ErrNotExist) {
		s = dirIdentity{Posnet: identityMagic, Format: formatVersion, Identity: id}
		err = writeIdentity(disk, dir, s)
	}
	if err != nil {
		return nil, err
	}
	if err := s.check(dir, id); err != nil {
		return nil, err
	}
	chain, err := openDiskStore(disk, filepath.Join(dir, chainDir), !s.Ready, bound, stop, logger)
	if err != nil {
		return nil, err // without changing the double-sign state
	}
	if err := migrate(disk, dir, &s, logger); err != nil {
		return nil, errors.Join(err, chain.Close())
	}
	signed, err := openFileSignState(disk, filepath.Join(dir, signDir), id, !s.Ready, logger)
	if err != nil {
		return nil, errors.Join(err, chain.Close())
	}
	if !s.Ready {
		failpoint.Hit(failpoint.DataDirCreated)
		s.Ready = true
		if err := writeIdentity(disk, dir, s); err != nil {
			return nil, errors.Join(err, signed.Close(), chain.Close())
		}
	}
	return &Data{Store: chain, SignState: signed, stop: stop, bound: bound}, nil
}

// readIdentity returns an fs.ErrNotExist if there is no identity file.
func readIdentity(disk vfs.FS, dir string) (dirIdentity, error) {
	path := filepath.Join(dir, IdentityFile)
	f, err := disk.Open(path)
	if err != nil {
		return dirIdentity{}, fmt.Errorf("storage: cannot read the identity of the data directory: %w", err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxIdentityBytes))
	if err != nil {
		return dirIdentity{}, fmt.Errorf("storage: cannot read the identity of the data directory: %w", err)
	}
	var s dirIdentity
	err = json.Unmarshal(data, &s)
	if s.Posnet == identityMagic && s.Format > formatVersion {
		return s, nil // its other fields may have changed; check reports the format
	}
	if err != nil || s.Posnet != identityMagic {
		return dirIdentity{}, fmt.Errorf("storage: %s is not a posnet identity file: restore it, or delete the data directory", path)
	}
	return s, nil
}

func writeIdentity(disk vfs.FS, dir string, s dirIdentity) error {
	data, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return fmt.Errorf("storage: cannot write the identity of %s: %w", dir, err)
	}
	if err := replaceFile(disk, filepath.Join(dir, IdentityFile), append(data, '\n')); err != nil {
		return fmt.Errorf("storage: cannot write the identity of the data directory %s: %w", dir, err)
	}
	return nil
}

func (s dirIdentity) check(dir string, id Identity) error {
	switch {
	case s.Format < oldestFormat || s.Format > formatVersion:
		return fmt.Errorf("storage: the data directory %s has format %d, but this version requires format %d: use the version that created it, or delete the directory", dir, s.Format, formatVersion)
	case s.Network != id.Network:
		return fmt.Errorf("storage: the data directory %s belongs to network %s, but the genesis file is of network %s: "+
			"use the original genesis file, or another directory", dir, s.Network.Short(), id.Network.Short())
	case s.Validator != id.Validator:
		return fmt.Errorf("storage: the data directory %s belongs to validator %s (%s), not %s (%s): use another directory or delete this one", dir, s.Name, s.Validator.Short(), id.Name, id.Validator.Short())
	}
	return nil
}

// replaceFile replaces a file atomically, also in case of a power failure. It writes and syncs a
// temporary file and renames it.
func replaceFile(disk vfs.FS, path string, data []byte) error {
	temp := path + tempSuffix

	f, err := disk.Create(temp, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	if _, err = f.Write(data); err == nil {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil { // Windows cannot rename an open file
		return err
	}

	failpoint.Hit(failpoint.FileReplacing)
	if err := atomicfile.Rename(disk, temp, path); err != nil {
		return err
	}

	failpoint.Hit(failpoint.FileReplaced)
	return atomicfile.SyncDir(disk, filepath.Dir(path))
}
