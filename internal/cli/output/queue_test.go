package output

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// inPipe runs a test in virtual time, with a queue in front of a pipe that has no buffer.
func inPipe(t *testing.T, content Content, test func(t *testing.T, q *queue, reader *io.PipeReader, signal func())) {
	synctest.Test(t, func(t *testing.T) {
		ctx, signal := context.WithCancel(t.Context())
		defer signal()
		reader, writer := io.Pipe()
		defer reader.Close()

		test(t, newQueue(ctx, writer, content), reader, signal)
	})
}

// writeLines writes numbered lines of a kilobyte, and returns them.
func writeLines(t *testing.T, out io.Writer, size int) string {
	var all strings.Builder
	for i := range size >> 10 {
		if _, err := fmt.Fprintf(io.MultiWriter(out, &all), "%1023d\n", i); err != nil {
			t.Error(err)
		}
	}
	return all.String()
}

// readSlowly pauses before each chunk, and sends all text when the reader is closed.
func readSlowly(reader io.Reader, pause time.Duration) <-chan string {
	all := make(chan string, 1)
	go func() {
		var text strings.Builder
		for chunk := make([]byte, maxChunkBytes); ; {
			time.Sleep(pause)
			n, err := reader.Read(chunk)
			if err != nil {
				all <- text.String()
				return
			}
			text.Write(chunk[:n])
		}
	}()
	return all
}

func TestSlowReaderLosesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		content    Content
		isSignaled bool
		pause      time.Duration
	}{
		"results":                {Results, false, 10 * readerTimeout},
		"results after a signal": {Results, true, readerTimeout / 2},
		"progress":               {Progress, false, readerTimeout / 2},
	} {
		inPipe(t, c.content, func(t *testing.T, q *queue, reader *io.PipeReader, signal func()) {
			if c.isSignaled {
				signal()
			}
			read := readSlowly(reader, c.pause)

			want := writeLines(t, q, maxQueuedBytes+1<<16)
			err := Flush(q)
			reader.Close()

			if got := <-read; got != want || err != nil {
				t.Errorf("%s: got %d of %d bytes, and the error %v", name, len(got), len(want), err)
			}
		})
	}
}

func TestUnreadProgressIsBoundedAndEnds(t *testing.T) {
	inPipe(t, Progress, func(t *testing.T, q *queue, reader *io.PipeReader, _ func()) {
		start := time.Now()
		want := writeLines(t, q, 2*maxQueuedBytes)
		if err := Flush(q); err != nil || time.Since(start) > writeTimeout+2*readerTimeout {
			t.Errorf("got the error %v after %v", err, time.Since(start))
		}

		read := readSlowly(reader, 0)
		synctest.Wait()
		fmt.Fprintln(q, "last")
		reader.Close()

		kept, rest, _ := strings.Cut(<-read, "[")
		if !strings.HasPrefix(want, kept) || len(kept) > maxQueuedBytes+1<<10 {
			t.Errorf("a reader that returns gets %d bytes, or other ones", len(kept))
		}
		if !strings.HasPrefix(rest, fmt.Sprint(len(want)-len(kept), " ")) || !strings.HasSuffix(rest, "\nlast\n") {
			t.Errorf("the output continues with %.200q", rest)
		}
	})
}

func TestSignalEndsTheWaitForUnreadResults(t *testing.T) {
	for _, size := range []int{1 << 10, 2 * maxQueuedBytes} {
		inPipe(t, Results, func(t *testing.T, q *queue, _ *io.PipeReader, signal func()) {
			start := time.Now()
			time.AfterFunc(time.Minute, signal)

			writeLines(t, q, size)
			err := Flush(q)

			if late := time.Since(start) - time.Minute; !errors.Is(err, ErrUnread) || late < 0 || late > 2*readerTimeout {
				t.Errorf("%d bytes: got the error %v, %v after the signal", size, err, late)
			}
		})
	}
}

func TestQueueReportsFailedWrites(t *testing.T) {
	inPipe(t, Progress, func(t *testing.T, q *queue, reader *io.PipeReader, _ func()) {
		writeLines(t, q, 1<<10)
		reader.Close()

		if err := Flush(q); !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("queued text: got %v", err)
		}
		if _, err := fmt.Fprintln(q, "next"); !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("new text: got %v", err)
		}
	})
}
