// Package congestion keeps a full line from stopping the chain. It knows no bandwidth, and only watches the links.
//
// A node assumes that a late message is lost, and requests or sends it again. On a full line, that makes all messages
// later, until no round ends in time. So a node that finds its line slow takes on less, and waits for what is on its way.
//
// # Finding the speed
//
// A link lags if bytes have waited for half a second although it kept sending. What it has sent meanwhile is its pace.
// The line has a speed once validators with more than a third of the stake have a pace. One of them is honest, so slow
// or faulty peers with less stake cannot make a line seem slower than it is.
// Without a speed, the node refuses no client and shrinks no block.
//
// The line is busy while the links to that much stake have lagged lately, or are in the middle of a message from their peer.
//
// # Rules
//
// With a speed, a node:
//
//   - refuses clients while too much of their gossip is queued, or too many records wait for a block
//   - proposes only as many ids as leave within half of the timeout
//   - proposes no transfer that it has yet to send, because all peers would request it
//   - repeats only a little gossip
//   - ignores a request for records while the link to that peer has a long backlog
//
// A builder rule that asks for a larger block takes precedence. The other rules need no speed:
//
//   - While the line is busy, the node waits before it requests missing records or the next block.
//   - A proposal or gossip is not repeated on a link that may still carry it.
//   - Block sync asks no further peer while responses are arriving from more than a third of the stake.
//   - If a peer's proposal arrives slowly, the node probes its own line with as many bytes as it would propose. Otherwise,
//     each validator would learn its speed only from a round that it has made fail.
//
// pace.go and rules.go are pure. Line reads the links, and keeps their history.
package congestion
