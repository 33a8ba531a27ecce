package endpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/node/health/archive"
	"github.com/posnet/posnet/node/rpc/message"
)

// WarnOfArchives writes a line for each risk to the history of an archive, and for each disk that runs short. It covers all nodes
// of a local network, and otherwise the connected node. Call it after Open.
func (e *Flags) WarnOfArchives(ctx context.Context, w io.Writer, connected message.Status) {
	nodes := []archive.Node{{Name: connected.Name, Status: &connected}}

	local := e.local
	if local == nil && e.HasURL() {
		ctx, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()
		running, _ := admin.Running(ctx, e.locate().Dir) // the node need not be local
		local = networkAt(running, e.URL)
	}
	if local != nil && slices.ContainsFunc(local.Nodes, func(n admin.Node) bool { return n.Archive }) {
		nodes = pollNodes(ctx, local.Nodes)
	}

	for _, warning := range archive.Warnings(nodes) {
		isNotReadyReason := warning.Kind == archive.Stranded && warning.Node == connected.Name && connected.Archive.IsStranded()
		if !isNotReadyReason {
			fmt.Fprintln(w, "Warning:", printable.Line(warning.Message, maxNoteBytes))
		}
	}
	for _, line := range archive.DiskWarnings(nodes) {
		fmt.Fprintln(w, "Warning:", printable.Line(line, maxNoteBytes))
	}
}

func pollNodes(ctx context.Context, local []admin.Node) []archive.Node {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()

	var wg sync.WaitGroup
	nodes := make([]archive.Node, len(local))
	for i, n := range local {
		nodes[i] = archive.Node{Name: n.Name, IsArchive: n.Archive, LastHeight: n.LastHeight}
		if !n.Running {
			continue
		}

		wg.Go(func() {
			if c, err := Connect(ctx, &Flags{URL: n.URL}); err == nil {
				nodes[i].Status = &c.Node
				c.Close()
			}
		})
	}

	wg.Wait()
	return nodes
}

// Need is what a command lacks on its node. The setting of an archive does not show that it can help: one that was added
// late lacks the first blocks, and one that was rebuilt lacks their events. So each archive is asked.
type Need struct {
	What  string // the object of "the archive has", such as "older events"
	IsMet func(ctx context.Context, archive *Connection) bool
}

// Read is a request to a node, or a few of them. It prints no result, so that it can be repeated on any node.
type Read[T any] func(context.Context, *Connection) (T, error)

// Need returns a need that each node meets on which the read succeeds.
func (read Read[T]) Need(what string) Need {
	return Need{What: what, IsMet: func(ctx context.Context, archive *Connection) bool {
		_, err := read(ctx, archive)
		return err == nil
	}}
}

// IsMetAt reports whether a node responds, belongs to the network of the connected one, and meets the need.
func (n Need) IsMetAt(ctx context.Context, node Endpoint, connected message.Status) bool {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()

	c, err := Connect(ctx, node)
	if err != nil {
		return false
	}
	defer c.Close()

	return c.Node.NetworkID == connected.NetworkID && n.IsMet(ctx, c)
}

// AdviseArchive implements Endpoint. It knows the archives of local networks. A stopped one cannot be asked, so it comes last.
func (e *Flags) AdviseArchive(ctx context.Context, connected message.Status, need Need) (advice string, isFound bool) {
	n, isLocal := e.findLocal(ctx, connected.NetworkID)
	if !isLocal {
		return "", false
	}

	role := "the archive"
	if connected.Archive != nil { // all nodes may keep all blocks, without a setting
		role = "the node"
	}

	for _, node := range n.Nodes {
		switch {
		case !node.Archive, node.Name == connected.Name:
		case !node.Running:
			start := n.Lines().Command("start", node.Name)
			advice = fmt.Sprintf("%s %s may have %s, but is stopped: run %s", role, node.Name, need.What, start)
			isFound = true
		case need.IsMetAt(ctx, &Flags{URL: node.URL}, connected):
			return fmt.Sprintf("%s %s has %s: to use it, set --url %s", role, node.Name, need.What, shell.Words(node.URL)), true
		}
	}
	return advice, isFound
}

// NoteArchive writes how to use an archive that meets a need, if there is one.
func NoteArchive(ctx context.Context, w io.Writer, e Endpoint, connected message.Status, need Need) {
	if advice, isFound := e.AdviseArchive(ctx, connected, need); isFound {
		fmt.Fprintln(w, advice)
	}
}

// IsPruned reports whether a node has rejected a request for blocks that it has deleted.
func IsPruned(err error) bool {
	rejection, ok := errors.AsType[*client.Error](err)
	return ok && rejection.Reason == message.ReasonPruned
}

// ExplainPruned adds to an error how to use an archive, if the node has pruned what a command has requested,
// or is still fetching it.
func (c *Connection) ExplainPruned(ctx context.Context, err error, need Need) error {
	if IsPruned(err) || IsBackfilling(err) {
		return c.withArchive(ctx, err, need)
	}
	return err
}

// ExplainUnknown is ExplainPruned for a request by a hash or an id. A node forgets those of the blocks that it prunes.
func (c *Connection) ExplainUnknown(ctx context.Context, err error, need Need) error {
	if isNotFound(err) && c.Node.EarliestHeight > 1 {
		return c.withArchive(ctx, err, need)
	}
	return err
}

// noArchive does not claim that the blocks are gone, because a command knows only some nodes.
const noArchive = "found no node that can help: what all nodes have pruned is gone"

func (c *Connection) withArchive(ctx context.Context, err error, need Need) error {
	if advice, isFound := c.endpoint.AdviseArchive(ctx, c.Node, need); isFound {
		return fmt.Errorf("%w\n%s", err, advice)
	}

	// A node that has started from a snapshot can lack what its peers have. On an archive, the setting changes nothing.
	hasBackfilled := c.Node.FirstExecutedHeight() > c.Node.EarliestHeight
	switch {
	case IsBackfilling(err) || c.Node.Backfill.IsActive(): // the error advises to try again
		return err
	case hasBackfilled:
		return fmt.Errorf("%w\nanother node may have %s", err, need.What)
	case c.Node.Archive != nil:
		return fmt.Errorf("%w\n%s", err, noArchive)
	}
	return fmt.Errorf("%w\n%s; to keep future blocks, set storage.keepBlocks to 0", err, noArchive)
}
