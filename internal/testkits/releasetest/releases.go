// Package releasetest lists the releases, and provides their source and their fixtures for tests of upgrades.
//
// A fixture has the files that the programs of a release have written. write-fixture.sh creates it, and it never
// changes. Each one, except those of a cluster's objects, contains:
//
//	network.yaml     the manifest
//	.posnet/stored   the directory of the stopped network
//	reported/        what the release reported about the chain
//	proof.json       a proof of a record, in the kinds basic, data, staking, waiting and archive
//
// The basic fixture has the name of its release. In its network, alice is a quorum without bob. From f1d728b on,
// it also contains:
//
//	snapshot.yaml    the accounts
//	config/          the key store with the key "mine"
//
// From 5d71f238 on, there are two more kinds. RELEASE-data has one validator, records with data, and a stored
// segment of the index. RELEASE-staking has pending, bonded, exiting and unbonding tokens. Its quorum needs alice
// and bob; carol is jailed, and dave is banned. It also contains:
//
//	snapshot.yaml        the accounts
//	restored.yaml        the manifest of a network that starts from them
//	trusted-block.txt    HEIGHT:HASH of a block
//	trusted-proof.json   a proof that starts at this block
//
// From 2f694022 on, staking has protocol version 3, and nodes store events. In RELEASE-waiting, dave is slashed, and a
// deposit of dev1 waits until carol signs again. Its quorum needs alice and bob. It also contains the last two files.
//
// From c921f190 on, nodes have fault files. In RELEASE-fault, posnet up was killed during a partition of carol and a
// delay of bob. Its quorum needs alice and bob, and carol lacks the last block.
//
// From b91c5de4 on, there are three more kinds:
//
//   - In RELEASE-archive, alice has pruned the first blocks. The archive "early" has only those, and is stranded. The
//     archive "late" began at a snapshot.
//   - In RELEASE-edited, posnet set has changed the stake of bob and added carol, whom the quorum needs. The built-in
//     network in .posnet/dev has a genesis from posnet set --reset.
//   - RELEASE-hosts has only objects.json: the objects of the network alpha in a cluster, without its pods. Its status
//     has alice and bob on one host, and carol and dave on another.
//
// From 9fc12f03 on, there are two more:
//
//   - RELEASE-checkpoints has staking, and the checkpoints "first" and "second". It was reverted to the first one, and
//     has other blocks since. Its manifest makes bob an archive and keeps 2000 blocks, which posnet set has raised to 5000.
//   - RELEASE-move has only objects.json, with pods, volumes and Nodes. The host of dave is cordoned. With
//     replaceOnDrain, the operator has deleted his claim, but not yet his pod.
//
// From 1aa9e802 on, there are four more:
//
//   - In RELEASE-backfill, which has staking, bob has lost his disk and was stopped during backfill. He has the second of
//     two payments, and lacks the first. alice is a quorum without him.
//   - RELEASE-bookmarks has staking, one revert and two blocks. The clients for Go, JavaScript and Python have written
//     bookmarks.json in this chain, and reverted-bookmarks.json before the revert. The posnet command writes none.
//   - RELEASE-reset has objects like RELEASE-move. The operator has committed a reset, and deleted two of the four claims.
//   - RELEASE-lock continues RELEASE-move. The host of dave is lost, his claim and his old pod are gone, and his key is locked.
//
// From cd8aacb8 on, backfilled blocks have their draws, and bookmarks name a block. There is one more kind, with objects like
// RELEASE-move. In RELEASE-trial, all volumes are lost, and the operator has recorded that loss. A command has requested a
// reset, which waits because the trial cannot pull the image "mistyped".
//
// From 5505d1ea on, the status in RELEASE-hosts and RELEASE-move has executedFrom for each validator.
//
// From 7adb0370 on, the status in RELEASE-move marks dave as moving, and there is one more kind. In RELEASE-payments, the three
// clients and the posnet command have each written the pending records of a transfer and a mint to payments.json. The clients
// store the time t as a string. The only block has all eight records.
//
// From 086faa81 on, there are two more:
//
//   - RELEASE-seeded has the seed 7, and regions. Its time is 336 hours ahead in the checkpoint "first", and 360 hours at its end.
//   - RELEASE-experiment has objects like RELEASE-move, and regions. The test "run" is a finished run of an experiment, with a load.
//     The test "running" is in its second step.
package releasetest

// Release is a commit whose stored data must keep opening.
type Release struct {
	Commit          string
	Version         string // as its programs report it
	ProtocolVersion uint32 // the newest one that it implements
}

// The commits of the releases, each with a behavior that sets it apart. docs/reference/releases.md lists them.
const (
	First  = "8bc7d42"  // has disk format 4, and neither snapshots nor a key store
	Second = "f1d728b"  // the last one without staking
	Third  = "5d71f238" // the only one whose staking has protocol version 2
	V020   = "2f694022" // the last one whose nodes neither mine, report a halt, nor read a fault file
	V030   = "c921f190" // the last one whose nodes report neither absences nor their time
	V040   = "b91c5de4" // the last one whose nodes and clients do not count reverts
	V050   = "9fc12f03" // the last one whose nodes do not backfill, and whose clients know no bookmarks
	V060   = "1aa9e802" // the last one whose nodes notice only at a tick that time has made their rule true
	V070   = "cd8aacb8" // the first one whose nodes backfill draws, and whose bookmarks name a block
	V080   = "5505d1ea" // the last one whose nodes prune by default
	V090   = "7adb0370" // the first one whose nodes report who can vote, and whose clients store the time of a record as a string
	V0100  = "086faa81" // the first one that stores moved time, seeds and regions
)

// All returns the releases, the oldest first. The tests of this package list the files that a new row needs.
func All() []Release {
	return []Release{
		{Commit: First, Version: "0.1.0", ProtocolVersion: 0},
		{Commit: Second, Version: "0.1.0", ProtocolVersion: 1},
		{Commit: Third, Version: "0.1.0", ProtocolVersion: 2},
		{Commit: V020, Version: "0.2.0", ProtocolVersion: 3},
		{Commit: V030, Version: "0.3.0", ProtocolVersion: 3},
		{Commit: V040, Version: "0.4.0", ProtocolVersion: 3},
		{Commit: V050, Version: "0.5.0", ProtocolVersion: 3},
		{Commit: V060, Version: "0.6.0", ProtocolVersion: 3},
		{Commit: V070, Version: "0.7.0", ProtocolVersion: 3},
		{Commit: V080, Version: "0.8.0", ProtocolVersion: 3},
		{Commit: V090, Version: "0.9.0", ProtocolVersion: 3},
		{Commit: V0100, Version: "0.10.0", ProtocolVersion: 3},
	}
}

// Latest returns the release that precedes this source tree.
func Latest() Release {
	all := All()

	return all[len(all)-1]
}
