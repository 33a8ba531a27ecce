package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"
)

const (
	assets      = "node/web/client/"
	npmManifest = "client/js/package.json"
	npmContents = "hack/page/pack.json"
)

// npmReader is a process that describes the npm package with another text for one file.
type npmReader struct {
	edits   *json.Encoder
	results *json.Decoder
}

func startNPMReader(t *testing.T) npmReader {
	if _, err := exec.LookPath("npm"); err != nil && os.Getenv("CI") != "true" {
		t.Skip("npm is not installed")
	}
	_, err := output(t.Context(), "make", "-C", root, "hack/page/node_modules/.package-lock.json")
	must(t, err)

	cmd := exec.CommandContext(t.Context(), "node", "testdata/edited-package.mjs")
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	must(t, err)
	out, err := cmd.StdoutPipe()
	must(t, err)

	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the context has killed it
	return npmReader{json.NewEncoder(in), json.NewDecoder(out)}
}

func (r npmReader) read(t *testing.T, path, text string) (f features, failure string) {
	var result struct {
		Features features
		Error    string
	}
	must(t, r.edits.Encode(map[string]string{"path": path, "text": text}))
	must(t, r.results.Decode(&result))
	return result.Features, result.Error
}

func (r npmReader) checkChanges(t *testing.T, path string, changes map[string]change) {
	read := func(t *testing.T, text string) *surface {
		f, failure := r.read(t, path, text)
		if failure != "" {
			t.Fatal(failure)
		}
		return &surface{features: f}
	}
	checkChanges(t, readFile(t, path), read, changes)
}

func TestWithoutNPM(t *testing.T) {
	release := &surface{features: features{"npm package": nil, "command posnet": nil}}
	omitFeatures([]*surface{release}, "npm ")

	if got := release.features.String(); got != "command posnet\n" {
		t.Errorf("the release requires %q, want only the command", got)
	}
}

func TestNPMEntryPoints(t *testing.T) {
	npm := startNPMReader(t)

	npm.checkChanges(t, npmManifest, map[string]change{
		"new entry point": {`"exports": {`, `"exports": {"./browser": "./client.js",`, ""},
		"name":            {`"posnet-client"`, `"posnet"`, "npm package: name changed"},
		"entry point":     {`"./package.json":`, `"./manifest":`, "npm entry ./package.json: removed"},
		"condition":       {`"node": "./node.js",`, "", "npm entry . node: removed"},
		"other CommonJS":  {"./node.cjs", "./testing.cjs", "npm value . require node default connect: removed"},
		"other types":     {`"./client.d.ts"`, `"./protocol.d.ts"`, "npm type . Network: removed"},
	})
	npm.checkChanges(t, npmContents, map[string]change{
		"other code": {"client/client.js", "client/protocol.js", "npm value . default connect: removed"},
	})
}

func TestNPMCode(t *testing.T) {
	npm := startNPMReader(t)

	npm.checkChanges(t, assets+"client.js", map[string]change{
		"new export":      {"export { Client,", "export const limit = 1; export { Client,", ""},
		"default export":  {"export { Client,", "export default 1; export { Client,", ""},
		"imported export": {`export { Network } from`, `export { Network }; import { Network } from`, ""},
		"function":        {"{ Client, connect }", "{ Client }", "node connect: removed"},
		"renamed export":  {"{ dataText }", "{ dataText as text }", "node dataText: removed"},
		"exported module": {`export * from "./protocol.js";`, "", "node signRecord: removed"},
	})
	npm.checkChanges(t, assets+"connection.js", map[string]change{
		"separate export": {"export class Client", "export { Client }; class Client", ""},
		"private member":  {"#lastId", "#previousId", ""},
		"method":          {"verifyDraw(", "checkDraw(", "node Client.verifyDraw: removed"},
		"static method":   {"async verifyDraw(", "static async verifyDraw(", "node Client.verifyDraw: removed"},
	})
	npm.checkChanges(t, assets+"failover.js", map[string]change{
		"property": {"this.status =", "this.code =", "node RejectedError.status: removed"},
	})
	npm.checkChanges(t, assets+"network.js", map[string]change{
		"new method": {"  close() {", "  open() {}\n  close() {", ""},
		"method":     {"  balance(", "  #balance(", "default Network.balance: removed"},
	})
}

