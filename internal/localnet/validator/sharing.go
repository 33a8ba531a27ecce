package validator

import (
	"os"
	"os/exec"
	"runtime"
	"time"

	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/config"
)

// A timer may be late by its slack. Without any, the monitor thread of each Go runtime wakes up every 70 µs, which
// takes a tenth of the processor time with four nodes, and a sixth with fifty. The slack grows with the nodes per core,
// up to maxTimerSlack. Below that, the monitors of one core together wake up at most once in this time.
const timerSlackPerNode = 500 * time.Microsecond

// maxTimerSlack limits how late a timer may be. With fifty nodes on two cores, more slack saves only about 2 %.
const maxTimerSlack = 4 * time.Millisecond

// hostShare describes how the nodes of a network share this host.
type hostShare struct{ nodes, cores int }

// shareOf returns the share of the node in a directory.
func shareOf(dir string) hostShare {
	s := hostShare{nodes: 1, cores: runtime.NumCPU()}
	if os.Getenv("GOMAXPROCS") == "" {
		s.cores = runtime.GOMAXPROCS(0) // the default follows the limit of a container
	}

	if file, err := config.Open(state.NodeFiles(dir).Config); err == nil { // otherwise the node reports the error
		s.nodes += len(file.Config().Peers)
	}

	return s
}

// start adapts the command of a node to its share, and calls the function that starts it.
func (s hostShare) start(cmd *exec.Cmd, start func() error) error {
	if s.nodes <= s.cores {
		return start()
	}

	// A second thread would find no core, and only look for work.
	if os.Getenv("GOMAXPROCS") == "" {
		cmd.Env = append(cmd.Environ(), "GOMAXPROCS=1")
	}

	slack := timerSlackPerNode * time.Duration(s.nodes) / time.Duration(s.cores)
	return withTimerSlack(min(slack, maxTimerSlack), start)
}
