package reset

import (
	"encoding/json"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// A manifest in Git and a command both write spec.reset. If the command kept owning that field, the next server-side
// apply would conflict with it, or could not remove the field. So the operator releases that ownership. It does so
// for the command, because the nightly Job cannot, and because stored networks can have such owners.
//
// Only the owner shows that a request is from a command. The status therefore records the deadline of a request that
// waits, before the ownership is released.

const (
	// commandManager is the field manager of kubectl posnet and of the nightly Job.
	commandManager = "posnet"

	// CommandTimeout is how long the request of a command may wait. It is twice as long as the nightly Job runs. A later
	// reset would surprise the users of the chain, for example when a network that was paused at 03:00 resumes at noon.
	CommandTimeout = 30 * time.Minute
)

// Owners are the field managers of spec.reset.
type Owners struct {
	HasCommand bool // a command owns any part of the field

	// These describe spec.reset.networkId.
	IsFromCommand  bool
	IsFromManifest bool      // any other manager owns it
	WrittenAt      time.Time // with IsFromCommand: the last write of any command, so not before the request

	DeployedAt time.Time // the last write of any other manager that owns a part of the field
}

// managedSpec is an entry of the managed fields, decoded as far as needed.
type managedSpec struct {
	all   map[string]json.RawMessage
	spec  map[string]json.RawMessage
	reset map[string]json.RawMessage // nil: the entry has no part of spec.reset
}

func decodeManaged(entry metav1.ManagedFieldsEntry) (m managedSpec) {
	if entry.FieldsV1 == nil || entry.Subresource != "" {
		return m
	}

	// Each step fails if its field is absent.
	_ = json.Unmarshal(entry.FieldsV1.GetRawBytes(), &m.all)
	_ = json.Unmarshal(m.all["f:spec"], &m.spec)
	_ = json.Unmarshal(m.spec["f:reset"], &m.reset)

	return m
}

// isCommand excludes a server-side apply under the same name, which has a manifest.
func isCommand(entry metav1.ManagedFieldsEntry) bool {
	return entry.Manager == commandManager && entry.Operation == metav1.ManagedFieldsOperationUpdate
}

// ReadOwners finds the owners in the managed fields of a network.
func ReadOwners(entries []metav1.ManagedFieldsEntry) (o Owners) {
	for _, entry := range entries {
		fields := decodeManaged(entry).reset
		_, ownsID := fields["f:networkId"]

		if !isCommand(entry) {
			o.IsFromManifest = o.IsFromManifest || ownsID
			if fields != nil && entry.Time != nil && entry.Time.After(o.DeployedAt) {
				o.DeployedAt = entry.Time.Time
			}
			continue
		}

		o.HasCommand = o.HasCommand || fields != nil
		if ownsID && entry.Time != nil {
			o.IsFromCommand = true
			o.WrittenAt = entry.Time.Time
		}
	}

	return o
}

// MayRelease reports whether the status of a network has all that the operator needs of the owners.
func MayRelease(n *v1alpha1.PosNetwork, o Owners) bool {
	isOpen := Facts{Network: n, ChainID: n.Status.NetworkID, Owners: o}.IsRequested()

	return o.HasCommand && (!isOpen || !o.IsFromCommand || hasStoredDeadline(n))
}

// hasStoredDeadline reports whether the status shows that the request is from a command.
//
// No command writes afterSnapshot. A client-side apply can add it to a waiting request with the same id, and does not
// become the owner of that id. So with that field, only an owner counts.
func hasStoredDeadline(n *v1alpha1.PosNetwork) bool {
	return HasState(n, v1alpha1.ResetWaiting) && n.Status.Reset.Deadline != nil && n.Spec.Reset.AfterSnapshot == ""
}

// WithoutCommand returns managed fields in which no command owns a part of spec.reset. All else stays as it is.
func WithoutCommand(entries []metav1.ManagedFieldsEntry) []metav1.ManagedFieldsEntry {
	var kept []metav1.ManagedFieldsEntry
	for _, entry := range entries {
		m := decodeManaged(entry)
		if !isCommand(entry) || m.reset == nil {
			kept = append(kept, entry)
			continue
		}

		delete(m.spec, "f:reset")
		m.all["f:spec"], _ = json.Marshal(m.spec) // it was decoded from JSON
		if len(m.spec) == 0 {
			delete(m.all, "f:spec")
		}

		if len(m.all) > 0 {
			text, _ := json.Marshal(m.all)
			entry.FieldsV1 = metav1.NewFieldsV1(string(text))
			kept = append(kept, entry)
		}
	}

	if len(kept) == 0 {
		return []metav1.ManagedFieldsEntry{{}} // the API server ignores an empty list
	}
	return kept
}

// Deadline returns when the open request of a command is withdrawn. That of a manifest has none.
func (f Facts) Deadline() (deadline time.Time, exists bool) {
	switch {
	case f.Owners.IsFromManifest:
	case f.Owners.IsFromCommand:
		return f.Owners.WrittenAt.Add(CommandTimeout), true
	case hasStoredDeadline(f.Network):
		return f.Network.Status.Reset.Deadline.Time, true
	}

	return time.Time{}, false
}

// IsFromCommand reports whether a command has written the open request.
func (f Facts) IsFromCommand() bool {
	_, hasDeadline := f.Deadline()
	return hasDeadline
}
