//go:build failpoints

package failpoint

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// trigger is the parsed value of EnvVar.
type trigger struct {
	point     Point
	hitNumber int64
	action    Action
	hits      atomic.Int64
	fault     atomic.Pointer[syscall.Errno] // error of all writes
}

var active = fromEnvironment()

func fromEnvironment() *trigger {
	text := os.Getenv(EnvVar)
	if text == "" {
		return nil
	}
	t, err := parse(text)
	if err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
	return t
}

func parse(text string) (*trigger, error) {
	fields := strings.Split(text, ":")
	if len(fields) != 3 {
		return nil, fmt.Errorf("%s is %q: it must be point:hit:action, such as %q", EnvVar, text, "commit-stored:3:kill")
	}
	t := &trigger{point: Point(fields[0]), action: Action(fields[2])}
	var err error
	if t.hitNumber, err = strconv.ParseInt(fields[1], 10, 64); err != nil || t.hitNumber < 1 {
		return nil, fmt.Errorf("%s is %q: %q must be an integer from 1", EnvVar, text, fields[1])
	}
	if !slices.Contains(Points(), t.point) {
		return nil, fmt.Errorf("%s is %q: the point must be one of %q", EnvVar, text, Points())
	}
	if all := []Action{Kill, Stop, DiskFull, DiskReadOnly}; !slices.Contains(all, t.action) {
		return nil, fmt.Errorf("%s is %q: the action must be one of %q", EnvVar, text, all)
	}
	return t, nil
}

// Hit marks a point. If the trigger matches, its action is executed.
func Hit(point Point) {
	if active != nil && point == active.point && active.hits.Add(1) == active.hitNumber {
		active.fire()
	}
}

func (t *trigger) fire() {
	fmt.Fprintf(os.Stderr, "{\"level\":\"WARN\",\"msg\":\"failpoint\",\"point\":%q,\"hit\":%d,\"action\":%q}\n", t.point, t.hitNumber, t.action)
	switch t.action {
	case Kill:
		signal(syscall.SIGKILL)
		select {} // wait for the signal
	case Stop:
		signal(syscall.SIGSTOP)
	case DiskFull:
		fault := syscall.ENOSPC
		t.fault.Store(&fault)
	case DiskReadOnly:
		fault := syscall.EROFS
		t.fault.Store(&fault)
	}
}

func signal(s syscall.Signal) {
	if err := syscall.Kill(os.Getpid(), s); err != nil {
		panic(err)
	}
}

// FileSystem returns a file system with the point DiskWrite before each change. It returns the
// error of a disk fault for all writes after it.
func FileSystem(fs vfs.FS) vfs.FS {
	if active == nil {
		return fs
	}
	return errorfs.Wrap(fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileClose || op.Kind == errorfs.OpLock || op.Kind.ReadOrWrite() == errorfs.OpIsRead {
			return nil
		}
		Hit(DiskWrite)
		if fault := active.fault.Load(); fault != nil {
			return &os.PathError{Op: "write", Path: op.Path, Err: *fault}
		}
		return nil
	}))
}
