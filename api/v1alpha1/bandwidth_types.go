package v1alpha1

// Bandwidth is a number of bits per second, with the unit kbit, Mbit or Gbit. Mbit can also be written as Mbps or Mbit/s.
//
// +kubebuilder:validation:MaxLength=20
// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9]{1,9}([.][0-9]{1,3})? ?[kMG](bit|bps|bit/s)$')",message="a bandwidth is a number with the unit kbit, Mbit or Gbit, such as 20Mbit"
type Bandwidth string
