//go:build e2e

package e2e

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/cluster"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// releaseWithoutStaking runs its quickstart sample instead of stakingSpec.
const releaseWithoutStaking = releasetest.Second

// upgradeFrom is a commit, and the version of the programs that are built from it.
var upgradeFrom = flag.String("upgrade-from", releasetest.Latest().Commit, "release from which TestCluster/upgrade starts")

func previousImage() cluster.Image {
	return cluster.Image{Repository: "posnet/posnet", Tag: *upgradeFrom}
}

// testUpgrade starts a network with the chart, the operator and the nodes of the previous release. Under load, it
// upgrades the chart, then some of the nodes, then the others. The quorum is never lost, and neither is a record
// or a delegation. No validator is punished. Then it rolls the chart back.
func testUpgrade(t *testing.T, w *suite) {
	hasStaking := *upgradeFrom != releaseWithoutStaking
	n := w.startPreviousRelease(t, hasStaking)
	n.awaitRunning(t)
	n.checkVersion(t, *upgradeFrom, n.validators(t)...)

	var stakes stakingState
	if hasStaking {
		stakes = n.delegate(t)
		n.checkUnpunished(t)
	}

	tested := w.startTestedNetwork(t)
	before := n.awaitRunning(t)
	pinned := n.podIncarnations(t)
	load := n.startLoad(t, n.validators(t)...)
	sampler := n.startSampler(t)

	t.Log("upgrading the chart")
	must(t, w.cluster.Install(t.Context(), operatorNamespace, w.image))
	w.awaitOperator(t, w.image)
	w.checkCRDIsCurrent(t)

	tested.checkUpgradeWaits(t)
	n.awaitRunning(t)
	if hasStaking { // the pods of releaseWithoutStaking have another template
		n.checkPodsNotRestarted(t, pinned)
	}
	n.checkVersion(t, *upgradeFrom, n.validators(t)...)

	t.Log("upgrading half of the nodes")
	n.pin(t, "alice", "bob")
	n.awaitPod(t, "carol", "it is ready", isReadyWithImage(w.image.String()))
	n.awaitRunning(t)

	n.checkVersion(t, version, "carol", "dave")
	n.awaitCommonBlock(t, []string{"alice"}, "carol", "dave")
	n.awaitCommonBlock(t, []string{"carol", "dave"}, "alice")
	n.checkVersion(t, *upgradeFrom, "alice", "bob")

	t.Log("upgrading the other nodes")
	n.pin(t)
	n.awaitImage(t, w.image)
	n.awaitRunning(t)
	n.checkVersion(t, version, n.validators(t)...)

	if hasStaking {
		n.checkUnpunished(t)
		n.checkStakingKept(t, stakes)
	}
	n.awaitCommonBlock(t, []string{"alice"}, "bob")

	sampler.checkQuorumKept(t)
	load.finish(t)
	n.checkConditionUnchanged(t, v1alpha1.ConditionQuorumLost, before)

	chain := n.checkSameBlocks(t)
	height := uint64(before.Status.Height)
	if uint64(len(chain)) <= height || chain[height-1].Hash.String() != before.Status.HeadHash {
		t.Errorf("the chain does not continue from block %s at height %d", before.Status.HeadHash, height)
	}
	t.Logf("the longest pause between two blocks was %s", longestBlockInterval(chain, height))

	n.checkRollback(t)
	if hasStaking {
		n.checkStakingKept(t, stakes)
	}
}

// pin keeps some validators at the previous release. The others get the image of the operator.
func (n *network) pin(t *testing.T, validators ...string) {
	t.Helper()

	n.edit(t, func(s *v1alpha1.PosNetworkSpec) {
		s.Image = ""
		for i := range s.Validators {
			v := &s.Validators[i]
			v.Image = ""
			if slices.Contains(validators, v.Name) {
				v.Image = previousImage().String()
			}
		}
	})
}

// testedNetwork has the image of the operator, and a test that runs until it is deleted.
type testedNetwork struct {
	*network
	test *v1alpha1.PosTest
	pods map[string]string
}

