package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// TestKind is the kind of a PosTest.
const TestKind = "PosTest"

// PosTest tests a network once: it applies faults and load step by step, and reports a verdict.
//
// The name has at most 50 characters, because the names of pods that generate the load are longer.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:metadata:annotations="argocd.argoproj.io/sync-options=Prune=false,Delete=false"
// +kubebuilder:metadata:annotations="argocd.argoproj.io/compare-options=IgnoreExtraneous"
// +kubebuilder:metadata:annotations="kustomize.toolkit.fluxcd.io/prune=disabled"
// +kubebuilder:resource:path=postests,singular=postest,scope=Namespaced
// +kubebuilder:printcolumn:name="Network",type=string,JSONPath=`.spec.network`
// +kubebuilder:printcolumn:name="Verdict",type=string,JSONPath=`.status.verdict`
// +kubebuilder:printcolumn:name="Step",type=string,JSONPath=`.status.step`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Finished")].message`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 50 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="metadata.name: a test's name is a DNS label of at most 50 characters: lower-case letters, digits and '-', beginning with a letter, ending with a letter or digit"
type PosTest struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec is the test. It is immutable.
	// +required
	// +kubebuilder:validation:XValidation:rule="self.network == oldSelf.network && has(self.always) == has(oldSelf.always) && has(self.measures) == has(oldSelf.measures) && has(self.load) == has(oldSelf.load) && (!has(self.load) || self.load == oldSelf.load) && (has(self.steps) ? self.steps.map(s, s.name) : []) == (has(oldSelf.steps) ? oldSelf.steps.map(s, s.name) : [])",message="a test runs once and is immutable; create a new one with another name"
	Spec PosTestSpec `json:"spec"`

	// status is the progress and the result. Until the operator writes it, observedGeneration is -1.
	// +optional
	// +kubebuilder:default={"observedGeneration":-1}
	Status PosTestStatus `json:"status,omitzero"`
}

// PosTestList is a list of tests.
//
// +kubebuilder:object:root=true
type PosTestList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []PosTest `json:"items"`
}

// The spec is immutable field by field. A comparison of the whole would ignore the order of the steps, and
// reject a client that writes the duration 1m back as 1m0s.

// PosTestSpec is a test of a network.
type PosTestSpec struct {
	// network is the name of a PosNetwork in the same namespace. On a laptop, one of the files that you pass to
	// the command must define it.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=24
	Network string `json:"network"`

	// load sends transfers from the first step until the last one has ended.
	// +optional
	Load *TestLoad `json:"load,omitempty"`

	// always is a CEL expression that must not become false from the first step until the verdict,
	// also between steps. Its counters, such as blocks, cover that whole time.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Always string `json:"always,omitempty"`

	// measures are up to ten named CEL expressions, each with a number as its result. They are evaluated at the end of
	// each step with the variables of "after", and never affect the verdict. A name has up to 32 letters, digits and
	// underscores, and begins with a letter.
	// +optional
	// +kubebuilder:validation:MinProperties=1
	// +kubebuilder:validation:MaxProperties=10
	// +kubebuilder:validation:XValidation:rule="self.all(name, name.matches('^[A-Za-z][A-Za-z0-9_]{0,31}$'))",message="the name of a measure has up to 32 letters, digits and underscores, and begins with a letter, as in greedyShare"
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Measures map[string]string `json:"measures,omitempty"`

	// steps lists up to 50 steps, which run one after another. Without steps, the test waits for some blocks.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=50
	Steps []TestStep `json:"steps,omitempty"`
}

// TestLoad is a load of signed transfers.
type TestLoad struct {
	// rate is the number of transfers per second.
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=10000
	Rate int32 `json:"rate"`

	// dataBytes is the size of the random data in each transfer. The network's ledger.maxDataBytes must allow it.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=4096
	DataBytes int32 `json:"dataBytes,omitempty"`

	// image of the load generator's pod. The default is spec.image of the network. It has no effect on a laptop.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Image string `json:"image,omitempty"`

	// resources of the load generator's container. The default is spec.template.resources of the network. With {}, it requests
	// 25m of CPU and 64Mi of memory. It has no effect on a laptop.
	// +optional
	Resources *corev1.ResourceRequirements `json:"resources,omitempty"`
}

