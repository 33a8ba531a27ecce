package main

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"

	registry "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// writableDirs are the directories that "make image" creates for any user.
var writableDirs = []string{"tmp", ".config", ".posnet"}

// imageConfig has the settings of the Dockerfile.
func imageConfig(version string) registry.Config {
	return registry.Config{
		Env:        []string{"PATH=/usr/local/bin"},
		User:       "65532:65532",
		Entrypoint: []string{"operator"},
		Labels: map[string]string{
			"org.opencontainers.image.title":       "posnet",
			"org.opencontainers.image.description": "Proof-of-stake test networks from one Kubernetes manifest",
			"org.opencontainers.image.licenses":    "Apache-2.0",
			"org.opencontainers.image.version":     version,
		},
	}
}

// writeImage writes an OCI image layout. Its only entry, named by the version, is an index of the images
// for each architecture of Linux.
func (r *release) writeImage() error {
	programs, err := linuxPrograms()
	if err != nil {
		return err
	}

	index := mutate.IndexMediaType(empty.Index, types.OCIImageIndex)
	for _, arch := range slices.Sorted(maps.Keys(programs)) {
		p := platform{"linux", arch}
		image, err := r.newImage(p, programs[arch])
		if err != nil {
			return fmt.Errorf("the image for %s: %w", p, err)
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{
			Add:        image,
			Descriptor: registry.Descriptor{Platform: &registry.Platform{OS: p.os, Architecture: p.arch}},
		})
	}
	dir, err := layout.Write(imageDir, empty.Index)
	if err != nil {
		return err
	}
	return dir.AppendIndex(index, layout.WithAnnotations(map[string]string{"org.opencontainers.image.ref.name": r.version}))
}

// linuxPrograms returns the paths of the programs that GoReleaser has built for Linux, by architecture and name.
func linuxPrograms() (map[string]map[string]string, error) {
	path := filepath.Join(goreleaserDir, "artifacts.json")
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}

	var artifacts []struct{ Name, Path, Type, Goos, Goarch string }
	if err := json.Unmarshal(text, &artifacts); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}

	programs := map[string]map[string]string{}
	for _, a := range artifacts {
		if a.Type != "Binary" || a.Goos != "linux" {
			continue
		}
		if programs[a.Goarch] == nil {
			programs[a.Goarch] = map[string]string{}
		}
		programs[a.Goarch][a.Name] = a.Path
	}

	if len(programs) == 0 {
		return nil, fmt.Errorf("%s lists no program for Linux", path)
	}
	return programs, nil
}

func (r *release) addFile(archive *tar.Writer, name, source string, mode int64) error {
	content, err := os.ReadFile(source)
	if err != nil {
		return fmt.Errorf("add %s: %w", name, err)
	}

	header := &tar.Header{Name: name, Mode: mode, Size: int64(len(content)), ModTime: r.time}
	if err := archive.WriteHeader(header); err != nil {
		return err
	}
	_, err = archive.Write(content)
	return err
}

func (r *release) newImage(p platform, programs map[string]string) (registry.Image, error) {
	var content bytes.Buffer
	archive := tar.NewWriter(&content)
	err := r.addFile(archive, "licenses/"+licensesName, filepath.Join(extraDir, licensesName), 0o644)
	for _, name := range []string{"node", "operator", "posnet"} {
		err = errors.Join(err, r.addFile(archive, "usr/local/bin/"+name, programs[name], 0o755))
	}
	for _, name := range writableDirs {
		err = errors.Join(err, archive.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: name + "/", Mode: 0o1777, ModTime: r.time}))
	}
	if err := errors.Join(err, archive.Close()); err != nil {
		return nil, err
	}

	layer, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(content.Bytes())), nil
	}, tarball.WithMediaType(types.OCILayer))
	if err != nil {
		return nil, err
	}
	created := registry.Time{Time: r.time}
	image, err := mutate.Append(mutate.MediaType(empty.Image, types.OCIManifestSchema1), mutate.Addendum{
		Layer: layer, History: registry.History{Created: created, CreatedBy: "make release"},
	})
	if err != nil {
		return nil, err
	}
	config, err := image.ConfigFile()
	if err != nil {
		return nil, err
	}
	config = config.DeepCopy()
	config.OS, config.Architecture, config.Created, config.Config = p.os, p.arch, created, imageConfig(r.version)
	return mutate.ConfigFile(image, config)
}
