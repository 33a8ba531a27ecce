package lifecycle

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/types"
)

// After a reset, the ConfigMap of the genesis has the same name as before, and a kubelet can still have the old one in its
// cache. A node rejects old keys, because its config names the right ones. But it would take an old genesis for that of a
// chain that it joins, and bind its new volume to it.
//
// So the ConfigMap gets an empty file that is named after the network id, and the pods require that file. A kubelet with
// the old ConfigMap then retries the mount instead of starting the node. That works with the images of all releases.

// PinGenesis adds that file to the desired objects. It changes no existing StatefulSet, whose pod would restart.
// liveGenesis can be nil.
func (c Cluster) PinGenesis(desired *resources.Objects, id types.Hash, liveGenesis *corev1.ConfigMap, followsReset bool) {
	name, pin := resources.GenesisName(c.Network.Name), "id-"+id.String()
	items := []corev1.KeyToPath{{Key: resources.GenesisFile, Path: resources.GenesisFile}, {Key: pin, Path: pin}}
	isPinned := func(set *appsv1.StatefulSet) bool {
		return slices.ContainsFunc(configMapVolume(set, name).Items, func(item corev1.KeyToPath) bool { return item.Key == pin })
	}

	hasFile := followsReset
	for _, set := range c.StatefulSets {
		hasFile = hasFile || isPinned(set)
	}
	if liveGenesis != nil { // its data never changes
		_, hasFile = liveGenesis.Data[pin]
	}
	if !hasFile {
		return
	}

	for _, o := range desired.CreateOnce {
		if configMap, isGenesis := o.(*corev1.ConfigMap); isGenesis {
			configMap.Data[pin] = ""
		}
	}
	for _, v := range desired.Validators {
		if live := c.StatefulSets[v.Name]; live == nil || isPinned(live) {
			configMapVolume(v.StatefulSet, name).Items = items
		}
	}
}

// configMapVolume returns an empty source if the template lacks the ConfigMap.
func configMapVolume(set *appsv1.StatefulSet, name string) *corev1.ConfigMapVolumeSource {
	for _, v := range set.Spec.Template.Spec.Volumes {
		if v.ConfigMap != nil && v.ConfigMap.Name == name {
			return v.ConfigMap
		}
	}

	return &corev1.ConfigMapVolumeSource{}
}
