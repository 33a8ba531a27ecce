package snapshots

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// maxAccounts is the number of accounts that a snapshot can have. The genesis of a new network contains
// them, in up to 170 bytes each, and a ConfigMap or Secret has at most 1 MiB.
const maxAccounts = 5000

// maxMessageBytes of a condition. Nodes determine the text of some errors.
const maxMessageBytes = 1024

// Reasons of the conditions.
const (
	reasonSaved = "Saved"

	// The operator retries.
	reasonSaving          = "Saving"          // a node sends its state, or another snapshot is saved first
	reasonNetworkNotFound = "NetworkNotFound" // the namespace has no such network
	reasonNoNode          = "NoNode"          // no node responds
	reasonSaveFailed      = "SaveFailed"      // no node sent a valid state
	reasonTerminating     = "Terminating"     // an earlier snapshot with this name is being deleted

	// Stalled is true.
	reasonDiverged       = "Diverged"       // validators of the network have different blocks
	reasonTooLarge       = "TooLarge"       // the genesis of a new network cannot contain the accounts
	reasonInvalidContent = "InvalidContent" // the ConfigMap contains no valid snapshot of the network
	reasonNameConflict   = "NameConflict"   // the ConfigMap belongs to another object
	reasonDeleted        = "Deleted"        // the ConfigMap was deleted
)

func isStalled(reason string) bool {
	switch reason {
	case reasonDiverged, reasonTooLarge, reasonInvalidContent, reasonNameConflict, reasonDeleted:
		return true
	}
	return false
}

func newIssue(reason, format string, args ...any) conditions.Issue {
	return conditions.Issue{Reason: reason, Message: printable.Truncate(fmt.Sprintf(format, args...), maxMessageBytes)}
}

func tooManyAccounts(size string) conditions.Issue {
	return newIssue(reasonTooLarge, "%s. A network in a cluster can start with %d accounts at most. To continue outside of the cluster, "+
		"save the state to a file with kubectl posnet snapshot save -n NAMESPACE --network NETWORK", size, maxAccounts)
}

// newStatus returns the status of a snapshot with this content, or, if it is nil, of one with an issue.
func newStatus(s *v1alpha1.PosSnapshot, content *genesis.Snapshot, issue conditions.Issue) *v1alpha1.PosSnapshotStatus {
	status := s.Status.DeepCopy()
	status.ObservedGeneration = s.Generation
	ready := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: issue.Reason, Message: issue.Message}
	stalled := metav1.Condition{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionFalse, Reason: "NotBlocked", Message: "nothing prevents the snapshot"}
	switch {
	case content != nil:
		ready.Status, ready.Reason = metav1.ConditionTrue, reasonSaved
		ready.Message = fmt.Sprintf("%d accounts of network %s after block %d", len(content.Accounts), content.Name, content.Height)
		status.NetworkID, status.Hash = content.Network.String(), content.Hash.String()
		status.Height, status.Accounts = int64(content.Height), int64(len(content.Accounts))
		status.AccountsHash = accountsHash(content)
	case isStalled(issue.Reason):
		stalled.Status, stalled.Reason, stalled.Message = metav1.ConditionTrue, issue.Reason, issue.Message
	}
	for _, c := range []metav1.Condition{ready, stalled} {
		c.ObservedGeneration = s.Generation
		meta.SetStatusCondition(&status.Conditions, c)
	}
	return status
}

// readyReason returns the reason of the condition Ready; empty: there is none yet.
func readyReason(s *v1alpha1.PosSnapshot) string {
	if c := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady); c != nil {
		return c.Reason
	}
	return ""
}

// checkSaveAllowed is for a snapshot without a ConfigMap. One that was saved never gets the state of another height. The
// error is a conditions.Issue.
func checkSaveAllowed(s *v1alpha1.PosSnapshot) error {
	switch {
	case s.Status.Hash != "":
		return newIssue(reasonDeleted, "ConfigMap %s was deleted: restore it, or create another snapshot", v1alpha1.SnapshotConfigMap(s.Name))
	case readyReason(s) == reasonTooLarge:
		return newIssue(reasonTooLarge, "%s", meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady).Message)
	}
	return nil
}

