package admin

import (
	"encoding/json"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/localnet/state"
)

// maxStartBytes limits the file of a Start. It has a command line, which --spec can make long.
const maxStartBytes = 1 << 20

// Source is where posnet up got a manifest.
type Source string

const (
	SourceBuiltIn Source = "built-in"
	SourceSample  Source = "sample"
	SourceFiles   Source = "files"
	SourceStream  Source = "stream" // such as the standard input, which cannot be read again
)

// Start describes how a network was last started. It outlasts a reset.
type Start struct {
	Source Source   `json:"source"`
	Files  []string `json:"files,omitempty"`
	Flags  []string `json:"flags,omitempty"`  // the other arguments that describe the network, such as --sample and the ports
	ByTest bool     `json:"byTest,omitempty"` // the network belongs to the command of a test, and not to the developer
}

// Write stores the description in the locked directory of a network. Its files become relative to that directory, so
// that the project can move.
func (s Start) Write(path string) error {
	s.Files = slices.Clone(s.Files)
	for i, file := range s.Files {
		s.Files[i] = filepath.Join(realPath(filepath.Dir(file)), filepath.Base(file))
		if relative, err := filepath.Rel(realPath(path), s.Files[i]); err == nil {
			s.Files[i] = relative
		}
	}

	data, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(path, state.StartFile), append(data, '\n'), 0o600)
}

// ReadStart returns how a network was started, with paths for the working directory. Older releases do not store that.
func ReadStart(dir, name string) (s Start, isKnown bool) {
	path := realPath(filepath.Join(dir, name))
	if !isRegular(filepath.Join(path, state.StartFile)) {
		return Start{}, false
	}

	data, err := jsonfile.Read(filepath.Join(path, state.StartFile), maxStartBytes)
	if err != nil || json.Unmarshal(printable.ToUTF8(data), &s) != nil {
		return Start{}, false
	}

	for i, file := range s.Files {
		if !filepath.IsAbs(file) {
			file = filepath.Join(path, file)
		}
		s.Files[i] = ShortPath(file)
	}
	return s, true
}
