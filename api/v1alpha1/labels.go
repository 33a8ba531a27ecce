package v1alpha1

// This file declares the keys of all labels and annotations below posnet.dev. Stored objects have them, so none may change.
// docs/reference/labels.md describes those for users. "make compat" reads each key from its literal, and refuses a literal elsewhere.

// Labels that the operator sets on its objects. Use them in selectors, but do not change them.
const (
	// LabelNetwork of each object of a network is the name of that network.
	LabelNetwork = "posnet.dev/network"

	// LabelValidator of the objects of one validator or full node is its name.
	LabelValidator = "posnet.dev/validator"

	// LabelRole of a node's pod is "validator" or "full-node". The Service for clients selects pods by it. When a stake changes,
	// the operator changes the label of the running pod, because a change of the pod template would restart it.
	LabelRole = "posnet.dev/role"

	// LabelTest of the objects of a load generator is the name of its PosTest.
	LabelTest = "posnet.dev/test"

	// LabelTestUID of these objects is the UID of the PosTest, which distinguishes it from an earlier one of its name.
	LabelTestUID = "posnet.dev/test-uid"

	// LabelSnapshot of a ConfigMap is the name of its PosSnapshot.
	LabelSnapshot = "posnet.dev/snapshot"
)

// Labels that Kubernetes recommends, and that the operator also sets.
const (
	// LabelName is "posnet".
	LabelName = "app.kubernetes.io/name"

	// LabelInstance is the name of the network. Objects that can outlive their network lack it.
	LabelInstance = "app.kubernetes.io/instance"

	// LabelManagedBy is "posnet-operator".
	LabelManagedBy = "app.kubernetes.io/managed-by"

	// LabelComponent is "network", "validator", "load" or "image-trial".
	LabelComponent = "app.kubernetes.io/component"
)

// LabelExperiment marks the PosTest and the PosNetwork of one run of an experiment. Its value has no effect.
// The operator deletes a test with this label 15 minutes after its verdict.
const LabelExperiment = "posnet.dev/experiment"

// Annotations that a user sets on a PosNetwork.
const (
	// AnnotationAcknowledgedDivergence is the height up to which the user has acknowledged that validators have different blocks.
	// The condition Diverged ignores these.
	AnnotationAcknowledgedDivergence = "posnet.dev/acknowledged-divergence"

	// AnnotationAcknowledgedLoss is the time at which the condition ChainLost became true, in RFC 3339. With it, the user accepts
	// that loss, and no later one.
	AnnotationAcknowledgedLoss = "posnet.dev/acknowledged-loss"
)

// Annotations with which "kubectl posnet" sends requests to the operator.
const (
	// AnnotationFaults of a PosNetwork has the requested faults as a JSON list.
	AnnotationFaults = "posnet.dev/faults"

	// AnnotationMine of a PosNetwork has a request for blocks in JSON.
	AnnotationMine = "posnet.dev/mine"

	// AnnotationCommand of a PosTest is the state of the user's command, followed by a space and any text.
	AnnotationCommand = "posnet.dev/command"
)

// Annotations that the operator sets, and that users can read.
const (
	// AnnotationKey of a Secret with keys and of a StatefulSet is the public signing key, in hex.
	AnnotationKey = "posnet.dev/key"

	// AnnotationVRFKey of a StatefulSet is the public VRF key, in hex.
	AnnotationVRFKey = "posnet.dev/vrf-key"

	// AnnotationKeyLock of a validator's Secret names the host on which its key may still be in use.
	AnnotationKeyLock = "posnet.dev/in-use-on"

	// AnnotationNetworkID of a StatefulSet is the hash of the genesis, in hex.
	AnnotationNetworkID = "posnet.dev/network-id"
)

