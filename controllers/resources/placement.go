package resources

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/node/genesis"
)

// With these preferences, the scheduler spreads stake over hosts and zones. They depend only on the genesis.
// Current stakes would change the pod template, and so restart pods.

const (
	// maxWeight is the limit of Kubernetes, and stands for the whole stake.
	maxWeight = 100
	// zoneDiscount is the number of validators in the same zone that weigh as much as one on the same host. An empty host
	// thus wins over a shared one, unless the zones are very uneven.
	zoneDiscount = 4
)

// spreadTerm is a preferred anti-affinity. The scheduler adds its weight for each matching pod, and prefers the lowest sum.
type spreadTerm struct {
	Weight  int32
	Names   []string
	IsRest  bool // it matches all validators except Names
	PerZone bool // the pods of the whole zone count, instead of those of the host
}

// spreadByStake returns the terms for the validators of a genesis. The weight of each is its percentage of the stake.
// Those with equal weights share a term, so that there are at most 13.
func spreadByStake(validators []genesis.Validator) (terms []spreadTerm) {
	var total uint64
	for _, v := range validators {
		total += v.Stake
	}

	names := map[int32][]string{} // by weight
	for _, v := range validators {
		weight := max(1, int32(maxWeight*v.Stake/total))
		names[weight] = append(names[weight], v.Name)
	}

	for _, weight := range slices.Backward(slices.Sorted(maps.Keys(names))) {
		terms = append(terms, spreadTerm{Weight: weight, Names: names[weight]})
	}
	return terms
}

// spreadByCount returns the terms for validators that join later, and for zones. They give each validator the mean stake.
func spreadByCount(validators []genesis.Validator) []spreadTerm {
	var names []string
	for _, v := range validators {
		names = append(names, v.Name)
	}
	mean := int32(maxWeight / len(validators))

	return []spreadTerm{
		{Weight: max(1, mean), Names: names, IsRest: true},
		{Weight: max(1, mean/zoneDiscount), IsRest: true, PerZone: true},
	}
}
