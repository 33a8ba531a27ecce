package webhook

import (
	"context"
	"fmt"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/types"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/posnet/posnet/api/v1alpha1"
)

// helmKeys are the label and the annotations by which Helm recognizes an object of a release. The other labels have
// the version of the chart, and would be a conflict in the next upgrade.
var helmKeys = []string{v1alpha1.LabelManagedBy, "meta.helm.sh/release-name", "meta.helm.sh/release-namespace"}

// restoreSecret replaces a missing Secret with an empty one, which the rotator fills.
func (o Options) restoreSecret(ctx context.Context, m manager.Manager) error {
	key := o.secretKey()
	if err := createSecret(ctx, m, key, o.Configuration); err != nil {
		return fmt.Errorf("the Secret %s is missing: install the operator again, without a namePrefix or nameSuffix of kustomize, "+
			"or create an empty Secret of this name: %w", key, err)
	}

	m.GetLogger().Info("created the missing Secret of the webhook certificate", "secret", key.String())
	return nil
}

// createSecret creates the Secret as a part of the installation that the webhook configuration belongs to.
// It fails without the configuration, so that it does not undo an uninstallation.
func createSecret(ctx context.Context, m manager.Manager, key types.NamespacedName, configuration string) error {
	var list admissionv1.ValidatingWebhookConfigurationList // the operator may list them, but not get one
	if err := m.GetAPIReader().List(ctx, &list, client.MatchingFields{"metadata.name": configuration}); err != nil {
		return err
	}
	if len(list.Items) == 0 {
		return fmt.Errorf("there is no ValidatingWebhookConfiguration %s", configuration)
	}

	installed := list.Items[0]
	secret := applycorev1.Secret(key.Name, key.Namespace).
		WithLabels(helmEntries(installed.Labels)).
		WithAnnotations(helmEntries(installed.Annotations))

	// Unlike a plain create, an apply has the name in its URL, so RBAC can limit it to this Secret.
	return m.GetClient().Apply(ctx, secret, client.FieldOwner(fieldOwner))
}

func helmEntries(all map[string]string) map[string]string {
	entries := map[string]string{}
	for key, value := range all {
		if slices.Contains(helmKeys, key) {
			entries[key] = value
		}
	}
	return entries
}
