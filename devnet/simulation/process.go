package simulation

import (
	"strconv"

	"github.com/posnet/posnet/controllers/testrun"
)

// process is what the driver knows about the process of a node. The simulator restarts it after an exit.
type process struct {
	isStarted bool
	starts    int
	exits     int // before the last start
}

func (n *network) startNode(i int) {
	if p := &n.processes[i]; !p.isStarted {
		*p = process{isStarted: true, starts: p.starts + 1}
		p.exits, _ = n.Exits(i)
		n.Start(i)
	}
}

func (n *network) stopNode(i int) {
	n.processes[i].isStarted = false
	n.Stop(i)
}

func (n *network) observeProcess(i int) testrun.Process {
	p := n.processes[i]
	exits, reason := n.Exits(i)

	out := testrun.Process{Crashes: exits - p.exits, Exit: reason}
	if p.isStarted {
		out.Instance = strconv.Itoa(p.starts)
	}

	return out
}
