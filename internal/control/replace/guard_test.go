package replace_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/freshness"
	"github.com/posnet/posnet/internal/control/replace"
	"github.com/posnet/posnet/node/health/archive"
)

// Parts of outcomes.
const (
	replacesDave = "replace [dave], then [], skip 0"
	mayStillRun  = "not replaced: host h4 does not respond, and dave may still run and vote there"
	lacksQuorum  = "not replaced: the chain cannot continue without dave"
	unconfirmed  = "not replaced: the status of net may be outdated: the operator last confirmed it"
	outdated     = "not replaced: the status of net may be outdated: it is old"
)

type guardCase struct {
	request replace.Request
	cluster change
	seconds int // until the guard ends
	want    string
}

func checkGuard(t *testing.T, cases map[string]guardCase) {
	for name, tt := range cases {
		t.Run(name, func(t *testing.T) {
			got := runGuard(t, tt.request, tt.cluster)
			if got.seconds != tt.seconds || !strings.Contains(got.String(), tt.want) {
				t.Errorf("got %q after %d seconds, want %q after %d", got, got.seconds, tt.want, tt.seconds)
			}
		})
	}
}

func TestGuardNeedsCurrentStatus(t *testing.T) {
	checkGuard(t, map[string]guardCase{
		"all is well":                            {dave, healthy, 1, replacesDave},
		"a late heartbeat":                       {dave, during(0, 30, operatorIsSilent), 30, replacesDave},
		"no heartbeat":                           {dave, operatorIsSilent, 31, unconfirmed},
		"no risk replaces a heartbeat":           {daveAtRisk, operatorIsSilent, 31, unconfirmed},
		"an old operator writes no heartbeat":    {daveAtRisk, operatorIsOld, 0, replacesDave},
		"a status becomes current":               {dave, during(0, 10, statusIsStale), 10, replacesDave},
		"a status stays outdated":                {dave, statusIsStale, 31, outdated},
		"no risk replaces a current status":      {daveAtRisk, statusIsStale, 31, outdated},
		"an outdated ban":                        {dave, during(0, 10, all(statusIsStale, isBanned("dave"))), 10, replacesDave},
		"an outdated lack of votes":              {dave, during(0, 10, all(statusIsStale, isOffline("bob"))), 10, replacesDave},
		"an outdated late voter":                 {dave, all(statusIsStale, isLate("bob")), 31, outdated},
		"the operator was on the lost host":      {daveAtRisk, all(statusIsStale, hostIsLost), 181, outdated},
		"the operator was on an unreadable host": {daveAtRisk, all(operatorIsSilent, hostIsUnreadable), 181, unconfirmed},
		"no takeover without an accepted risk":   {dave, all(operatorIsSilent, hostIsUnreadable), 31, unconfirmed},
		"a pending host delays the timeout":      {dave, all(statusIsStale, leaseIsFrozen, leaseIsSlow), 41, mayStillRun},
	})
}

func TestGuardNeedsOldProcessToEnd(t *testing.T) {
	clockIsAhead := func(r *replace.Reading) { r.PodsTime = r.PodsTime.Add(time.Hour) }
	isUnscheduled := func(r *replace.Reading) { r.Pods["dave"].Spec.NodeName = "" }
	hasMoved := func(r *replace.Reading) { r.Pods["dave"].Spec.NodeName = "h1" }
	longAgo := second(-3600)

	checkGuard(t, map[string]guardCase{
		"Kubernetes has lost the host":       {dave, hostIsLost, 0, mayStillRun + ": shut the host down first. Accept the risk"},
		"the user has shut it down":          {daveAtRisk, hostIsLost, 1, replacesDave},
		"its Node is deleted":                {dave, hostIsDeleted, 0, mayStillRun},
		"an outdated status hides no loss":   {dave, all(hostIsLost, statusIsStale), 0, mayStillRun},
		"the kubelet is late":                {dave, during(0, 30, leaseIsFrozen), 30, replacesDave},
		"the kubelet is silent":              {dave, leaseIsFrozen, 31, mayStillRun},
		"a slow response does not count":     {dave, all(leaseIsFrozen, leaseIsSlow), 41, mayStillRun},
		"the kubelet falls silent":           {dave, all(during(0, 99, isLate("bob")), during(1, 99, hostIsLost)), 1, mayStillRun},
		"an accepted risk awaits no kubelet": {daveAtRisk, leaseIsFrozen, 1, replacesDave},

		"only the pod shows the loss":      {dave, all(hostIsUnreadable, podIsLost("dave")), 0, mayStillRun},
		"the pod is overdue":               {dave, podIsDueAt("dave", second(-31)), 0, mayStillRun},
		"the pod is almost overdue":        {dave, podIsDueAt("dave", second(-29)), 1, replacesDave},
		"the local clock is wrong":         {dave, all(podIsDueAt("dave", start), clockIsAhead), 1, replacesDave},
		"only the local clock is known":    {dave, all(podIsDueAt("dave", longAgo), operatorIsOld), 0, mayStillRun},
		"an overdue pod without a host":    {dave, all(podIsDueAt("dave", longAgo), isUnscheduled), 1, replacesDave},
		"a pod stands in for the kubelet":  {dave, hostIsUnreadable, 1, replacesDave},
		"no pod and no readable heartbeat": {dave, all(hostIsUnreadable, podIsGone("dave")), 0, "whose heartbeat cannot be read"},
		"no pod, but a heartbeat":          {dave, podIsGone("dave"), 1, replacesDave},
		"no pod on a lost host":            {dave, all(podIsGone("dave"), hostIsLost), 0, mayStillRun},
		"the pod has left a lost host":     {dave, all(hasMoved, hostIsLost), 0, mayStillRun},
		"the pod is lost on its new host":  {dave, all(hasMoved, podIsLost("dave")), 0, "host h1 does not respond"},

		"a heartbeat from before the removal of the pod": {
			dave, all(during(0, 5, operatorIsSilent), during(2, 99, leaseIsFrozen), during(5, 99, podIsGone("dave"))), 36, mayStillRun,
		},
		"a recent heartbeat while the pod stays": {
			dave, all(during(0, 5, operatorIsSilent), during(2, 99, leaseIsFrozen)), 5, replacesDave,
		},
	})
}

