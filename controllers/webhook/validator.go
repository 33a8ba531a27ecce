// Package webhook rejects invalid objects at admission: networks that speccheck.Spec rejects, or whose objects the API
// server would reject, tests whose expressions do not compile, and what exceeds package speclimits. Without the webhook,
// the operator reports these errors.
package webhook

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/validate/content"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/podcheck"
	"github.com/posnet/posnet/controllers/internal/speclimits"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/internal/stored"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/internal/manifest/speccheck"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/config"
)

// If no operator responds, objects are accepted unchecked.
//
// +kubebuilder:webhook:path=/validate-posnet-dev-v1alpha1-posnetwork,mutating=false,failurePolicy=ignore,sideEffects=None,timeoutSeconds=5,groups=posnet.dev,resources=posnetworks,verbs=create;update,versions=v1alpha1,name=posnetworks.posnet.dev,admissionReviewVersions=v1
// +kubebuilder:webhook:path=/validate-posnet-dev-v1alpha1-postest,mutating=false,failurePolicy=ignore,sideEffects=None,timeoutSeconds=5,groups=posnet.dev,resources=postests,verbs=create;update,versions=v1alpha1,name=postests.posnet.dev,admissionReviewVersions=v1

// register adds the validators to the webhook server of a manager, which starts it.
func register(m manager.Manager, networks networkValidator) error {
	return errors.Join(
		builder.WebhookManagedBy(m, stored.Kind(v1alpha1.Kind)).WithValidator(networks).Complete(),
		builder.WebhookManagedBy(m, stored.Kind(v1alpha1.TestKind)).WithValidator(testValidator{}).Complete(),
	)
}

// object is not typed, so that a user can correct a stored object that does not fit the Go types.
type object = *unstructured.Unstructured

func rejection(o object, errs field.ErrorList) error {
	if len(errs) == 0 {
		return nil
	}
	return statustext.Invalid(o, errs)
}

// networkValidator is the admission.Validator of networks.
type networkValidator struct {
	forbiddenPodLabels []string
	options            Options
}

// ValidateCreate rejects a network with an invalid spec.
func (v networkValidator) ValidateCreate(_ context.Context, o object) (admission.Warnings, error) {
	n, errs := stored.Decode[v1alpha1.PosNetwork](o)
	if len(errs) == 0 {
		errs = speclimits.Check(&n.Spec, v1alpha1.AcceptedSpec{})
	}
	if len(errs) == 0 {
		errs = slices.Concat(speccheck.Spec(&n.Spec, v.forbiddenPodLabels), objectErrors(&n.Spec))
	}

	return v.specWarnings(&n.Spec), rejection(o, errs)
}

// ValidateUpdate accepts every update that does not change the spec, such as the removal of a finalizer. It ignores
// what an earlier release may have accepted: unchanged accounts, and the objectErrors of the old spec.
func (v networkValidator) ValidateUpdate(_ context.Context, old, updated object) (admission.Warnings, error) {
	if old.GetGeneration() == updated.GetGeneration() {
		return nil, nil
	}

	was, _ := stored.Decode[v1alpha1.PosNetwork](old) // the update may correct its errors
	n, errs := stored.Decode[v1alpha1.PosNetwork](updated)
	if len(errs) == 0 {
		errs = speclimits.Check(&n.Spec, speclimits.Measure(&was.Spec))
	}
	if len(errs) == 0 {
		errs = slices.Concat(speccheck.Spec(&n.Spec, v.forbiddenPodLabels), newErrors(objectErrors(&was.Spec), objectErrors(&n.Spec)))
	}

	if equality.Semantic.DeepEqual(was.Spec.Ledger, n.Spec.Ledger) {
		errs = slices.DeleteFunc(errs, func(e *field.Error) bool { return strings.HasPrefix(e.Field, "spec.ledger.accounts") })
	}

	warnings := slices.Concat(resetWarnings(was, n), classWarnings(was, n), v.specWarnings(&n.Spec))
	if len(errs) == 0 {
		for _, w := range speclimits.Warnings(&n.Spec) {
			warnings = append(warnings, w.Message)
		}
	}
	return warnings, rejection(updated, errs)
}

// ValidateDelete accepts every deletion.
func (networkValidator) ValidateDelete(context.Context, object) (admission.Warnings, error) {
	return nil, nil
}

