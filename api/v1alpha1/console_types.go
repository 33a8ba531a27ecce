package v1alpha1

// Console is the line console of the nodes.
//
// +kubebuilder:validation:XValidation:rule="!has(self.guests) || !self.guests || (has(self.enabled) && self.enabled)",fieldPath=".guests",message="guests use the console: console.guests requires console.enabled"
type Console struct {
	// enabled starts the console.
	// +optional
	// +kubebuilder:default=false
	Enabled bool `json:"enabled,omitempty"`

	// guests allows users of the web page, the client API and the console to take part in the lottery.
	// It requires console.enabled.
	// +optional
	// +kubebuilder:default=false
	Guests bool `json:"guests,omitempty"`

	// maxGuests limits how many guests take part at the same time.
	// +optional
	// +kubebuilder:default=100
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	MaxGuests int32 `json:"maxGuests,omitempty"`

	// maxBalance is the maximum weight of a guest in the lottery.
	// +optional
	// +kubebuilder:default=1000000
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=9007199254740991
	MaxBalance int64 `json:"maxBalance,omitempty"`

	// guestsClosed removes all guests from the lottery, and admits no new ones while it is true. A change restarts the
	// nodes. The default is false.
	// +optional
	GuestsClosed bool `json:"guestsClosed,omitempty"`
}
