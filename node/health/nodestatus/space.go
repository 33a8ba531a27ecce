package nodestatus

import (
	"errors"
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/rpc/message"
)

// maxNamesWithoutSpace keeps a message readable. The nodes of a network usually fill up together.
const maxNamesWithoutSpace = 5

// Shortage collects the nodes that reject records until the user gives them space. Such a node can still vote, and call itself ready.
type Shortage struct {
	atSize, onFullDisk []string
}

// Add counts a node if it lacks space.
func (s *Shortage) Add(name string, status *message.Status) {
	switch {
	case !status.RejectsRecords && !status.VolumeFull:
	case status.Disk.Bounded:
		s.atSize = append(s.atSize, name)
	default:
		s.onFullDisk = append(s.onFullDisk, name)
	}
}

// Err names the nodes, and the remedy for each. It is nil if there are none.
func (s *Shortage) Err() error {
	var clauses []string
	add := func(names []string, cause string) {
		if len(names) > 0 {
			clauses = append(clauses, "records are rejected by "+printable.List(names, ", ", maxNamesWithoutSpace)+", whose "+cause)
		}
	}

	add(s.atSize, "data has reached storage.size: raise that field")
	add(s.onFullDisk, "disk is full: free some space, or enlarge the volume")

	if len(clauses) == 0 {
		return nil
	}
	return errors.New(strings.Join(clauses, "; "))
}

// CheckSpace returns the error of a Shortage for nodes that report their own names.
func CheckSpace(statuses ...*message.Status) error {
	var shortage Shortage
	for _, s := range statuses {
		shortage.Add(s.Name, s)
	}

	return shortage.Err()
}
