package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Region is a place, with its round trips to other places.
type Region struct {
	// name of the region, a DNS label of at most 24 characters.
	// With the name of a built-in region, the entry overrides the round trips that it lists.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=24
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?$')",message="a region's name is a DNS label of at most 24 characters: lower-case letters, digits and '-', beginning and ending with a letter or digit"
	Name string `json:"name"`

	// roundTrips are the times to other regions and back, by their names, from 0s to 1s. Each direction takes half. Write a
	// pair under one of its two regions. The region's own name sets the round trip within it, which is 0s by default.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	RoundTrips map[string]RoundTrip `json:"roundTrips,omitempty"`
}

// RoundTrip is the time that a message takes to another region and back.
//
// +kubebuilder:validation:Type=string
// +kubebuilder:validation:MaxLength=20
// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(ns|us|µs|ms|s|m|h))+$') && duration(self) <= duration('1s')",message="a round trip must be a duration from 0s to 1s, such as 40ms"
type RoundTrip struct {
	metav1.Duration `json:",inline"`
}