// Internal annotations, in which the operator stores its own state. Keep them in a backup, but do not rely on their values, which can
// change with any release.
const (
	// AnnotationCreatedFor of a Secret is the UID of the network for which its keys were generated. A Secret with another UID was
	// retained or restored, so its chain may have blocks.
	AnnotationCreatedFor = "posnet.dev/created-for"

	// AnnotationStarted of the authority's Secret is set once the chain has a block.
	AnnotationStarted = "posnet.dev/started"

	// AnnotationChainRecord of the authority's Secret is the operator's record of the chain, in JSON. Unlike a status, it is part of
	// each backup.
	AnnotationChainRecord = "posnet.dev/chain-record"

	// AnnotationDiscarded of the authority's Secret lists the ids of the chains that resets have deleted, newest first.
	AnnotationDiscarded = "posnet.dev/discarded"

	// AnnotationGivenUp of the authority's Secret is set before the first deletion of an empty chain. Its keys are then gone, so the
	// replacement must also be completed after a revert of the edit. It is no proof that the chain is still empty.
	AnnotationGivenUp = "posnet.dev/given-up"

	// AnnotationKept marks the ConfigMap of a snapshot that no PosSnapshot may own.
	AnnotationKept = "posnet.dev/kept"

	// AnnotationTemplate of a StatefulSet is the SHA-256 of the applied pod template. The stored template can differ, because
	// admission policies can change it.
	AnnotationTemplate = "posnet.dev/template"

	// AnnotationOverrides of a StatefulSet has the validator's own settings in JSON, if it has any. They remain in force after its
	// removal from the spec, until it has left the chain.
	AnnotationOverrides = "posnet.dev/overrides"

	// AnnotationDefaultImage of a StatefulSet is the image for nodes without one of their own, also if this node has another.
	AnnotationDefaultImage = "posnet.dev/default-image"

	// AnnotationRetry of a StatefulSet is the time of the last retry to create its pod. It is not part of the template.
	AnnotationRetry = "posnet.dev/retry"

	// AnnotationPeers of a running pod is a hash of the files in the ConfigMap of the peers. A change makes the kubelet update them at
	// once. It is not part of the template.
	AnnotationPeers = "posnet.dev/peers"

	// AnnotationPredecessorExited of a pod without a host records for the next operator that the previous process of its node has
	// ended. The value is the pod's own UID, so that neither a template nor a restored backup can provide it.
	AnnotationPredecessorExited = "posnet.dev/predecessor-exited"

	// AnnotationInherited of an object lists the keys of the labels and annotations that it has inherited, in JSON.
	AnnotationInherited = "posnet.dev/inherited"

	// AnnotationQueued of a waiting PosTest is the resource version with which the operator first saw it. It orders tests that were
	// created in the same second, such as those of one file.
	AnnotationQueued = "posnet.dev/queued"

	// AnnotationRun of a PosTest records that it has begun, and its verdict, in JSON. A restore from a backup drops the status, but
	// keeps annotations. Without this one, the test would repeat its faults and its permanent edits.
	AnnotationRun = "posnet.dev/run"
)

// ReportPrefix begins the key of each annotation in a report.
const ReportPrefix = "report.posnet.dev/"

// Annotations in a report, which is a PosTest that "posnet test" prints. They are not stored in the cluster.
const (
	// AnnotationReportDriver is what ran the nodes: "processes", "simulator" or "cluster".
	AnnotationReportDriver = "report.posnet.dev/driver"

	// AnnotationReportSeed is the seed of a simulated or random run.
	AnnotationReportSeed = "report.posnet.dev/seed"

	// AnnotationReportTiming describes how this seed slows the simulated network.
	AnnotationReportTiming = "report.posnet.dev/timing"

	// AnnotationReportPrograms names the validators that ran the user's own build of the node.
	AnnotationReportPrograms = "report.posnet.dev/programs"

	// AnnotationReportReplay is a shell command that runs the test again.
	AnnotationReportReplay = "report.posnet.dev/replay"

	// AnnotationReportLogs is the path of the logs. In a cluster, it is a shell command that prints them.
	AnnotationReportLogs = "report.posnet.dev/logs"

	// AnnotationReportNote is a remark on the verdict.
	AnnotationReportNote = "report.posnet.dev/note"

	// AnnotationReportExperiments summarizes the search for the cause of a failure.
	AnnotationReportExperiments = "report.posnet.dev/experiments"

	// AnnotationReportShrunk is the path of the smallest test that fails in the same way.
	AnnotationReportShrunk = "report.posnet.dev/shrunk"

	// AnnotationReportShrunkReplay is a shell command that runs this smallest test.
	AnnotationReportShrunkReplay = "report.posnet.dev/shrunk-replay"

	// AnnotationReportCommandOutput is the output of the user's command, shortened if it is long.
	AnnotationReportCommandOutput = "report.posnet.dev/command-output"

	// AnnotationReportServer is reserved.
	AnnotationReportServer = "report.posnet.dev/server"
)
