package main

import (
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/invopop/jsonschema"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

type schema = jsonschema.Schema

// definitionsPrefix begins the references that the library writes.
const definitionsPrefix = "#/$defs/"

func ref(name string) *schema { return &schema{Ref: definitionsPrefix + name} }

// components collects the named schemas of one document.
type components struct {
	reflector *jsonschema.Reflector
	schemas   jsonschema.Definitions
	types     map[string]reflect.Type // by the name of their schema
}

func newComponents() (*components, error) {
	c := &components{schemas: scalars(), types: map[string]reflect.Type{}}

	// Later releases add fields to responses.
	c.reflector = &jsonschema.Reflector{Anonymous: true, AllowAdditionalProperties: true, Mapper: custom, Namer: c.name}
	for _, dir := range []string{"node/rpc/message", "node/types", "node/genesis"} {
		if err := c.reflector.AddGoComments("github.com/posnet/posnet", dir); err != nil {
			return nil, fmt.Errorf("cannot read the comments in %s: %w", dir, err)
		}
	}

	c.addRecords()
	return c, nil
}

// add names a schema and returns a reference to it.
func (c *components) add(name string, s *schema) *schema {
	c.schemas[name] = s
	return ref(name)
}

// of returns the schema of a value's type, and adds the schemas that it refers to.
func (c *components) of(value any) *schema {
	s := c.reflector.Reflect(value)
	for name, definition := range s.Definitions {
		allowNull(definition, c.types[name])
	}
	maps.Copy(c.schemas, s.Definitions)

	s.Version = ""
	s.Definitions = nil
	return s
}

// name returns the name of a type's schema. The packages have some types of the same name.
func (c *components) name(t reflect.Type) string {
	name := t.Name()
	switch {
	case t.Kind() != reflect.Struct:
		return name
	case path.Base(t.PkgPath()) == "genesis":
		name = "Genesis" + name
	case t == reflect.TypeFor[types.Validator]():
		name = "ValidatorSetMember"
	}

	if other, ok := c.types[name]; ok && other != t {
		panic(fmt.Sprintf("%v and %v need different names", t, other))
	}
	c.types[name] = t

	return name
}

// allowNull corrects the schema of a struct for pointers that are null instead of omitted.
func allowNull(s *schema, t reflect.Type) {
	if t == nil {
		return
	}

	for _, field := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if field.Type.Kind() == reflect.Pointer && slices.Contains(s.Required, name) {
			s.Properties.Set(name, orNull(s.Properties.Value(name)))
		}
	}
}

// custom returns the schema of a type whose JSON does not follow from its definition, or of a number.
// For other types it returns nil.
func custom(t reflect.Type) *schema {
	switch reflect.Zero(t).Interface().(type) {
	case types.Hash, types.PublicKey, types.Signature, types.Account, types.Time, message.Hex, message.Timestamp:
		return ref(t.Name())
	case message.Item:
		return ref("Item")
	case types.VoteKind:
		return enum(types.Prevote, types.Precommit)
	case message.Topic:
		return enum(message.TopicBlocks, message.TopicWinners, message.TopicPool, message.TopicRecords,
			message.TopicEvents)
	case message.EventKind:
		kinds := enum()
		for _, kind := range message.EventKinds() {
			kinds.Enum = append(kinds.Enum, kind)
		}
		return kinds
	}

	return numberOf(t.Kind())
}
