package devnet

import (
	"context"
	"time"

	"github.com/posnet/posnet/devnet/internal/lifecycle"
	"github.com/posnet/posnet/devnet/logs"
	"github.com/posnet/posnet/internal/localnet"
)

// countPending returns the number of records that wait for a block.
func (n *Network) countPending() int {
	var running []string
	for _, node := range n.Validators() {
		if node.PID != 0 {
			running = append(running, node.Address)
		}
	}

	return localnet.CountPending(context.Background(), running)
}

// noticeUnsharedRecords warns before the restart of a node that no peer can give its pool back.
func (n *Network) noticeUnsharedRecords(v *validatorProcess) {
	node := n.stateOf(v)
	if node.PID == 0 {
		return
	}

	status, _ := localnet.LastStatus(context.Background(), node.Address) // without a response, no record is known
	if records := lifecycle.RecordsLostByRestart(status); records > 0 {
		n.notice(node.Name, localnet.DescribeDropped("the restart of a node without peers", records))
	}
}

// warnOfShutdown reports the records that Close is about to drop. By then, notices are no longer shown.
func (n *Network) warnOfShutdown(v view) {
	if records := n.countPending(); records > 0 {
		text := localnet.DescribeDropped("the shutdown", records)
		n.log.Warn(text, "name", n.Name())
		v.Warn(logs.Warning{Node: n.Name(), Time: time.Now(), Text: text})
	}
}
