// Package statustext makes the messages of other components fit for conditions and Events.
package statustext

import (
	"cmp"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
)

const (
	// maxMessageBytes of a message of another component that becomes part of an issue.
	maxMessageBytes = 300
	// maxEventNoteBytes is the limit of the API server.
	maxEventNoteBytes = 1024
	// maxRejectionBytes and maxListedErrors are enough to fill the message of a condition.
	maxRejectionBytes = 4096
	maxListedErrors   = 50
)

// Normalize makes the message of another component part of a sentence.
func Normalize(text string) string {
	return printable.Truncate(strings.TrimRight(strings.Join(strings.Fields(text), " "), "."), maxMessageBytes)
}

// Errors joins the first errors of a spec. To join all would take quadratic time, and a tenant can cause thousands.
func Errors(errs field.ErrorList) string {
	if len(errs) <= maxListedErrors {
		return errs.ToAggregate().Error()
	}

	return errs[:maxListedErrors].ToAggregate().Error() + ", and more"
}

// Invalid returns the error with which an API server would reject an object, with as many causes as Errors has.
func Invalid(o *unstructured.Unstructured, errs field.ErrorList) error {
	return apierrors.NewInvalid(o.GroupVersionKind().GroupKind(), o.GetName(), errs[:min(len(errs), maxListedErrors)])
}

// Rejection returns the beginning of an error of the API server, which lists each invalid value of an object. The result
// does not keep the rest in memory.
func Rejection(err error) string { return printable.Truncate(err.Error(), maxRejectionBytes) }

// DescribeExit returns the reason, the exit code and the last line of the log of a container.
func DescribeExit(t *corev1.ContainerStateTerminated) string {
	lines := strings.Split(strings.TrimSpace(t.Message), "\n")
	last := Normalize(lines[len(lines)-1])
	text := fmt.Sprintf("%s, exit code %d: %s", cmp.Or(t.Reason, "terminated"), t.ExitCode, last)

	return strings.TrimSuffix(text, ": ")
}

// EventNote truncates the text of an Event.
func EventNote(text string) string { return printable.Truncate(text, maxEventNoteBytes-len("…")) }

// PluginCommand returns the beginning of a command that reaches a network from any namespace.
func PluginCommand(namespace, network string) string {
	return fmt.Sprintf("kubectl posnet -n %s --network %s", namespace, network)
}

// DeleteRetainedCommand returns the command that deletes the data of a deleted network.
func DeleteRetainedCommand(namespace, network string) string {
	return fmt.Sprintf("kubectl delete --namespace %s secret,configmap,persistentvolumeclaim --selector %s=%s",
		namespace, v1alpha1.LabelNetwork, network)
}
