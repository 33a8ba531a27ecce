package main

import (
	"maps"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/rpc/operations"
)

type object = map[string]any

func info(description string) object {
	license := object{"name": "Apache-2.0", "url": "https://www.apache.org/licenses/LICENSE-2.0"}
	return object{"title": "posnet", "version": "1", "description": description, "license": license}
}

// openAPI returns the document of the HTTP API.
func openAPI(c *components) object {
	version := jsonBody("The version.", c.of(message.Version{}))
	state := object{"description": "The state with its proof.", "content": object{"application/octet-stream": object{}}}

	paths := object{
		"/":        object{"post": anyOperation(c)},
		"/version": object{"get": endpoint("version", "The version of the node.", object{"200": version})},
		"/state":   object{"get": endpoint("state", "All accounts, in binary.", object{"200": state})},
	}
	for _, o := range httpOperations() {
		paths["/"+string(o.Name)] = object{"post": route(c, o)}
	}

	failure := jsonBody("An error.", c.errorResponse())

	return object{
		"openapi":    "3.1.0",
		"info":       info("The API of a node over HTTP. asyncapi.json describes the websocket, which adds events."),
		"servers":    []object{{"url": "."}}, // relative, for any path of an Ingress
		"security":   []object{},             // records and orders are signed, requests are not
		"paths":      paths,
		"components": object{"schemas": c.schemas, "responses": object{"Failure": failure}},
	}
}

func jsonBody(description string, s *schema) object {
	return object{"description": description, "content": object{"application/json": object{"schema": s}}}
}

// endpoint describes one method of a path. It adds the errors to the responses, which are by status.
func endpoint(id, summary string, responses object) object {
	failure := object{"$ref": "#/components/responses/Failure"}
	responses["4XX"] = failure
	responses["default"] = failure

	return object{"operationId": id, "summary": summary, "responses": responses}
}

// success returns the response of an operation by its status.
func success(c *components, o operation) object {
	if o.Name == message.OpMerge {
		return object{"202": jsonBody("The records of a merge are in the pool.", c.response(o))}
	}

	return object{"200": jsonBody("The result.", c.response(o))}
}

// route describes POST /OP.
func route(c *components, o operation) object {
	post := endpoint(string(o.Name), o.Summary, success(c, o))
	if len(o.Args) == 0 {
		return post
	}

	// In a schema among the components, openapi-typescript would require each argument that has a default.
	args := c.arguments(o)
	args.Title = title(o.Name) + "Args"

	body := jsonBody("The arguments.", args)
	body["required"] = len(args.Required) > 0
	post["requestBody"] = body

	return post
}

// anyOperation describes POST /.
func anyOperation(c *components) object {
	var requests, results []*schema
	responses := object{}
	for _, o := range httpOperations() {
		requests = append(requests, c.request(o))
		if o.Name == message.OpMerge {
			maps.Copy(responses, success(c, o))
		} else {
			results = append(results, c.response(o))
		}
	}
	responses["200"] = jsonBody("The result: BalanceResponse for BalanceRequest, and so on.", &schema{AnyOf: results})

	body := jsonBody("An operation with its arguments.", &schema{OneOf: requests})
	body["required"] = true

	post := endpoint("call", "Any operation, in the form of a websocket frame.", responses)
	post["requestBody"] = body

	return post
}

// asyncAPI returns the document of the websocket API. Its actions are those of the node.
func asyncAPI(c *components) object {
	channel := object{"$ref": "#/channels/ws"}

	messages := object{}
	add := func(name string, payload *schema) object {
		m := object{"payload": payload}
		if name != "event" {
			m["correlationId"] = object{"location": "$message.payload#/id"}
		}
		messages[name] = m

		return object{"$ref": "#/channels/ws/messages/" + name}
	}
	failure := add("error", c.errorResponse())

	actions := object{"event": object{
		"summary":  "An event of a subscribed topic.",
		"action":   "send",
		"channel":  channel,
		"messages": []object{add("event", c.of(message.Event{}))},
	}}
	for _, o := range operations.All {
		name := string(o.Name)
		actions[name] = object{
			"summary":  o.Summary,
			"action":   "receive",
			"channel":  channel,
			"messages": []object{add(name+"Request", c.request(o))},
			"reply":    object{"channel": channel, "messages": []object{add(name+"Response", c.response(o)), failure}},
		}
	}

	server := object{"host": "{host}", "protocol": "ws", "variables": object{"host": object{"default": "localhost:9000"}}}

	return object{
		"asyncapi":           "3.0.0",
		"info":               info("The API of a node over a websocket. Each text frame is one JSON message."),
		"defaultContentType": "application/json",
		"servers":            object{"node": server},
		"channels":           object{"ws": object{"address": "/ws", "messages": messages}},
		"operations":         actions,
		"components":         object{"schemas": c.schemas},
	}
}
