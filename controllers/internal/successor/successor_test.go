package successor_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/internal/successor"
	"github.com/posnet/posnet/internal/control/hosts"
)

// setting has one other host with one free volume, and a default class without a provisioner.
type setting struct {
	host    hosts.Host
	members []successor.Member
	pod     corev1.PodSpec
	claim   corev1.PersistentVolumeClaimSpec
	classes []storagev1.StorageClass
	volume  corev1.PersistentVolume
}

func size(text string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(text)}
}

func inPool(name string) *corev1.NodeSelector {
	return &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
		MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "pool", Operator: corev1.NodeSelectorOpIn, Values: []string{name}}},
	}}}
}

func newSetting() *setting {
	s := &setting{host: hosts.Host{Name: "x", Health: hosts.Ready, Labels: map[string]string{"pool": "new"}}}
	s.addDefaultClass("static", "kubernetes.io/no-provisioner")
	s.claim.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	s.claim.Resources.Requests = size("1Gi")

	s.volume.Status.Phase = corev1.VolumeAvailable
	s.volume.Spec = corev1.PersistentVolumeSpec{
		StorageClassName: "static", Capacity: size("1Gi"), AccessModes: s.claim.AccessModes,
		NodeAffinity: &corev1.VolumeNodeAffinity{Required: inPool("new")},
	}

	return s
}

func (s *setting) addDefaultClass(name, provisioner string, pools ...string) {
	class := storagev1.StorageClass{Provisioner: provisioner}
	class.Name = name
	class.CreationTimestamp = metav1.NewTime(time.Unix(int64(len(s.classes)), 0))
	class.Annotations = map[string]string{"storageclass.kubernetes.io/is-default-class": "true"}
	if len(pools) > 0 {
		class.AllowedTopologies = []corev1.TopologySelectorTerm{{
			MatchLabelExpressions: []corev1.TopologySelectorLabelRequirement{{Key: "pool", Values: pools}},
		}}
	}

	s.classes = append(s.classes, class)
}

func (s *setting) taint(key string, isTolerated bool) {
	s.host.Taints = []corev1.Taint{{Key: key}}
	if isTolerated {
		s.pod.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
	}
}

// avoid makes the pod avoid the pools with validators, and adds a member.
func (s *setting) avoid(role, pool string) {
	term := corev1.PodAffinityTerm{TopologyKey: "pool", LabelSelector: metav1.SetAsLabelSelector(map[string]string{"role": "validator"})}
	s.pod.Affinity = &corev1.Affinity{
		PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{term}},
	}
	s.members = []successor.Member{{Labels: map[string]string{"role": role}, Host: hosts.Host{Labels: map[string]string{"pool": pool}}}}
}

// spread adds a member to the other host, and limits the difference between the pools.
func (s *setting) spread(maxSkew int32) *corev1.TopologySpreadConstraint {
	s.members = []successor.Member{{Host: s.host}}
	s.pod.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{
		{TopologyKey: "pool", MaxSkew: maxSkew, WhenUnsatisfiable: corev1.DoNotSchedule, LabelSelector: &metav1.LabelSelector{}},
	}

	return &s.pod.TopologySpreadConstraints[0]
}

func (s *setting) check(supply successor.Supply) hosts.Successor {
	old := hosts.Host{Health: hosts.Ready, Labels: map[string]string{"pool": "old"}}
	old.Taints = []corev1.Taint{{Key: corev1.TaintNodeUnschedulable}}

	return successor.Cluster{Hosts: []hosts.Host{old, s.host}, Supply: supply, Members: s.members}.Check(&s.pod, &s.pod, &s.claim)
}

