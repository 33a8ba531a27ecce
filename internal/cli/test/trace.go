package test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/simnet"
)

// trace runs one seed with a log of its messages. It explains a test that fails, and shrinks a random one. If a search has
// found the verdict already, it stands even if this replay is interrupted.
func (d simulatorDriver) trace(ctx context.Context, c testCase, seed uint64, r *testreport.Run, p *testreport.Progress) error {
	collectLessGarbage()

	o := simulation(c, d.newTest(c, seed), seed)
	o.OnUpdate = p.Show
	r.Timing = describeTiming(*o.Timing)
	if r.Test.Status.Verdict == "" {
		r.Test = o.Test
	}

	defer p.Finish(r)
	return d.dirs.runIn(r, func(dir string) error {
		file, err := os.Create(filepath.Join(dir, fmt.Sprintf("seed-%d.log", seed)))
		if err != nil {
			return err
		}
		r.Logs = file.Name()

		if err := errors.Join(runTraced(ctx, o, file), file.Close()); err != nil {
			return err
		}

		if r.Test.Status.Verdict != v1alpha1.VerdictFailed {
			return nil
		}

		explain(ctx, simulation(c, r.Test, seed), r, p)
		if d.isRandom {
			return writeShrunk(ctx, c, seed, r, p)
		}
		return nil
	})
}

// traceBufferBytes saves most system calls. A hundred validators log megabytes per virtual second.
const traceBufferBytes = 64 << 10

// runTraced runs a simulation, and writes its trace to out. The trace is buffered, because it has a line for each message.
// It is flushed even after a panic, which its last lines explain.
func runTraced(ctx context.Context, o simnet.Options, out io.Writer) (err error) {
	trace := bufio.NewWriterSize(out, traceBufferBytes)
	defer func() { err = errors.Join(err, trace.Flush()) }() // Flush also returns the error of an earlier write

	o.Trace = trace
	if err = simnet.Run(ctx, o); errors.Is(err, context.Canceled) {
		return errInterrupted
	}
	return err
}
