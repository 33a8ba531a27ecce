package manifest

import (
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
)

// Error has all problems of a manifest.
type Error struct {
	Source   string    // the path of the file, or "standard input"
	Problems []Problem // at least one, in the order of the file; a character that only looks like syntax comes first
}

// Problem is one problem of a manifest.
type Problem struct {
	Field   string // its path, such as spec.validators[0].stake; empty for the whole file
	Line    int    // from 1; 0 if unknown
	Message string // the problem and the allowed values
}

const (
	maxListed       = 20  // problems in an error text; a screen shows about as many lines
	maxProblemBytes = 900 // of the text of one problem
)

// Error lists the problems, one per line if there are several.
func (e *Error) Error() string {
	if len(e.Problems) == 1 {
		return e.Source + e.Problems[0].String()
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %d problems", e.Source, len(e.Problems))
	for i, p := range e.Problems {
		if i == maxListed {
			fmt.Fprintf(&b, "\n  and %d more", len(e.Problems)-i)
			break
		}
		b.WriteString("\n  " + strings.TrimPrefix(e.Source+p.String(), ": ")) // an edit has no source
	}
	return b.String()
}

// String returns the problem as ":LINE: FIELD: MESSAGE", which follows the name of the file.
func (p Problem) String() string {
	s := ": "
	if p.Line > 0 {
		s = fmt.Sprintf(":%d: ", p.Line)
	}
	if p.Field != "" {
		s += printable.Truncate(p.Field, maxQuotedBytes) + ": "
	}
	return printable.Line(s+p.Message, maxProblemBytes)
}

func newError(message string) *Error { return &Error{Problems: []Problem{{Message: message}}} }
