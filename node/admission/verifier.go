package admission

import (
	"runtime"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/types"
)

// Verifier verifies the signatures of records, except for those that are in the pool: they
// were verified when they arrived.
type Verifier struct {
	Pool     *pool.Pool
	Verifier types.RecordVerifier
}

// Verify verifies records in one batch. For each of them it returns the verified record or an error.
func (v *Verifier) Verify(records []*types.Record) ([]types.VerifiedRecord, []error) {
	ids := make([]types.Hash, len(records))
	for i, r := range records {
		ids[i] = r.ID()
	}
	verified, missing := v.Pool.Collect(ids)
	errs := make([]error, len(records))
	if len(missing) == 0 {
		return verified, errs
	}
	unverified, places := make([]*types.Record, 0, len(missing)), make([]int, 0, len(missing))
	for i, r := range records {
		if verified[i].Record() == nil {
			unverified, places = append(unverified, r), append(places, i)
		}
	}
	results, resultErrs := v.Verifier.Verify(unverified)
	for k, i := range places {
		verified[i], errs[i] = results[k], resultErrs[k]
	}
	return verified, errs
}

// VerifyMany is like Verify, for thousands of records. It uses all cores.
//
// Deprecated: Use Verify. The node no longer calls it, because block sync relies on certificates.
func (v *Verifier) VerifyMany(records []*types.Record) ([]types.VerifiedRecord, []error) {
	verified, errs := make([]types.VerifiedRecord, len(records)), make([]error, len(records))
	var workers errgroup.Group // without errors
	workers.SetLimit(runtime.GOMAXPROCS(0))
	for start := 0; start < len(records); start += maxVerifyBatch {
		workers.Go(func() error {
			batch, batchErrs := v.Verify(records[start:min(start+maxVerifyBatch, len(records))])
			copy(verified[start:], batch)
			copy(errs[start:], batchErrs)
			return nil
		})
	}
	_ = workers.Wait()
	return verified, errs
}
