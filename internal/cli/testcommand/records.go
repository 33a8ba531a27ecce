package testcommand

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sort"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/nettest/transfers"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// maxRecords limits the records of a command that stay in memory. The report says if there are more.
	maxRecords = 10_000
	// readTimeout limits how long the records delay the report. A high load leaves millions of them in the blocks.
	readTimeout = 20 * time.Second
	// clockTolerance is how far the clocks of the nodes may be behind that of the runner.
	clockTolerance = time.Second
)

var (
	errTooManyRecords = fmt.Errorf("it has only the first %d", maxRecords)
	errReadTimeout    = fmt.Errorf("the blocks were not read within %v", readTimeout)
)

// recordReader finds the records of the user's command in the blocks. Nodes do not record who submits a record, so
// it takes all that neither the test nor a node has sent.
type recordReader struct {
	steps    []v1alpha1.TestStepStatus // of all rounds
	lifetime period                    // of the command, on the clock of the runner
	clock    *runnerClock
	arrivals arrivals
	own      *testRecords
	names    recordNames

	records []testreport.Record
}

func newRecordReader(
	spec *v1alpha1.PosTestSpec, steps []v1alpha1.TestStepStatus, lifetime period, clock *runnerClock, seen arrivals,
) *recordReader {
	names := newRecordNames()
	return &recordReader{
		steps: steps, lifetime: lifetime, clock: clock, arrivals: seen, names: names, own: newTestRecords(spec, steps, names),
	}
}

// read reads the blocks of a node since the begin of the test. After an error, the reader has the records up to it.
func (r *recordReader) read(ctx context.Context, url string, begin time.Time) error {
	ctx, cancel := context.WithTimeoutCause(ctx, readTimeout, errReadTimeout)
	defer cancel()

	c, err := client.Dial(ctx, url, client.Options{})
	if err == nil {
		defer c.Close()
		err = r.readBlocks(ctx, c, begin)
	}
	if err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	return nil
}

func (r *recordReader) readBlocks(ctx context.Context, c *client.Client, begin time.Time) error {
	status, err := c.Status(ctx)
	if err != nil {
		return err
	}
	validators, err := c.Validators(ctx, 0)
	if err != nil {
		return err
	}
	r.names.addValidators(validators)
	r.own.load = transfers.NewRecognizer(status.Params.FaucetMax, r.own.dataBytes)

	if r.lifetime.start.Before(begin) { // with --ready-line
		begin = r.lifetime.start
	}
	last, err := findBlockBefore(ctx, c, status.Height, begin.Add(-clockTolerance))
	if err != nil {
		return err
	}

	for last < status.Height {
		page, err := c.Blocks(ctx, client.BlocksArgs{Start: int64(last)})
		if err != nil {
			return err
		}
		if page.Next <= last {
			return fmt.Errorf("the node did not return block %d", last+1)
		}

		for _, b := range page.Blocks {
			if err := r.addBlock(&b); err != nil {
				return err
			}
		}
		last = page.Next
	}
	return nil
}

// findBlockBefore returns the height of the last block before a time; 0: there is none. A network in a cluster can be
// much older than its test. A block that the node has pruned, or is still fetching, counts as earlier.
func findBlockBefore(ctx context.Context, c *client.Client, head uint64, at time.Time) (uint64, error) {
	var failure error
	count := sort.Search(int(head), func(i int) bool {
		b, err := c.Block(ctx, int64(i+1), client.BlockArgs{Items: new(false)})

		var rejection *client.Error
		isMissing := errors.As(err, &rejection) && (rejection.Status == message.StatusNotFound || rejection.Reason == message.ReasonBackfilling)
		if err != nil && !isMissing {
			failure = err
		}
		return err == nil && !types.Time(b.Timestamp).Std().Before(at)
	})
	return uint64(count), failure
}

func (r *recordReader) addBlock(b *message.Block) error {
	blockTime := types.Time(b.Timestamp).Std()
	isEarlier := blockTime.Before(r.lifetime.start.Add(-clockTolerance))

	for _, item := range b.Items {
		if item.Record == nil || r.own.observe(item.Record) || isEarlier {
			continue
		}
		if len(r.records) == maxRecords {
			return errTooManyRecords
		}

		record := r.names.describe(item.Record)
		record.Height = b.Index
		record.BlockTime = blockTime
		record.SendTime = r.sendTime(item.Record, blockTime)
		record.Step = r.stepAt(record.SendTime)
		r.records = append(r.records, record)
	}
	return nil
}

// sendTime returns when a record was first seen in the pool. Most records leave it too soon for that, and get the time
// of their block.
func (r *recordReader) sendTime(record *types.Record, blockTime time.Time) time.Time {
	local, wasSeen := r.arrivals[record.ID()]
	if arrival := r.clock.convert(local); wasSeen && arrival.Before(blockTime) {
		return arrival
	}
	return blockTime
}

// stepAt returns the quoted name of the step at a time, with its round from the second on; empty: none had begun.
func (r *recordReader) stepAt(at time.Time) string {
	count := sort.Search(len(r.steps), func(i int) bool { return r.steps[i].RequestTime.After(at) })
	if count == 0 {
		return ""
	}

	name := r.steps[count-1].Name
	round := 0
	for _, step := range r.steps[:count] {
		if step.Name == name {
			round++
		}
	}

	if round > 1 {
		return fmt.Sprintf("%q of run %d", name, round)
	}
	return fmt.Sprintf("%q", name)
}
