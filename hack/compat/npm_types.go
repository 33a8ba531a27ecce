package main

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// typeReader turns declaration files into features. Each member, parameter and result has a path such as
// "Network.send(2).timeout". Its attribute "forms" lists the alternatives of its type, with "undefined" if it is
// optional. The attribute "arity" of a function is the number of its required parameters.
type typeReader struct {
	*npmPackage
	features features

	exports  map[string]map[string][]terms // by file and exported name; a function has a statement per overload
	declared map[string][]terms            // of all files, by name
	expanded []string                      // the types whose members are being added
	errs     []error
}

func (f features) addDeclarations(p *npmPackage, prefix, file string) error {
	r := &typeReader{npmPackage: p, features: f, exports: map[string]map[string][]terms{}, declared: map[string][]terms{}}
	for name, statements := range r.readFile(file) {
		for _, statement := range statements {
			r.addDeclaration(prefix+name, statement)
		}
	}
	return errors.Join(r.errs...)
}

func (r *typeReader) fail(ts terms) {
	r.errs = append(r.errs, fmt.Errorf("cannot read the TypeScript %.120q", ts))
}

// readFile returns the exports of a file of the package. Their statements begin with a keyword such as "class".
func (r *typeReader) readFile(file string) map[string][]terms {
	file = path.Clean(file)
	if r.exports[file] != nil {
		return r.exports[file]
	}
	exports := map[string][]terms{}
	r.exports[file] = exports

	all, err := r.parseFile(file)
	if err != nil {
		r.errs = append(r.errs, fmt.Errorf("%s: %w", file, err))
	}

	for _, statement := range all.statements() {
		isExported := statement.at(0) == "export"
		declaration := statement.trim("export", "declare")
		list := declaration.trim("type")

		switch keyword, name := declaration.at(0), declaration.at(1); {
		case len(statement) > 1 && statement[1:].index("export", "import") >= 0: // a semicolon is missing
			r.fail(statement)
		case keyword == "import":
			r.readImported(statement)
		case isExported && list.at(0) == "*" && list.at(1) == "from":
			maps.Copy(exports, r.readImported(statement))
		case slices.Contains([]string{"interface", "class", "type", "function", "const"}, keyword) && name != "{":
			r.declared[name] = append(r.declared[name], declaration)
			if isExported {
				exports[name] = append(exports[name], declaration)
			}
		case isExported && list.at(0) == "{" && list.at(1) == "from":
			others := r.readImported(statement)
			for _, alias := range list[0].inner.split(",") {
				exports[alias.at(len(alias)-1)] = others[alias.trim("type").at(0)]
			}
		default:
			r.fail(statement)
		}
	}
	return exports
}

func (r *typeReader) parseFile(file string) (terms, error) {
	source, err := r.source(file)
	if err != nil {
		return nil, err
	}
	text, err := fs.ReadFile(r.tree, source)
	if err != nil {
		return nil, err
	}
	return parseTerms(string(text))
}

// readImported reads the file at the end of an import or an export.
func (r *typeReader) readImported(statement terms) map[string][]terms {
	module := strings.Trim(statement.at(len(statement)-1), `"'`)
	if module == ownName {
		module = "client.js"
	}
	return r.readFile(strings.TrimSuffix(module, ".js") + ".d.ts")
}

func (r *typeReader) addForm(name, form string) {
	if r.features[name] == nil {
		r.features[name] = attributes{}
	}

	forms := strings.FieldsFunc(r.features[name]["forms"], func(r rune) bool { return r == ',' })
	if !slices.Contains(forms, form) {
		r.features[name]["forms"] = list(append(forms, form))
	}
}

func (r *typeReader) addDeclaration(name string, statement terms) {
	if len(statement) < 3 {
		r.fail(statement)
		return
	}

	switch keyword, rest := statement.at(0), statement[2:]; keyword {
	case "function":
		r.addFunction(name, rest)
	case "const":
		r.addForm(name, keyword)
		r.addType(name, rest[1:])
	case "type":
		r.addType(name, r.addTypeParameters(name, rest)[1:])
	case "class":
		r.addForm(name, keyword)
		fallthrough
	default:
		rest = r.addTypeParameters(name, rest)
		_, bases := rest[:len(rest)-1].cut("extends")
		for _, base := range bases.split(",") {
			if !r.expand(name, base.at(0)) {
				r.addType(name, base)
			}
		}
		r.addMembers(name, rest[len(rest)-1].inner)
	}
}

// addTypeParameters adds the constraints of any type parameters at the start, and returns the rest.
func (r *typeReader) addTypeParameters(name string, ts terms) terms {
	if ts.at(0) != "<" || len(ts) == 1 {
		return ts
	}

	for _, parameter := range ts[0].inner.split(",") {
		parameter, _ = parameter.cut("=")
		if _, constraint := parameter.cut("extends"); constraint != nil {
			r.addType(name+"<"+parameter.at(0)+">", constraint)
		}
	}
	return ts[1:]
}

