package convergetest

import (
	"strings"
	"sync"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/node/config"
)

// setup is what a run begins with.
type setup struct {
	spec          *v1alpha1.PosNetworkSpec
	earlierBlocks uint64 // are mined before the faults, so that nodes prune

	hosts, zones    int
	hasLocalVolumes bool

	minPodDelay, maxPodDelay second   // from the creation of a pod to its start
	podEndDelays             []second // from its deletion to its end

	replacesOnDrain bool
	isBlind         bool   // the operator may not read Nodes and volumes
	maxDowntime     second // of an operator that has ended in a reconcile

	canBackfill  bool   // the nodes fetch older blocks, and report that
	backfillRate uint64 // in blocks a second
}

var defaultManifest = sync.OnceValue(func() *v1alpha1.PosNetwork {
	return must(manifest.Read("model", strings.NewReader(`
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: model}
spec:
  image: first
  validators: [{name: alice, stake: 1000}]
  builder: {when: "true"}
  staking: {}
  disruption: {allowDestructiveTests: true}
`)))
})

func randomSetup(w *world) setup {
	s := setup{
		spec:  randomSpec(w),
		hosts: pick(w, 1, 2, 3, 3, 4, 6), zones: pick(w, 1, 2, 3), hasLocalVolumes: !w.oneIn(3),
		minPodDelay: 1, maxPodDelay: 8, podEndDelays: []second{1, 2, 3},
		replacesOnDrain: w.oneIn(4), isBlind: w.oneIn(6), maxDowntime: 10,
		canBackfill: !w.oneIn(5), backfillRate: pick[uint64](w, 5, 25, 500),
	}
	ThemeOf(w.Seed).prepare(&s)
	if keeps := *s.spec.Storage.KeepBlocks; keeps == config.MinKeepBlocks && (s.replacesOnDrain || w.oneIn(3)) {
		s.earlierBlocks = uint64(keeps) + uint64(w.rng.IntN(200))
	}

	w.log("hosts", s.hosts, "zones", s.zones, "local volumes", s.hasLocalVolumes)
	w.log("operator", "blind", s.isBlind, "replaceOnDrain", s.replacesOnDrain)
	w.log("history", "keepBlocks", *s.spec.Storage.KeepBlocks, "backfill", s.canBackfill, "rate", s.backfillRate)

	return s
}

func randomSpec(w *world) *v1alpha1.PosNetworkSpec {
	spec := defaultManifest().Spec.DeepCopy()

	spec.Validators = nil
	isEqual := w.oneIn(2)
	for i := range pick(w, 1, 2, 3, 4, 4, 4, 4, 5, 7, 7) {
		v := v1alpha1.Validator{Name: nodeNames[i], Stake: 1000}
		if !isEqual {
			v.Stake = randomStake(w)
		}
		if w.oneIn(12) {
			v.Storage = &v1alpha1.StorageOverride{Archive: true}
		}
		spec.Validators = append(spec.Validators, v)
	}

	spec.Disruption.AllowQuorumLoss = new(!w.oneIn(3))
	spec.Disruption.MinReadySeconds = pick[int32](w, 0, 0, 0, 10, 60)
	if w.oneIn(2) {
		spec.Storage.WhenDeleted = v1alpha1.DeleteVolumes
	}
	spec.Storage.KeepBlocks = new(pick[int64](w, config.MinKeepBlocks, config.MinKeepBlocks, 0))
	chooseStaking(w, spec)

	return spec
}

func chooseStaking(w *world, spec *v1alpha1.PosNetworkSpec) {
	if w.oneIn(3) {
		spec.Staking = nil
		return
	}

	spec.ProtocolVersion = pick[int32](w, 2, 3, 3)
	s := spec.Staking
	s.EpochBlocks = pick[int64](w, 5, 20, 60)
	s.UnbondingBlocks = 60
	s.Downtime.WindowBlocks = 10
	s.Downtime.JailBlocks = pick[int64](w, 10, 40)
	s.Downtime.SlashPercent = pick[int32](w, 0, 1, 1, 1, 30, 100)
	w.log("staking", "version", spec.ProtocolVersion, "epoch", s.EpochBlocks)
}

func randomStake(w *world) int64 {
	return pick[int64](w, 100, 500, 900, 1000, 1200, 2000, 5000)
}
