// Command compat checks that a source tree keeps the interfaces of the last release: the Go packages in
// promisedPackages, the npm and Python packages, commands with their flags and JSON output, CRD fields, keys of labels
// and annotations, chart values, metrics, operations and routes. It runs in its own directory:
//
//	go run -C hack/compat .                            # the same as "make compat"
//	go run -C hack/compat . -source DIR -record NAME   # writes releases/NAME
//
// # What fails
//
// Additions pass. Any removal fails, and so do these changes:
//
//   - Exported Go names, with the types of other packages that they expose: what apidiff calls incompatible, or
//     another JSON name.
//   - The npm package: a type that loses an alternative, a member that is no longer optional, or a new required parameter.
//   - The Python package: a parameter or dataclass field that moves, becomes required, or can no longer be passed by
//     position or by name. Also a lost base class, another kind of member, or another scope of a pytest fixture.
//   - Flags, also hidden and deprecated ones: another type or shorthand.
//   - Fields of "-o json", at any depth: another JSON type, or a field that can now be absent or null.
//   - CRDs and chart values: a narrower type, enum or limit, another pattern or CRD default, or a new required field.
//   - Metrics: another type, or a removed label.
//   - Operations and routes: a newly required argument.
//
// The file exceptions.txt of a baseline lists accepted messages. Each names what users gain, or says that no page of the
// manual or the help shows the name.
//
// # Sources
//
// TypeScript's compiler reads the npm package from client/js/package.json, hack/page/pack.json and the files that they
// name.
//
// python_api.py parses client/python. It reads the public modules, the names in their __all__, and the entry points.
// Of a pytest plugin, it reads the fixtures, markers and options. -npm=false and -python=false omit these packages.
//
// The keys of labels and annotations below posnet.dev are the literals in api/v1alpha1/labels.go. A literal that begins
// like a key fails in any other file that users run.
//
// A command declares its JSON output with the type of its flag --output: an output.Format[receipt] prints only a
// receipt. A result with several forms embeds output.OneOf. The check reads the fields from these types and their tags.
// For a type with its own MarshalJSON, it encodes a thousand random values, without regard to null and absent fields.
// It fails for a result that contains any or raw JSON: print a struct with concrete types.
//
// # What it misses
//
// The check does not see behavior, positional arguments, CEL rules, or the defaults of flags and chart values. It cannot
// tell whether a pattern has become wider. It does not guard the values of labels and annotations, or which objects
// have them. It also misses the keys of other maps, the attributes of log lines, and the content of a test's "apply".
//
// In Python, it does not compare type hints, default values, or what a fixture returns.
//
// A TypeScript type may get a new alternative or become optional. The check accepts that in results, too, where it can
// break a caller.
package main
