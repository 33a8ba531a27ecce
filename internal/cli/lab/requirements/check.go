// Package requirements checks a server against the lab. It accepts every behavior that the assignment leaves open.
package requirements

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/testreport"
)

const (
	// blockSize is the number of records that make a block, except in the homework.
	blockSize = 3
	// builderInterval is how long a correct builder may take to notice that a block is due.
	builderInterval = 3 * time.Second
	// clockTolerance allows for a server that counts whole seconds.
	clockTolerance = time.Second
	// MinSpan is the shortest span that such a server can tell from no span at all.
	MinSpan = 2 * clockTolerance

	// maxWaits limits a whole check to the longest wait for so many blocks. It needs seven. Otherwise a
	// server could use up the timeout with each response, or send pages forever.
	maxWaits = 11
)

// Options describe a check. All except Span are required.
type Options struct {
	URL     string
	Span    time.Duration // of the homework; 0: three records make a block
	Timeout time.Duration // of a response, and of an effect after builderInterval

	OnWait   func(what string, left time.Duration)
	OnResult func(testreport.Requirement)
}

// inconclusiveError means that the observations show neither that a requirement is met, nor that it is not.
type inconclusiveError string

func (e inconclusiveError) Error() string { return string(e) }

// Check checks all requirements in their order. When ctx ends, the remaining ones are not checked.
func Check(ctx context.Context, o Options) []testreport.Requirement {
	limit := maxWaits * (o.Span + builderInterval + o.Timeout)
	tooSlow := fmt.Errorf("the check took more than %v: speed up the server, or increase --timeout", limit)
	ctx, cancel := context.WithTimeoutCause(ctx, limit, tooSlow)
	defer cancel()

	client := &dialogue.Client{URL: o.URL, Timeout: o.Timeout}
	defer client.Close()

	var results []testreport.Requirement
	obstacles := map[string]string{} // by requirement: why those that need it cannot be checked
	for _, r := range table(&driver{options: o, client: client, ledger: newLedger(client)}) {
		client.Transcript = nil
		result := r.result(r.run(ctx, obstacles))
		result.Exchanges = client.Transcript

		obstacles[r.name] = result.Reason
		if result.Result == testreport.NotMet {
			obstacles[r.name] = fmt.Sprintf("needs %q", r.name)
		}

		o.OnResult(result)
		results = append(results, result)
	}
	return results
}

type requirement struct {
	name, description, hint string
	needs                   []string // earlier requirements that must be met
	isExtra                 bool
	check                   func(context.Context) error
}

func (r requirement) run(ctx context.Context, obstacles map[string]string) error {
	for _, name := range r.needs {
		if obstacles[name] != "" {
			return inconclusiveError(obstacles[name])
		}
	}

	err := r.check(ctx)
	if err != nil && ctx.Err() != nil {
		return inconclusiveError(context.Cause(ctx).Error())
	}
	return err
}

func (r requirement) result(err error) testreport.Requirement {
	result := testreport.Requirement{Name: r.name, Description: r.description, Extra: r.isExtra, Result: testreport.Met}
	if err == nil {
		return result
	}

	result.Reason = printable.Escape(err.Error())
	if errors.As(err, new(inconclusiveError)) || errors.Is(err, dialogue.ErrGone) {
		result.Result = testreport.NotChecked
		return result
	}

	result.Result = testreport.NotMet
	result.Hint = r.hintFor(err)
	return result
}

// hintFor prefers the hint of an error that has another cause than the subject of the requirement.
func (r requirement) hintFor(err error) string {
	if failed, ok := errors.AsType[dialogue.ProtocolError](err); ok {
		return failed.Hint
	}
	if status, ok := errors.AsType[dialogue.StatusError](err); ok && status.Got == http.StatusInternalServerError {
		return `Status 500 often means an exception: read "error" and the server's output. ` + r.hint
	}
	if errors.Is(err, errReplaced) {
		return "Do not replace the pool in merge: append the new records to it."
	}
	return r.hint
}
