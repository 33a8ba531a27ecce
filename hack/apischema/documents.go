package main

import "github.com/posnet/posnet/node/rpc/message"

type object = map[string]any

func info(description string) object {
	return object{"title": "posnet", "version": "1", "description": description}
}

// openAPI returns the document of the HTTP API.
func openAPI(c *components) object {
	body := func(description string, s *schema) object {
		return object{"description": description, "content": object{"application/json": object{"schema": s}}}
	}
	failure := body("An error.", c.errorResponse())

	var requests, results []*schema
	responses := object{"default": failure}
	for _, o := range httpOperations(c) {
		requests = append(requests, c.request(o))
		if o.name == message.OpMerge {
			responses["202"] = body("The records of a merge are in the pool.", c.response(o))
		} else {
			results = append(results, c.response(o))
		}
	}
	responses["200"] = body("The result: BalanceResponse for BalanceRequest, and so on.", &schema{AnyOf: results})

	request := body("An operation with its arguments.", &schema{OneOf: requests})
	request["required"] = true

	get := func(id string, response object) object {
		return object{"get": object{"operationId": id, "responses": object{"200": response, "default": failure}}}
	}
	state := object{"description": "The state with its proof.", "content": object{"application/octet-stream": object{}}}

	return object{
		"openapi": "3.1.0",
		"info":    info("The API of a node over HTTP. asyncapi.json describes the websocket, which adds events."),
		"servers": []object{{"url": "."}}, // relative, for any path of an Ingress
		"paths": object{
			"/":        object{"post": object{"operationId": "call", "requestBody": request, "responses": responses}},
			"/version": get("version", body("The version of the node.", c.of(message.Version{}))),
			"/state":   get("state", state),
		},
		"components": object{"schemas": c.schemas},
	}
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

	operations := object{"event": object{
		"summary":  "An event of a subscribed topic.",
		"action":   "send",
		"channel":  channel,
		"messages": []object{add("event", c.of(message.Event{}))},
	}}
	for _, o := range websocketOperations(c) {
		name := string(o.name)
		operations[name] = object{
			"summary":  o.summary,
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
		"operations":         operations,
		"components":         object{"schemas": c.schemas},
	}
}
