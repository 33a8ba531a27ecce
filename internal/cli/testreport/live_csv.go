package testreport

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
)

// csvInterval is the time between two versions of a CSV. Each has all rows, because new validators add columns.
const csvInterval = time.Second

// LiveCSV writes the results of --csv while the tests continue, so that they survive a kill. Files.Write writes the last version.
type LiveCSV struct {
	stop    context.CancelFunc
	writing sync.WaitGroup

	mu        sync.Mutex
	finished  []*Run
	current   func() *Run // nil: the running test has no results yet
	isChanged bool
}

// StartLiveCSV replaces the file of an earlier command. With an empty path or a stream, the result writes nothing.
func StartLiveCSV(path string) (*LiveCSV, error) {
	file := reportFile{csvFlag, path, CSV}
	if path == "" || file.isStream() {
		return &LiveCSV{stop: func() {}}, nil
	}
	if err := file.write(nil); err != nil {
		return nil, err
	}

	ctx, stop := context.WithCancel(context.Background())
	c := &LiveCSV{stop: stop}
	c.writing.Go(func() {
		for pause.For(ctx, csvInterval) {
			if runs, isChanged := c.takeChanges(); isChanged {
				_ = file.write(runs) // a lasting error also fails the last version, and must not end the tests
			}
		}
	})
	return c, nil
}

// Update announces new results of the running test. Another goroutine calls results for a copy of all of them.
func (c *LiveCSV) Update(results func() *Run) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.current = results
	c.isChanged = true
}

// Finish keeps the results of a test that has ended.
func (c *LiveCSV) Finish(r *Run) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.finished = append(c.finished, &Run{Experiment: r.Experiment, Results: r.Results})
	c.current = nil
	c.isChanged = true
}

// Stop returns when nothing writes the file any longer.
func (c *LiveCSV) Stop() {
	c.stop()
	c.writing.Wait()
}

func (c *LiveCSV) takeChanges() (runs []*Run, isChanged bool) {
	c.mu.Lock()
	runs, current, isChanged := slices.Clone(c.finished), c.current, c.isChanged
	c.isChanged = false
	c.mu.Unlock()

	if isChanged && current != nil { // without the lock, because callers of Update hold the one that current takes
		runs = append(runs, current())
	}
	return runs, isChanged
}
