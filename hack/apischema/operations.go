package main

import (
	"slices"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/rpc/operations"
)

type operation = operations.Operation

func httpOperations() []operation {
	return slices.DeleteFunc(slices.Clone(operations.All), func(o operation) bool { return o.NeedsConnection })
}

func (c *components) arguments(o operation) *schema {
	s := c.closedObjectOf(o.Args...)
	if o.Alternative != "" {
		s.Required = nil // the summary states the rule
	}

	return s
}

var requestID = optional("id", &schema{}, "Any value of the client. The response repeats it.")

func (c *components) request(o operation) *schema {
	args := optional("args", orNull(c.arguments(o)), "")
	if s := c.arguments(o); len(s.Required) > 0 {
		args = required("args", s, "")
	}

	s := c.closedObjectOf(required("op", enum(o.Name), ""), args, requestID)
	s.Description = o.Summary

	return c.add(title(o.Name)+"Request", s)
}

func (c *components) response(o operation) *schema {
	status := required("status", &schema{Type: "integer", Const: message.StatusOK}, "")
	result := required("response", c.of(o.Result), "")
	if o.Name == message.OpMerge {
		status.Type = &schema{Type: "integer", Const: message.StatusAccepted}
		result.Required = false
	}

	reason := required("error", c.of(""), "OK or Accepted.")
	return c.add(title(o.Name)+"Response", c.objectOf(status, reason, result, requestID))
}

func (c *components) errorResponse() *schema {
	return c.add("ErrorResponse", c.objectOf(
		required("status", integer(400, 599), "After 429 and 503, try again later."),
		required("error", c.of(""), "What is wrong, and what to do."),
		optional("reason", c.of(""), "A stable code for programs, such as NonceConflict, TimeOutOfRange, "+
			"UnknownOperation or Pruned. Later releases can add codes."),
		required("response", &schema{Type: "null"}, ""),
		requestID,
	))
}

func title[T ~string](name T) string { return strings.ToUpper(string(name[:1])) + string(name[1:]) }
