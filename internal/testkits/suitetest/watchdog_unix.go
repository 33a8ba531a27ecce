//go:build unix

package suitetest

import (
	"fmt"
	"io"
	"os/exec"
	"syscall"
)

// watchdogScript reads an entry of the environment, waits for the end of its input, and kills all processes that have
// this entry. A process group would not do, because etcd, the API server and "posnet up --detach" leave theirs.
//
// It repeats the search, because a process can start another one just before it is killed. It also repeats an empty search
// once, because a process has no environment while it loads its program. ps is for macOS.
const watchdogScript = `
read -r entry || exit
read -r end

marked() {
  if [ -e /proc/self/environ ]; then
    grep -lF "$entry" /proc/[0-9]*/environ | cut -d / -f 3
  else
    processes=$(ps -xEww -o pid= -o command=)
    printf '%s\n' "$processes" | grep -F "$entry" | awk '{ print $1 }'
  fi
}

for attempt in 1 2 3 4 5 6 7 8 9 10; do
  pids=$(marked)
  [ -n "$pids" ] || { sleep 1; pids=$(marked); }
  [ -n "$pids" ] || break
  kill -s KILL $pids
done
`

// watchdogInput is closed by the operating system when this process ends, also after a panic, a timeout or SIGKILL.
// The variable keeps the garbage collector from closing it earlier.
var watchdogInput io.Writer

// startWatchdog makes the processes with an entry in their environment end when this process ends.
func startWatchdog(entry string) error {
	watchdog := exec.Command("/bin/sh", "-c", watchdogScript)
	watchdog.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // it must survive Ctrl-C

	var err error
	if watchdogInput, err = watchdog.StdinPipe(); err != nil {
		return err
	}
	if err := watchdog.Start(); err != nil {
		return err
	}

	_, err = fmt.Fprintln(watchdogInput, entry)
	return err
}
