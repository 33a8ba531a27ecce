package main

// safetyRulesName selects safetyRules in "make mutants DIR=…".
const safetyRulesName = "safety"

// safetyRules lists the decisions of drivers that delete data, stop or force a pod, start a process with a key, or report
// health. Each is a pure function in one of these packages or files. The decisions of the cores are in mutatedPackages.
var safetyRules = []string{
	// The operator deletes the objects of a validator that has left, an unbound claim, and the data of a chain without
	// blocks. It keeps retained data, scales StatefulSets, generates keys, and lets a key vote with an empty volume.
	// It accepts or creates a genesis, and tells the control loop which pods are online and could start again.
	"controllers/internal/lifecycle",
	// It renews the heartbeat, takes over a lease, counts a poll for a pod, and reports a crash loop.
	"controllers/internal/health",
	// It takes a host as drained or lost, a volume as local, and a quorum as unknown.
	"internal/control/hosts",
	"controllers/internal/successor",
	"controllers/conditions/unreachable.go",
	// A node that is down counts as starting, so that no failure is reported.
	"controllers/conditions/start.go",
	// A spec or a test is refused for its size or its pods.
	"controllers/internal/speclimits",
	// A move locks or unlocks a key, deletes a volume, and creates the next one.
	"internal/control/move",
	// A reset is requested, is committed, waits for a snapshot, deletes a chain, and forces a pod.
	"internal/control/reset",
	"controllers/internal/preflight",
	// A test begins, kills a pod, wipes a volume, loses its consent, keeps a restored verdict, or has lost its load.
	"controllers/internal/nettest/rules.go",
	"controllers/internal/nettest/command.go",
	// A snapshot is saved only once, is recent, and is ready.
	"controllers/snapshots/status.go",

	// kubectl posnet replace deletes a volume, forces a pod, refuses, or is complete.
	"internal/control/replace",
	// A command relies on the status of a network.
	"internal/control/freshness",
	// Status, restart, fork, fault, test and mine have succeeded in a cluster.
	"internal/cli/cluster/status_rules.go",
	// A wipe is admitted, and its nodes are restored.
	"internal/control/livefault/wipe.go",

	// Reset and down select a network, fork overwrites files, and a tethered network deletes its directory.
	"internal/cli/network/guards.go",
	"internal/localnet/selection.go",
	"internal/localnet/scope.go",
	// A command pays on a network or changes it, although the project or a variable stands for another.
	"internal/cli/endpoint/mismatch.go",
	// A test or the user's command has passed, and the logs are deleted.
	"internal/cli/test/verdict.go",
	// A chain is ready, fair and valid.
	"internal/cli/chain/health.go",
	"internal/cli/chain/fork_verdict.go",

	// On a laptop, a validator's process starts, stops or restarts, its data is wiped, and its lost keys are given up.
	"devnet/internal/lifecycle",
	// A revert spares the work of other test processes.
	"devnet/internal/commands/test_processes.go",
	// A changed configuration needs a restart.
	"devnet/internal/plan/rollout.go",
	// A network or a node is ready, or has reached the height of --until.
	"devnet/internal/readiness",
	"devnet/watch/start.go",
	// A crash, a taken port or a slow host changes the verdict of a test.
	"devnet/internal/testverdict",
	// An exit is a clean stop, a crash or a failed start.
	"devnet/validator/exit.go",
	// A directory belongs to posnet, and a reset deletes a file in it.
	"devnet/state/entries.go",

	// A node replaces its blocks with a snapshot, or waits as a stranded archive.
	"node/statesync/localchain.go",
	// It prunes a block, reacts to a lack of space, reports a full volume, and deletes files to open its database.
	"node/chain/retention.go",
	"node/internal/pruning/spaceplan.go",
	"node/store/pebble_recovery.go",
	// It stores an old block of a peer, and reports that backfill has ended.
	"node/internal/backfill",
	// It deletes the index and the events of pruned blocks.
	"node/internal/index/retention.go",
	"node/internal/eventlog/retention.go",
	// It starts with a key, and signs again after it has lost its double-sign state or its blocks.
	"node/keys.go",
	"node/doublesign/observation.go",
	"node/internal/rejoin",
	"node/internal/voting/lostdata.go",
	// It is alive and ready.
	"node/internal/health/probes.go",
	"node/peers/readiness.go",
	// A status shows a halt, or an archive at risk.
	"internal/protocol/nodestatus",
	"internal/protocol/archive",
	// A time limit ends, although a node may still catch up.
	"internal/protocol/catchup",
}
