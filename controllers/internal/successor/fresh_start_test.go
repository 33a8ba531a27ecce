package successor_test

import (
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/internal/successor"
	"github.com/posnet/posnet/internal/control/hosts"
)

func TestWhichVolumesReturn(t *testing.T) {
	const static, dynamic = "kubernetes.io/no-provisioner", "example.com/lvm"

	for _, tt := range []struct {
		provisioner string
		policy      corev1.PersistentVolumeReclaimPolicy
		want        bool
	}{
		{static, corev1.PersistentVolumeReclaimRetain, false},
		{static, corev1.PersistentVolumeReclaimDelete, true},
		{dynamic, corev1.PersistentVolumeReclaimDelete, false},
		{dynamic, corev1.PersistentVolumeReclaimRecycle, true},
	} {
		s := newSetting()
		s.addDefaultClass("newest", tt.provisioner)
		s.volume.Spec.PersistentVolumeReclaimPolicy = tt.policy
		s.volume.Spec.ClaimRef = &corev1.ObjectReference{Name: "old"}

		free, returns := successor.NewSupply(nil, s.classes).Recycled(s.volume)
		if returns != tt.want || !successor.IsFree(&free) {
			t.Errorf("%+v: returns %v as %+v", tt, returns, free.Spec)
		}
	}
}

func TestFindUnserved(t *testing.T) {
	moveVolume := func(s *setting) { s.volume.Spec.NodeAffinity.Required = inPool("other") }
	provisionIn := func(pool string) func(*setting) {
		return func(s *setting) { s.addDefaultClass("dynamic", "example.com/lvm", pool) }
	}
	withoutHost := func(change func(*setting)) func(*setting) {
		return func(s *setting) {
			change(s)
			s.pod.NodeSelector = map[string]string{"pool": "other"}
		}
	}

	for name, tt := range map[string]struct {
		change     func(*setting)
		nodes      int
		isUnserved bool
	}{
		"one volume for one node":          {func(*setting) {}, 1, false},
		"one volume for two nodes":         {func(*setting) {}, 2, true},
		"a volume that no host can mount":  {moveVolume, 1, true},
		"a volume for a host to come":      {withoutHost(moveVolume), 1, false},
		"a provisioner":                    {provisionIn("new"), 2, false},
		"a provisioner for other hosts":    {provisionIn("other"), 1, true},
		"a provisioner for a host to come": {withoutHost(provisionIn("other")), 2, false},
	} {
		s := newSetting()
		tt.change(s)

		var nodes []successor.Node
		for i := range tt.nodes {
			claim := &corev1.PersistentVolumeClaim{Spec: s.claim}
			claim.Name = "data-" + strconv.Itoa(i)
			nodes = append(nodes, successor.Node{Pod: &s.pod, Claim: claim})
		}

		cluster := successor.Cluster{Hosts: []hosts.Host{s.host}, Supply: successor.NewSupply(nil, s.classes)}
		cluster.Supply.Volumes = []corev1.PersistentVolume{s.volume}
		if obstacle, exists := cluster.FindUnserved(nodes); exists != tt.isUnserved {
			t.Errorf("%s: got %q", name, obstacle)
		}
	}
}
