package clockfile

import (
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/types"
)

// Offset follows the file for a node. A nil Offset is always 0, as in a cluster and in the simulator.
// Only one goroutine may call Refresh. The other methods are safe for concurrent use.
type Offset struct {
	dir   string
	ahead atomic.Int64
}

// Open reads the file in a directory. It need not exist yet.
func Open(dir string) (*Offset, error) {
	ahead, err := Read(dir)
	if err != nil {
		return nil, err
	}

	o := &Offset{dir: dir}
	o.ahead.Store(int64(ahead))
	return o, nil
}

// Refresh reads the file again. The offset never falls, because a revert and a reset start new nodes. So a file that is
// deleted or damaged meanwhile changes nothing.
func (o *Offset) Refresh() {
	if o == nil {
		return
	}

	if ahead, err := Read(o.dir); err == nil && ahead > o.Ahead() {
		o.ahead.Store(int64(ahead))
	}
}

// Ahead returns by how much the chain's time is ahead of the host's clock.
func (o *Offset) Ahead() time.Duration {
	if o == nil {
		return 0
	}
	return time.Duration(o.ahead.Load())
}

// ChainTime converts a time of the host's clock.
func (o *Offset) ChainTime(host time.Time) types.Time { return types.TimeOf(host).Add(o.Ahead()) }

// HostTime converts the time of a block or a record. One from before the last advance appears older by that advance.
func (o *Offset) HostTime(chain types.Time) time.Time { return chain.Std().Add(-o.Ahead()) }
