package fault

import "github.com/posnet/posnet/internal/nettest/testfault"

const consentHelp = `

In a cluster, the network must have spec.disruption.allowDestructiveTests: true.`

// kindHelp explains the kinds of faults that need more than one line.
var kindHelp = map[string]string{
	testfault.Partition: `Split the network into groups that cannot reach each other. A GROUP is a list of
validators, separated by commas. All validators that you do not list form one
more group. For example, "alice,bob" separates these two from all others.`,

	testfault.Cut: `Drop the messages that FROM sends to TO. The opposite direction still works. If
you leave out one side, it means all other validators:

  alice:bob   bob receives nothing from alice
  dave:       no validator receives anything from dave
  :dave       dave receives nothing`,

	testfault.Delay: `Delay the messages of the validators that you name. If you name none, all
messages are delayed. Delays do not add up: a message to which both 200ms and 1s
apply is delayed by 1s.`,

	testfault.Wipe: `Restart validators without their blocks and votes, as if they had lost their
disks. They keep their keys. The command returns when they vote again, and have
the blocks back that their peers offer. A full node need not vote. The other
validators must be a quorum, even with --yes.

If only these nodes have some blocks, the command first waits until a peer has
fetched them. It refuses if no peer gets them, if none makes progress for a
minute, or if only these nodes have their events. To give them up, pass --yes.` + consentHelp,

	testfault.Equivocate: `Make validators sign conflicting proposals and votes, which is also called
double signing. The other validators keep the evidence. In a network with
staking, the offender is banned forever, and its delegators lose tokens.

On an idle chain, the fault starts a block, so that there is something to sign
twice.` + consentHelp,
}
