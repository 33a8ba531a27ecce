package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	cyclonedx "github.com/CycloneDX/cyclonedx-go"
)

// module is a Go module in a program of the release.
type module struct{ path, version, dir string }

// readModules returns the modules in the programs of the release, and the standard library.
func (r *release) readModules(ctx context.Context) ([]module, error) {
	goroot, err := run(ctx, nil, "go", "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	modules := []module{{"std", strings.TrimPrefix(runtime.Version(), "go"), strings.TrimSpace(goroot)}}

	const format = "{{with .Module}}{{if not .Main}}{{.Path}}\t{{.Version}}\t{{.Dir}}{{end}}{{end}}"
	for _, p := range platforms {
		isComplete := len(r.selected) == 0
		if !isComplete && !slices.Contains(r.selected, p) {
			continue
		}

		programs := "./cmd/posnet"
		if isComplete && p.os == "linux" {
			programs = "./cmd/..." // those of the image
		}

		env := []string{"CGO_ENABLED=0", "GOOS=" + p.os, "GOARCH=" + p.arch}
		listed, err := run(ctx, env, "go", "list", "-deps", "-f", format, programs)
		if err != nil {
			return nil, err
		}

		for line := range strings.Lines(listed) {
			fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
			modules = append(modules, module{path: fields[0], version: fields[1], dir: fields[2]})
		}
	}

	slices.SortFunc(modules, func(a, b module) int { return cmp.Compare(a.path, b.path) })
	return slices.Compact(modules), nil
}

// licensesName is the file with the licenses of all modules, which have to accompany the programs.
const licensesName = "THIRD-PARTY-LICENSES"

var licenseFile = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)`)

func readLicenses(modules []module) ([]byte, error) {
	var all bytes.Buffer
	for _, m := range modules {
		entries, err := os.ReadDir(m.dir)
		if err != nil {
			return nil, fmt.Errorf("the licenses of %s: %w", m.path, err)
		}
		count := 0
		for _, entry := range entries {
			if entry.IsDir() || !licenseFile.MatchString(entry.Name()) {
				continue
			}
			text, err := os.ReadFile(filepath.Join(m.dir, entry.Name()))
			if err != nil {
				return nil, err
			}
			fmt.Fprintf(&all, "==== %s %s: %s\n\n%s\n\n", m.path, m.version, entry.Name(), bytes.TrimSpace(text))
			count++
		}
		if count == 0 {
			return nil, errors.New(m.path + " has no license file")
		}
	}
	return all.Bytes(), nil
}

// writeSBOM writes the software bill of materials in the format of CycloneDX.
func (r *release) writeSBOM(dir string, modules []module) error {
	bom := cyclonedx.NewBOM()
	posnet := cyclonedx.Component{
		BOMRef: "posnet", Type: cyclonedx.ComponentTypeApplication, Name: "posnet", Version: r.version,
		PackageURL: "pkg:golang/github.com/posnet/posnet@" + r.version,
		Licenses:   &cyclonedx.Licenses{{License: &cyclonedx.License{ID: "Apache-2.0"}}},
	}
	bom.Metadata = &cyclonedx.Metadata{Timestamp: r.time.Format("2006-01-02T15:04:05Z"), Component: &posnet}
	var components []cyclonedx.Component
	var refs []string
	for _, m := range modules {
		url := "pkg:golang/" + m.path + "@" + m.version
		components = append(components, cyclonedx.Component{
			BOMRef: url, Type: cyclonedx.ComponentTypeLibrary, Name: m.path, Version: m.version, PackageURL: url,
		})
		refs = append(refs, url)
	}
	bom.Components = &components
	bom.Dependencies = &[]cyclonedx.Dependency{{Ref: posnet.BOMRef, Dependencies: &refs}}
	out, err := os.Create(filepath.Join(dir, fmt.Sprintf("posnet_%s.sbom.json", r.version)))
	if err != nil {
		return err
	}
	encodeErr := cyclonedx.NewBOMEncoder(out, cyclonedx.BOMFileFormatJSON).SetPretty(true).Encode(bom)
	return errors.Join(encodeErr, out.Close())
}
