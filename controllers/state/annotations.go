package state

// AnnotationNode of a volume claim is the host that the scheduler selected for it.
const AnnotationNode = "volume.kubernetes.io/selected-node"
