package linearizability_test

import (
	"slices"
	"syscall"
	"time"

	"github.com/posnet/posnet/internal/testkits/processes"
)

// fault is a temporary fault of some nodes.
type fault struct {
	name       string
	begin, end func(n *network, victims, others []*processes.Process)
}

var faults = []fault{
	{"killed", (*network).kill, (*network).start},
	{"stopped", (*network).suspend, (*network).resume},
	{"partitioned (connections reset)", (*network).partition, (*network).heal},
	{"partitioned (packets dropped)", (*network).dropPackets, (*network).deliverPackets},
	{"partitioned and restarted", func(n *network, victims, others []*processes.Process) {
		n.partition(victims, others)
		n.kill(victims, nil)
		n.start(victims, nil) // it restarts without access to its peers
	}, (*network).heal},
}

// longFaultDuration is the maximum duration of a fault. It is longer than the timeout of a
// connection.
const longFaultDuration = 5 * time.Second

// injectFault injects a random fault into one node, without which the others have a quorum, or into
// two.
func (n *network) injectFault() {
	n.t.Helper()
	nodes := slices.Clone(n.Nodes)
	n.random.Shuffle(len(nodes), func(i, k int) { nodes[i], nodes[k] = nodes[k], nodes[i] })
	count := 1 + n.random.IntN(2)
	victims, others := nodes[:count], nodes[count:]
	x := faults[n.random.IntN(len(faults))]
	duration := time.Duration(n.random.Int64N(int64(time.Second)))
	if n.random.IntN(16) == 0 {
		duration = longFaultDuration
	}
	for _, p := range victims {
		n.t.Logf("%6.1f s: %s is %s for %v", time.Since(n.clients.history.startTime).Seconds(), p.Name, x.name, duration.Round(time.Millisecond))
	}
	x.begin(n, victims, others)
	time.Sleep(duration) // the fault persists
	x.end(n, victims, others)
}

func (n *network) kill(victims, _ []*processes.Process) {
	n.t.Helper()
	if err := processes.Kill(victims...); err != nil {
		n.t.Fatal(err)
	}
}

func (n *network) start(victims, _ []*processes.Process) {
	n.t.Helper()
	for _, p := range victims {
		if err := p.Start(); err != nil {
			n.t.Fatal(err)
		}
	}
}

func (n *network) suspend(victims, _ []*processes.Process) { n.signal(syscall.SIGSTOP, victims) }

func (n *network) resume(victims, _ []*processes.Process) { n.signal(syscall.SIGCONT, victims) }

func (n *network) signal(s syscall.Signal, victims []*processes.Process) {
	n.t.Helper()
	for _, p := range victims {
		if err := p.Signal(s); err != nil {
			n.t.Fatal(err)
		}
	}
}
