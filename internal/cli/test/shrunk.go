package test

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/shrink"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/manifest/document"
)

// shrinkTimeout limits how long shrinking delays the report. One attempt on a large network can take minutes.
const shrinkTimeout = 3 * time.Minute

// writeShrunk shrinks a failed simulation, and writes the result next to its trace.
func writeShrunk(ctx context.Context, c testCase, seed uint64, r *testreport.Run, p *testreport.Progress) error {
	ctx, cancel := context.WithTimeoutCause(ctx, shrinkTimeout, fmt.Errorf("its time limit is %v", shrinkTimeout))
	defer cancel()

	o := simulation(c, r.Test, seed)
	smallest, err := shrink.Shrink(ctx, o, func(t *v1alpha1.PosTest) { p.Update("  shrinking (%s)", shrink.Size(t)) })
	r.Note = fmt.Sprintf("shrunk from (%s) to (%s)", shrink.Size(r.Test), shrink.Size(smallest))
	if err != nil {
		r.Note += fmt.Sprintf("; shrinking ended early: %v", cmp.Or(context.Cause(ctx), err))
	}

	t := &v1alpha1.PosTest{ObjectMeta: smallest.ObjectMeta, Spec: smallest.Spec}
	t.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.TestKind))

	path := filepath.Join(filepath.Dir(r.Logs), "shrunk.yaml")
	flags := append([]string{"--simulate", "--seed", r.Seed}, c.settings.args()...)
	replay := replayCommand([]string{path}, c, flags)
	text := fmt.Appendf(nil, "# %s\n", replay)
	for i, object := range append([]any{t}, c.dependencies()...) {
		encoded, err := document.EncodeYAML(object)
		if err != nil {
			return err
		}
		if i > 0 {
			text = append(text, "---\n"...)
		}
		text = append(text, encoded...)
	}

	if err := os.WriteFile(path, text, 0o644); err != nil {
		return fmt.Errorf("cannot write the smallest failing test: %w", err)
	}
	r.Shrunk = path
	r.ShrunkReplay = replay
	return nil
}

// dependencies returns the objects that the test needs to run from a file of its own.
func (c testCase) dependencies() []any {
	var needed []any
	for _, fields := range c.objects {
		o := document.Object{Fields: fields}
		isNetwork := o.String("kind") == v1alpha1.Kind &&
			o.String("metadata", "name") == c.network.Name && o.String("metadata", "namespace") == c.network.Namespace
		isSnapshot := c.snapshot() != nil && o.String("data", v1alpha1.SnapshotDataKey) != ""

		if isNetwork || isSnapshot {
			needed = append(needed, fields)
		}
	}
	return needed
}
