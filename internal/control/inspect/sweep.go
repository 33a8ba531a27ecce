package inspect

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// requestsPerPoll keeps a poll short, because it also renews the faults.
	requestsPerPoll = 40
	// triesPerPoll is how often a request is sent in a row while its responses differ. A block can arrive between them.
	triesPerPoll = 5
	// maxSkewedTries is the number of tries after which a request is skipped if its nodes were never at the same
	// height. That happens on a chain that makes blocks faster than they respond.
	maxSkewedTries = 30
	// minDifferences is the number of differences at one height after which a request is no longer skipped. Fewer can
	// result from an index that is a moment behind.
	minDifferences = 3
	// maxPeerFields limits what a faulty peer can make a sweep remember. The API has a few hundred.
	maxPeerFields = 2000
	// maxArgumentBytes leaves room for the difference in the evidence of a check.
	maxArgumentBytes = 200
)

// sweep sends a list of requests to a node and to its peer, and compares the responses. It takes several polls.
//
// Correct nodes can differ for a moment, for example while one of them updates its index. So a difference only keeps
// the sweep at its request, until the responses match or the test gives up.
type sweep struct {
	requests []request
	// isStrict also compares which fields the responses have. Releases add fields, so this needs equal versions.
	isStrict bool

	done, matches int // numbers of requests
	attempts

	peerFields map[string]bool // that the peer has used so far, each after its operation
}

// attempts are those of the current request that have found no match.
type attempts struct {
	skewed      int   // at different heights
	differences int   // at one height
	difference  error // the last of those
}

var (
	// errSkewed means that two responses differ, and are of different heights.
	errSkewed = errors.New("it is not at the height of its peer")
	// errPeer says nothing about the tested node.
	errPeer = errors.New("its peer has failed")
)

// run continues the sweep, and returns why it is not complete.
func (s *sweep) run(node, peer session) error {
	for range requestsPerPoll {
		if s.done == len(s.requests) {
			return nil
		}

		if err := s.advance(node, peer); err != nil {
			return err
		}
	}

	return fmt.Errorf("only %d of %d requests were sent", s.done, len(s.requests))
}

// advance tries to get past the current request.
func (s *sweep) advance(node, peer session) error {
	r := s.requests[s.done]

	var err error
	for range triesPerPoll {
		err = s.try(r, node, peer)

		isNeverAtOneHeight := s.skewed >= maxSkewedTries && s.differences < minDifferences
		isTooLarge := errors.Is(err, ErrTooLarge)
		if err == nil || errors.Is(err, errIncomparable) || isNeverAtOneHeight || isTooLarge {
			s.done++
			s.attempts = attempts{}

			if isTooLarge { // it has ended a socket, so the next poll continues
				return err
			}
			return nil
		}
	}

	if s.difference != nil {
		err = s.difference
	}
	args, _ := json.Marshal(r.args) // cannot fail with their types

	return fmt.Errorf("%w, in the response to %s %s", err, r.op, printable.Line(string(args), maxArgumentBytes))
}

// try sends a request to both nodes. Only a difference is worth the requests for their heights.
func (s *sweep) try(r request, node, peer session) error {
	if r.checksWait {
		return node.checkWait(r)
	}

	d, err := s.compare(r, node, peer)
	if d == nil {
		return err
	}

	before, err := readHeights(node, peer)
	if err != nil {
		return err
	}
	if d, err = s.compare(r, node, peer); d == nil {
		return err
	}
	after, err := readHeights(node, peer)
	if err != nil {
		return err
	}

	if before != after || before[0] != before[1] {
		s.skewed = min(s.skewed+1, maxSkewedTries)
		return errSkewed
	}

	s.differences++
	s.difference = errors.New(d.String())
	return s.difference
}

func readHeights(node, peer session) (heights [2]uint64, err error) {
	if heights[0], err = peer.height(); err != nil {
		return heights, fmt.Errorf("%w: %w", errPeer, err)
	}

	heights[1], err = node.height()
	return heights, err
}

// compare returns how the responses to a request differ. That is nil if they match, and after an error.
func (s *sweep) compare(r request, node, peer session) (*difference, error) {
	want, err := peer.read(r)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errPeer, err)
	}
	got, err := node.read(r)
	if err != nil {
		return nil, err
	}

	d := findDifference("", got, want)
	if d == nil && s.isStrict {
		d = s.compareFields(r.op, got, want)
	}
	if d == nil {
		s.matches++
	}

	return d, nil
}

// compareFields finds a field that only one response has. A node may add fields of its own, but not those that its
// peer returns for other arguments.
func (s *sweep) compareFields(op message.Op, got, want any) *difference {
	have, wanted := listFields(got), listFields(want)
	if s.peerFields == nil {
		s.peerFields = map[string]bool{}
	}

	for _, path := range slices.Sorted(maps.Keys(wanted)) {
		if len(s.peerFields) < maxPeerFields {
			s.peerFields[string(op)+path] = true
		}
		if !have[path] {
			return &difference{path, "missing", "present"}
		}
	}
	for _, path := range slices.Sorted(maps.Keys(have)) {
		if !wanted[path] && s.peerFields[string(op)+path] {
			return &difference{path, "present", "missing"}
		}
	}

	return nil
}
