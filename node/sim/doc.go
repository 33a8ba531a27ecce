// Package sim simulates networks of nodes in one goroutine, with a virtual clock, network
// and disks. All of it follows from a seed, which replays a run to the byte:
//
//	POSNET_TEST_SEARCH=17-17 go test ./node/sim -run TestSeeds -v
//
// Some validators are adversaries. A checker checks the invariants of all that honest nodes
// sign and commit, and after the end of all faults that the chain gets blocks. In liveness mode,
// the faults of less than a third of the stake never end.
//
// posnet test runs a Network. The random scenarios, most adversaries and the checks that only they need are in the
// test files, beginning with Run in run_test.go.
//
// # Invariants
//
//   - No two honest nodes commit different blocks at one height.
//   - No honest node equivocates, even after crashes.
//   - Each precommit has a quorum of prevotes, and each block a quorum of precommits.
//   - A node that is locked on a block prevotes another one only after a newer quorum for it.
//   - The time of a block is at most the allowed drift ahead of the latest honest clock.
//   - After the end of all faults, every honest node commits blocks.
//
// In networks of whole nodes, clients send transfers and follow each of them. Half of the clients rely on the node
// that accepted their record, for as long as it runs. In addition:
//
//   - Each accepted record is in exactly one block, or reported as dropped with a reason.
//   - No node modifies a record, vote or proposal that it has received: the receivers of a broadcast share it.
//   - All balances follow from the blocks, and their sum is the number of minted tokens.
//   - The double-sign state and the state on disk do not grow with the traffic.
//   - Each node has the events of the blocks that it has executed, and all nodes report the same ones.
//   - Each backfilled block is the committed one, has a valid certificate, and has no draw.
//
// With staking, clients also delegate and undelegate, and one validator is down for a while. The test fails if its
// seeds contain no crash, equivocation, ban, unjail, lost disk or state sync. In addition:
//
//   - After each block, genesis + minted - burned = balances + pools + pending + unbonding.
//   - No block has evidence against an honest validator.
//   - Each equivocation that an honest node has observed is slashed, unless it expires within ten blocks of the last
//     fault or earlier. -v counts those as Expired.
//   - In the end no honest validator is jailed, and all vote.
//
// # Adversaries
//
// Adversaries equivocate, withhold messages, propose invalid blocks, corrupt and replay messages, report false
// heights, forget their lock (the amnesia attack) or run twice with one key. With a third of the stake or more they
// can fork the chain, and the checker must notice it. Validators that misbehave on an order run the same code as in
// real nodes: the checker exempts only the conflicting messages that the order adds.
//
// Twins (Bano et al., arXiv:2004.10617) enumerates all scenarios in which one of four validators runs twice, with a
// leader and a partition for each round. The first tier runs a sample of them.
//
// Whole nodes sign with Ed25519. A signature or VRF proof that the same process has made is looked up instead of
// verified. Any other, such as one that an adversary has damaged, is verified as in a real node.
// A broadcast is decoded once for all its receivers. Each node still admits and executes records, hashes its state, and
// stores its blocks by itself.
//
// # Liveness
//
// TestLiveness follows TigerBeetle's liveness mode. After random faults
// it heals a core with more than two thirds of the weight. Each other validator gets a fault that never ends. Clients
// mint, delegate and undelegate, and the authority edits stakes. In addition to the other invariants:
//
//   - The core commits blocks, and the records that it has accepted.
//   - Heights take no longer than their messages, plus the timeouts of the rounds in which the others propose.
//   - The core lists no member as absent, and the others get no member jailed. If their blocks count for uptime, so
//     do the core's.
//   - The core loses its quorum only to validators that sign. Such a run ends early, and counts as Outgrown.
//   - Exits are paid at their due height.
//   - No map or slice in a member's memory grows with the chain, unless it has a limit of its own (second tier).
//
// # Growth
//
// In TestGrowth, a random user changes a network of honest nodes that starts with one to four founders.
// The user adds, reweighs and removes validators, and stops or isolates any group that leaves a quorum. The user also
// wipes any group below a third of the current stake, while other nodes are slow, isolated or down. In addition:
//
//   - While a quorum runs, each record gets a result, and each wiped node votes again.
//   - A wiped node does not vote on an outdated chain, and is not ready with an empty one.
//
// The user waits for new validators only while the chain makes the blocks after which they may propose.
//
// # History
//
// TestHistorySurvivesReplacements wipes all honest nodes in turn, next to a peer that falsifies old
// blocks. Each must get the newest KeepBlocks blocks back, although its power fails meanwhile.
//
// # Rounds
//
// TestRoundsAgreeWithTheWorld adds guests and ordered faults, and notes all that reaches each engine. No
// message, timeout or reason that op rounds reports may contradict that, and no vote that arrived directly may be
// missing. Each reason must occur.
//
// # Bandwidth
//
// A Network passes the messages of a node with a bandwidth through the scheduler of real nodes, node/p2p/uplink.
// TestNoNodeExceedsItsBandwidth loads such networks up to twice their capacity, and edits the limits. In addition:
//
//   - No more bytes of a node arrive than its line carries, or than it reports.
//   - The records that the nodes have committed have fitted through the lines.
//
// # Mutations
//
// TestMutations and TestLivenessMutations plant earlier defects, which the seeds must find.
package sim
