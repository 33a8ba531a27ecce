// Package p2p maintains authenticated connections between validators.
//
// Each pair of validators has two links: the vote link for consensus messages and the bulk link for
// everything else, so that large transfers do not delay votes.
//
// # On the wire
//
// A link is a websocket at wss://HOST:PORT/p2p, over TLS 1.3. Both ends authenticate with a
// self-signed certificate of the validator's ed25519 key. Session resumption is disabled.
//
// Each end sends a hello in one binary message, the dialer first:
//
//	hello = version[4] || network[32] || link kind[1] || name (length[4], bytes)
//
// Each end then confirms the link with an empty binary message, again the dialer
// first. From then on a binary message is a batch of one or more
//
//	kind[1] || payload (length[4], bytes)
//
// Integers are big-endian. A rejected connection ends with a websocket close frame that contains
// the reason.
//
// Each end sends a pong after a second without messages, and closes the link after four seconds
// without data. If request and response of the upgrade have the header Posnet-Pacing, a positive
// integer, both times are multiplied by the smaller value. If that is above 1, an end may omit every second pong.
// A pong with four bytes reports how much of the next message has left a node with a bandwidth; see traffic.go.
package p2p
