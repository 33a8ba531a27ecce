package apiserver

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	nodeclient "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
)

// allPods returns the pods of the namespace, except for copies and one that the user has kept of a removed validator.
func (u *carelessUser) allPods() []corev1.Pod {
	var pods corev1.PodList
	if err := u.client.List(u.t.Context(), &pods, client.InNamespace(u.namespace)); err != nil {
		u.t.Fatal(err)
	}

	return slices.DeleteFunc(pods.Items, func(p corev1.Pod) bool {
		return strings.Contains(p.Name, copySuffix) || p.Name == "net-eve-0" && !u.manifest.hasEve && len(p.OwnerReferences) == 0
	})
}

// runningPods returns the pods with a node that the operator can know by their labels.
func (u *carelessUser) runningPods() []corev1.Pod {
	return slices.DeleteFunc(u.allPods(), func(p corev1.Pod) bool {
		isLabeled := p.Labels[v1alpha1.LabelManagedBy] == resources.ManagedBy && p.Labels[v1alpha1.LabelNetwork] == carelessNetwork &&
			p.Name == resources.PodName(carelessNetwork, p.Labels[v1alpha1.LabelValidator])
		return !isLabeled || u.kubelet.Address(&p) == ""
	})
}

// isAtRest reports whether a pod runs, and Kubernetes has no reason to end it.
func (u *carelessUser) isAtRest(p *corev1.Pod) bool {
	set := &appsv1.StatefulSet{ObjectMeta: u.objectMeta(strings.TrimSuffix(p.Name, "-0"))}
	if p.DeletionTimestamp != nil || u.kubelet.Address(p) == "" || !u.exists(set) || !metav1.IsControlledBy(p, set) {
		return false
	}

	return metav1.IsControlledBy(set, u.get(carelessNetwork)) && *set.Spec.Replicas == 1 &&
		set.Status.ObservedGeneration == set.Generation && p.Labels[appsv1.StatefulSetRevisionLabel] == set.Status.UpdateRevision
}

func (u *carelessUser) hasDeletedClaim(p *corev1.Pod) bool {
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: u.objectMeta("data-" + p.Name)}
	return u.exists(claim) && claim.DeletionTimestamp != nil
}

func (u *carelessUser) stillRuns(p *corev1.Pod) bool {
	now := &corev1.Pod{ObjectMeta: u.objectMeta(p.Name)}
	return u.exists(now) && now.UID == p.UID && now.DeletionTimestamp == nil
}

var (
	calledMissing = regexp.MustCompile(`(Secret|ConfigMap) (\S+) (?:is missing|are missing|and ConfigMap)( or has other keys)?`)
	omitsIssues   = regexp.MustCompile(`; and \d+ more`)
)

// checkStatus waits until the status is true. It may be outdated at first.
func (u *carelessUser) checkStatus() {
	u.eventually("the status is true", func() error {
		n := u.get(carelessNetwork)
		if err := errors.Join(u.checkMessages(n), u.checkPods(n), u.checkHeight(n)); err != nil {
			return fmt.Errorf("%w\nthe status is %s", err, formatStatus(n))
		}
		return nil
	})
}

func (u *carelessUser) checkMessages(n *v1alpha1.PosNetwork) error {
	for _, groups := range calledMissing.FindAllStringSubmatch(messagesOf(n), -1) {
		o := u.find(groups[1], groups[2])
		if o == nil {
			continue
		}
		if isMismatch := groups[3] != "" && u.hasHadOtherKeys(o); !isMismatch {
			return fmt.Errorf("%s %s exists, but is called missing", groups[1], groups[2])
		}
	}
	return nil
}

func (u *carelessUser) hasHadOtherKeys(secret *object) bool {
	for key, saved := range u.secrets {
		if saved.GetName() == secret.GetName() && key != secret.GetAnnotations()[v1alpha1.AnnotationKey] {
			return true
		}
	}
	return false
}

func (u *carelessUser) checkPods(n *v1alpha1.PosNetwork) error {
	for _, pod := range u.runningPods() {
		if n.Status.Phase == v1alpha1.PhaseHibernated {
			return fmt.Errorf("pod %s runs in the phase Hibernated", pod.Name)
		}
		if u.hasDeletedClaim(&pod) && u.isAtRest(&pod) && !reportsDeletedClaim(n, &pod) && !omitsIssues.MatchString(messagesOf(n)) {
			return fmt.Errorf("the claim of pod %s is deleted, but the status does not report that", pod.Name)
		}
	}
	return nil
}

func reportsDeletedClaim(n *v1alpha1.PosNetwork, p *corev1.Pod) bool {
	return strings.Contains(messagesOf(n), "volume claim data-"+p.Name+" is deleted")
}

