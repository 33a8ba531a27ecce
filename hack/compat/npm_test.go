package main

import (
	"io/fs"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

const assets = "node/web/client/"

// editedTree is the source tree with other texts for some files.
type editedTree struct{ edited fstest.MapFS }

func (e editedTree) Open(name string) (fs.File, error) {
	if e.edited[name] != nil {
		return e.edited.Open(name)
	}
	return os.DirFS(root).Open(name)
}

func readNPM(path, text string) (features, error) {
	f := features{}
	return f, f.addNPMPackage(editedTree{fstest.MapFS{path: {Data: []byte(text)}}})
}

func checkNPMChanges(t *testing.T, path string, changes map[string]change) {
	read := func(t *testing.T, text string) *surface {
		f, err := readNPM(path, text)
		must(t, err)
		return &surface{features: f}
	}
	checkChanges(t, readFile(t, path), read, changes)
}

func TestNPMEntryPoints(t *testing.T) {
	checkNPMChanges(t, npmManifest, map[string]change{
		"new entry point": {`"exports": {`, `"exports": {"./browser": "./client.js",`, ""},
		"name":            {`"posnet-client"`, `"posnet"`, "npm package: name changed"},
		"entry point":     {`"./package.json":`, `"./manifest":`, "npm entry ./package.json: removed"},
		"condition":       {`"node": "./node.js",`, "", "npm entry . node: removed"},
		"other CommonJS":  {"./node.cjs", "./testing.cjs", "npm value . require node default connect: removed"},
		"other types":     {`"./client.d.ts"`, `"./protocol.d.ts"`, "npm type . Network: removed"},
	})
	checkNPMChanges(t, npmScript, map[string]change{
		"other code": {"client/client.js", "client/protocol.js", "npm value . default connect: removed"},
	})
}

func TestNPMCode(t *testing.T) {
	checkNPMChanges(t, assets+"client.js", map[string]change{
		"new export":      {"export { Client,", "export const limit = 1; export { Client,", ""},
		"imported export": {`export { Network } from`, `export { Network }; import { Network } from`, ""},
		"function":        {"{ Client, connect }", "{ Client }", "node connect: removed"},
		"renamed export":  {"{ dataText }", "{ dataText as text }", "node dataText: removed"},
		"exported module": {`export * from "./protocol.js";`, "", "node signRecord: removed"},
	})
	checkNPMChanges(t, assets+"connection.js", map[string]change{
		"separate export": {"export class Client", "export { Client }; class Client", ""},
		"private member":  {"#lastId", "#previousId", ""},
		"method":          {"verifyDraw(", "checkDraw(", "node Client.verifyDraw: removed"},
		"static method":   {"async verifyDraw(", "static async verifyDraw(", "node Client.verifyDraw: removed"},
	})
	checkNPMChanges(t, assets+"failover.js", map[string]change{
		"property": {"this.status =", "this.code =", "node RejectedError.status: removed"},
	})
	checkNPMChanges(t, assets+"network.js", map[string]change{
		"new method": {"  close() {", "  open() {}\n  close() {", ""},
		"method":     {"  balance(", "  #balance(", "default Network.balance: removed"},
	})
}

func TestNPMTypes(t *testing.T) {
	checkNPMChanges(t, assets+"client.d.ts", map[string]change{
		"new type":          {"export type Op ", "export interface Extra { a: 1 }\nexport type Op ", ""},
		"new member":        {"signer?: string;", "signer?: string; memo?: string;", ""},
		"new parameter":     {"devKey(name: string", "devKey(name: string, strict?: boolean", ""},
		"new overload":      {"  close(): void;", "  close(): void; close(reason: string): void;", ""},
		"new alternative":   {`"pooled" | "unknown"`, `"pooled" | "queued" | "unknown"`, ""},
		"name of parameter": {"devKey(name:", "devKey(label:", ""},
		"member in new base": {
			"interface Progress {\n  id: string;", "interface A { id: string }\nexport interface Progress extends A {", "",
		},

		"type":               {"export type Address", "type Address", "Address: removed"},
		"exported file":      {`export type * from "./messages.js";`, "", "Balance: removed"},
		"member":             {"onprogress?", "progress?", "SendOptions.onprogress: removed"},
		"type of member":     {"status: number;", "status: string;", "RejectedError.status: forms changed"},
		"nested member":      {"cursor?: string }", "after?: string }", "Network.history(1).cursor: removed"},
		"inherited member":   {"SendOptions extends WaitOptions", "SendOptions", "SendOptions.signal: removed"},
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
	for name, c := range map[string]struct{ path, old, new, message string }{
		"unknown file":     {npmManifest, "./node.js", "./server.js", "neither copies nor bundles ./server.js"},
		"types not packed": {npmScript, `"node/web/client/messages.d.ts",`, "", "neither copies nor bundles messages.d.ts"},
		"computed entry":   {npmScript, `["node/web/client/client.js"]`, "entries", "requires exactly one"},
		"default export":   {assets + "client.js", "export { Client,", "export default 1; export { Client,", "default export"},
		"missing export":   {assets + "network.js", "export class Network", "class Network", "does not export Network"},
		"enum":             {assets + "client.d.ts", "export type Op ", "export enum E { A }\nexport type Op ", "enum E"},
		"no semicolon":     {assets + "client.d.ts", "  id: string;", "  id: string", "cannot read the TypeScript"},
		"open bracket":     {assets + "client.d.ts", "Promise<Balance>", "Promise<Balance", "unexpected }"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := readNPM(c.path, strings.ReplaceAll(readFile(t, c.path), c.old, c.new))
			if err == nil || !strings.Contains(err.Error(), c.message) {
				t.Errorf("got the error %v, want %q", err, c.message)
			}
		})
	}
}