func TestCheck(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*setting)
		fits   bool
	}{
		"a free volume":       {func(*setting) {}, true},
		"an unready host":     {func(s *setting) { s.host.Health = hosts.NotReady }, false},
		"a taint":             {func(s *setting) { s.taint("gpu", false) }, false},
		"a tolerated taint":   {func(s *setting) { s.taint("gpu", true) }, true},
		"a tolerated cordon":  {func(s *setting) { s.taint(corev1.TaintNodeUnschedulable, true) }, false},
		"a matching selector": {func(s *setting) { s.pod.NodeSelector = map[string]string{"pool": "new"} }, true},
		"another selector":    {func(s *setting) { s.pod.NodeSelector = map[string]string{"pool": "old"} }, false},
		"another affinity": {func(s *setting) {
			s.pod.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: inPool("old")}}
		}, false},
		"it avoids a neighbor": {func(s *setting) { s.avoid("validator", "new") }, false},
		"that is elsewhere":    {func(s *setting) { s.avoid("validator", "old") }, true},
		"that has other label": {func(s *setting) { s.avoid("full", "new") }, true},

		"a strict spread":         {func(s *setting) { s.spread(1) }, false},
		"a wider one":             {func(s *setting) { s.spread(2) }, true},
		"a preferred one":         {func(s *setting) { s.spread(1).WhenUnsatisfiable = corev1.ScheduleAnyway }, true},
		"one that omits a cordon": {func(s *setting) { s.spread(1).NodeTaintsPolicy = new(corev1.NodeInclusionPolicyHonor) }, true},
		"one by a missing label":  {func(s *setting) { s.spread(2).TopologyKey = "rack" }, false},
		"an injected toleration": {func(s *setting) {
			s.taint("gpu", true)
			s.pod = *successor.WithAdmission(&corev1.PodSpec{}, &corev1.PodSpec{}, &s.pod)
		}, true},
		"a removed toleration": {func(s *setting) {
			s.taint("gpu", true)
			s.pod = *successor.WithAdmission(&corev1.PodSpec{}, &s.pod, &s.pod)
		}, false},
		"an injected selector": {func(s *setting) {
			s.pod = *successor.WithAdmission(&s.pod, &s.pod, &corev1.PodSpec{NodeSelector: map[string]string{"pool": "old"}})
		}, false},
		"a removed selector": {func(s *setting) {
			old := &corev1.PodSpec{NodeSelector: map[string]string{"pool": "old"}}
			s.pod = *successor.WithAdmission(&s.pod, old, old)
		}, true},

		"a released volume":      {func(s *setting) { s.volume.Status.Phase = corev1.VolumeReleased }, false},
		"a reserved one":         {func(s *setting) { s.volume.Spec.ClaimRef = &corev1.ObjectReference{} }, false},
		"a deleted one":          {func(s *setting) { s.volume.DeletionTimestamp = new(metav1.Unix(1, 0)) }, false},
		"a small one":            {func(s *setting) { s.volume.Spec.Capacity = size("1023Mi") }, false},
		"a block device":         {func(s *setting) { s.volume.Spec.VolumeMode = new(corev1.PersistentVolumeBlock) }, false},
		"another access mode":    {func(s *setting) { s.volume.Spec.AccessModes = nil }, false},
		"one on the old host":    {func(s *setting) { s.volume.Spec.NodeAffinity.Required = inPool("old") }, false},
		"one for any host":       {func(s *setting) { s.volume.Spec.NodeAffinity = nil }, true},
		"one of another class":   {func(s *setting) { s.claim.StorageClassName = new("fast") }, false},
		"no default class":       {func(s *setting) { s.classes[0].Annotations = nil }, false},
		"a class that is a name": {func(s *setting) { s.classes, s.claim.StorageClassName = nil, new("static") }, true},

		"a provisioner":        {func(s *setting) { s.addDefaultClass("dynamic", "example.com/lvm") }, true},
		"for the host's pool":  {func(s *setting) { s.addDefaultClass("dynamic", "example.com/lvm", "old", "new") }, true},
		"for another pool":     {func(s *setting) { s.addDefaultClass("dynamic", "example.com/lvm", "old") }, false},
		"but a volume is free": {func(s *setting) { s.addDefaultClass("static", "example.com/lvm", "old") }, true},
	} {
		s := newSetting()
		tt.change(s)

		supply := successor.NewSupply(s.claim.StorageClassName, s.classes)
		if supply.NeedsVolumes() {
			supply.Volumes = []corev1.PersistentVolume{s.volume}
		}
		if got := s.check(supply); got.Fits != tt.fits || got.FitsWithDesiredTemplate != tt.fits || (got.Remedy == "") != tt.fits {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestFreeVolumeOnTheOldHost(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*setting)
		fits   bool
	}{
		"immediate binding":   {func(*setting) {}, false},
		"with a provisioner":  {func(s *setting) { s.addDefaultClass("static", "example.com/lvm") }, false},
		"no class object":     {func(s *setting) { s.classes, s.claim.StorageClassName = nil, new("static") }, false},
		"the scheduler binds": {func(s *setting) { s.classes[0].VolumeBindingMode = new(storagev1.VolumeBindingWaitForFirstConsumer) }, true},
		"it is too small":     {func(s *setting) { s.volume.Spec.Capacity = size("1Mi") }, true},
	} {
		s := newSetting()
		s.volume.Spec.NodeAffinity.Required = inPool("old")
		tt.change(s)

		supply := successor.NewSupply(s.claim.StorageClassName, s.classes)
		if supply.NeedsVolumes() {
			supply.Volumes = []corev1.PersistentVolume{newSetting().volume, s.volume}
		}
		if got := s.check(supply); got.Fits != tt.fits {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestGuessSupply(t *testing.T) {
	for _, tt := range []struct {
		provisioner string
		class       *string
		fits        bool
	}{
		{"example.com/lvm", nil, true},
		{"example.com/lvm", new("old"), true},
		{"example.com/lvm", new("other"), false},
		{"kubernetes.io/no-provisioner", nil, false},
		{"", nil, false},
	} {
		var old corev1.PersistentVolumeClaim
		old.Spec.StorageClassName = new("old")
		old.Annotations = map[string]string{"volume.kubernetes.io/storage-provisioner": tt.provisioner}

		if got := newSetting().check(successor.GuessSupply(tt.class, &old)); got.Fits != tt.fits {
			t.Errorf("%+v: got %+v", tt, got)
		}
	}
}
