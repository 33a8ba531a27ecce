package admission

import (
	"runtime"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/types"
)

// minParallelBatch is the fewest signatures that get a core of their own. Smaller batches cost more per signature,
// which is a loss if other nodes share the cores.
const minParallelBatch = maxVerifyBatch / 2

// Verifier verifies the signatures of records, except for those that are in the pool: they
// were verified when they arrived.
type Verifier struct {
	Pool     *pool.Pool
	Verifier types.RecordVerifier
}

// Verify returns the verified record or an error for each record. It spreads thousands of them over the cores.
func (v *Verifier) Verify(records []*types.Record) ([]types.VerifiedRecord, []error) {
	if len(records) < 2*minParallelBatch {
		return v.verifyBatch(records)
	}

	cores := runtime.GOMAXPROCS(0)
	batches := max(min(cores, len(records)/minParallelBatch), len(records)/maxVerifyBatch)
	verified := make([]types.VerifiedRecord, len(records))
	errs := make([]error, len(records))

	var workers errgroup.Group // without errors
	workers.SetLimit(cores)
	for i := range batches {
		workers.Go(func() error {
			start, end := i*len(records)/batches, (i+1)*len(records)/batches
			batch, batchErrs := v.verifyBatch(records[start:end])

			copy(verified[start:], batch)
			copy(errs[start:], batchErrs)
			return nil
		})
	}
	_ = workers.Wait()

	return verified, errs
}

func (v *Verifier) verifyBatch(records []*types.Record) ([]types.VerifiedRecord, []error) {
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
