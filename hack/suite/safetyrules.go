package main

// safetyRulesName selects safetyRules in "make mutants DIR=…".
const safetyRulesName = "safety"

// safetyRules lists the decisions of drivers that delete data, stop or force a pod, start a process with a key, or report
// health. Each is a pure function in one of these packages or files. The decisions of the cores are in mutatedPackages.
var safetyRules = []string{
	// The operator deletes the objects of a validator that has left, an unbound claim, and the data of a chain without
	// blocks. It keeps retained data, scales StatefulSets, generates keys, and lets a key vote with an empty volume.
	// It accepts or creates a genesis, and tells the control loop which pods count and could start again.
	"controllers/internal/lifecycle",
	// It renews the heartbeat, takes over a lease, counts a poll for a pod, and reports a crash loop.
	"controllers/internal/health",
	// It takes a host as drained or lost, a volume as local, and a quorum as unknown.
	"internal/control/hosts",
	"controllers/internal/successor",
	"internal/control/conditions/unreachable.go",
	// A node that is down counts as starting, so that no failure is reported.
	"internal/control/conditions/start.go",
	// A spec or a test is refused for its size or its pods.
	"controllers/internal/speclimits",
	// A move locks or unlocks a key, deletes a volume, and creates the next one.
	"internal/control/move",
	// A reset is requested, is committed, waits for a snapshot, deletes a chain, and forces a pod.
	"internal/control/reset",
	"controllers/internal/preflight",
	// A test begins, kills a pod, wipes a volume, loses its consent, keeps a restored verdict, or has lost its load.
	"controllers/internal/testdriver/rules.go",
	"controllers/internal/testdriver/command.go",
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
	"internal/cli/local/guards.go",
	"internal/localnet/admin/selection.go",
	"internal/localnet/admin/scope.go",
	// A command pays on a network or changes it, although the project or a variable stands for another.
	"internal/cli/endpoint/mismatch.go",
	// A test, an experiment or the user's command has passed, and the logs are deleted.
	"internal/cli/test/verdict.go",
	"internal/cli/testcommand/verdict.go",
	// A chain is ready, fair and valid.
	"internal/cli/chain/health.go",
	"internal/cli/chain/fork_verdict.go",

	// On a laptop, a validator's process starts, stops or restarts, its data is wiped, and its lost keys are given up.
	"internal/localnet/lifecycle",
	// A revert spares the work of other test processes.
	"internal/localnet/commands/test_processes.go",
	// A changed configuration needs a restart.
	"internal/localnet/plan/rollout.go",
	// A network or a node is ready, or has reached the height of --until.
	"internal/localnet/readiness",
	"internal/localnet/watch/start.go",
	// A crash, a taken port or a slow host changes the verdict of a test.
	"internal/localnet/testverdict",
	// An exit is a clean stop, a crash or a failed start.
	"internal/localnet/validator/exit.go",
	// A directory belongs to posnet, and a reset deletes a file in it.
	"internal/localnet/state/entries.go",

	// A node replaces its blocks with a snapshot, or waits as a stranded archive.
	"node/catchup/statesync/localchain.go",
	// It prunes a block, reacts to a lack of space, reports a full volume, and deletes files to open its database.
	"node/chain/retention.go",
	"node/chain/pruning/spaceplan.go",
	"node/store/pebble_recovery.go",
	// It stores an old block of a peer, and reports that backfill has ended.
	"node/catchup/backfill",
	// It deletes the index and the events of pruned blocks.
	"node/chain/index/retention.go",
	"node/chain/eventlog/retention.go",
	// It starts with a key, and signs again after it has lost its double-sign state or its blocks.
	"node/keys.go",
	"node/signer/rejoin/observation.go",
	"node/signer/rejoin/rounds.go",
	"node/signer/rejoin/floorrule.go",
	"node/signer/rejoin/witnesses.go",
	"node/signer/rejoin/lostdata.go",
	// It is alive and ready.
	"node/health/probes.go",
	"node/p2p/peers/readiness.go",
	// A status shows a halt, or an archive at risk.
	"node/health/nodestatus",
	"node/health/archive",
	// A time limit ends, although a node may still catch up.
	"node/health/catchup",
}
