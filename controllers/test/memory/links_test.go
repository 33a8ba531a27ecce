package memory

import (
	"encoding/json"
	"maps"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// regions returns those that the pods get.
func (c *memoryCluster) regions() (regions config.Regions) {
	c.t.Helper()

	if text, exists := get(c, resources.PeersName(alpha.Name), &corev1.ConfigMap{}).Data[config.RegionsFile]; exists {
		c.check(json.Unmarshal([]byte(text), &regions))
	}
	return regions
}

func (c *memoryCluster) bandwidths() (bandwidths config.Bandwidths, hasFile bool) {
	c.t.Helper()

	text, hasFile := get(c, resources.PeersName(alpha.Name), &corev1.ConfigMap{}).Data[config.BandwidthsFile]
	if hasFile {
		c.check(json.Unmarshal([]byte(text), &bandwidths))
	}
	return bandwidths, hasFile
}

func (c *memoryCluster) limitD(bandwidth v1alpha1.Bandwidth) {
	c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Validators[3].Bandwidth = bandwidth })
}

func (c *memoryCluster) place(regions ...string) {
	c.edit(func(s *v1alpha1.PosNetworkSpec) {
		for i := range s.Validators {
			s.Validators[i].Region = regions[i]
		}
	})
}

// deliverLinks lets the nodes read their files. Those with an old program report nothing.
func (c *memoryCluster) deliverLinks(oldPrograms ...string) {
	hash := c.regions().Hash()
	bandwidths, _ := c.bandwidths()

	c.editStatus = func(name string, s *message.Status) {
		if !slices.Contains(oldPrograms, name) {
			s.Regions = &message.Regions{Hash: hash}
			s.Bandwidth = &message.Bandwidth{Hash: bandwidths.Hash()}
		}
	}
}

func TestRegionsReachTheNodesWithoutRestart(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.deliverLinks()
	c.reconcileAfter(time.Minute)
	templates := c.templates()
	revision := func() string { return get(c, podOfD, &corev1.Pod{}).Annotations[v1alpha1.AnnotationPeers] }

	for _, regions := range [][]string{
		{"us-east", "europe", "japan", "brazil"},
		{"us-east", "europe", "japan", "australia"},
		{"", "", "", ""},
	} {
		oldRevision := revision()
		c.place(regions...)
		c.reconcileAfter(time.Second)
		c.wantCondition(v1alpha1.ConditionReady, "False Reconciling")
		if revision() == oldRevision {
			t.Error("the kubelet has no reason to update the file")
		}

		c.deliverLinks()
		c.reconcileAfter(time.Minute)
		c.wantCondition(v1alpha1.ConditionReady, "True AllReady")
		for i, v := range c.network().Status.ValidatorStatuses {
			if inFile := c.regions().Nodes[v.Name]; v.Region != regions[i] || inFile != regions[i] {
				t.Errorf("%s is in %q by the status, and in %q by the file; want %q", v.Name, v.Region, inFile, regions[i])
			}
		}
	}

	c.wantDeleted()
	if !maps.Equal(c.templates(), templates) {
		t.Error("a pod template has changed")
	}
}

func TestInvalidRegionsChangeNothing(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.place("us-east", "europe", "japan", "brazil")
	c.reconcileAfter(time.Minute)
	c.deliverLinks()

	c.place("us-east", "europe", "japan", "atlantis")
	c.reconcileAfter(time.Minute)

	c.wantCondition(v1alpha1.ConditionStalled, "True InvalidSpec")
	if inFile, inStatus := c.regions().Nodes["d"], c.network().Status.ValidatorStatuses[3].Region; inFile != "brazil" || inStatus != "brazil" {
		t.Errorf("d is in %q by the status, and in %q by the file", inStatus, inFile)
	}
}

func TestLeavingValidatorKeepsItsRegionAndBandwidth(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.limitD("3Mbit")
	c.place("us-east", "europe", "japan", "brazil")
	c.reconcileAfter(time.Minute)

	c.edit(func(s *v1alpha1.PosNetworkSpec) { s.Validators = s.Validators[:3] })
	c.reconcileAfter(time.Second)

	if delay := c.regions().Delay("d", "b"); delay != 94500*time.Microsecond {
		t.Errorf("the messages of the leaving validator take %v", delay)
	}
	if inFile, _ := c.bandwidths(); inFile.BitsPerSecond["d"] != 3e6 {
		t.Errorf("the bandwidths are %v", inFile)
	}
}

func TestRolloutContinuesWhileANodeIgnoresTheRegions(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.place("us-east", "europe", "japan", "brazil")
	c.reconcileAfter(time.Second)
	c.deliverLinks("b")
	c.reconcileAfter(time.Minute)
	c.wantCondition(v1alpha1.ConditionReady, "False RegionsIgnored")
	c.wantCondition(v1alpha1.ConditionStalled, "True RegionsIgnored")

	templates := c.templates()
	c.edit(func(s *v1alpha1.PosNetworkSpec) {
		s.Image = "posnet.example/node:next"
		s.Disruption.AllowQuorumLoss = new(true)
	})
	c.reconcileAfter(time.Minute)

	c.wantNotStalled()
	if maps.Equal(c.templates(), templates) {
		t.Error("the rollout has not begun")
	}
}

func TestBandwidthsReachTheNodesWithoutRestart(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.deliverLinks()
	c.reconcileAfter(time.Minute)
	templates := c.templates()
	revision := func() string { return get(c, podOfD, &corev1.Pod{}).Annotations[v1alpha1.AnnotationPeers] }

	for _, tt := range []struct {
		text v1alpha1.Bandwidth
		bits uint64
	}{{"20Mbit", 20e6}, {"1Gbit", 1e9}, {"", 0}} {
		oldRevision := revision()
		c.limitD(tt.text)
		c.reconcileAfter(time.Second)
		c.wantCondition(v1alpha1.ConditionReady, "False Reconciling")
		if revision() == oldRevision {
			t.Error("the kubelet has no reason to update the file")
		}

		c.deliverLinks()
		c.reconcileAfter(time.Minute)
		c.wantCondition(v1alpha1.ConditionReady, "True AllReady")

		inFile, hasFile := c.bandwidths()
		inStatus := c.network().Status.ValidatorStatuses[3].Bandwidth
		if inFile.BitsPerSecond["d"] != tt.bits || hasFile != (tt.bits > 0) || inStatus != string(tt.text) {
			t.Errorf("%q: the status has %q, and the file %v", tt.text, inStatus, inFile)
		}
	}

	c.wantDeleted()
	if !maps.Equal(c.templates(), templates) {
		t.Error("a pod template has changed")
	}
}

func TestBandwidthOutOfRangeChangesNothing(t *testing.T) {
	c := newRunningCluster(t, v1alpha1.RetainVolumes)
	c.limitD("2Mbit")
	c.reconcileAfter(time.Minute)
	c.deliverLinks()

	c.limitD("2kbit")
	c.reconcileAfter(time.Minute)

	c.wantCondition(v1alpha1.ConditionStalled, "True InvalidSpec")
	if inFile, _ := c.bandwidths(); inFile.BitsPerSecond["d"] != 2e6 {
		t.Errorf("the bandwidths are %v", inFile)
	}
}
