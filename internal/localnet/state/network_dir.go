// Package state stores a local network between runs, in the directory DIR/NETWORK:
//
//	posnet.txt      identifies the directory as posnet's, which --reset may delete
//	network.lock    locked by the process that runs the network
//	network.log     changes by the user, and exits of validators
//	control.json    the address for posnet stop, start and reset, while the network runs
//	authority.json  the private key that signs stake changes
//	members.json    the validators whose nodes run
//	manifest.json   a copy of the manifest of the last run
//	start.json      the arguments of the last posnet up, for advice
//	stakes.json     the stakes of the chain, if they differ from the genesis
//	retention.json  keepBlocks and the archives of the user's manifest
//	had-blocks.json that the chain had blocks when a validator lost its data
//	reverts.json    how often the network went back to a checkpoint
//	checkpoints.d/  a copy of the network for each checkpoint
//	reset.STEP/     the new network, during a reset or a revert
//	genesis.json    written last when the network is created
//	NAME/           of each validator: keys.json, config.json, node.log, data/
//
// Names of validators have no dots and cannot equal the name of a file.
package state

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

const (
	markerFile    = MarkerFile
	lockFile      = LockFile
	networkLog    = NetworkLogFile
	startFile     = StartFile
	authorityFile = "authority.json"
	membersFile   = "members.json"
	genesisFile   = GenesisFile
	keysFile      = NodeKeysFile
	configFile    = NodeConfigFile
	logFile       = NodeLogFile
	dataDir       = "data"
	tempSuffix    = atomicfile.TempSuffix
)

// maxFileBytes limits the size of authority.json and members.json.
const maxFileBytes = 64 << 10

// NetworkDir is the locked directory of a network.
type NetworkDir struct {
	path string
	lock io.Closer
	held fs.FileInfo // of the locked file
	disk vfs.FS      // for the steps of a reset, which tests interrupt
}

// Open locks the directory of a network in dir. It creates the directory if it does not exist.
// It fails without changes if the directory has other files or if another process has the lock.
// It completes a reset that was interrupted.
func Open(dir, network string) (*NetworkDir, error) {
	path, err := filepath.Abs(filepath.Join(dir, network))
	if err != nil {
		return nil, fmt.Errorf("cannot use directory %s: %w", dir, err)
	}
	if info, err := os.Stat(path); err == nil && !info.IsDir() {
		return nil, fmt.Errorf("%s is not a directory: set --dir to another directory", path)
	}
	if err := checkOwned(path); err != nil && !isUnmarkedNetwork(path) {
		return nil, err
	}
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, fmt.Errorf("cannot create directory %s: %w", path, err)
	}
	// Locks are per path and process: without symbolic links, there is one path.
	if path, err = filepath.EvalSymlinks(path); err != nil {
		return nil, fmt.Errorf("cannot use directory %s: %w", path, err)
	}
	if err := checkFileTypes(path); err != nil {
		return nil, err
	}
	lock, err := store.Lock(vfs.Default, filepath.Join(path, lockFile))
	if errors.Is(err, store.ErrLocked) {
		return nil, fmt.Errorf("network %s is already running: another process has locked %s; stop it with posnet down, or set --dir and other ports for a second network", network, path)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot write to directory %s: %w", path, err)
	}
	if err := writeMarker(path); err != nil {
		return nil, errors.Join(err, lock.Close())
	}

	d := &NetworkDir{path: path, lock: lock, disk: vfs.Default}
	if d.held, err = os.Stat(filepath.Join(path, lockFile)); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	if err := d.finishReset(); err != nil {
		return nil, errors.Join(err, lock.Close())
	}

	return d, nil
}

// Path returns the absolute path.
func (d *NetworkDir) Path() string { return d.path }

// IsLost reports whether the directory was deleted or moved, as by git clean. Other processes then find neither
// this network nor its lock.
func (d *NetworkDir) IsLost() bool {
	current, err := os.Stat(filepath.Join(d.path, lockFile))

	return errors.Is(err, fs.ErrNotExist) || err == nil && !os.SameFile(current, d.held)
}

