package memcluster

import (
	"errors"
	"fmt"
	"maps"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Request is one that reaches the API server. Reads from a cache are none.
type Request struct {
	Verb Verb
	Kind string
	Key  client.ObjectKey // without a name for a list
}

// Verb is what a request does.
type Verb string

// The verbs.
const (
	Get         Verb = "get"
	GetMetadata Verb = "get the metadata of"
	List        Verb = "list"
	Create      Verb = "create"
	Update      Verb = "update"
	Patch       Verb = "patch"
	Apply       Verb = "apply"
	WriteStatus Verb = "write the status of"
	Delete      Verb = "delete"
)

// IsWrite reports whether a request can change an object.
func (r Request) IsWrite() bool { return r.Verb != Get && r.Verb != GetMetadata && r.Verb != List }

func (r Request) String() string { return fmt.Sprint(r.Verb, " ", r.Kind, " ", r.Key.Name) }

// Outcome is what happens to a request.
type Outcome string

// The outcomes.
const (
	Served  Outcome = "served"
	Refused Outcome = "refused" // it has no effect
	// Forbidden is like Refused, but says that a retry will not help.
	Forbidden Outcome = "forbidden"
	// Conflict lets another write come first. That changes an annotation of the object, or else creates it as requested.
	Conflict Outcome = "conflict"
	// Lost has its effect, but the client gets a timeout.
	Lost Outcome = "lost response"
	// Crash has its effect, and ends the process before the response. All its later requests fail.
	Crash Outcome = "crash"
)

// annotationConflict is what the other writer of a Conflict changes.
const annotationConflict = "example.com/changed"

var errEnded = errors.New("the process has ended")

// Connection is the way from one process to a server.
type Connection struct {
	// Decide returns the outcome of each request. Without it, all are served.
	Decide func(Request) Outcome

	server   *Server
	hasEnded bool
}

// Connect returns the connection of a new process.
func (s *Server) Connect() *Connection { return &Connection{server: s} }

// End ends the process: all its later requests fail.
func (c *Connection) End() { c.hasEnded = true }

// HasEnded reports whether the process has ended, by End or by a Crash.
func (c *Connection) HasEnded() bool { return c.hasEnded }

// send lets the server handle a request, as far as its outcome permits.
func (c *Connection) send(r Request, handle func() error) error {
	if c.hasEnded {
		return errEnded
	}

	outcome := Served
	if c.Decide != nil {
		outcome = c.Decide(r)
	}

	switch outcome {
	case Refused:
		return apierrors.NewServiceUnavailable("the API server is unavailable")
	case Forbidden:
		return apierrors.NewForbidden(resourceOf(r.Kind), r.Key.Name, errors.New("the client lacks this right"))
	case Conflict:
		c.server.comeFirst(r, handle)
	case Crash:
		c.hasEnded = true
	case Served, Lost:
	}

	switch err := handle(); {
	case c.hasEnded: // also by a watcher of this write
		return errEnded
	case outcome == Lost:
		return apierrors.NewTimeoutError("the response is lost", 0)
	default:
		return err
	}
}

func (s *Server) comeFirst(r Request, handle func() error) {
	old := s.objects[r.Kind][r.Key]
	if old == nil {
		_ = handle() // the second attempt has the error that counts
		return
	}

	annotations := map[string]string{}
	maps.Copy(annotations, old.GetAnnotations())
	annotations[annotationConflict] = strconv.Itoa(s.version)

	changed := shallowCopy(old)
	changed.SetAnnotations(annotations)
	s.Put(changed)
}