// checkHeight requires a warning if the height has fallen after the loss of all volumes. While one is left, the status
// may follow a node that is behind.
func (u *carelessUser) checkHeight(n *v1alpha1.PosNetwork) error {
	var claims corev1.PersistentVolumeClaimList
	if err := u.client.List(u.t.Context(), &claims, client.InNamespace(u.namespace)); err != nil {
		return err
	}

	u.followReset(n)
	if n.Status.Height < u.height {
		if slices.ContainsFunc(claims.Items, func(c corev1.PersistentVolumeClaim) bool { return u.chainClaims[c.UID] }) {
			return nil
		}
		if !slices.ContainsFunc(u.events(n.Name), func(e string) bool { return strings.HasPrefix(e, "Warning BlocksLost") }) {
			return fmt.Errorf("the height has fallen from %d to %d without a warning", u.height, n.Status.Height)
		}
	}

	if n.Status.Height != u.height {
		u.height = n.Status.Height
		u.chainClaims = map[apitypes.UID]bool{}
		for _, claim := range claims.Items {
			u.chainClaims[claim.UID] = !strings.Contains(claim.Name, copySuffix)
		}
	}
	return nil
}

// expectNoLossOfData returns a check that the operator has ended no founder's pod whose claim is deleted.
func (u *carelessUser) expectNoLossOfData() func() {
	u.checkStatus() // then the operator knows of these claims
	n := u.get(carelessNetwork)
	if reset.IsUnderWay(n) {
		return u.rest // the user has given up the data
	}

	last := slices.DeleteFunc(u.runningPods(), func(p corev1.Pod) bool {
		return p.Name == "net-eve-0" || !u.hasDeletedClaim(&p) || !reportsDeletedClaim(n, &p) || !u.isAtRest(&p)
	})

	return func() {
		u.rest()
		for _, pod := range last {
			if !u.stillRuns(&pod) {
				u.t.Fatalf("pod %s was ended, and with it its deleted claim", pod.Name)
			}
		}
	}
}

// expectOneRestartAtATime returns a check for a rollout, if the network is healthy and must keep its quorum.
func (u *carelessUser) expectOneRestartAtATime() func() {
	if u.manifest.allowsQuorumLoss || !u.isHealthy(u.get(carelessNetwork)) {
		return func() {}
	}

	recorder, before := u.watchPods(carelessNetwork), len(u.pods(carelessNetwork))
	return func() {
		if _, running := recorder.result(u.t, 0); running < min(before, len(u.allPods()))-1 {
			u.t.Fatalf("only %d of %d validators ran", running, before)
		}
	}
}

// expectTrueHibernation returns a check that no pod has outlived a new Event Hibernated.
func (u *carelessUser) expectTrueHibernation() func() {
	start, pods := time.Now(), u.runningPods()
	if u.manifest.isHibernated {
		return func() {} // an earlier Event may be late
	}

	return func() {
		var events eventsv1.EventList
		if err := u.client.List(u.t.Context(), &events, client.InNamespace(u.namespace)); err != nil {
			u.t.Fatal(err)
		}

		isNew := func(e eventsv1.Event) bool { return e.Reason == "Hibernated" && e.EventTime.After(start) }
		if slices.ContainsFunc(events.Items, isNew) && slices.ContainsFunc(pods, func(p corev1.Pod) bool { return u.stillRuns(&p) }) {
			u.t.Fatal("a pod runs after the Event Hibernated")
		}
	}
}

// checkFirstStart requires that a new genesis lists the key of a validator before it gets a StatefulSet. It runs in the
// goroutine of the operator's request.
func (u *carelessUser) checkFirstStart(set string) {
	n := &v1alpha1.PosNetwork{ObjectMeta: u.objectMeta(carelessNetwork)}
	authority := &corev1.Secret{ObjectMeta: u.objectMeta(resources.AuthorityName(n.Name))}
	peers := &corev1.ConfigMap{ObjectMeta: u.objectMeta(resources.PeersName(n.Name))}
	read := func(o client.Object) bool {
		return u.client.Get(context.Background(), client.ObjectKeyFromObject(o), o) == nil
	}

	if !u.isPristine || u.hasSet[set] || !read(n) || !read(authority) || authority.Annotations["posnet.dev/created-for"] != string(n.UID) {
		return
	}
	u.hasSet[set] = true

	_, g, err := resources.ReadAuthority(authority)
	if err != nil {
		u.t.Error(err)
		return
	}

	read(peers)
	isUnlisted := func(v genesis.Validator) bool {
		return resources.StatefulSetName(n.Name, v.Name) == set && !strings.Contains(peers.Data[config.FirstStartFile], v.Key.String())
	}
	if slices.ContainsFunc(g.Validators, isUnlisted) {
		u.t.Errorf("the key of %s is not listed as a first start: %q", set, peers.Data[config.FirstStartFile])
	}
}

func (u *carelessUser) checkTransfer() {
	ctx, cancel := context.WithTimeout(u.t.Context(), *carelessWait)
	defer cancel()

	network, err := nodeclient.Connect(ctx, []string{u.kubelet.Address(&u.allPods()[0])}, nodeclient.NetworkOptions{})
	if err != nil {
		u.t.Fatal(err)
	}
	defer network.Close()

	if _, err := network.Transfer(ctx, topology.DevKey(0), nodeclient.AccountOf("shop"), 1, nil); err != nil {
		u.t.Fatalf("no transfer is committed: %v\nthe status is %s", err, formatStatus(u.get(carelessNetwork)))
	}
}
