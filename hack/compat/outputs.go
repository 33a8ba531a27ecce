package main

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"maps"
	"slices"
	"strings"
)

const cobraPath = "github.com/spf13/cobra"

// outputs contains what each command prints with -o json, by names such as "posnet key new". Commands with the same
// source, such as those of posnet and of the kubectl plugin, share a shape.
type outputs map[string]*shape

// helpsWithOutput returns the help of each command that has the flag --output.
func (f features) helpsWithOutput(ctx context.Context, bin *programs) (map[string]string, error) {
	helps := map[string]string{}
	for name := range f {
		command, hasOutput := strings.CutSuffix(strings.TrimPrefix(name, "flag "), " --output")
		if !hasOutput {
			continue
		}

		var err error
		if helps[command], err = bin.help(ctx, command); err != nil {
			return nil, err
		}
	}
	return helps, nil
}

// deriveOutputs reads the outputs of commands from their source. A command is recognized by its help.
func deriveOutputs(m *module, helps map[string]string) (outputs, error) {
	source, err := readCommandSource(m)
	if err != nil {
		return nil, err
	}

	all := outputs{}
	shapes := map[*declaration]*shape{}
	for _, command := range slices.Sorted(maps.Keys(helps)) {
		constructor, err := source.constructorOf(helps[command])
		if err == nil && shapes[constructor] == nil {
			shapes[constructor], err = source.shapeOf(constructor)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot derive the output of %s -o json: %w", command, err)
		}
		all[command] = shapes[constructor]
	}
	return all, nil
}

// addOutputs adds the fields of all outputs. It fails if a part of one is unknown.
func (f features) addOutputs(all outputs) error {
	var errs []error
	for _, command := range slices.Sorted(maps.Keys(all)) {
		for path, reason := range all[command].unknown {
			errs = append(errs, fmt.Errorf("cannot derive %s of %s -o json: %s: print a struct with concrete types",
				displayPath(path), command, reason))
		}

		for path, kinds := range all[command].fields {
			f["output "+command+" "+displayPath(path)] = attributes{"json": list(kinds)}
		}
	}
	return errors.Join(errs...)
}

// commandSource is the source of the packages that use Cobra, directly or not, and are linked into a program in cmd.
type commandSource struct {
	*module
	packages map[string]bool
	literals map[*declaration][]commandLiteral // by the function that contains them
	methods  map[string][]*declaration         // by name

	generators []*declaration // functions that concatenate the Use of their commands, one for each row of a table
}

// commandLiteral has the constant fields of a cobra.Command that its help shows.
type commandLiteral struct{ use, description string }

func readCommandSource(m *module) (*commandSource, error) {
	source := &commandSource{
		module:   m,
		packages: map[string]bool{},
		literals: map[*declaration][]commandLiteral{},
		methods:  map[string][]*declaration{},
	}

	for _, program := range m.listed {
		if program.DepOnly || !strings.Contains(program.ImportPath, "/cmd/") {
			continue
		}
		for _, path := range append(slices.Clone(program.Deps), program.ImportPath) {
			if p := m.listed[path]; !p.DepOnly && slices.Contains(p.Deps, cobraPath) {
				source.packages[path] = true
			}
		}
	}

	for path := range source.packages {
		if err := m.check(path); err != nil {
			return nil, err
		}
	}

	for _, d := range m.declarations {
		source.index(d)
	}
	return source, nil
}

func (s *commandSource) index(d *declaration) {
	if function, ok := d.node.(*ast.FuncDecl); ok && function.Recv != nil {
		s.methods[function.Name.Name] = append(s.methods[function.Name.Name], d)
	}

	for n := range ast.Preorder(d.node) {
		literal, ok := n.(*ast.CompositeLit)
		if !ok || strings.TrimPrefix(d.info.TypeOf(literal).String(), "*") != cobraPath+".Command" {
			continue
		}

		fields := map[string]string{}
		for _, element := range literal.Elts {
			if pair, ok := element.(*ast.KeyValueExpr); ok {
				key := types.ExprString(pair.Key)
				fields[key], _ = constantString(d.info, pair.Value)
				if _, isSum := pair.Value.(*ast.BinaryExpr); isSum && key == "Use" && fields[key] == "" {
					s.generators = append(s.generators, d)
				}
			}
		}

		description, hasLong := fields["Long"]
		if !hasLong {
			description = fields["Short"]
		}
		if fields["Use"] != "" {
			s.literals[d] = append(s.literals[d], commandLiteral{fields["Use"], strings.TrimSpace(description)})
		}
	}
}

func constantString(info *types.Info, e ast.Expr) (string, bool) {
	value := info.Types[e].Value
	if value == nil || value.Kind() != constant.String {
		return "", false
	}
	return constant.StringVal(value), true
}

// constructorOf returns the function that declares the command with a help.
func (s *commandSource) constructorOf(help string) (*declaration, error) {
	_, usage, _ := strings.Cut(help, "Usage:\n")
	usage, _, _ = strings.Cut(usage, "\n")
	usage = strings.TrimSuffix(usage, " [flags]")

	var byUse, byDescription []*declaration
	for d, literals := range s.literals {
		for _, literal := range literals {
			if !strings.HasSuffix(usage, " "+strings.TrimSuffix(literal.use, " [flags]")) {
				continue
			}
			byUse = append(byUse, d)
			if strings.HasPrefix(help, literal.description) {
				byDescription = append(byDescription, d)
			}
		}
	}

	if len(byUse) == 0 && len(s.generators) == 1 {
		return s.generators[0], nil
	}

	found := byUse
	if len(found) > 1 {
		found = byDescription
	}
	if len(found) != 1 || len(s.literals[found[0]]) != 1 {
		return nil, errors.New("declare the command in a function of its own, as a cobra.Command with a constant Use")
	}
	return found[0], nil
}

// shapeOf returns the union of all values that a command can print as JSON.
func (s *commandSource) shapeOf(constructor *declaration) (*shape, error) {
	t := newTrace(s)
	t.walk(constructor, false)

	result := newShape()
	for _, value := range t.printed {
		t.addValue(result, "", value)
	}

	if t.err == nil && len(result.fields)+len(result.unknown)+len(result.marshalers) == 0 {
		return nil, fmt.Errorf("%s prints nothing with encoding/json: use output.Format", constructor.key)
	}
	return result, t.err
}
