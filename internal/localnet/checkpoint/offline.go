package checkpoint

import (
	"context"
	"fmt"

	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/stored"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/types"
)

// Offline returns the checkpoints of a network that does not run.
func Offline(dir *state.NetworkDir, lines admin.CommandLines) admin.Checkpoints {
	return offline{NewStore(dir, lines)}
}

type offline struct{ store Store }

func (o offline) networkID() (types.Hash, error) {
	g, err := o.store.dir.Genesis()
	if err != nil {
		return types.Hash{}, err
	}
	if g == nil {
		return types.Hash{}, fmt.Errorf("%s has no chain yet: start the network first", o.store.dir.Path())
	}
	return g.Network(), nil
}

func (o offline) Save(_ context.Context, name string) (saved admin.CheckpointResult, err error) {
	id, err := o.networkID()
	if err != nil {
		return saved, err
	}
	draft, err := o.store.Begin(name)
	if err != nil {
		return saved, err
	}
	defer draft.Discard()

	if err := draft.CopyAtRest(); err != nil {
		return saved, err
	}
	return draft.Commit(Nodes{Network: id}) // the next start decides which programs the nodes run
}

func (o offline) Revert(_ context.Context, name string) (restored admin.CheckpointResult, err error) {
	id, err := o.networkID()
	if err != nil {
		return restored, err
	}

	restored.Checkpoint, err = o.store.Revert(name, id, o.keepLargerSizes, func() {})
	return restored, err
}

// keepLargerSizes edits the restored manifest, with which the built-in network continues.
func (o offline) keepLargerSizes(next *state.NetworkDir) error {
	current, currentErr := stored.Manifest(o.store.dir)
	saved, savedErr := stored.Manifest(next)
	if areReadable := currentErr == nil && savedErr == nil; !areReadable {
		return nil // a start with -f needs neither
	}

	topology.KeepLargerSizes(&saved.Spec, &current.Spec)
	return stored.WriteManifest(next, saved)
}

func (o offline) List(context.Context) (admin.CheckpointList, error) { return o.store.List(), nil }

func (o offline) Delete(_ context.Context, name string) error { return o.store.Delete(name) }
