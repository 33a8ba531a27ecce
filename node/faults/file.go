package faults

import (
	"cmp"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/jsonfile"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
)

// checkInterval is how often a node reads the fault file while it has faults or is in use. It is shorter than
// the timeout after which a fault is confirmed without a frozen node, so that node reads the file before it sends again.
const checkInterval = time.Second

// fileState is what an injector knows of the fault file. Injector.mu guards the fields that are not atomic.
type fileState struct {
	path      string // empty: there is no file
	node      string // the name of this node
	lastError string // which was logged

	rules *message.FaultRules // of the followed file, while there is one

	followed  atomic.Pointer[faultfile.File] // the source of the current faults; nil: an order is, or there are none
	checkedAt atomic.Pointer[time.Time]
}

// FollowFile applies the faults that the fault file in a directory has for a node. Call it once, before the mesh and
// the engine start, and give the result to the mesh.
func (i *Injector) FollowFile(dir, node string) p2p.FaultSource {
	i.mu.Lock()
	defer i.mu.Unlock()

	i.file.path = filepath.Join(dir, faultfile.Name)
	i.file.node = node
	i.file.checkedAt.Store(new(time.Now()))

	i.end = time.Now().Add(message.MaxFaultDuration)
	i.follow(i.readFile())

	return p2p.FaultSource{OfNewPeer: i.file.faultOf, BeforeWrite: i.checkIfDue}
}

func (s *fileState) faultOf(peer string) p2p.Fault {
	f := s.followed.Load()
	if f == nil {
		return p2p.Fault{}
	}

	l := f.Link(s.node, peer)
	return p2p.Fault{Disconnected: l.Disconnected, Cut: l.Cut, Delay: l.Delay}
}

// readFile returns the faults of the file that have not ended. An unreadable file changes nothing, and is logged once.
func (i *Injector) readFile() faultfile.File {
	f, err := readFile(i.file.path)
	if err != nil {
		if err.Error() != i.file.lastError {
			i.file.lastError = err.Error()
			i.log.Error("ignoring the invalid fault file", "path", i.file.path, "error", err)
		}
		f = *cmp.Or(i.file.followed.Load(), &faultfile.File{})
	}

	if f.Network != i.network {
		return faultfile.File{}
	}
	return f.At(time.Now())
}

func readFile(path string) (f faultfile.File, err error) {
	if path == "" {
		return f, nil
	}

	data, err := jsonfile.Read(path, faultfile.MaxBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	}
	if err != nil {
		return f, err
	}

	if f, err = faultfile.Parse(data); err != nil {
		return f, err
	}
	return f, cmp.Or(checkTest(f.Test), checkNotices(f.Notices()))
}

// supersedes reports whether a node follows a file instead of an order. If both announce the same faults, the file
// is more exact: it has the end of each, and covers new peers.
func supersedes(f faultfile.File, order message.Faults) bool {
	hasEnded := func(n message.FaultNotice) bool { return !faultfile.End(n).After(time.Now()) }
	announced := slices.DeleteFunc(slices.Clone(order.Notices), hasEnded)

	return len(f.Notices()) > 0 && (f.Binding || slices.Equal(f.Notices(), announced))
}

// follow replaces the current faults by those of a file. The caller holds i.mu, and has set i.end.
func (i *Injector) follow(f faultfile.File) {
	var peers []string
	for _, p := range i.mesh.Peers() {
		peers = append(peers, p.Name)
	}

	order := f.Order(i.file.node, peers)
	if order.IsEmpty() {
		i.clear("no longer in the fault file")
		return
	}
	if err := i.validator.SetMisbehavior(order); err != nil {
		i.clear(err.Error())
		return
	}

	if f.Binding {
		i.end = time.Now().Add(message.MaxFaultDuration)
	}
	i.file.followed.Store(&f)
	i.file.rules = f.Rules()

	links := linkFaults{}
	for _, p := range i.mesh.Peers() {
		if fault := i.file.faultOf(p.Name); fault != (p2p.Fault{}) {
			links[p.Key] = fault
		}
	}
	i.set(order, links)
}

// checkIfDue returns when the faults are at most checkInterval old.
func (i *Injector) checkIfDue() {
	if at := i.file.checkedAt.Load(); at != nil && time.Since(*at) >= checkInterval {
		i.check()
	}
}

// check ends the faults whose time is over, and applies a changed file.
func (i *Injector) check() {
	i.mu.Lock()
	defer i.mu.Unlock()

	if i.isClosed {
		return
	}
	now := time.Now()
	defer i.file.checkedAt.Store(&now)

	// No order could reach a process that was frozen, so that time does not count. These faults have their own ends.
	followed := i.file.followed.Load()
	if late := now.Sub(i.due); late > checkInterval && followed != nil && len(followed.Notices()) > 0 {
		i.end = i.end.Add(late)
	}

	switch f := i.readFile(); {
	case supersedes(f, message.Faults{}), followed != nil && followed.Binding:
		i.follow(f)
	case i.current == nil:
	case !now.Before(i.end):
		i.clear("expired")
	case supersedes(f, *i.current): // the file has arrived after the order
		i.follow(f)
	case followed != nil:
		i.follow(followed.At(now))
	default:
		i.schedule()
	}
}

// schedule sets the timer for the next check. The caller holds i.mu.
func (i *Injector) schedule() {
	wait := min(checkInterval, time.Until(i.end))
	if f := i.file.followed.Load(); f != nil {
		for _, n := range f.Notices() {
			wait = min(wait, time.Until(faultfile.End(n)))
		}
	}

	i.stopTimer()
	i.due = time.Now().Add(wait)
	i.timer = time.AfterFunc(wait, i.check)
	i.isActive.Store(true)
}
