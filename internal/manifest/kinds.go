package manifest

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/node/genesis"
)

// kinds are those of posnet's API group.
var kinds = []string{v1alpha1.Kind, v1alpha1.TestKind, v1alpha1.SnapshotKind}

// snapshotEntry is the kind of an entry for the ConfigMap of a snapshot.
const snapshotEntry = "snapshot"

// entry is an object and its place in the files.
type entry struct {
	source                string
	line                  int
	kind, namespace, name string
	value                 any // a network, test or snapshot of Objects; nil for other kinds

	testHash [sha256.Size]byte // of the content of a test, so that comparing two is quick; zero for other kinds
}

func (e entry) place() string { return fmt.Sprintf("%s:%d", e.source, e.line) }

func (e entry) title() string {
	return printable.Truncate(strings.TrimSpace(e.kind+" "+e.name), maxQuotedBytes)
}

// parse adds the objects of a file.
func (o *Objects) parse(source string, data []byte) error {
	objects, err := document.ParseNext(data, &o.total)
	if err != nil {
		return withLookalike(inFile(source, err), data)
	}
	if len(objects) == 0 {
		o.Notices = append(o.Notices, notice("%s: the file contains no objects", source))
		o.emptyFiles = append(o.emptyFiles, source)
	}

	for _, object := range objects {
		o.Unstructured = append(o.Unstructured, runtime.DeepCopyJSON(object.Fields))

		e, err := newEntry(source, object)
		if err != nil {
			return withLookalike(inFile(source, err), data)
		}
		o.add(e)
		o.addWarnings(e, object)
	}
	return nil
}

// addWarnings adds a notice for each doubtful spelling in a valid object.
func (o *Objects) addWarnings(e entry, object document.Object) {
	load, isOurs := schemaByKind[e.kind]
	if !isOurs {
		return
	}

	for _, p := range checkSpelling(object, load()).warnings {
		text := notice("%s%s", e.source, p)
		o.Notices = append(o.Notices, text)
		o.warnings = append(o.warnings, text)
	}
}

// inFile returns an error in the content of a file as an *Error.
func inFile(source string, err error) error {
	if e, ok := errors.AsType[*document.Error](err); ok {
		return &Error{Source: source, Problems: []Problem{{Line: e.Line, Message: e.Message}}}
	}
	if e, ok := errors.AsType[*Error](err); ok {
		e.Source = source
	}
	return err
}

// withLookalike begins the problems of a file with a character that only looks like syntax. That is often the cause of the others.
func withLookalike(err error, data []byte) error {
	e, hasProblems := errors.AsType[*Error](err)
	if found, isFound := document.FindLookalike(data); isFound && hasProblems {
		e.Problems = slices.Insert(e.Problems, 0, Problem{Line: found.Line, Message: found.Message})
	}
	return err
}

func newEntry(source string, object document.Object) (entry, error) {
	e := entry{
		source: source, line: object.Line, kind: object.String("kind"),
		namespace: object.String("metadata", "namespace"), name: object.String("metadata", "name"),
	}

	err := cmp.Or(checkSnapshotComplete(object), checkKind(object))
	switch name, isSnapshot := snapshotName(object); {
	case err != nil:
	case e.kind == v1alpha1.Kind:
		network := &v1alpha1.PosNetwork{}
		e.value = network
		if err = decodeNetwork(object, network); err == nil {
			err = checkRegions(object, network)
		}
	case e.kind == v1alpha1.TestKind:
		e.value = &v1alpha1.PosTest{}
		err = decode(object, loadTestSchema(), e.value)
		text, _ := json.Marshal(e.value) // it was decoded from JSON
		e.testHash = sha256.Sum256(text)
	case e.kind == v1alpha1.SnapshotKind: // only an API server uses and validates it
		v := &validator{object: object}
		v.addMisread(loadSnapshotSchema())
		err = v.error()
	case isSnapshot:
		e.kind = snapshotEntry
		e.namespace = "" // Snapshots has only names
		e.name = name
		e.value, err = decodeSnapshot(object)
	}
	return e, err
}

// checkKind checks apiVersion and kind. If either resembles posnet's, both must be exact: a typing error must not
// turn a test into an object of another program, which is ignored.
func checkKind(object document.Object) error {
	version := object.String("apiVersion")
	kind := object.String("kind")
	isOurs := strings.HasPrefix(strings.ToLower(version), "posnet") ||
		slices.ContainsFunc(kinds, func(k string) bool { return strings.EqualFold(k, kind) })
	if !isOurs && version != "" && kind != "" {
		return nil
	}

	v := &validator{object: object}
	reject := func(field, want string) {
		if value, exists := object.Fields[field]; exists {
			v.add(field, "%s is not supported: must be %s", quoteValue(value), want)
		} else {
			v.add(field, "is required: must be %s", want)
		}
	}

	switch want := v1alpha1.GroupVersion.String(); {
	case version != want && (isOurs || version == ""):
		reject("apiVersion", want)
	case !slices.Contains(kinds, kind):
		reject("kind", strings.Join(kinds, " or "))
	}
	return v.error()
}

// add adds an object. As with kubectl apply, it replaces an earlier one of the same name. Only tests that differ
// are all kept, because each of them could fail.
func (o *Objects) add(e entry) {
	i := slices.IndexFunc(o.entries, func(old entry) bool {
		isSame := e.value != nil && old.kind == e.kind && old.namespace == e.namespace && old.name == e.name
		return isSame && old.testHash == e.testHash
	})
	if i >= 0 {
		old := o.entries[i]
		o.Notices = append(o.Notices, notice("%s: %s is replaced by the one in %s", old.place(), e.title(), e.place()))
		o.entries = slices.Delete(o.entries, i, i+1)
		o.Networks = slices.DeleteFunc(o.Networks, func(n *v1alpha1.PosNetwork) bool { return n == old.value })
		o.Tests = slices.DeleteFunc(o.Tests, func(t *v1alpha1.PosTest) bool { return t == old.value })
	}

	o.entries = append(o.entries, e)
	switch value := e.value.(type) {
	case *v1alpha1.PosNetwork:
		o.Networks = append(o.Networks, value)
	case *v1alpha1.PosTest:
		o.Tests = append(o.Tests, value)
	case *genesis.Snapshot:
		o.Snapshots[e.name] = value
	}
}

// decode validates an object, sets its defaults, and converts it.
func decode(object document.Object, s *schema, into any) error {
	if err := validate(object, s); err != nil {
		return err
	}

	if err := unmarshalFields(object.Fields, into); err != nil {
		return &Error{Problems: []Problem{{Line: object.Line, Message: err.Error()}}}
	}
	return nil
}

func unmarshalFields(fields map[string]any, into any) error {
	text, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
