package agreement

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// session has the state of one check.
type session struct {
	ledger
	options Options
	clients []*dialogue.Client // for reading
	views   []view             // the latest

	subject     string        // the current requirement
	step        step          // its current step
	story       []phrase.Text // what the check has done in that step
	knownBlocks int           // the number of blocks before it

	isRunning bool      // the check has started the servers, and has not stopped them
	waiting   []*record // are in all pools
	amount    int       // of the latest record

	duplicate *testreport.Requirement // the report of the first one; nil until then
}

func newSession(o Options) *session {
	s := &session{options: o, views: make([]view, o.Servers)}
	for server := range o.Servers {
		s.clients = append(s.clients, s.newClient(server, o.Timeout))
	}

	return s
}

// newClient returns a client that adapts to wrong forms in silence, because the first lab has marked them.
func (s *session) newClient(server int, timeout time.Duration) *dialogue.Client {
	dial := func(ctx context.Context) (dialogue.Socket, error) { return s.options.Dial(ctx, server) }

	return dialogue.NewClient(dial, timeout, func(*dialogue.Mistake, []testreport.Exchange) {})
}

func (s *session) closeClients() {
	for _, client := range s.clients {
		client.Close()
	}
}

// at returns the server that has a role. The seed rotates the roles.
func (s *session) at(role int) int {
	count := s.options.Servers
	offset := int(s.options.Seed%uint64(count)) + count - 1 // none for the default seed, 1

	return (role + offset) % count
}

func (s *session) begin(subject string, current step) {
	s.subject = subject
	s.step = current
	s.knownBlocks = len(s.views[0].chain)
	if len(s.waiting) == 0 { // otherwise, the story of these records continues
		s.story = nil
	}
}

func (s *session) tell(event phrase.Text) { s.story = append(s.story, event) }

func (s *session) observe(ctx context.Context) {
	views := make([]view, len(s.clients))
	for server, client := range s.clients {
		views[server] = read(ctx, client, s.firstBlock)
		if s.duplicate != nil {
			views[server].pool = withoutDuplicates(views[server])
		}
	}

	s.views = views
}

// prepare starts the servers if they do not run. The last requirement always gets new ones, which shows whether they
// have really lost their data in the one before.
func (s *session) prepare(ctx context.Context, r requirement) error {
	if s.options.Control == nil || (s.isRunning && r.name != partition) {
		return nil
	}
	return s.restartAll(ctx)
}

func (s *session) restartAll(ctx context.Context) error {
	s.stopAll()
	earlier := s.records
	s.records = nil
	s.knownBlocks = 0
	s.views = make([]view, len(s.clients))

	for server := range s.clients {
		if err := s.start(server); err != nil {
			return err
		}
	}
	s.isRunning = true

	if err := s.awaitAll(ctx); err != nil {
		return err
	}
	s.options.Control.AwaitLinks(ctx)

	s.observe(ctx)
	for server, v := range s.views {
		if slices.ContainsFunc(earlier, v.shows) {
			return bypassError{phrase.Of("all servers have restarted without their data, but server %d still has its records: "+
				"store files only in the directory of --data", server)}
		}
	}
	return nil
}

func (s *session) start(server int) error {
	s.clients[server].Close()
	if err := s.options.Control.Start(server); err != nil {
		return inconclusiveError{phrase.Of("cannot run the command: %s", err.Error())}
	}

	return nil
}

// stopAll returns the end of each server's output.
func (s *session) stopAll() (outputs [][]string) {
	for server := range s.clients {
		outputs = append(outputs, s.options.Control.Stop(server))
	}

	s.isRunning = false
	s.waiting = nil
	return outputs
}

func (s *session) awaitAll(ctx context.Context) error {
	for server := range s.clients {
		if err := s.awaitListening(ctx, server); err != nil {
			return err
		}
	}

	return nil
}

// awaitListening waits for a server that is still starting.
func (s *session) awaitListening(ctx context.Context, server int) error {
	deadline := time.Now().Add(s.options.StartTimeout)

	for {
		isLate := time.Now().After(deadline)
		m, hasFailed := errors.AsType[*dialogue.Mistake](s.clients[server].Connect(ctx))
		if !hasFailed {
			return nil
		}

		if _, hasEnded := s.findExit(); hasEnded || isLate {
			problem := phrase.Of("server %d accepts no websocket after %v: %v", server, s.options.StartTimeout, m.Problem)
			if s.options.Control == nil && m.Cause == dialogue.NotListening {
				return inconclusiveError{problem}
			}
			return &mistake{problem: problem}
		}

		s.options.OnWait("waiting for the servers to start", time.Until(deadline))
		if !pause.For(ctx, pollInterval/2) {
			return ctx.Err()
		}
	}
}

// findExit returns the first server whose command has failed. That explains whatever the check has seen.
func (s *session) findExit() (_ *mistake, ok bool) {
	if s.options.Control == nil {
		return nil, false
	}

	for server := range s.clients {
		if failure := s.options.Control.Failure(server); !failure.IsEmpty() {
			exit := &mistake{problem: phrase.Of("server %d: %v", server, failure)}
			if s.subject != connect { // whose own hint names the new arguments
				exit.hint = phrase.Of("Look for the cause in the server's output.")
			}
			return exit, true
		}
	}
	return nil, false
}
