//go:build linux

package features

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

const (
	// minSeconds of processor time make a measurement.
	minSeconds = 0.1
	// maxCalls in a measurement stay below the rate limit of a connection.
	maxCalls = 128
	// ticksPerSecond is the unit of times in /proc.
	ticksPerSecond = 100
)

// secondsPerCall returns the processor time of a call, in this process and all its descendants. The first call only warms up.
func secondsPerCall(t testing.TB, call func()) float64 {
	call()

	for calls := 1; ; calls *= 2 {
		// The own time excludes the search for descendants.
		before := descendantSeconds(t, os.Getpid())
		before += ownSeconds(t)
		for range calls {
			call()
		}
		after := ownSeconds(t)
		after += descendantSeconds(t, os.Getpid())

		if used := after - before; used >= minSeconds || calls == maxCalls {
			return used / float64(calls)
		}
	}
}

// ownSeconds includes the children that have ended.
func ownSeconds(t testing.TB) (seconds float64) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		check(t, syscall.Getrusage(who, &u))
		seconds += time.Duration(u.Utime.Nano() + u.Stime.Nano()).Seconds()
	}
	return seconds
}

// descendantSeconds returns the time of the running descendants, and of their children that have ended, such as reverted nodes.
func descendantSeconds(t testing.TB, parent int) (seconds float64) {
	lists, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", parent))
	check(t, err)

	for _, list := range lists {
		children, _ := os.ReadFile(list) // the thread may have ended
		for child := range strings.FieldsSeq(string(children)) {
			pid, err := strconv.Atoi(child)
			check(t, err)
			seconds += processSeconds(t, pid) + descendantSeconds(t, pid)
		}
	}
	return seconds
}

// processSeconds reads the clock of a process, because /proc is too coarse for one request.
func processSeconds(t testing.TB, pid int) float64 {
	var own unix.Timespec
	clock := int32(^pid<<3 | 2) // as in clock_getcpuclockid
	check(t, unix.ClockGettime(clock, &own))

	process, err := procfs.NewProc(pid)
	check(t, err)
	stat, err := process.Stat()
	check(t, err)

	return time.Duration(own.Nano()).Seconds() + float64(stat.CUTime+stat.CSTime)/ticksPerSecond
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
