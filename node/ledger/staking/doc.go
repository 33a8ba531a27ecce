// Package staking has the rules of bonding, rewards, slashing and jail, as docs/protocol-staking.md
// specifies them. It is deterministic. Balances, nonces and signatures are the job of the ledger.
//
// A State never changes. Begin returns a Block, which is a copy to work on, and Finish turns it into
// the next State. A method of Block that returns an error has changed nothing, and has added no event.
//
// Tokens take this path:
//
//	balance -> pending -> pool -> unbonding -> balance
//
// They enter and leave a pool at the end of an epoch, all at once in a batch. Rewards and slashes change
// the tokens of pools and batches, and never a delegation. The work of a block is therefore
// independent of the number of delegations.
//
// Read the files in this order:
//
//	pool.go        tokens and shares
//	state.go       validators, delegations and batches
//	delegation.go  delegate and undelegate
//	block.go       the end of a block: reward, epoch, validator set
//	payout.go      how a delegation gets its part of a batch
//	penalty.go     double signing and downtime
//	configure.go   the authority adds, changes and removes validators
//	event.go       what a block reports about its changes
//	loss.go        what a slash has cost one delegation
//
// Protocol version 3 adds:
//
//	confirmation.go  the signers of a block confirm each change of the validator set
//	accusation.go    jail needs accusers with a third of the weight
//
// The other files show, store and check a state.
package staking