// objectErrors returns the values for which the API server would reject a pod, the Service or a volume claim.
func objectErrors(spec *v1alpha1.PosNetworkSpec) field.ErrorList {
	root := field.NewPath("spec")
	errs := podcheck.Spec(spec)
	errs = append(errs, apivalidation.ValidateAnnotations(spec.API.Service.Annotations, root.Child("api", "service", "annotations"))...)

	if class := ptr.Deref(spec.Storage.StorageClassName, ""); class != "" {
		for _, problem := range content.IsDNS1123Subdomain(class) {
			errs = append(errs, field.Invalid(root.Child("storage", "storageClassName"), class, problem))
		}
	}

	return errs
}

// listIndex matches the position of an item, which changes when an earlier one is removed.
var listIndex = regexp.MustCompile(`\[\d+\]`)

// newErrors returns the errors that an update adds.
func newErrors(old, updated field.ErrorList) (added field.ErrorList) {
	identity := func(e *field.Error) string { return listIndex.ReplaceAllString(e.Field, "[]") + e.ErrorBody() }

	known := map[string]int{}
	for _, e := range old {
		known[identity(e)]++
	}

	for _, e := range updated {
		known[identity(e)]--
		if known[identity(e)] < 0 {
			added = append(added, e)
		}
	}

	return added
}

// resetWarnings reports a new request that names another chain.
func resetWarnings(old, updated *v1alpha1.PosNetwork) admission.Warnings {
	request, id := updated.Spec.Reset, old.Status.NetworkID
	isNew := request != nil && (old.Spec.Reset == nil || old.Spec.Reset.NetworkID != request.NetworkID)
	if !isNew || id == "" || request.NetworkID == id {
		return nil
	}

	return admission.Warnings{"spec.reset deletes nothing, because the current chain has the id " + id}
}

func classWarnings(old, updated *v1alpha1.PosNetwork) admission.Warnings {
	if ptr.Equal(old.Spec.Storage.StorageClassName, updated.Spec.Storage.StorageClassName) || reset.IsUnderWay(updated) {
		return nil
	}

	return admission.Warnings{"existing volumes keep their storage class: move one validator at a time with " +
		"kubectl posnet replace -n " + updated.Namespace + " " + updated.Name + " VALIDATOR"}
}

// specWarnings reports the risks of a spec, whether or not it is new.
func (v networkValidator) specWarnings(spec *v1alpha1.PosNetworkSpec) admission.Warnings {
	return slices.Concat(v.drainWarnings(spec), config.HostWarnings(spec.API.AllowedHosts))
}

func (v networkValidator) drainWarnings(spec *v1alpha1.PosNetworkSpec) admission.Warnings {
	if !ptr.Deref(spec.Disruption.ReplaceOnDrain, v.options.ReplaceOnDrain) {
		return nil
	}

	hasBudgets := !v.options.NoDisruptionBudgets && ptr.Deref(spec.Disruption.PodDisruptionBudgets, true)
	return converge.ReplaceOnDrainWarnings(spec, hasBudgets)
}

// testValidator is the admission.Validator of tests.
type testValidator struct{}

// ValidateCreate rejects a test that has an invalid spec, or is a test hook of Helm.
func (testValidator) ValidateCreate(_ context.Context, o object) (admission.Warnings, error) {
	return nil, rejection(o, slices.Concat(testSpecErrors(o), helmHookErrors(o)))
}

// ValidateUpdate judges only what an update changes, so that the operator can annotate each stored test.
func (testValidator) ValidateUpdate(_ context.Context, old, updated object) (admission.Warnings, error) {
	errs := newErrors(helmHookErrors(old), helmHookErrors(updated))
	if old.GetGeneration() != updated.GetGeneration() {
		errs = append(errs, testSpecErrors(updated)...)
	}

	return nil, rejection(updated, errs)
}

// ValidateDelete accepts every deletion.
func (testValidator) ValidateDelete(context.Context, object) (admission.Warnings, error) {
	return nil, nil
}

func testSpecErrors(o object) field.ErrorList {
	t, errs := stored.Decode[v1alpha1.PosTest](o)
	if len(errs) == 0 {
		errs = speclimits.CheckTest(&t.Spec)
	}
	if len(errs) == 0 {
		_, errs = nettest.New(t)
	}

	return errs
}