// expand adds the content of a declared type in place of its name, and reports whether that is possible.
func (r *typeReader) expand(name, declared string) bool {
	if r.declared[declared] == nil || slices.Contains(r.expanded, declared) {
		return false
	}

	r.expanded = append(r.expanded, declared)
	for _, statement := range r.declared[declared] {
		r.addDeclaration(name, statement)
	}
	r.expanded = r.expanded[:len(r.expanded)-1]
	return true
}

func (r *typeReader) isExported(declared string) bool {
	for _, exports := range r.exports {
		if exports[declared] != nil {
			return true
		}
	}
	return false
}

func (r *typeReader) addMembers(name string, body terms) {
	r.addForm(name, "object")

	for _, member := range body.split(";", ",") {
		member = member.trim("readonly")
		if member.at(0) == "private" && member.at(1) != ":" || strings.HasPrefix(member.at(0), "#") {
			continue
		}

		key := member.index("?", ":", "(", "<")
		if key < 0 {
			r.fail(member)
			continue
		}

		child := name + "." + strings.Trim(member[:key].String(), `"'`)
		rest := member[key:]
		if rest.at(0) == "?" {
			r.addForm(child, "undefined")
			rest = rest[1:]
		}

		if rest.at(0) == ":" {
			r.addType(child, rest[1:])
		} else {
			r.addFunction(child, rest)
		}
	}
}

// addFunction adds a signature such as "<T>(a: T, b?: U): R" or "(a: T) => R".
func (r *typeReader) addFunction(name string, signature terms) {
	signature = r.addTypeParameters(name, signature)
	if signature.at(0) != "(" || !slices.Contains([]string{"", ":", "=>"}, signature.at(1)) {
		r.fail(signature)
		return
	}
	r.addForm(name, "function")

	arity := 0
	for i, parameter := range signature[0].inner.split(",") {
		child := fmt.Sprintf("%s(%d)", name, i)
		head, parameterType := parameter.cut(":")
		switch {
		case head.at(0) == "...":
			child = fmt.Sprintf("%s(%d...)", name, i)
		case head.index("?") < 0:
			arity++
		default:
			r.addForm(child, "undefined")
		}
		r.addType(child, parameterType)
	}

	if other := r.features[name]["arity"]; !isAtMost(other, strconv.Itoa(arity)) {
		r.features[name]["arity"] = strconv.Itoa(arity)
	}
	if len(signature) > 1 {
		r.addType(name+"()", signature[2:])
	}
}

func (r *typeReader) addType(name string, ts terms) {
	alternatives := ts.split("|")

	switch {
	case ts.at(1) == "=>" || ts.at(0) == "<":
		r.addFunction(name, ts)
	case ts.index("extends") >= 0: // a conditional type
		r.addForm(name, ts.String())
	case len(ts) == 0 || ts.index(":", "=") >= 0:
		r.fail(ts)
	case len(alternatives) > 1:
		for _, alternative := range alternatives {
			r.addType(name+discriminant(alternative), alternative)
		}
	default:
		for _, operand := range slices.Concat(alternatives...).split("&") {
			r.addOperand(name, operand.trim("readonly"))
		}
	}
}

// discriminant tells the objects of a union apart, by their first member whose type is one string.
func discriminant(alternative terms) string {
	if alternative.at(0) != "{" {
		return ""
	}

	for _, member := range alternative[0].inner.split(";", ",") {
		if len(member) == 3 && strings.HasPrefix(member.at(2), `"`) {
			return "{" + member.at(0) + "=" + strings.Trim(member.at(2), `"`) + "}"
		}
	}
	return ""
}

func (r *typeReader) addOperand(name string, ts terms) {
	last := ts[len(ts)-1]

	switch {
	case len(ts) == 1 && last.text == "{":
		r.addMembers(name, last.inner)
	case len(ts) == 1 && last.text == "(":
		r.addType(name, last.inner)
	case len(ts) > 1 && last.text == "[" && last.inner == nil:
		r.addForm(name, "array")
		r.addOperand(name+"[]", ts[:len(ts)-1])
	case len(ts) <= 2 && !r.isExported(ts.at(0)) && ts.at(1) != "[" && r.expand(name, ts.at(0)):
	case len(ts) == 2 && last.text == "<":
		r.addForm(name, ts.at(0))
		for i, argument := range last.inner.split(",") {
			r.addType(fmt.Sprintf("%s<%d>", name, i), argument)
		}
	default:
		r.addForm(name, ts.String())
	}
}
