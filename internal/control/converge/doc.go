// Package converge is the control loop of a network. It decides which node restarts, who is in maintenance, which
// stakes change, how many pods may be evicted, and what prevents the network from matching its spec. Operator, laptop
// and simulator observe a State, call Step, and carry out the Actions. Their differences are a Policy.
//
// The package is pure. Its rules and those of packages move and reset uphold twelve invariants, which package convergetest
// checks with the real operator:
//
//  1. No restart, eviction or stake change loses the quorum or its last proposer, unless the spec allows it and
//     waiting would not help.
//  2. Nothing is stopped that cannot start again.
//  3. The network reaches its spec, or a blocker names the edit to make.
//  4. Nothing is a blocker if waiting helps. Conditions, phase and Events are true.
//  5. A template that fails reaches no further validator.
//  6. The last copy of a block is never discarded, and its loss is reported. Evictions never take all copies at once.
//  7. No second process gets a key whose first one may be alive, unless the user accepts that risk.
//  8. Draining each host in turn ends, or the status names the host and the remedy.
//  9. A new pod prefers a host, and then a zone, that has no validator.
//  10. With replaceOnDrain, a drain does not end while its host has a volume that the network needs.
//  11. A reset deletes only the chain that it names, and once. The next chain inherits no key, volume or damage.
//  12. During a pause, no pod, volume or stake changes.
//
// Less knowledge never permits more: a node whose state is unknown is not restarted, and does not count for the
// restart of another.
//
// # When a node is up
//
// There are four predicates for that. All require a response, and the last one implies the others. Commands have only the
// stored status, and thus no IsCaughtUp.
//
//	predicate               it holds if the node       it decides
//
//	ValidatorStatus.Online  responds                   whether another node has the chain before a replacement or a
//	                                                   wipe; where a port forward leads; whether blocks are lost
//
//	conditions.IsPresent    responds, and its peers    whether a refused fault or replacement waits for a late voter;
//	                        find it neither behind     whether a halt is a planned pause; the outlook of a fault; the
//	                        nor silent                 metric validators_online
//
//	IsCaughtUp              is ready and votes by its  whether a test begins in a cluster; whether a test finds a node
//	(poll.CaughtUp)         own status, and has the    healthy; whether an upgrade of the operator has settled; whether a
//	                        blocks that the others     laptop knows the chain; how soon the next poll follows
//	                        had a moment ago
//
//	CountsForQuorum         has caught up, reaches a   in Step: restarts, trials, maintenance, stake changes,
//	(liveness.Standing;     quorum, and neither its    evictions, moves and the last copy of a block; elsewhere: which
//	Voting in the status)   peers nor a fault show     node gets the authority's records; whether a node has started;
//	                        that its votes are lost    whether the chain needs the votes of a replaced validator
//
// Messages to users say "online" for any of them. In the client API, message.Validator.Online only means that the
// reporting node has a connection to the validator.
//
// # Files
//
// Read the files in this order:
//
//	state.go           input and policy
//	step.go            the loop, its memory and its actions
//	forecast.go        the stakes that can be in effect while a node is down
//	draw.go            the proposers that a quorum needs while validators are new
//	budget.go          evictions
//	drain.go           the evictions of a whole host
//	rollout.go         the next restart
//	rollout_memory.go  what a rollout remembers between steps
//	trial.go           how a restarted validator shows that its template works
//	maintenance.go     excused absences, and hibernation
//	stake_records.go   what the authority submits
//	remedy.go          what the user can do about a wait
//	blocks.go          the blocks that only a moved or removed node has
//	replacement.go     a new volume for a validator
//	move.go            which nodes of a draining host get a new volume
//	move_check.go      what such a move waits for
//	move_memory.go     the timers of moves; package move has their phases
//	move_warnings.go   the specs that moves do not protect
//	drain_report.go    when a waiting drain counts as blocked
//	events.go          what a change of the status means
//	start_events.go    the same for the nodes that a change starts
package converge
