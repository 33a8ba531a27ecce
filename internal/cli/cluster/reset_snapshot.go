package cluster

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// snapshotReference also matches what kubectl get -o name prints.
var snapshotReference = regexp.MustCompile(`^possnapshots?(?:\.posnet\.dev)?/([a-z0-9][-a-z0-9.]*)$`)

// resetSnapshot is the value of --snapshot. Without the flag, it has no name.
type resetSnapshot struct {
	name    string            // of the PosSnapshot
	content *genesis.Snapshot // if that must be created from a file
	notices []string          // about the file
}

func readResetSnapshot(value string) (s resetSnapshot, err error) {
	switch match := snapshotReference.FindStringSubmatch(value); {
	case value == "":
		return s, nil
	case match != nil:
		return resetSnapshot{name: match[1]}, nil
	}

	objects, err := manifest.LoadObjects([]string{value})
	if errors.Is(err, fs.ErrNotExist) {
		return s, fmt.Errorf("%w: a PosSnapshot in the cluster is written as possnapshot/NAME", err)
	}
	if err != nil {
		return s, err
	}
	if s.content, s.notices, err = objects.Snapshot(); err != nil {
		return s, err
	}

	// The name in the file may be taken by other accounts. With this one, repeated resets share an object.
	s.name = fmt.Sprintf("%s-%.12s", s.content.Name, types.SumHash(s.content.Encode()).String())
	return s, nil
}

// check returns an error if the PosSnapshot of the new chain is known to be missing. The operator would wait for it.
func (s resetSnapshot) check(ctx context.Context, c *cluster, n *v1alpha1.PosNetwork) error {
	name := cmp.Or(s.name, n.Spec.Ledger.Snapshot)
	if name == "" || s.content != nil {
		return nil
	}

	if _, err := c.output(ctx, "get", snapshotResource, name); err != nil && strings.Contains(err.Error(), "(NotFound)") {
		return fmt.Errorf("not reset: the new chain needs PosSnapshot %s, which does not exist: create it, or set another --snapshot", name)
	}
	return nil
}

// upload creates the PosSnapshot of a file. A client-side apply would copy the accounts into an annotation, which is too small.
func (s resetSnapshot) upload(ctx context.Context, c *cluster) error {
	if s.content == nil {
		return nil
	}

	// If kubectl continued after a rejected ConfigMap, the operator would fill the PosSnapshot with the current accounts.
	for object := range bytes.SplitSeq(manifest.EncodeSnapshot(s.name, s.content), []byte("\n---\n")) {
		if _, err := c.run(ctx, object, "apply", "--server-side", fieldManager, "--filename=-"); err != nil {
			return err
		}
	}
	return nil
}