func TestGuardNeedsQuorumOfOthers(t *testing.T) {
	isPaused := func(r *replace.Reading) { r.Network.Spec.Paused = true }
	carolAndDave := replace.Request{Names: []string{"carol", "dave"}}

	checkGuard(t, map[string]guardCase{
		"another is offline":           {dave, isOffline("bob"), 0, lacksQuorum},
		"the user accepts that":        {daveAtRisk, isOffline("bob"), 1, replacesDave},
		"another is about to move":     {dave, isMoving("bob"), 0, lacksQuorum},
		"only a pod shows it":          {dave, podIsGone("bob"), 0, lacksQuorum},
		"the host is pending":          {dave, isOffline("bob"), 0, "; if host h4 does not respond, shut it down first. Accept"},
		"the host is settled":          {dave, during(1, 99, isOffline("bob")), 1, "more than two thirds are required. Accept"},
		"dave is offline":              {dave, isOffline("dave"), 1, replacesDave},
		"a late voter returns":         {dave, during(0, 20, isLate("bob")), 20, replacesDave},
		"a late voter stays away":      {dave, isLate("bob"), 31, lacksQuorum},
		"a risk awaits no voter":       {daveAtRisk, isLate("bob"), 1, replacesDave},
		"a lost host awaits no voter":  {dave, all(isLate("bob"), hostIsLost), 0, mayStillRun},
		"a pending host prolongs that": {dave, all(isLate("bob"), leaseIsFrozen, leaseIsSlow), 41, mayStillRun},
		"a late voter is not needed": {
			dave, all(isLate("bob"), editStatus("alice", func(v *v1alpha1.ValidatorStatus) { v.EffectiveStake = 9 })), 1, replacesDave,
		},

		"dave is banned":           {daveAtRisk, isBanned("dave"), 0, "not replaced: dave is banned"},
		"the network is paused":    {daveAtRisk, isPaused, 0, "not replaced: network net is paused"},
		"two voters take turns":    {carolAndDave, healthy, 1, "replace [carol], then [dave], skip 0"},
		"one of two is banned":     {carolAndDave, isBanned("dave"), 0, "dave is banned"},
		"a ban awaits no voter":    {carolAndDave, all(isBanned("dave"), isLate("bob")), 0, "dave is banned"},
		"a risk of the later step": {carolAndDave, all(isOffline("carol"), podIsGone("bob")), 0, "cannot continue without dave"},
	})
}

func TestGuardVacatesHost(t *testing.T) {
	carolJoins := runsOn("carol", "h4")
	othersAreOffline := all(isOffline("alice"), isOffline("bob"), isOffline("carol"))

	checkGuard(t, map[string]guardCase{
		"a cordoned host":                   {h4, hostIsCordoned, 1, replacesDave},
		"a host that Karpenter drains":      {h4, hostIsDisrupted, 1, replacesDave},
		"a host that accepts pods":          {h4AtRisk, healthy, 1, "host h4 could get the new pods"},
		"an outdated status delays that":    {h4AtRisk, during(0, 10, statusIsStale), 10, "could get the new pods"},
		"the user may not read the Node":    {h4, hostIsUnreadable, 1, replacesDave},
		"a lost host":                       {h4, hostIsLost, 0, mayStillRun},
		"a lost host that is shut down":     {h4AtRisk, hostIsLost, 1, replacesDave},
		"the order awaits a silent kubelet": {h4AtRisk, all(carolJoins, leaseIsFrozen), 31, "replace [carol dave], then []"},
		"voters take turns":                 {h4, all(carolJoins, hostIsCordoned), 1, "replace [carol], then [dave]"},
		"a node that is down comes first":   {h4, all(carolJoins, hostIsCordoned, podIsGone("dave")), 1, "replace [dave], then [carol]"},
		"one pod shows the loss for both":   {h4AtRisk, all(carolJoins, podIsLost("dave")), 1, "replace [carol dave], then []"},
		"a banned node is skipped":          {h4, all(carolJoins, hostIsCordoned, isBanned("carol")), 1, "replace [dave], then [], skip 1"},
		"all nodes are banned":              {h4, all(hostIsCordoned, isBanned("dave")), 0, "dave is banned"},
		"the last copy":                     {h4AtRisk, all(hostIsCordoned, othersAreOffline), 0, "last copy of the chain may be on the volume of dave:"},
		"the last copies":                   {h4AtRisk, all(hostIsLost, carolJoins, othersAreOffline), 0, "volume of carol or dave:"},
		"another copy":                      {h4AtRisk, all(hostIsCordoned, isOffline("alice"), isOffline("bob")), 1, replacesDave},
		"the host has no node":              {h4, runsOn("dave", "h1"), 1, "replace nothing"},
		"the remaining nodes":               {replace.Request{Host: "h4", Names: []string{"dave"}}, all(carolJoins, hostIsCordoned), 1, replacesDave},
	})
}