func TestNPMTypes(t *testing.T) {
	npm := startNPMReader(t)

	npm.checkChanges(t, assets+"client.d.ts", map[string]change{
		"new type":          {"export type Address ", "export interface Extra { a: 1 }\nexport type Address ", ""},
		"new member":        {"signer?: string;", "signer?: string; memo?: string;", ""},
		"new parameter":     {"devKey(name: string", "devKey(name: string, strict?: boolean", ""},
		"new overload":      {"  close(): void;", "  close(): void; close(reason: string): void;", ""},
		"new alternative":   {`"pooled" | "unknown"`, `"pooled" | "queued" | "unknown"`, ""},
		"name of parameter": {"devKey(name:", "devKey(label:", ""},
		"no semicolon":      {"  id: string;", "  id: string", ""},
		"quotes and order":  {`"pooled" | "unknown"`, `| 'unknown' | ('pooled')`, ""},
		"generic array":     {"set: Validator[]", "set: Array<Validator>", ""},
		"private alias":     {"type Address = string", "type Address = Location; type Location = string", ""},
		"member in new base": {
			"interface Progress {\n  id: string;", "interface A { id: string }\nexport interface Progress extends A {", "",
		},

		"type":               {"export type Address", "type Address", "Address: removed"},
		"exported file":      {`export type * from "./messages.js";`, "", "Balance: removed"},
		"member":             {"onprogress?", "progress?", "SendOptions.onprogress: removed"},
		"type of member":     {"status: number;", "status: string;", "RejectedError.status: forms changed"},
		"nested member":      {"cursor?: string }", "after?: string }", "Network.history(1).cursor: removed"},
		"inherited member":   {"= true> extends WaitOptions", "= true>", "SendOptions.signal: removed"},
		"member of a case":   {"id?: string; reason: string", "id?: string", "Outcome{state=dropped}.reason: removed"},
		"alternative":        {`number | "all"`, "number", "Network.undelegate(2): forms changed"},
		"required member":    {"networkId?:", "networkId:", "NetworkOptions.networkId: forms changed"},
		"required parameter": {"devKey(name: string", "devKey(name: string, strict: boolean", "devKey: arity changed"},
		"result":             {"Promise<Balance>", "Promise<number>", "Network.balance()<0>: forms changed"},
		"element":            {"set: Validator[]", "set: string[]", "VerifiedBlock.set[]: forms changed"},
		"class":              {"class ConnectionError", "interface ConnectionError", "ConnectionError: forms changed"},
	})
}

func TestNPMUnreadable(t *testing.T) {
	npm := startNPMReader(t)

	for name, c := range map[string]struct{ path, old, new, message string }{
		"unknown file":     {npmManifest, "./node.js", "./server.js", "neither copies nor bundles server.js"},
		"types not packed": {npmContents, `"node/web/client/messages.d.ts",`, "", "neither copies nor bundles messages.d.ts"},
		"missing entry":    {npmContents, "client/client.js", "client/absent.js", "absent.js is not a module"},
		"missing export":   {assets + "network.js", "export class Network", "class Network", "does not export Network"},
		"enum":             {assets + "client.d.ts", "export type Address ", "export enum E { A }\nexport type Address ", "enum E"},
		"open bracket":     {assets + "client.d.ts", "Promise<Balance>", "Promise<Balance", "'>' expected"},
	} {
		t.Run(name, func(t *testing.T) {
			_, failure := npm.read(t, c.path, strings.ReplaceAll(readFile(t, c.path), c.old, c.new))
			if !strings.Contains(failure, c.message) {
				t.Errorf("got the error %q, want %q", failure, c.message)
			}
		})
	}
}
