package rpc

import (
	"bytes"
	"cmp"
	"encoding/json"
	"unicode/utf8"
)

// routeExample replaces example in the errors of POST /OP.
const routeExample = `send the arguments as one object, such as {"limit": 10}`

// parseRoute parses the body of POST /OP, which has only the arguments. An empty body has none.
func parseRoute(o *operation, body []byte) (request, error) {
	r := request{operation: o, frame: body, example: routeExample}

	args := bytes.Trim(r.frame, " \t\r\n")
	switch {
	case !utf8.Valid(args):
		return r, badRequest("The body is not valid UTF-8: %s", routeExample)
	case len(args) == 0 || string(args) == "null":
		args = nil
	case args[0] != '{' && json.Valid(args):
		return r, badRequest("The body holds %s: %s", cmp.Or(jsonKinds[args[0]], "a number"), routeExample)
	}

	return r.withArguments(args)
}
