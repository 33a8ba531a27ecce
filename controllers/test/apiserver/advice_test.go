package apiserver

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/cli/usage"
	testkube "github.com/posnet/posnet/internal/testkits/kubetest"
)

// addSleeper adds a second network, so that a command must name the one that it means.
func (r *testEnv) addSleeper() { r.apply("sleeper", singleValidator+"  hibernate: true\n") }

func (r *testEnv) assertContains(text, want string) {
	r.t.Helper()

	if !strings.Contains(text, want) {
		r.t.Errorf("%q lacks %q", text, want)
	}
}

func TestAdviceOnBlocks(t *testing.T) {
	t.Parallel()
	r := pluginEnv{testEnv: newEnvWithoutOperator(t)}
	r.startRealTimeOperator()
	s := r.newShell()
	r.addSleeper()
	r.apply("alpha", twoValidators+"  builder: {when: manual}\n  staking: {epochBlocks: 20}\n")
	r.awaitReady("alpha")

	r.edit("alpha", func(spec *v1alpha1.PosNetworkSpec) { spec.Validators = spec.Validators[:1] })
	s.followStatus("alpha", `to make them now, run "([^"]* mine \d\d)"`) // up to the end of the epoch
	r.await("alpha", "bob has left", func(n *v1alpha1.PosNetwork) bool { return isReady(n) && len(n.Status.ValidatorStatuses) == 1 })
}

func TestAdviceOnFaults(t *testing.T) {
	t.Parallel()
	r := newPluginEnv(t)
	s := r.newShell()
	r.addSleeper()

	t.Log("the network is in another namespace")
	other := newNamespaceEnv(t, testkube.Shared())
	selectNamespace := func(command, advice string) {
		r.assertContains(s.run("! "+command+" -n "+other.namespace+" 2>&1"), advice)
		r.assertContains(s.run(command+" --namespace "+r.namespace+" || test $? = 1"), "alpha")
	}
	selectNamespace("kubectl posnet status", "has no network: set --namespace")
	r.assertContains(s.run("! kubectl posnet status alpha -A 2>&1"), "set --namespace instead")
	r.run("status alpha", 0, "alpha")
	other.addSleeper()
	selectNamespace("kubectl posnet status "+r.get("alpha").Status.NetworkID, "set --namespace, or use a name")

	t.Log("an edit waits for a fault")
	r.run("fault partition alice,bob --for 1h --network alpha", 0)
	r.edit("alpha", func(spec *v1alpha1.PosNetworkSpec) { spec.Validators[0].Stake = 31 })
	s.followStatus("alpha", `a fault is active: wait for its end, or run "(.*?)"`)
	r.await("alpha", "the stake counts", func(n *v1alpha1.PosNetwork) bool { return isReady(n) && n.Status.TotalStake == 101 })

	t.Log("a test waits for a fault")
	r.run("fault delay 10ms --for 1h --network alpha", 0)
	r.createTest("queued", "  network: alpha\n  steps: [{name: one, for: 1s}]\n")
	queued := r.awaitTest("queued", "it waits", func(s *v1alpha1.PosTestStatus) bool {
		return strings.Contains(fmt.Sprint(s.Conditions), "has faults")
	})
	s.follow(fmt.Sprint(queued.Conditions), `the network has faults: wait for their end, or run (.*? clear)`)
	r.awaitVerdict("queued", v1alpha1.VerdictPassed, "")

	t.Log("the annotation is invalid")
	s.run("kubectl annotate posnet alpha -n " + r.namespace + " " + v1alpha1.AnnotationFaults + "=typo")
	r.follow(r.run("fault delay 10ms --network alpha", usage.ExitFailed), `remove it with (.*)`)
	if text, isSet := r.get("alpha").Annotations[v1alpha1.AnnotationFaults]; isSet {
		t.Errorf("the annotation is still %q", text)
	}

	t.Log("an edit waits for pods")
	r.kubelet.InjectFaults(faults{NotStarted: map[string]bool{"alpha-eve-0": true}})
	r.edit("alpha", func(spec *v1alpha1.PosNetworkSpec) {
		spec.Validators = append(spec.Validators, v1alpha1.Validator{Name: "eve", Stake: 1})
	})
	r.assertContains(s.run("! "+s.awaitAdvice("alpha", `to see why nodes are missing, run "(.*?)"`)), "eve")
}

func TestAdviceOnSettings(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	const network = singleValidator + activeBuilder
	r.apply("alpha", network)
	r.await("alpha", "there is a block", hasBlock)

	for field, format := range map[string]string{
		"hibernate": "network %s is hibernated: set spec.hibernate to false",
		"paused":    "network %s is paused, so that it cannot be changed: set spec.paused to false",
	} {
		advice := fmt.Sprintf(format, "alpha")
		r.apply("alpha", network+"  "+field+": true\n")
		r.await("alpha", "the operator has seen the edit", isObserved)
		r.createTest(field, shortTest)
		r.awaitTest(field, advice, func(s *v1alpha1.PosTestStatus) bool { return strings.Contains(fmt.Sprint(s.Conditions), advice) })

		r.apply("alpha", network+"  "+field+": false\n")
		r.awaitVerdict(field, v1alpha1.VerdictPassed, "")
	}

	r.apply("alpha", network+"  disruption: {allowQuorumLoss: false}\n  image: "+upgradedImage+"\n")
	r.awaitCondition("alpha", v1alpha1.ConditionStalled,
		"True RolloutBlocked: restarting it would pause the chain. To allow this, set spec.disruption.allowQuorumLoss to true")
	r.edit("alpha", func(spec *v1alpha1.PosNetworkSpec) { spec.Disruption.AllowQuorumLoss = new(true) })
	r.awaitImage("alpha", "alice", upgradedImage)
}