// TestStep is a state of the network, and what must hold in it. Faults end with the step, unless the
// next one lists them, too.
//
// +kubebuilder:validation:XValidation:rule="!has(self.stop) || !self.stop.exists(v, has(self.disconnect) && v in self.disconnect)",fieldPath=".stop",message="a stopped validator exchanges no messages: list it in stop or in disconnect, not in both"
// +kubebuilder:validation:XValidation:rule="has(self.disconnect) == has(oldSelf.disconnect) && has(self.delay) == has(oldSelf.delay) && has(self.stop) == has(oldSelf.stop) && has(self.partition) == has(oldSelf.partition) && has(self.equivocate) == has(oldSelf.equivocate) && has(self.withhold) == has(oldSelf.withhold) && has(self.censor) == has(oldSelf.censor) && has(self.wipe) == has(oldSelf.wipe) && has(self.delegate) == has(oldSelf.delegate) && has(self.undelegate) == has(oldSelf.undelegate) && has(self.apply) == has(oldSelf.apply) && has(self.until) == has(oldSelf.until) && has(self.always) == has(oldSelf.always) && has(self.after) == has(oldSelf.after) && has(self.cut) == has(oldSelf.cut) && has(self.probe) == has(oldSelf.probe) && has(self.forge) == has(oldSelf.forge) && (!has(self.apply) || self.apply == oldSelf.apply)",message="a test runs once and is immutable; create a new one with another name"
type TestStep struct {
	// name of the step, for reports.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Name string `json:"name"`

	// disconnect lists validators that exchange messages only with each other. Clients still reach them.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=27
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Disconnect []string `json:"disconnect,omitempty"`

	// delay delays messages between validators.
	// +optional
	Delay *TestDelay `json:"delay,omitempty"`

	// stop lists validators that are killed at the start of the step, and restarted at its end.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=27
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Stop []string `json:"stop,omitempty"`

	// partition lists groups of validators that exchange messages only within their group. Validators
	// that are not listed form one more group.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MinItems=1
	// +kubebuilder:validation:items:MaxItems=100
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Partition [][]string `json:"partition,omitempty"`

	// cut lists links that lose all messages in one direction.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=10
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Cut []TestCut `json:"cut,omitempty"`

	// equivocate lists validators that sign conflicting proposals and votes for different peers. Together
	// they must have less than a third of the stake. In a cluster, it requires allowDestructiveTests.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=27
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Equivocate []string `json:"equivocate,omitempty"`

	// withhold lists validators that stay connected, but send no proposals or votes.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=27
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Withhold []string `json:"withhold,omitempty"`

	// censor lists validators that propose blocks without records.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=27
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Censor []string `json:"censor,omitempty"`

	// forge lists validators that propose invalid blocks, each with another flaw. No validator may vote for them.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=27
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Forge []string `json:"forge,omitempty"`

	// wipe lists validators that restart with an empty data directory at the start of the step. The
	// others must be able to restore them. In a cluster, it requires allowDestructiveTests.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=27
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Wipe []string `json:"wipe,omitempty"`

	// delegate lists delegations of dev accounts, which stay in place. The step does not end before
	// they are committed. It requires a network with staking.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=10
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	// +kubebuilder:validation:XValidation:rule="self.all(d, has(d.amount))",message="each delegation needs an amount"
	Delegate []TestDelegation `json:"delegate,omitempty"`

	// undelegate lists delegations to withdraw. They are sent once the step's new delegations are committed.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=10
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Undelegate []TestDelegation `json:"undelegate,omitempty"`

	// probe names a node to which the test sends valid and invalid records. The node must reject the invalid ones,
	// exchange the valid ones with a peer, and respond to all operations as that peer does. If it holds stake, it must
	// also win a block with records. A later probe also checks that the node still has the results of the earlier
	// one. The step's time limit applies to each of these rules. A probe requires a load, and a step without faults
	// or "apply".
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=27
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Probe string `json:"probe,omitempty"`

	// apply is an edit of the network's spec. It is merged as in server-side apply, and outlasts the step. A step
	// with "until" also waits for the network to match the new spec.
	// +optional
	// +kubebuilder:pruning:PreserveUnknownFields
	Apply *runtime.RawExtension `json:"apply,omitempty"`

	// until is a CEL expression that ends the step. It must become true within the time limit that "for" sets.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Until string `json:"until,omitempty"`

	// always is a CEL expression that must not become false during the step.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Always string `json:"always,omitempty"`

	// after is a CEL expression that must be true at the end of the step, while its faults still last.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	After string `json:"after,omitempty"`

	// for is the duration of the step, from 1s to 24h. In a step with "until", it is the time limit.
	// +optional
	// +kubebuilder:default="1m"
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(us|µs|ms|s|m|h))+$') && duration(self) >= duration('1s') && duration(self) <= duration('24h')",message="for must be a duration from 1s to 24h, such as 30s or 5m"
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(oldSelf)",message="a test runs once and is immutable; create a new one with another name"
	For metav1.Duration `json:"for,omitzero"`
}

// TestDelegation moves tokens between a dev account and the pool of a validator.
type TestDelegation struct {
	// account is the name of a dev account, such as dev0.
	// +required
	// +kubebuilder:validation:MaxLength=5
	// +kubebuilder:validation:XValidation:rule="self.matches('^dev[1-9]?[0-9]$')",message="an account of a test is one of dev0 to dev99"
	Account string `json:"account"`

	// validator is the name of a validator.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=27
	Validator string `json:"validator"`

	// amount is the number of tokens. Without it, "undelegate" withdraws everything.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=9007199254740991
	Amount int64 `json:"amount,omitempty"`
}

// TestCut selects the messages from some validators to others.
//
// +kubebuilder:validation:XValidation:rule="has(self.from) || has(self.to)",message="a cut needs from, to or both"
type TestCut struct {
	// from lists the senders. The default is all validators that are not receivers.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=27
	From []string `json:"from,omitempty"`

	// to lists the receivers. The default is all validators that are not senders.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=27
	To []string `json:"to,omitempty"`
}

// TestDelay delays messages between validators.
//
// +kubebuilder:validation:XValidation:rule="has(self.validators) == has(oldSelf.validators)",message="a test runs once and is immutable; create a new one with another name"
type TestDelay struct {
	// by is how much later messages arrive; 1ms to 10s.
	// +required
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule="self.matches('^([0-9]{1,6}([.][0-9]{1,9})?(us|µs|ms|s|m|h))+$') && duration(self) >= duration('1ms') && duration(self) <= duration('10s')",message="by must be a duration from 1ms to 10s, such as 200ms"
	// +kubebuilder:validation:XValidation:rule="duration(self) == duration(oldSelf)",message="a test runs once and is immutable; create a new one with another name"
	By metav1.Duration `json:"by"`

	// validators limits the delay to the messages that these validators send or receive. By default, all messages
	// are delayed.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=27
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="a test runs once and is immutable; create a new one with another name"
	Validators []string `json:"validators,omitempty"`
}
