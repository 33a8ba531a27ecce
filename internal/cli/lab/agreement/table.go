package agreement

import (
	"context"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// The names of the requirements.
const (
	connect   = "connect"
	pools     = "pools"
	blocks    = "blocks"
	once      = "once"
	spend     = "spend"
	rejoin    = "return"
	partition = "partition"
)

type requirement struct {
	name        string
	description phrase.Text
	steps       []step

	// follows lists the requirements whose mistakes can look like a mistake in this one. So one mistake fails one requirement.
	follows []string
}

// step tries to break some rules of the assignment.
type step struct {
	name string
	play func(script, context.Context) error
	hint phrase.Text // for a mistake that has none of its own
}

func (r requirement) result(l phrase.Language) testreport.Requirement {
	return testreport.Requirement{
		Name: r.name, Description: r.description.In(l), Extra: r.name == partition, Result: testreport.NotChecked,
	}
}

// table returns the requirements that the options allow to check, in the order in which students should work on them.
func table(o Options) []requirement {
	all := []requirement{{
		name:        connect,
		description: phrase.Of("All servers start, and respond to pool and blocks."),
		steps: []step{{
			"start", script.playConnect,
			phrase.Of("Accept --port, --id, --data and --peers. Listen on 127.0.0.1, also while no peer is reachable."),
		}},
	}, {
		name:        pools,
		description: phrase.Of("A record sent to one server appears once in each pool."),
		steps: []step{{
			"single records", script.playPools,
			phrase.Of("Pass each new record on to the peers, and show it in the pool of every server."),
		}},
	}, {
		name: blocks, follows: []string{pools},
		description: phrase.Of("Three records, each sent to another server, end in one block that all return."),
		steps: []step{{
			"third record", script.playBlocks,
			phrase.Of("Count the records of peers toward the three, and pass each new block on unchanged."),
		}},
	}, {
		name: once, follows: []string{pools},
		description: phrase.Of("After simultaneous merges, the chains are equal, and have each record once."),
		steps: []step{
			{"simultaneous merges", script.playOnce, forkHint()},
			{"equal payments", script.payEqualAmounts, forkHint()},
		},
	}, {
		name: spend, follows: []string{pools, once},
		description: phrase.Of("An account pays all it has at two servers at once, and only one payment stays."),
		steps: []step{{
			"rival payments", script.playSpend,
			phrase.Of("After each new block, drop the records that their sender can no longer pay, on every server."),
		}},
	}}

	if o.Control == nil {
		return all
	}

	return append(all, requirement{
		name: rejoin, follows: []string{pools, once},
		description: phrase.Of("After restarts, failed handshakes and delays, the servers agree, and have lost no record."),
		steps: []step{
			{"restart at rest", script.restartAtRest, restartHint()},
			{"failed handshakes", script.failHandshakes, reconnectHint()},
			{"restart in use", script.restartInUse, restartHint()},
			{"slow messages", script.delayMessages, reconnectHint()},
		},
	}, requirement{
		name: partition, follows: []string{pools, once, rejoin},
		description: phrase.Of("Optional: after a cut, the servers have one chain, and have lost no record."),
		steps: []step{{
			"cut", script.playPartition,
			phrase.Of("Exchange chains and pools whenever a connection opens again. Respond with 202 only if you keep the record."),
		}},
	})
}

func forkHint() phrase.Text {
	return phrase.Of("Two servers can build at the same moment. Adopt the longer chain, and give equally long " +
		"ones a fixed order. Or let only one server build.")
}

func restartHint() phrase.Text {
	return phrase.Of("Exchange the chains whenever a connection opens, also with a leader, and never adopt a " +
		"shorter one. Connect again after every failure.")
}

func reconnectHint() phrase.Text {
	return phrase.Of("Connect again after every failure, also after a timeout. A failed handshake can raise any exception, " +
		"so catch all of them.")
}
