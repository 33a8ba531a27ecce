package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/internal/manifest/fieldmanager"
)

// specEdit sets one field of a spec.
type specEdit struct {
	path  []string // the keys, beginning with "spec"
	value any      // of the types that JSON decodes to
}

// patch returns the edit as a merge patch.
func (e specEdit) patch() string {
	fields := e.value
	for _, key := range slices.Backward(e.path) {
		fields = map[string]any{key: fields}
	}

	text, _ := json.Marshal(fields) // cannot fail with these types
	return string(text)
}

// edit changes the spec of a network. It warns if a deployment tool or another program owns the field.
func (c *cluster) edit(ctx context.Context, network string, e specEdit, warn func(string)) error {
	owners := c.findOtherOwners(ctx, network, e.path) // the patch takes the field from them
	if err := c.patch(ctx, network, e.patch()); err != nil {
		return err
	}

	for _, owner := range owners {
		warn(fmt.Sprintf("Warning: the field manager %q has set %s of network %s, "+
			"so its next apply will conflict with this change or revert it: "+
			"set the field to %q in its manifest, or remove it there", owner, strings.Join(e.path, "."), network, e.value))
	}
	return nil
}

// findOtherOwners ignores errors, because a missing warning is no reason to refuse an edit.
func (c *cluster) findOtherOwners(ctx context.Context, network string, path []string) []string {
	var n metav1.PartialObjectMetadata
	if err := c.get(ctx, &n, networkResource, network, "--show-managed-fields"); err != nil {
		return nil
	}

	return slices.DeleteFunc(fieldmanager.Owners(n.ManagedFields, path...), func(name string) bool { return name == managerName })
}
