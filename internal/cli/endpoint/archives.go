package endpoint

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/internal/protocol/archive"
	"github.com/posnet/posnet/node/rpc/message"
)

// WarnOfArchives writes a line for each risk to the history of an archive. It covers all nodes of a local network, and
// otherwise the connected node. Call it after Open.
func (e *Flags) WarnOfArchives(ctx context.Context, w io.Writer, connected message.Status) {
	nodes := []archive.Node{{Name: connected.Name, Status: &connected}}

	local := e.local
	if local == nil && e.HasURL() {
		ctx, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()
		running, _ := localnet.Running(ctx, e.locate().Dir) // the node need not be local
		local = networkAt(running, e.URL)
	}
	if local != nil && slices.ContainsFunc(local.Nodes, func(n localnet.Node) bool { return n.Archive }) {
		nodes = pollNodes(ctx, local.Nodes)
	}

	for _, warning := range archive.Warnings(nodes) {
		isNotReadyReason := warning.Kind == archive.Stranded && warning.Node == connected.Name && connected.Archive.IsStranded()
		if !isNotReadyReason {
			fmt.Fprintln(w, "Warning:", printable.Line(warning.Message, maxNoteBytes))
		}
	}
}

func pollNodes(ctx context.Context, local []localnet.Node) []archive.Node {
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