func (w *suite) startTestedNetwork(t *testing.T) *testedNetwork {
	t.Helper()

	n := &testedNetwork{network: w.create(t, "tested", specLines("validators: [{name: alice, stake: 1}]"))}
	n.apply(t, `apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: tested}
spec: {network: tested, steps: [{name: long, for: 1h}]}
`)
	n.test = n.awaitTest(t, "it runs", func(s *v1alpha1.PosTestStatus) bool { return len(s.Steps) > 0 })
	n.pods = n.podIncarnations(t)

	return n
}

func (n *testedNetwork) awaitTest(t *testing.T, what string, found func(*v1alpha1.PosTestStatus) bool) *v1alpha1.PosTest {
	t.Helper()

	return awaitObject(t, n.suite, &v1alpha1.PosTestList{}, n.key, what, func(now *v1alpha1.PosTest) bool {
		return now != nil && found(&now.Status)
	})
}

// checkUpgradeWaits checks that a new operator continues the test, and upgrades the nodes only after it.
func (n *testedNetwork) checkUpgradeWaits(t *testing.T) {
	t.Helper()

	n.awaitEvent(t, "UpgradePostponed")
	height := n.awaitBlocks(t, "alice", 1)
	test := n.awaitTest(t, "it has seen a new block", func(s *v1alpha1.PosTestStatus) bool {
		return s.Verdict != "" || s.Network.Height >= int64(height)
	})
	if test.Status.Verdict != "" {
		t.Errorf("the upgrade has ended the test: %+v", test.Status.Conditions)
	}
	if *upgradeFrom != releaseWithoutStaking {
		n.checkPodsNotRestarted(t, n.pods)
	}

	must(t, n.kube.Delete(t.Context(), n.test))
	n.awaitImage(t, n.image)
	n.delete(t)
}

// checkRollback runs helm rollback, which also restores the CRDs. The old operator must take over all objects, and
// the old nodes must continue the chain.
func (n *network) checkRollback(t *testing.T) {
	t.Helper()
	before := n.awaitRunning(t).Status

	t.Log("rolling the chart back")
	_, err := n.cluster.Helm(t.Context(),
		"rollback", cluster.Release, "1", "--namespace", operatorNamespace, "--wait", "--timeout", "3m")
	must(t, err)
	n.awaitOperator(t, previousImage())
	n.awaitImage(t, previousImage())

	n.awaitHeight(t, int64(n.awaitBlocks(t, "alice", 2)))
	n.awaitRunning(t)
	if chain := n.checkSameBlocks(t); chain[before.Height-1].Hash.String() != before.HeadHash {
		t.Errorf("the chain does not continue from block %s at height %d", before.HeadHash, before.Height)
	}
}

// startPreviousRelease installs the previous release and creates a network, with spec.image pinned.
// Both are removed at the end of the test, so that the next test installs the chart from scratch.
func (w *suite) startPreviousRelease(t *testing.T, hasStaking bool) *network {
	t.Helper()

	source := w.buildPreviousRelease(t)
	must(t, w.cluster.LoadImage(t.Context(), previousImage()))

	_, err := w.cluster.Helm(t.Context(), append([]string{
		"install", cluster.Release, filepath.Join(source, "charts", "posnet"),
		"--namespace", operatorNamespace, "--wait", "--timeout", "3m",
	}, previousImage().HelmArgs()...)...)
	must(t, err)
	w.awaitOperator(t, previousImage())

	t.Cleanup(func() {
		_, err := w.cluster.Helm(context.WithoutCancel(t.Context()),
			"uninstall", cluster.Release, "--namespace", operatorNamespace, "--wait", "--timeout", "3m")
		must(t, err)
	})

	spec := stakingSpec
	if !hasStaking {
		sample, err := os.ReadFile(filepath.Join(source, quickstartFile))
		must(t, err)
		_, spec, _ = strings.Cut(string(sample), "\nspec:")
	}

	return w.create(t, "upgrade", spec+specLines("image: "+previousImage().String()))
}

