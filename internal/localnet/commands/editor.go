package commands

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync/atomic"
	"time"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/stored"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/manifest"
)

// manifestPollInterval is how often the manifest is read. A change is applied when it is unchanged
// for one interval.
const manifestPollInterval = 500 * time.Millisecond

// Source is where the manifest of a network comes from: a file, or else a fixed manifest, or else the built-in network.
type Source struct {
	Name      string // for messages
	File      *manifest.File
	Manifest  *v1alpha1.PosNetwork
	Snapshots manifest.Snapshots // of Manifest

	AllowedHosts []string // in addition to those of the manifest
}

// WithAllowedHosts returns a copy of a manifest that has AllowedHosts.
func (s Source) WithAllowedHosts(m *v1alpha1.PosNetwork) *v1alpha1.PosNetwork {
	m = m.DeepCopy()
	m.Spec.API.AllowedHosts = append(m.Spec.API.AllowedHosts, s.AllowedHosts...)
	return m
}

// editor applies the user's manifest: to the running chain when it is saved, or to a new one.
type editor struct {
	*environment
	source       Source
	faults       *faultDriver
	resetNotices atomic.Pointer[[]string] // of the last reset
}

// reset starts a new chain with the files as they are now, and waits until it is ready. It has the accounts
// of the snapshot in a file; without a file, those of the manifest.
func (e *editor) reset(file string) (err error) {
	var next supervisor.NewChain
	what := "new chain"
	if file != "" {
		if next.Snapshot, err = manifest.LoadSnapshot(file); err != nil {
			return err
		}
		what = fmt.Sprintf("new chain with the accounts of %s after block %d", next.Snapshot.Name, next.Snapshot.Height)
	}

	t, err := e.turns.take(e.lifetime, toReplaceChain)
	if err != nil {
		return err
	}
	defer t.end()

	in, err := e.readInput()
	if err == nil {
		err = e.checkName(in.Network)
	}
	if err != nil {
		return fmt.Errorf("%w; the network is unchanged", err)
	}
	if in.Network.Spec.Hibernate {
		in.Notices = append(in.Notices, "the new chain does not run until spec.hibernate is false")
	}

	// The command that asked may be the only one that the user sees, so it also gets the notices of the reset itself.
	reader := e.Journal.FollowNotices()
	next.Spec = &e.source.WithAllowedHosts(in.Network).Spec
	next.Snapshots = &in.Snapshots
	err = e.resetTo(t, next, what)
	e.resetNotices.Store(ptr.To(slices.Concat(in.Notices, reader.Next())))
	if err != nil {
		return err
	}
	e.declareRetention(in.Network)

	return nil
}

// resetTo starts a new chain, reports what it is, and waits until it is ready.
func (e *editor) resetTo(t *turn, next supervisor.NewChain, what string) error {
	if err := e.faults.forgetAfter(func() error { return e.network.Reset(next) }); err != nil {
		return err
	}
	t.release(theFaults | theConfirmation) // the user may have to stop a node that does not become ready
	e.Journal.Report(e.Name, what)

	if next.Spec.Hibernate {
		return nil
	}
	return e.awaitReady(e.lifetime, "")
}

// readInput returns the manifest and the snapshots for a new chain.
func (e *editor) readInput() (*manifest.Input, error) {
	if e.source.File != nil {
		return e.source.File.Read()
	}
	if e.source.Manifest != nil {
		return &manifest.Input{Network: e.source.Manifest, Snapshots: e.source.Snapshots}, nil
	}

	m, err := stored.BuiltinManifest()
	in := &manifest.Input{Network: m}
	if !stored.IsMissing(admin.DefaultManifest) {
		in.Notices = []string{admin.DefaultManifest + " is not used, because posnet up started without it: " +
			"run " + e.Journal.InDir("down", e.Name) + ", and start it again with --reset"}
	}

	return in, err
}

// checkManifest applies the manifest if the user has saved it.
func (e *editor) checkManifest(ctx context.Context) {
	t, err := e.turns.take(ctx, toApplyManifest)
	if err != nil { // the network has stopped
		return
	}
	defer t.end()

	in, err := e.source.File.ReloadInput()
	if in != nil {
		m, notices := stored.ForExistingChain(e.Journal.Dir(), in.Network)
		err = e.applySaved(e.source.WithAllowedHosts(m))

		now := e.network.State()
		unused := stored.UnusedSnapshot(now.Genesis, &now.Manifest.Spec, in.Snapshots, e.Journal.CommandLines)
		e.Journal.Notice(e.Name, slices.Concat(unused, in.Notices, notices)...)
	}
	if err != nil {
		e.Journal.Error(e.Name, fmt.Errorf("%w; the network is unchanged", err))
	}
}

func (e *editor) applySaved(saved *v1alpha1.PosNetwork) error {
	m, notices := e.Retention.OnSave(saved, e.network.State().Manifest)
	if err := e.apply(m); err != nil {
		return err
	}

	e.Journal.Notice(e.Name, notices...)
	e.declareRetention(saved)

	return nil
}

// apply applies a manifest if it differs from the current one.
func (e *editor) apply(m *v1alpha1.PosNetwork) error {
	if err := e.checkName(m); err != nil {
		return err
	}

	current := e.network.State().Manifest
	if reflect.DeepEqual(m.Spec, current.Spec) {
		e.Journal.Report(current.Name, "the manifest is unchanged")
		return nil
	}
	err := e.network.Apply(&m.Spec)
	if err == nil {
		e.Journal.Report(current.Name, "applied "+e.source.Name)
	}
	return err
}

func (e *editor) checkName(m *v1alpha1.PosNetwork) error {
	if m.Name == e.Name {
		return nil
	}

	return fmt.Errorf("%s: metadata.name was %s and is now %s: revert it, or stop this network with %s, and start the other one",
		e.source.Name, e.Name, m.Name, e.Journal.InDir("down", e.Name))
}

// declareRetention records that of a manifest which was just applied.
func (e *editor) declareRetention(m *v1alpha1.PosNetwork) {
	if err := e.Retention.Declare(m); err != nil {
		e.Journal.Error(e.Name, err)
	}
}
