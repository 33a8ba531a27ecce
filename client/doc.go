// Package client is a client of the websocket API of nodes.
//
// Applications use a [Network]. It sends a record and waits until it is final, follows the committed records,
// and continues on another node when one fails.
//
// A [Client] is one connection to one node, with all operations. Its requests are pipelined. When the
// connection is lost, all calls fail.
//
// Nodes may be at different heights. A Network, and Clients that share a [HeightTracker], never read an older
// state than they have seen.
//
// docs/go-client.md shows how to pay exactly once, and how to receive payments.
package client
