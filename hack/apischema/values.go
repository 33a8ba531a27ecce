package main

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"strconv"

	"github.com/invopop/jsonschema"

	"github.com/posnet/posnet/node/rpc/operations"
)

// Fields describe the objects that have no Go struct. Here, their type can also be a schema.
var (
	required = operations.Required
	optional = operations.Optional
	flag     = operations.Flag
)

// scalars returns the schemas of the types that encode themselves as a string or a number.
func scalars() jsonschema.Definitions {
	hex := func(digits int) string { return fmt.Sprintf("[0-9a-fA-F]{%d}", digits) }
	uuid := hex(8) + "(-" + hex(4) + "){3}-" + hex(12)

	return jsonschema.Definitions{
		"Hash":      text(hex(64), "A SHA-256 digest."),
		"PublicKey": text(hex(64), "An ed25519 public key."),
		"Signature": text(hex(128), "An ed25519 signature."),
		"Account":   text(hex(64)+"|"+uuid, "A public key, or the UUID of an open account. The nil UUID is the faucet."),
		"Hex":       text("("+hex(2)+")*", "Bytes, with two hex digits each."),
		"ExactTime": text(`[0-9]+(\.[0-9]{1,9})?`, "Seconds since 1970, which no JSON library rounds."),
		"Time":      {Type: "number", Minimum: "0", Description: "Seconds since 1970, with up to nine decimals."},
		"Timestamp": orNull(&schema{Type: "string", Format: "date-time"}),
	}
}

func text(pattern, description string) *schema {
	return &schema{Type: "string", Pattern: "^(" + pattern + ")$", Description: description}
}

func integer(low, high int64) *schema {
	number := func(n int64) json.Number { return json.Number(strconv.FormatInt(n, 10)) }

	s := &schema{Type: "integer", Format: "int32", Minimum: number(low), Maximum: number(high)}
	if low < math.MinInt32 || high > math.MaxInt32 {
		s.Format = "int64"
	}

	return s
}

// numberOf returns the schema of a Go number, or nil for other kinds. Without a format, generated clients use 32 bits.
// OpenAPI has only signed formats.
func numberOf(kind reflect.Kind) *schema {
	switch kind {
	case reflect.Int8, reflect.Int16, reflect.Int32, reflect.Uint8, reflect.Uint16:
		return &schema{Type: "integer", Format: "int32"}
	case reflect.Int, reflect.Int64, reflect.Uint, reflect.Uint32, reflect.Uint64:
		return &schema{Type: "integer", Format: "int64"}
	case reflect.Float32, reflect.Float64:
		return &schema{Type: "number", Format: "double"}
	default:
		return nil
	}
}

func enum(values ...any) *schema { return &schema{Type: "string", Enum: values} }

func orNull(s *schema) *schema { return &schema{AnyOf: []*schema{s, {Type: "null"}}} }

// typeOf returns a new schema for the type of a field.
func (c *components) typeOf(field operations.Field) *schema {
	switch t := field.Type.(type) {
	case *schema:
		return new(*t)
	case operations.List:
		return &schema{Type: "array", Items: c.of(t.Of), MinItems: t.Min, MaxItems: t.Max}
	case operations.Integer:
		s := integer(t.Min, t.Max)
		if t.Default != 0 {
			s.Default = t.Default
		}
		return s
	default:
		return c.of(t)
	}
}

func (c *components) objectOf(fields ...operations.Field) *schema {
	s := &schema{Type: "object", Properties: jsonschema.NewProperties()}
	for _, field := range fields {
		property := c.typeOf(field)
		property.Description = field.Description
		s.Properties.Set(field.Name, property)

		if field.Required {
			s.Required = append(s.Required, field.Name)
		}
	}

	return s
}

// closedObjectOf is for requests, in which nodes reject unknown fields.
func (c *components) closedObjectOf(fields ...operations.Field) *schema {
	s := c.objectOf(fields...)
	s.AdditionalProperties = jsonschema.FalseSchema

	return s
}
