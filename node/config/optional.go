package config

import (
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/posnet/posnet/node/types"
)

// PeersDir returns the directory of the peers file, or else of the configuration file.
func (f *File) PeersDir() string {
	dir := filepath.Dir(f.initial.PeersFile)
	if filepath.IsAbs(dir) {
		return dir
	}
	return filepath.Join(filepath.Dir(f.path), dir)
}

// readOptional decodes a file in the PeersDir. A missing file gives the zero value. Errors begin with the subject.
func readOptional[T any](f *File, name, subject string) (content T, err error) {
	path := filepath.Join(f.PeersDir(), name)

	data, err := read(path, subject)
	if errors.Is(err, fs.ErrNotExist) {
		return content, nil
	}
	if err != nil {
		return content, err
	}

	err = decode(data, path, subject, &content)
	return content, err
}

// hashOfFile returns a short hash, which tells two versions of a file apart.
func hashOfFile(content []byte) string {
	const digits = 16
	return types.SumHash(content).String()[:digits]
}
