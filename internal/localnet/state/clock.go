package state

import (
	"time"

	"github.com/posnet/posnet/node/config/clockfile"
)

// SetTimeAhead stores how far the time of the chain is ahead of the host's clock. A chain that is not has no file.
func (d *NetworkDir) SetTimeAhead(ahead time.Duration) error {
	if ahead == 0 {
		return d.disk.RemoveAll(d.join(clockfile.Name))
	}
	return d.writeJSON(clockfile.Name, clockfile.Content{Ahead: ahead.String()}, 0o644)
}
