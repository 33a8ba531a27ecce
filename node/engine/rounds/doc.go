// Package rounds remembers how a node saw the validators agree on recent heights, and explains the rounds that failed.
// It lives in memory, and has no effect on consensus.
//
// # What is recorded
//
// The consensus core sees only the votes that it needs: those beyond a quorum are never verified, and late ones are
// dropped. A trace that the core feeds would show healthy validators as silent. A trace of every arrival would let a
// peer forge the votes of others, and verifying them all would cost a third more. So there are two ways in:
//
//   - A message from its signer's own connection counts on arrival, also after the commit. That peer can lie only about
//     itself. The message leaves the trace if its signature turns out to be invalid.
//   - A relayed message counts once the node has verified it for another purpose.
//
// A validator has two messages in one place only if both are verified.
//
// # Memory
//
// A height keeps at most 29 rounds, and a round at most seven messages per validator. With 100 validators that are all
// faulty, the undecided heights take 1.5 MiB. Decided ones take at most recentBytes and failedBytes.
package rounds