func TestAdviceOnRetainedData(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	for _, name := range []string{"whole", "part"} {
		r.apply(name, singleValidator+quietBuilder)
		r.await(name, "there is a block", hasBlock)
	}
	r.delete(&corev1.Secret{ObjectMeta: r.objectMeta("part-alice-keys")})
	r.awaitCondition("part", v1alpha1.ConditionStalled, "True KeysLost")

	for _, tt := range []struct{ network, event, advice string }{
		{"whole", "Normal DataRetained", `To delete them, run: (kubectl delete --namespace .*)`},
		{"part", "Warning DataRetained", `To delete it, run: (.*)\. Missing`},
	} {
		r.delete(r.get(tt.network))
		r.awaitEvent(tt.network, tt.event)
		r.newShell().follow(strings.Join(r.events(tt.network), "\n"), tt.advice)
		r.awaitObjects(tt.network, nil)
	}
}

func TestAdviceOnOtherRules(t *testing.T) {
	t.Parallel()
	r := newPluginEnv(t)
	s := r.newShell()

	r.kubelet.InjectFaults(faults{OlderImage: upgradedImage})
	r.edit("alpha", func(spec *v1alpha1.PosNetworkSpec) { spec.Image = upgradedImage })
	s.awaitAdvice("alpha", `Remove the image (\S+) from the manifest`)

	r.edit("alpha", func(spec *v1alpha1.PosNetworkSpec) { spec.Image = "" })
	r.awaitReady("alpha")
}

func TestAdviceOfFork(t *testing.T) {
	t.Parallel()
	r := newPluginEnv(t)

	r.kubelet.AddHost("third", "beta-alice-0", "beta-bob-0", "beta-carol-0", "beta-dave-0")
	r.edit("alpha", func(spec *v1alpha1.PosNetworkSpec) { spec.API.Service.Type = corev1.ServiceTypeNodePort })
	r.follow(r.run("fork alpha beta", 0), `To redirect its clients: (.*)`)
	r.await("beta", "it admits the clients of that port", func(*v1alpha1.PosNetwork) bool {
		return slices.Contains(r.admittedPorts(podWith("other", nil), r.pods("beta")["alice"]), resources.PortAPI)
	})
	service := &corev1.Service{ObjectMeta: r.objectMeta("alpha-api")}
	r.await("alpha", "its Service leads to beta", func(*v1alpha1.PosNetwork) bool {
		return r.exists(service) && service.Spec.Selector["posnet.dev/network"] == "beta"
	})

	r.delete(r.get("alpha")) // saves processor time
	r.follow(r.run("fork beta gamma --take-service", 0), `To stop its nodes: (.*)`)
	r.awaitCondition("beta", v1alpha1.ConditionReady, "True Hibernated")
	r.assertContains(r.follow(r.run("logs beta", usage.ExitFailed), `has no pods: see (.*)`), string(r.get("beta").Status.Phase))

	r.run("restart beta", usage.ExitFailed, "is paused or hibernated: set spec.paused and spec.hibernate to false")
	r.run("replace beta dave", usage.ExitFailed, "would not start again: set spec.paused and spec.hibernate to false")
	r.run("fault delay 10ms --network beta", usage.ExitFailed, "is paused or hibernated: set spec.paused and spec.hibernate to false")
	r.edit("beta", func(spec *v1alpha1.PosNetworkSpec) { spec.Hibernate = false })
	r.run("restart beta", 0, "have restarted")
	r.run("replace beta dave", 0, "runs with a new volume")
	r.run("fault delay 10ms --network beta", 0, "delay 10ms")

	r.apply("invalid", singleValidator+"  builder: {when: height}\n")
	r.awaitCondition("invalid", v1alpha1.ConditionReady, "False InvalidSpec")
	s := r.newShell().inOtherContext()
	status := s.advice(r.run("mine --network invalid", usage.ExitFailed), `has no chain yet: see (.*)`)
	r.assertContains(s.run("! "+status+" 2>&1"), "spec.builder.when")
}

func TestAdviceOnVolumes(t *testing.T) {
	t.Parallel()
	r := newPluginEnv(t)
	r.addSleeper()

	r.delete(&corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta("data-alpha-bob-0")})
	replaced := r.newShell().followStatus("alpha", `If other nodes have the chain, run: (.*?)\. `)
	r.assertContains(replaced, "bob of alpha runs with a new volume")
	r.awaitHealthy()

	r.host.StopKubelet()
	refusal := r.run("fault wipe dave --yes --network alpha", usage.ExitFailed)
	r.host.NoticeLoss()
	r.assertContains(r.follow(refusal, `To replace it nevertheless, run: (.*)`), "dave of alpha runs with a new volume")
}
