package test

import (
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
)

// The load generator is the instrument of an experiment. In a cluster, its pod inherits the image and the template of its
// network. So if these vary, all runs get the image and the resources of the first combination, through --load, which makes
// the command that repeats a run exact. The other fields that it inherits cannot vary.

// pinGenerator gives all variants of a test the same load generator.
func pinGenerator(variants []variant) error {
	first := variants[0]
	load := first.test.Spec.Load
	if load == nil {
		return nil
	}

	varies := func(part func(*v1alpha1.PosNetworkSpec) any) bool {
		return slices.ContainsFunc(variants, func(v variant) bool {
			return !equality.Semantic.DeepEqual(part(&v.network.Spec), part(&first.network.Spec))
		})
	}
	if varies(unpinnedTemplate) {
		return usage.Errorf("--vary would also change the load generator of test %s, which uses spec.template: "+
			"vary validators.NAME.template instead", first.test.Name)
	}

	var pins []string
	if load.Image == "" && varies(func(s *v1alpha1.PosNetworkSpec) any { return s.Image }) {
		pins = append(pins, "image="+first.network.Spec.Image)
	}
	if load.Resources == nil && varies(func(s *v1alpha1.PosNetworkSpec) any { return s.Template.Resources }) {
		resources, _ := json.Marshal(first.network.Spec.Template.Resources) // it was decoded from JSON
		pins = append(pins, "resources="+string(resources))
	}

	for i := range variants {
		variants[i].settings.loads = slices.Concat(variants[i].settings.loads, pins)
		if err := editLoad(variants[i].test, pins); err != nil {
			return err
		}
	}
	return nil
}

// unpinnedTemplate returns the fields of spec.template that spec.load cannot replace.
func unpinnedTemplate(spec *v1alpha1.PosNetworkSpec) any {
	template := spec.Template
	template.Resources = corev1.ResourceRequirements{}

	return template
}
