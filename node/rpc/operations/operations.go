// Package operations defines the operations of the client API in one table. node/rpc checks requests against it.
// "make manifests" derives the schemas, the TypeScript declarations and the clients' lists from it, and the web page reads
// those schemas.
package operations

import "github.com/posnet/posnet/node/rpc/message"

// Operation describes a request and its response.
type Operation struct {
	Name    message.Op
	Summary string
	Args    []Field // in the order in which errors list them
	Result  any     // a value of the response's type

	Alternative     string // an optional argument that replaces the required ones
	ChangesNode     bool   // the operation changes the pool or the behavior of the node, so a client must not repeat it
	NeedsConnection bool   // the operation changes the state of a websocket, so HTTP does not offer it
}

// Arg returns the argument with a name, or nil.
func (o *Operation) Arg(name string) *Field {
	for i := range o.Args {
		if o.Args[i].Name == name {
			return &o.Args[i]
		}
	}

	return nil
}

// ArgNames returns the names of all arguments.
func (o *Operation) ArgNames() []string {
	var names []string
	for _, arg := range o.Args {
		names = append(names, arg.Name)
	}

	return names
}

// Field is a member of a JSON object, such as an argument.
type Field struct {
	Name        string
	Type        any // an Integer, a List, or a value of the field's Go type
	Description string
	Required    bool
}

// Integer is the type of a field with a range. An absent field has the value Default, which can be outside the range.
type Integer struct {
	Min, Max, Default int64
}

// List is the type of an array with a limited length. The handler of the operation enforces the limits.
type List struct {
	Of       any // a value of the elements' type
	Min, Max *uint64
}

// Required returns a field that must be present.
func Required(name string, fieldType any, description string) Field {
	return Field{Name: name, Type: fieldType, Description: description, Required: true}
}

// Optional returns a field that can be absent.
func Optional(name string, fieldType any, description string) Field {
	return Field{Name: name, Type: fieldType, Description: description}
}

// Flag returns an optional Boolean field.
func Flag(name, description string) Field { return Optional(name, false, description) }
