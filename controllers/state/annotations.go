package state

const (
	// AnnotationNode of a volume claim is the host that the scheduler selected for it.
	AnnotationNode = "volume.kubernetes.io/selected-node"

	// AnnotationExit of a pod without a host records for the next operator that the previous process of its node has ended.
	// The value is the pod's own UID, so that neither a template nor a restored backup can provide it.
	AnnotationExit = "posnet.dev/predecessor-exited"
)
