// Prints TypeScript that compiles only if the package declares all its exports, and each field of the API's schemas.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as client from "posnet-client";

const { schemas } = JSON.parse(readFileSync("asyncapi.json", "utf8")).components;
const primitives = { integer: "number", number: "number", string: "string", boolean: "boolean" };
const lines = new Set();

/** Requires each value below a schema to have its type in the declarations. */
function visit(schema, type, path) {
  if (schema.$ref) return visit(schemas[schema.$ref.split("/").at(-1)], type, path);

  for (const choice of schema.anyOf ?? schema.oneOf ?? []) visit(choice, type, path);
  if (schema.items) visit(schema.items, `Field<${type}, number>`, `${path}[]`);

  for (const [name, field] of Object.entries(schema.properties ?? {})) {
    visit(field, `Field<${type}, "${name}">`, `${path}.${name}`);
  }

  const primitive = primitives[schema.type];
  if (primitive) lines.add(`true satisfies Has<${type}, ${primitive}, "typescript.yaml needs ${path}: ${primitive}">;`);
}

// Requests and responses share one schema for records, which is checked in responses. There, t is never a string.
for (const { properties } of Object.values(schemas)) {
  if (properties?.t) properties.t = { type: "number" };
}
schemas.MergeRequest.properties.args.properties.pool = {};

for (const [name, { properties }] of Object.entries(schemas).filter(([name]) => name.endsWith("Request"))) {
  const [op] = properties.op.enum;
  const { response = {} } = schemas[name.replace("Request", "Response")].properties;

  visit(properties.args, `client.Requests["${op}"]`, `Requests.${op}`);
  visit(response, `client.Responses["${op}"]`, `Responses.${op}`);
}
visit(schemas.Event, "client.NodeEvent", "NodeEvent");
assert(lines.size > 500, `the schemas have only ${lines.size} fields`);

console.log(`
import * as client from "posnet-client";

type Field<T, Name> = T extends unknown ? (Name extends keyof T ? T[Name] : never) : never;
type Has<T, Primitive, Message> = [Extract<T, Primitive>] extends [never] ? Message : true;

({ ${Object.keys(client).map((name) => `${name}: true`)} }) satisfies Record<keyof typeof client, true>;
${[...lines].join("\n")}`);
