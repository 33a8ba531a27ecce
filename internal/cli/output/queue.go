package output

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/spf13/cobra"
)

// A write to a full pipe blocks, and no signal ends it. A command that owns processes must still stop them, so it writes to a queue,
// which a goroutine passes on.
//
//   - While the reader keeps up, a write returns when its text is written, as without a queue.
//   - If the reader falls behind, the text waits in the queue, and the command continues.
//   - The command waits for the reader only if the queue is full, and before it exits.
//   - That wait ends if the text is expendable, and the reader takes nothing for readerTimeout. Progress is always expendable.
//     Results are expendable only after a signal, because the reader can be a pager.
const (
	// writeTimeout is how long a write waits for a reader that has kept up so far.
	writeTimeout = 500 * time.Millisecond
	// readerTimeout passes twice, for output and error, within the ten seconds that Docker leaves between SIGTERM and SIGKILL.
	readerTimeout = 4 * time.Second
	// maxQueuedBytes holds the lines of 50,000 blocks. One write can exceed it.
	maxQueuedBytes = 4 << 20
	// maxChunkBytes is a page of a pipe, so that each page that the reader takes completes a write.
	maxChunkBytes = 4096
)

// ErrUnread means that results were dropped after a signal.
var ErrUnread = errors.New("interrupted before the output was read")

// Content is what a command prints.
type Content int

// The kinds of content.
const (
	Progress Content = iota
	Results
)

// QueueWrites gives the standard output and error of a command a queue each, unless they are terminals. The standard error counts as
// progress. The program must call Flush for both before it exits.
func QueueWrites(cmd *cobra.Command, stdout Content) {
	root := cmd.Root()
	if out := root.OutOrStdout(); !IsTerminal(out) {
		root.SetOut(newQueue(cmd.Context(), out, stdout))
	}
	if errs := root.ErrOrStderr(); !IsTerminal(errs) {
		root.SetErr(newQueue(cmd.Context(), errs, Progress))
	}
}

// Flush waits for the reader of out, if that has a queue. Dropped progress is no error.
func Flush(out io.Writer) error {
	if q, isQueue := out.(*queue); isQueue {
		return q.flush()
	}
	return nil
}

// queue is safe for concurrent use.
type queue struct {
	ctx     context.Context // ends at the first signal
	out     io.Writer
	content Content

	mu      sync.Mutex
	pending bytes.Buffer  // includes the chunk that is being written; drain runs while it has any text
	written chan struct{} // closed and replaced after each chunk
	dropped int           // bytes since the last text that was queued
	err     error         // of a chunk, until a caller receives it
}

func newQueue(ctx context.Context, out io.Writer, content Content) *queue {
	return &queue{ctx: ctx, out: out, content: content, written: make(chan struct{})}
}

func (q *queue) Write(text []byte) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()

	isStillStuck := q.dropped > 0 && q.pending.Len() > maxQueuedBytes
	if isStillStuck || !q.shrinkTo(maxQueuedBytes) {
		q.dropped += len(text)
		return len(text), nil
	}

	wasEmpty := q.pending.Len() == 0
	if q.dropped > 0 {
		fmt.Fprintf(&q.pending, "[%d bytes omitted, because the output was not read]\n", q.dropped)
		q.dropped = 0
	}
	q.pending.Write(text)

	if wasEmpty && q.pending.Len() > 0 {
		go q.drain()

		timeout := time.After(writeTimeout)
		for q.pending.Len() > 0 && q.awaitChunk(timeout) {
		}
	}

	if err := q.takeError(); err != nil {
		return 0, err
	}
	return len(text), nil
}

func (q *queue) flush() error {
	q.mu.Lock()
	defer q.mu.Unlock()

	isComplete := q.shrinkTo(0) && q.dropped == 0
	if !isComplete && q.content == Results {
		return ErrUnread
	}
	return q.takeError()
}

// shrinkTo waits until the queue has at most size bytes. It returns false if it gives up on the reader.
func (q *queue) shrinkTo(size int) bool {
	for q.pending.Len() > size {
		hasRead := q.awaitChunk(time.After(readerTimeout))
		isExpendable := q.content == Progress || q.ctx.Err() != nil
		if !hasRead && isExpendable {
			return false
		}
	}
	return true
}

// awaitChunk reports whether a chunk is written before the timeout. It releases the lock meanwhile.
func (q *queue) awaitChunk(timeout <-chan time.Time) bool {
	written := q.written
	q.mu.Unlock()
	defer q.mu.Lock()

	select {
	case <-written:
		return true
	case <-timeout:
		return false
	}
}

func (q *queue) takeError() error {
	err := q.err
	q.err = nil

	return err
}

// drain writes until the queue is empty. A chunk that fails is lost, like the text of any failed write.
func (q *queue) drain() {
	q.mu.Lock()
	defer q.mu.Unlock()

	for q.pending.Len() > 0 {
		chunk := bytes.Clone(firstChunk(q.pending.Bytes()))

		q.mu.Unlock()
		_, err := q.out.Write(chunk)
		q.mu.Lock()

		if err != nil {
			q.err = err
		}
		q.pending.Next(len(chunk))
		close(q.written)
		q.written = make(chan struct{})
	}
}

// firstChunk ends with a line if it can, because the standard output and error can share a pipe.
func firstChunk(text []byte) []byte {
	text = text[:min(len(text), maxChunkBytes)]
	if end := bytes.LastIndexByte(text, '\n'); end >= 0 {
		return text[:end+1]
	}
	return text
}
