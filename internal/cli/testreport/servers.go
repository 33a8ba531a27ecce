package testreport

import (
	"fmt"
	"strings"
)

// Server is what one of several servers has shown when a requirement failed.
type Server struct {
	Name   string   `json:"name"`
	Ledger *Ledger  `json:"ledger,omitempty"` // nil: it has not returned one
	Output []string `json:"output,omitempty"` // its last lines
}

// Ledger has the names of the records in a pool, and in a part of a chain.
type Ledger struct {
	Pool       []string `json:"pool"`
	Start      int      `json:"start"` // the number of earlier blocks
	Blocks     []Block  `json:"blocks,omitempty"`
	MoreBlocks int      `json:"moreBlocks,omitempty"`
}

// Block is a block of a Ledger.
type Block struct {
	Number  int      `json:"number"` // from 0
	Records []string `json:"records"`
	Differs bool     `json:"differs"` // not all servers have it
}

// serverLines returns a line for the ledger of each server, and then their output.
func serverLines(servers []Server) (lines []string) {
	for _, s := range servers {
		if s.Ledger != nil {
			lines = append(lines, fmt.Sprintf("← %s  %s", s.Name, s.Ledger))
		}
	}

	for _, s := range servers {
		for _, line := range s.Output {
			lines = append(lines, fmt.Sprintf("%s | %s", s.Name, line))
		}
	}
	return lines
}

// String returns a text such as "pool [#7]  blocks[1:] [#1 #2 #3] [#4 #5 #6]".
func (l *Ledger) String() string {
	text := fmt.Sprintf("pool [%s]  blocks[%d:]", strings.Join(l.Pool, " "), l.Start)
	for _, b := range l.Blocks {
		text += fmt.Sprintf(" [%s]", strings.Join(b.Records, " "))
	}

	switch {
	case len(l.Blocks) == 0:
		text += " -"
	case l.MoreBlocks > 0:
		text += " …"
	}
	return text
}