func TestGuardNamesWhatItAwaits(t *testing.T) {
	for want, cluster := range map[string]change{
		"waiting for a heartbeat of the operator": healthy,
		"waiting for a heartbeat of host h4":      operatorIsOld,
		"waiting until bob votes":                 isLate("bob"),
		"the status of net may be outdated":       all(statusIsStale, isLate("bob")),
	} {
		if got := runGuard(t, dave, cluster).awaited; !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestKindsOfRefusals(t *testing.T) {
	for name, tt := range map[string]struct {
		request              replace.Request
		cluster              change
		isSelection, isStale bool
	}{
		"an unknown validator": {request: replace.Request{Names: []string{"dave", "eve"}}, cluster: healthy, isSelection: true},
		"an unknown host":      {request: replace.Request{Host: "h9"}, cluster: healthy, isSelection: true},
		"an outdated status":   {request: dave, cluster: statusIsStale, isStale: true},
		"no heartbeat":         {request: dave, cluster: operatorIsSilent, isStale: true},
		"a risk":               {request: dave, cluster: hostIsLost},
	} {
		err := runGuard(t, tt.request, tt.cluster).err
		isSelection, isStale := errors.As(err, new(replace.SelectionError)), errors.As(err, new(freshness.StaleError))
		if err == nil || isSelection != tt.isSelection || isStale != tt.isStale {
			t.Errorf("%s: got %#v", name, err)
		}
	}
}

func TestHostsToRead(t *testing.T) {
	for name, tt := range map[string]struct {
		request replace.Request
		cluster change
		want    []string
	}{
		"the host of a node":   {dave, healthy, []string{"h4"}},
		"each host once":       {h4, runsOn("carol", "h4"), []string{"h4"}},
		"a host without nodes": {h4, runsOn("dave", "h1"), []string{"h4"}},
		"a pod shows the loss": {dave, podIsLost("dave"), nil},
	} {
		got, err := replace.NewGuard(tt.request, start).HostsToRead(readAt(start, tt.cluster))
		if err != nil || !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %v, %v", name, got, err)
		}
	}
}

func TestHostIsLost(t *testing.T) {
	for name, tt := range map[string]struct {
		host replace.Host
		want bool
	}{
		"missing":                      {replace.Host{IsMissing: true}, true},
		"silent":                       {replace.Host{Node: nodeWith(corev1.NodeReady, corev1.ConditionUnknown)}, true},
		"ready":                        {replace.Host{Node: nodeWith(corev1.NodeReady, corev1.ConditionTrue)}, false},
		"its kubelet reports an issue": {replace.Host{Node: nodeWith(corev1.NodeReady, corev1.ConditionFalse)}, false},
		"another condition is unknown": {replace.Host{Node: nodeWith(corev1.NodeDiskPressure, corev1.ConditionUnknown)}, false},
		"unreadable":                   {replace.Host{}, false},
	} {
		if got := tt.host.IsLost(); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestPlanNamesLostBlocks(t *testing.T) {
	for oldestOfOthers, want := range map[int64]string{1: "[]", 5: "[blocks 1 to 4]"} {
		plan := runGuard(t, daveAtRisk, func(r *replace.Reading) {
			r.Network.Spec.Storage.KeepBlocks = new(int64(0))
			for i := range r.Network.Status.ValidatorStatuses {
				r.Network.Status.ValidatorStatuses[i].OldestBlock = oldestOfOthers
			}
			r.Network.Status.ValidatorStatuses[3].OldestBlock = 1
		}).plan

		var lost []archive.Range
		for _, gap := range plan.LostBlocks() {
			lost = append(lost, gap.Blocks)
		}
		if got := fmt.Sprint(lost); got != want {
			t.Errorf("the others begin at block %d: got %s, want %s", oldestOfOthers, got, want)
		}
	}
}
