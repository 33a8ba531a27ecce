package main

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"go/types"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

//go:embed sampler/main.go
var samplerSource string

// samplerDir is the directory of the sampler within the source tree. It exists only in an overlay.
const samplerDir = "./internal/compatsampler"

// addSample adds a decoded JSON value. A null has no type.
func (s *shape) addSample(path string, value any) {
	switch value := value.(type) {
	case bool:
		s.add(path, "boolean")
	case float64:
		s.add(path, "number")
	case string:
		s.add(path, "string")
	case []any:
		s.add(path, "array")
		for _, element := range value {
			s.addSample(path+"[]", element)
		}
	case map[string]any:
		s.add(path, "object")
		for key, element := range value {
			s.addSample(path+"."+key, element)
		}
	}
}

// sampleMarshalers completes the outputs with what the types with their own MarshalJSON make of random values.
func (all outputs) sampleMarshalers(ctx context.Context, source, work string) error {
	byName := map[string]*types.TypeName{}
	for _, s := range all {
		for _, marshaler := range slices.Concat(slices.Collect(maps.Values(s.marshalers))...) {
			byName[marshaler.Type().String()] = marshaler
		}
	}
	if len(byName) == 0 {
		return nil
	}

	shapes, err := runSampler(ctx, source, work, byName)
	if err != nil {
		return fmt.Errorf("cannot sample the types with their own MarshalJSON: %w", err)
	}

	for _, s := range all {
		for path, marshalers := range s.marshalers {
			for _, marshaler := range marshalers {
				for inner, kinds := range shapes[marshaler.Type().String()].fields {
					s.add(path+inner, kinds...)
				}
			}
		}
	}
	return nil
}

// runSampler returns the shape of each type, by its name.
func runSampler(ctx context.Context, source, work string, byName map[string]*types.TypeName) (map[string]*shape, error) {
	names := slices.Sorted(maps.Keys(byName))

	var imports, list strings.Builder
	for i, name := range names {
		fmt.Fprintf(&imports, "import p%d %q\n", i, byName[name].Pkg().Path())
		fmt.Fprintf(&list, "reflect.TypeFor[p%d.%s](),\n", i, byName[name].Name())
	}
	typesSource := fmt.Sprintf("package main\nimport \"reflect\"\n%sfunc init() { sampled = []reflect.Type{\n%s} }\n",
		&imports, &list)

	overlay, err := writeOverlay(work, map[string]string{"main.go": samplerSource, "types.go": typesSource})
	if err != nil {
		return nil, err
	}
	text, err := output(ctx, "go", "run", "-C", source, "-overlay", overlay, samplerDir)
	if err != nil {
		return nil, err
	}

	shapes := map[string]*shape{}
	decoder := json.NewDecoder(strings.NewReader(text))
	for _, name := range names {
		var samples []any
		if err := decoder.Decode(&samples); err != nil {
			return nil, err
		}

		shapes[name] = newShape()
		for _, sample := range samples {
			shapes[name].addSample("", sample)
		}
		if len(shapes[name].fields) == 0 {
			return nil, fmt.Errorf("%s encodes none of the random values", name)
		}
	}
	return shapes, nil
}

// writeOverlay returns the path of an overlay for the go command, which has the files in samplerDir.
func writeOverlay(work string, files map[string]string) (string, error) {
	var errs []error
	replace := map[string]string{}
	for name, text := range files {
		replace[filepath.Join(samplerDir, name)] = filepath.Join(work, name)
		errs = append(errs, os.WriteFile(filepath.Join(work, name), []byte(text), 0o644))
	}

	path := filepath.Join(work, "overlay.json")
	text, err := json.Marshal(map[string]any{"Replace": replace})
	return path, errors.Join(append(errs, err, os.WriteFile(path, text, 0o644))...)
}

// sampleCommands completes the outputs that have unknown parts with what their commands print. It runs only those
// commands of posnet that are clients of a node, without arguments. They get neither the user's keys nor a PATH.
func (all outputs) sampleCommands(ctx context.Context, bin *programs, dir, api string) {
	for _, command := range slices.Sorted(maps.Keys(all)) {
		words := strings.Fields(command)
		if words[0] != "posnet" || len(all[command].unknown) == 0 || !bin.hasFlag(ctx, command, "--url", "string") {
			continue
		}

		var stderr bytes.Buffer
		cmd := exec.CommandContext(ctx, bin.path(words[0]), append(words[1:], "--output=json", "--url="+api)...)
		cmd.Dir = dir
		cmd.Env = []string{"HOME=" + dir, "TMPDIR=" + dir}
		cmd.Stderr = &stderr

		text, err := cmd.Output()
		if err == nil {
			err = all[command].complete(text)
		}
		if err != nil {
			for path := range all[command].unknown {
				all[command].unknown[path] += fmt.Sprintf(", and a run without arguments failed (%v: %q)", err, &stderr)
			}
		}
	}
}

// complete takes the unknown parts from an output. A part stays unknown if the output has nothing in it.
func (s *shape) complete(text []byte) error {
	var value any
	if err := json.Unmarshal(text, &value); err != nil {
		return err
	}
	sample := newShape()
	sample.addSample("", value)

	for path := range s.unknown {
		children := sample.children(path)
		if len(children) == 0 {
			continue
		}

		for _, known := range append(children, path) {
			s.add(known, sample.fields[known]...)
		}
		delete(s.unknown, path)
	}
	return nil
}
