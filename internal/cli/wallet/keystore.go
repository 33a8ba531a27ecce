package wallet

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/basics/clutter"
	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/node/types"
)

// keyExtension is that of the key files. A file contains the secret: 64 hex digits.
const keyExtension = ".key"

// keyStore is the path of a directory with key files, which only the user can read.
type keyStore string

func openKeyStore() (keyStore, error) {
	config, err := os.UserConfigDir()
	if err != nil {
		return "", fmt.Errorf("no directory for keys: %w", err)
	}
	return keyStore(filepath.Join(config, "posnet", "keys")), nil
}

func (s keyStore) path(name string) string { return filepath.Join(string(s), name+keyExtension) }

// checkKeyName returns an error unless a key file can have this name.
func checkKeyName(name string) error {
	if err := types.CheckName(name); err != nil {
		return err
	}
	if !filepath.IsLocal(name + keyExtension) { // such as nul.key on Windows, which would discard the key
		return fmt.Errorf("name is %q, a device of this operating system: choose another name", name)
	}

	return nil
}

// add stores a key under a new name. It never overwrites a key.
func (s keyStore) add(name string, key types.PrivateKey) error {
	if err := checkKeyName(name); err != nil {
		return err
	}
	if err := os.MkdirAll(string(s), 0o700); err != nil {
		return err
	}

	err := createFile(vfs.Default, s.path(name), fmt.Appendf(nil, "%x\n", key.Seed()))
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("key %s exists: choose another name, or delete %s", name, s.path(name))
	}
	if err != nil {
		return err
	}

	return atomicfile.SyncDir(vfs.Default, string(s))
}

// createFile creates a private file, or returns fs.ErrExist. A crash must not leave an incomplete key, so the
// file gets its name when it is complete. It is closed by then, as Windows requires.
func createFile(disk vfs.FS, path string, data []byte) error {
	file, err := os.CreateTemp(filepath.Dir(path), "new-*")
	if err != nil {
		return err
	}
	defer func() { _ = atomicfile.Remove(disk, file.Name()) }() // a leftover is not a key

	_, err = file.Write(data)
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	if err := disk.Link(file.Name(), path); err == nil || errors.Is(err, fs.ErrExist) {
		return err
	}

	// FAT and some network drives have no hard links. An empty file reserves the name there.
	reserved, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(reserved.Close(), atomicfile.Rename(disk, file.Name(), path)); err != nil {
		return errors.Join(err, atomicfile.Remove(disk, path))
	}

	return nil
}

// load returns a key. The error is fs.ErrNotExist if there is no key of this name.
func (s keyStore) load(name string) (key types.PrivateKey, err error) {
	if checkKeyName(name) != nil {
		return key, fs.ErrNotExist
	}

	path := s.path(name)
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() { // to open a pipe can block forever
		return key, fmt.Errorf("%s is not a regular file", path)
	}
	text, err := jsonfile.Read(path, maxSecretBytes)
	if err != nil {
		return key, err
	}

	if key, err = parseSecret(text); err != nil {
		return key, fmt.Errorf("%s: %w", path, err)
	}
	return key, nil
}

func (s keyStore) list() (names []string, err error) {
	files, err := os.ReadDir(string(s))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, file := range files {
		if name, isKey := strings.CutSuffix(file.Name(), keyExtension); isKey && !clutter.Is(file.Name()) {
			names = append(names, name)
		}
	}
	return names, nil
}
