package v1alpha1

// LabelExperiment marks the PosTest and the PosNetwork of one run of an experiment. Its value has no effect.
// The operator deletes a test with this label 15 minutes after its verdict.
const LabelExperiment = "posnet.dev/experiment"