// buildPreviousRelease builds previousImage with the Makefile of the release, and returns the directory of its source.
func (w *suite) buildPreviousRelease(t *testing.T) string {
	t.Helper()

	w.host.LogStep("building the image of release %s", *upgradeFrom)
	source := t.TempDir()
	must(t, releasetest.Extract(t.Context(), w.host.SourcePath(), *upgradeFrom, source))

	// Releases up to 0.9.0 use profile-guided optimization, which would compile the node and all its libraries again.
	build := exec.CommandContext(t.Context(), "make", "-C", source, "image", "PGO=off",
		"VERSION="+*upgradeFrom, "IMAGE="+previousImage().String())
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", build, err, out)
	}

	return source
}

// checkCRDIsCurrent checks that the cluster has the PosNetwork schema of this source tree.
func (w *suite) checkCRDIsCurrent(t *testing.T) {
	t.Helper()

	var got, want apiextensionsv1.CustomResourceDefinition
	text, err := os.ReadFile(w.host.SourcePath("config", "crd", "bases", "posnet.dev_posnetworks.yaml"))
	must(t, err)
	must(t, yaml.Unmarshal(text, &want))
	must(t, w.kube.Get(t.Context(), crdKey, &got))

	// Defaults are raw JSON, whose escapes can differ. YAML has one form.
	gotSchema, err := yaml.Marshal(got.Spec.Versions[0].Schema)
	must(t, err)
	wantSchema, err := yaml.Marshal(want.Spec.Versions[0].Schema)
	must(t, err)

	if !slices.Equal(gotSchema, wantSchema) {
		t.Errorf("the schema of %s differs from config/crd after the upgrade", crdKey.Name)
	}
}

// awaitCommonBlock waits until the first signer commits a new block of one of the proposers, with a certificate that
// contains one of the signers.
func (n *network) awaitCommonBlock(t *testing.T, proposers []string, signers ...string) {
	t.Helper()

	keys := map[types.PublicKey]bool{}
	for _, signer := range signers {
		keys[n.publicKey(t, signer)] = true
	}
	isOfSigner := func(s types.CertificateSignature) bool { return keys[s.Validator] }

	// The next block may have been proposed before this call.
	from := n.awaitBlocks(t, proposers[0], 2)

	ctx := withTimeout(t, testTimeout)
	c := n.dial(t, signers[0])
	defer c.Close()
	defer context.AfterFunc(ctx, c.Close)()
	winners, err := c.Subscribe(ctx, message.TopicWinners)
	must(t, err)

	for event := range winners.Events {
		if event.Winner.Height <= from || !slices.Contains(proposers, event.Winner.Validator) {
			continue
		}

		block, err := c.Block(ctx, int64(event.Winner.Height), client.BlockArgs{Certified: true})
		must(t, err)
		if block.Count() > 0 && slices.ContainsFunc(block.Certificate.Signatures, isOfSigner) {
			t.Logf("block %d of %s has %d records and is signed by one of %v", block.Index, block.Name, block.Count(), signers)
			return
		}
	}
	t.Fatalf("none of %v signed a block with records of %v within %s: %v", signers, proposers, testTimeout, c.Err())
}

// checkVersion checks the version that running nodes report. The current operator must have it in the status.
func (n *network) checkVersion(t *testing.T, want string, validators ...string) {
	t.Helper()

	for _, validator := range validators {
		_, body := n.suite.get(t, n.key.Namespace, n.podKey(validator).Name, "9000", "/version")
		if !strings.Contains(body, `"`+want+`"`) {
			t.Errorf("%s has the version %s, want %s", validator, body, want)
		}
	}
	if n.operatorPod(t).Spec.Containers[0].Image != n.image.String() {
		return
	}

	n.await(t, "the status has the version "+want, func(now *v1alpha1.PosNetwork) bool {
		return !slices.ContainsFunc(now.Status.ValidatorStatuses, func(v v1alpha1.ValidatorStatus) bool {
			return slices.Contains(validators, v.Name) && v.Version != want
		})
	})
}

// awaitImage waits until all nodes run an image.
func (n *network) awaitImage(t *testing.T, image cluster.Image) {
	t.Helper()
	for _, validator := range n.validators(t) {
		n.awaitPod(t, validator, "it is ready and runs "+image.String(), isReadyWithImage(image.String()))
	}
}
