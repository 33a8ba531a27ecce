package lifecycle

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// validatorsFile of the Secret of a NextChain has the keys of all nodes by name. The other files are those of the authority.
const validatorsFile = "validators.json"

// NextChain is what a reset prepares before it deletes anything. See package reset.
type NextChain struct {
	Genesis   *genesis.Genesis
	Authority types.PrivateKey
	Keys      map[string]config.Keys // by node
	Discarded []string
}

// NextChainName returns the name of the Secret that stores a NextChain.
func NextChainName(network string) string { return network + "-next-chain" }

// Secret returns the object that stores the chain. It ends with its network, as the status that commits it does.
func (c NextChain) Secret(n *v1alpha1.PosNetwork) *corev1.Secret {
	keys, err := json.Marshal(c.Keys)
	if err != nil {
		panic("encode keys: " + err.Error()) // impossible for this type
	}

	s := c.authoritySecret(n)
	s.Name = NextChainName(n.Name)
	s.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(n, v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))}
	s.Data[validatorsFile] = keys

	return s
}

func (c NextChain) authoritySecret(n *v1alpha1.PosNetwork) *corev1.Secret {
	s := resources.AuthoritySecret(n, c.Authority, c.Genesis)
	s.Annotations[v1alpha1.AnnotationDiscarded] = strings.Join(c.Discarded, " ")

	return s
}

// ReadNextChain is the inverse of NextChain.Secret.
func ReadNextChain(s *corev1.Secret) (c NextChain, err error) {
	c.Discarded = Discarded(s)
	c.Authority, c.Genesis, err = resources.ReadAuthority(s)

	return c, errors.Join(err, json.Unmarshal(s.Data[validatorsFile], &c.Keys))
}

// Discarded returns the chains before that of an authority's Secret, which can be nil.
func Discarded(authority *corev1.Secret) []string {
	if authority == nil {
		return nil
	}

	return strings.Fields(authority.Annotations[v1alpha1.AnnotationDiscarded])
}

// Secrets returns those with which the chain starts, in the order in which a new network gets them.
func (c NextChain) Secrets(n *v1alpha1.PosNetwork) (secrets []*corev1.Secret) {
	for _, name := range slices.Sorted(maps.Keys(c.Keys)) {
		secrets = append(secrets, resources.KeysSecret(n, name, c.Keys[name]))
	}
	secrets = append(secrets, c.authoritySecret(n))

	for _, s := range secrets {
		s.Annotations[v1alpha1.AnnotationCreatedFor] = string(n.UID)
	}
	return secrets
}

// ChainObjects returns what a reset will delete, apart from pods.
func (c Cluster) ChainObjects() []resources.Object {
	return slices.DeleteFunc(c.Except(nil), func(o resources.Object) bool { return !dependsOnGenesis(o) })
}

// OldObjects returns what a reset deletes, apart from pods. That includes the retained data of former validators.
func (c Cluster) OldObjects(next NextChain) []resources.Object {
	newKeys := map[string]string{} // by the name of the Secret
	for _, s := range next.Secrets(c.Network) {
		newKeys[s.Name] = s.Annotations[v1alpha1.AnnotationKey]
	}

	isInstalled := func(o resources.Object) bool {
		key, hasNewName := newKeys[o.GetName()]
		return hasNewName && o.GetAnnotations()[v1alpha1.AnnotationKey] == key
	}

	return slices.DeleteFunc(c.ChainObjects(), isInstalled)
}

// WorkloadsFirst returns objects in the order of their deletion. The pods then end while the other requests are made.
func WorkloadsFirst(objects []resources.Object) []resources.Object {
	var sets, pods, others []resources.Object
	for _, o := range objects {
		switch o.(type) {
		case *appsv1.StatefulSet:
			sets = append(sets, o)
		case *corev1.Pod:
			pods = append(pods, o)
		default:
			others = append(others, o)
		}
	}

	return slices.Concat(sets, pods, others)
}