// checkHeight rejects a state that is more than one block older than the confirmed height of its network.
func checkHeight(content *genesis.Snapshot, confirmed uint64) error {
	if content.Height+1 < confirmed {
		return fmt.Errorf("its state of height %d is older than block %d of the network", content.Height, confirmed)
	}
	return nil
}

// checkReady returns a conditions.Issue for a new network that must wait for a snapshot.
func checkReady(s *v1alpha1.PosSnapshot) error {
	ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady)
	if ready != nil && ready.Status == metav1.ConditionTrue {
		return nil
	}

	issue := conditions.Issue{Reason: conditions.ReasonWaitingForSnapshot, Message: "waiting for PosSnapshot " + s.Name}
	if ready != nil {
		issue.Message += ": " + ready.Message
	}
	if meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionStalled) {
		issue.Reason = conditions.ReasonSnapshotStalled
	}
	return issue
}

// checkContent returns the snapshot in a ConfigMap. The error is a conditions.Issue.
func checkContent(s *v1alpha1.PosSnapshot, c *corev1.ConfigMap) (*genesis.Snapshot, error) {
	if owner := metav1.GetControllerOf(c); owner != nil && owner.UID != s.UID {
		if owner.Kind == v1alpha1.SnapshotKind && owner.Name == s.Name {
			return nil, newIssue(reasonTerminating, "waiting for the deletion of ConfigMap %s, which belongs to an earlier snapshot of this name", c.Name)
		}
		return nil, newIssue(reasonNameConflict, "ConfigMap %s belongs to %s %s: choose another name for the snapshot", c.Name, owner.Kind, owner.Name)
	}
	content, err := parseConfigMap(c)
	switch {
	case s.Status.Hash != "" && (err != nil || !isSaved(s.Status, content)):
		return nil, newIssue(reasonInvalidContent, "ConfigMap %s differs from the snapshot that was saved after block %d: "+
			"restore the original, or create another snapshot", c.Name, s.Status.Height)
	case err != nil:
		return nil, newIssue(reasonInvalidContent, "%v. Delete the ConfigMap, and the operator takes a new snapshot", err)
	case content.Name != s.Spec.Network:
		return nil, newIssue(reasonInvalidContent, "ConfigMap %s contains a snapshot of network %s, but spec.network is %s: choose another name for the snapshot", c.Name, content.Name, s.Spec.Network)
	case len(content.Accounts) > maxAccounts:
		return nil, tooManyAccounts(fmt.Sprintf("the snapshot has %d accounts", len(content.Accounts)))
	}
	return content, nil
}

// isSaved reports whether a status describes this content. A status of an earlier release has no AccountsHash.
func isSaved(s v1alpha1.PosSnapshotStatus, content *genesis.Snapshot) bool {
	isSameBlock := s.NetworkID == content.Network.String() && s.Hash == content.Hash.String() &&
		s.Height == int64(content.Height)
	return isSameBlock && (s.AccountsHash == "" || s.AccountsHash == accountsHash(content))
}

func accountsHash(content *genesis.Snapshot) string {
	var text []byte
	for _, a := range content.Accounts {
		text = fmt.Appendf(text, "%s %d %d\n", a.Account, a.Balance, a.Nonce)
	}
	return types.SumHash(text).String()
}

func parseConfigMap(c *corev1.ConfigMap) (*genesis.Snapshot, error) {
	text, ok := c.Data[v1alpha1.SnapshotDataKey]
	if !ok {
		return nil, fmt.Errorf("ConfigMap %s has no %s", c.Name, v1alpha1.SnapshotDataKey)
	}
	content, err := genesis.ParseSnapshot([]byte(text))
	if err != nil {
		return nil, fmt.Errorf("ConfigMap %s: %w", c.Name, err)
	}
	return content, nil
}