// Close unlocks the directory.
func (d *NetworkDir) Close() error { return d.lock.Close() }

// Genesis returns the genesis, nil if the network has none yet.
func (d *NetworkDir) Genesis() (*genesis.Genesis, error) {
	path := filepath.Join(d.path, genesisFile)
	g, err := genesis.Load(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, d.checkNoChain()
	}
	if err != nil {
		return nil, corruptError(path, err)
	}
	return g, nil
}

// checkNoChain returns an error if there are blocks. With a new genesis, they would belong to
// another network.
func (d *NetworkDir) checkNoChain() error {
	found, err := fs.Glob(os.DirFS(d.path), "*/"+dataDir)
	for _, name := range found {
		path := filepath.Join(d.path, name)
		if d.isValidator(filepath.Base(filepath.Dir(path))) {
			return fmt.Errorf("%s is missing, but %s has blocks: restore the file, or create a new network with --reset", filepath.Join(d.path, genesisFile), path)
		}
	}
	return err
}

// WriteGenesis writes the genesis. It is immutable.
func (d *NetworkDir) WriteGenesis(g *genesis.Genesis) error {
	return d.replaceFile(filepath.Join(d.path, genesisFile), g.Encode(), 0o644)
}

// Members returns the names of the validators in the last run. They include validators that
// were removed from the manifest but not yet from the chain.
func (d *NetworkDir) Members() ([]string, error) {
	var m struct {
		Members []string `json:"members"`
	}
	if err := d.readJSON(membersFile, &m); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, name := range m.Members { // they are used in paths
		if err := types.CheckName(name); err != nil {
			return nil, corruptError(filepath.Join(d.path, membersFile), err)
		}
	}
	return m.Members, nil
}

// SetMembers stores the names of the validators whose nodes run.
func (d *NetworkDir) SetMembers(names []string) error {
	return d.writeJSON(membersFile, map[string][]string{"members": names}, 0o644)
}

// Authority returns the key that signs stake changes. If there is none and create is true, it
// generates one.
func (d *NetworkDir) Authority(create bool) (types.PrivateKey, error) {
	var a struct {
		Sign types.PrivateKey `json:"sign"`
	}
	err := d.readJSON(authorityFile, &a)
	path := filepath.Join(d.path, authorityFile)
	switch {
	case err == nil && a.Sign.Public().IsZero():
		return types.PrivateKey{}, corruptError(path, errors.New(`"sign" is missing`))
	case err == nil:
		return a.Sign, nil
	case !errors.Is(err, fs.ErrNotExist):
		return types.PrivateKey{}, err
	case !create:
		return types.PrivateKey{}, missingError(path)
	}
	a.Sign = types.GenerateKey()
	return a.Sign, d.WriteSecret(authorityFile, a)
}

// DeleteAuthority deletes the key that signs stake changes, if there is one.
func (d *NetworkDir) DeleteAuthority() error { return atomicfile.Remove(d.disk, d.join(authorityFile)) }

// readJSON returns an error that wraps fs.ErrNotExist if the file does not exist.
func (d *NetworkDir) readJSON(name string, into any) error {
	path := filepath.Join(d.path, name)
	data, err := jsonfile.Read(path, maxFileBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err == nil {
		err = jsonfile.Decode(data, into)
	}
	if err != nil {
		return corruptError(path, err)
	}
	return nil
}

// WriteSecret writes a value as JSON to a file that only the user can read.
func (d *NetworkDir) WriteSecret(name string, value any) error {
	return d.writeJSON(name, value, 0o600)
}

func (d *NetworkDir) writeJSON(name string, value any, mode fs.FileMode) error {
	data, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	return d.replaceFile(filepath.Join(d.path, name), append(data, '\n'), mode)
}

func corruptError(path string, err error) error {
	return fmt.Errorf("%s is corrupt (%w): restore it, or create a new network with --reset", path, err)
}

func missingError(path string) error {
	return fmt.Errorf("%s is missing: restore it, or create a new network with --reset", path)
}
