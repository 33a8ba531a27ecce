package admission

import (
	"slices"

	"github.com/posnet/posnet/node/types"
)

// provingSignatures is the number of new signed records after which a client shares the batches of peers. A client
// that reconnects to spoil another batch has to pay with about as much valid work as it wastes.
const provingSignatures = maxVerifyBatch

// reputation selects the batch for the signatures of a request. One invalid signature triples the cost of its batch,
// because each is then verified again.
type reputation int

const (
	proven   reputation = iota // peers, whose gossip is ignored after an invalid signature, and established clients
	unproven                   // new connections, and HTTP clients
	forger                     // connections that have sent an invalid signature
	reputationCount
)

// clientHistory is the history of one connection. Only the goroutine that verifies uses it.
type clientHistory struct {
	valid     int // signatures, up to provingSignatures
	hasForged bool
}

func (r *request) reputation() reputation {
	switch {
	case r.result == nil:
		return proven
	case r.client == nil:
		return unproven
	case r.client.hasForged:
		return forger
	case r.client.valid < provingSignatures:
		return unproven
	}

	return proven
}

// observe takes the errors of the signatures of a request, and the records that it has added to the pool.
func (h *clientHistory) observe(errs []error, added []types.VerifiedRecord) {
	h.hasForged = h.hasForged || hasError(errs)

	for _, r := range added {
		if !r.Record().Signature.IsZero() {
			h.valid = min(h.valid+1, provingSignatures)
		}
	}
}

func hasError(errs []error) bool {
	return slices.ContainsFunc(errs, func(err error) bool { return err != nil })
}

// verification has the verified record or an error for each record of a request.
type verification struct {
	records []types.VerifiedRecord
	errs    []error
}

// verifyByReputation returns the verification of each request.
func verifyByReputation(v *Verifier, requests []request) []verification {
	var batches [reputationCount]struct {
		requests []int
		records  []*types.Record
	}
	for i, r := range requests {
		batch := &batches[r.reputation()]
		batch.requests = append(batch.requests, i)
		batch.records = append(batch.records, r.records...)
	}

	results := make([]verification, len(requests))
	for _, batch := range batches {
		verified, errs := v.Verify(batch.records)

		for _, i := range batch.requests {
			n := len(requests[i].records)
			results[i] = verification{verified[:n], errs[:n]}
			verified, errs = verified[n:], errs[n:]
		}
	}

	return results
}
