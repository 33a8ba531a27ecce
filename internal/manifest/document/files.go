package document

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/input"
)

// Stdin is the path that stands for standard input.
const Stdin = "-"

// extensions are those of the files that kubectl reads in a directory.
var extensions = []string{".json", ".yaml", ".yml"}

// Files are the values of the flag --filename: files, directories, patterns, pipes and standard input. They can be
// read repeatedly and concurrently.
type Files struct {
	paths   []string
	streams map[string][]byte // content of standard input and pipes, which can be read only once
}

// Open checks that the paths exist, and reads standard input and pipes among them.
func Open(paths []string) (*Files, error) {
	f := &Files{streams: map[string][]byte{}}
	for _, pattern := range paths {
		if IsURL(pattern) {
			return nil, errors.New("a URL is not a file: download it first, or pipe it to -f -")
		}
		f.paths = append(f.paths, expand(pattern)...)
	}

	for _, path := range f.paths {
		if _, isRead := f.streams[path]; isRead {
			continue
		}
		if info, err := os.Stat(path); path != Stdin && err == nil && (info.IsDir() || info.Mode().IsRegular()) {
			continue
		}

		data, err := ReadFile(path)
		if err != nil {
			return nil, err
		}
		f.streams[path] = data
	}
	return f, nil
}

// IsURL reports whether kubectl would download a path.
func IsURL(path string) bool {
	return strings.HasPrefix(path, "http://") || strings.HasPrefix(path, "https://")
}

// expand returns the paths that match a pattern such as *.yaml. The shells of Windows leave this to programs.
func expand(pattern string) []string {
	if _, err := os.Lstat(pattern); err != nil {
		if matches, _ := filepath.Glob(pattern); len(matches) > 0 { // an invalid pattern is a missing file
			return matches
		}
	}
	return []string{pattern}
}

// Name returns how messages refer to a path.
func Name(path string) string {
	if path == Stdin {
		return "standard input"
	}
	return path
}

// List returns the paths of the files that exist now, and a notice about everything that it omits.
func (f *Files) List() (paths, notices []string, err error) {
	for _, path := range f.paths {
		if _, isStream := f.streams[path]; isStream {
			paths = append(paths, path)
			continue
		}

		switch info, err := os.Stat(path); {
		case errors.Is(err, fs.ErrNotExist) && len(f.paths) > 1: // such as a snapshot that is no longer needed
			notices = append(notices, path+": the file no longer exists")
		case err != nil:
			return nil, nil, err
		case info.Mode().IsRegular():
			paths = append(paths, path)
		case info.IsDir():
			files, omitted, err := listDirectory(path)
			if err != nil {
				return nil, nil, err
			}
			paths = append(paths, files...)
			notices = append(notices, omitted...)
		default: // to open a pipe can block forever
			return nil, nil, fmt.Errorf("%s is not a regular file: restore it", path)
		}
	}
	return paths, notices, nil
}

func listDirectory(dir string) (paths, notices []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, nil, err
	}
	if len(entries) == 0 {
		return nil, []string{dir + ": the directory is empty"}, nil
	}

	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		switch info, err := os.Stat(path); {
		case err == nil && info.IsDir():
			notices = append(notices, path+": ignored: a subdirectory needs its own -f")
		case !slices.Contains(extensions, filepath.Ext(path)):
			notices = append(notices, path+": ignored: the name does not end in .json, .yaml or .yml")
		case err != nil:
			return nil, nil, err
		case !info.Mode().IsRegular():
			return nil, nil, fmt.Errorf("%s is not a regular file: move it out of the directory", path)
		default:
			paths = append(paths, path)
		}
	}
	return paths, notices, nil
}

// Read returns the content of a file of List, for Parse.
func (f *Files) Read(path string) ([]byte, error) {
	if data, isStream := f.streams[path]; isStream {
		return data, nil
	}
	return ReadFile(path)
}

// smallFileBytes is more than any manifest without a snapshot needs.
const smallFileBytes = 1 << 20

// Version returns a value that changes with the content of the files, or with the error of reading them. It is
// cheap enough for polling: size and time identify the content of a large file.
func (f *Files) Version() string {
	paths, _, err := f.List()
	if err != nil {
		return err.Error()
	}

	var version strings.Builder
	for _, path := range paths {
		if _, isStream := f.streams[path]; isStream {
			continue
		}
		if info, err := os.Stat(path); err == nil && info.Size() > smallFileBytes {
			fmt.Fprintln(&version, path, info.Size(), info.ModTime())
			continue
		}

		data, err := ReadFile(path)
		fmt.Fprintln(&version, path, sha256.Sum256(data), err)
	}
	return version.String()
}

// ReadFile is like ReadAll for a file or standard input.
func ReadFile(path string) ([]byte, error) {
	if path == Stdin {
		return input.ReadStdin(ReadAll)
	}
	return input.ReadFile(path, ReadAll)
}

// ReadAll returns the content of a stream, or enough of it for Parse to reject it as too large.
func ReadAll(r io.Reader) ([]byte, error) {
	r = io.LimitReader(r, maxFileBytes+1)
	start, err := io.ReadAll(io.LimitReader(r, smallFileBytes))
	if err != nil || len(start) < smallFileBytes {
		return start, err
	}

	// A buffer that grows needs more than twice the memory. The unused pages of this one need none.
	buffer := bytes.NewBuffer(make([]byte, 0, maxFileBytes+1+bytes.MinRead))
	buffer.Write(start)
	_, err = buffer.ReadFrom(r)
	return buffer.Bytes(), err
}

// Names returns how messages refer to the files and directories.
func (f *Files) Names() []string {
	names := make([]string, len(f.paths))
	for i, path := range f.paths {
		names[i] = Name(path)
	}
	return names
}
