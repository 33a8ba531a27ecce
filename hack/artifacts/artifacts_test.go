package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/validate"
	"golang.org/x/tools/go/packages"
)

const root = "../.."

// TestPlatforms type-checks the posnet command for platforms that differ from that of the tests. It
// compiles nothing, which would take minutes.
func TestPlatforms(t *testing.T) {
	for _, p := range []platform{{"darwin", "arm64"}, {"windows", "amd64"}} {
		t.Run(p.String(), func(t *testing.T) {
			loaded, err := packages.Load(&packages.Config{
				Mode: packages.NeedName | packages.NeedFiles | packages.NeedCompiledGoFiles | packages.NeedImports | packages.NeedDeps |
					packages.NeedTypes | packages.NeedTypesSizes | packages.NeedSyntax,
				Dir: root, Env: append(os.Environ(), "GOFLAGS=", "CGO_ENABLED=0", "GOOS="+p.os, "GOARCH="+p.arch),
			}, "./cmd/posnet")
			if err != nil {
				t.Fatal(err)
			}
			count := 0
			packages.Visit(loaded, nil, func(one *packages.Package) {
				count++
				for _, err := range one.Errors {
					t.Errorf("%s: %v", one.PkgPath, err)
				}
			})
			if count < 100 {
				t.Errorf("only %d packages were checked", count)
			}
		})
	}
}

var testRelease = &release{version: "1.2.3", time: time.Unix(1_800_000_000, 0).UTC()}

func TestModules(t *testing.T) {
	t.Chdir(root)
	dir := t.TempDir()
	if err := testRelease.writeModules(t.Context(), dir); err != nil {
		t.Fatal(err)
	}

	for _, name := range []string{licensesName, "posnet_1.2.3.sbom.json"} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}

		for module, want := range map[string]bool{
			"sigs.k8s.io/controller-runtime":       true,  // only in the operator
			"github.com/inconshreveable/mousetrap": true,  // only on Windows
			"pgregory.net/rapid":                   false, // only in tests
		} {
			if got := strings.Contains(string(text), module); got != want {
				t.Errorf("%s contains %s: %v, want %v", name, module, got, want)
			}
		}
	}
}

func TestImage(t *testing.T) {
	dockerfile, err := os.ReadFile(filepath.Join(root, "Dockerfile"))
	if err != nil {
		t.Fatal(err)
	}

	write := func(names ...string) error {
		const entry = `{"name":%q,"path":"program","goos":"linux","goarch":%q,"type":"Binary"}`
		var entries []string
		for _, name := range names {
			entries = append(entries, fmt.Sprintf(entry, name, "amd64"), fmt.Sprintf(entry, name, "arm64"))
		}

		t.Chdir(t.TempDir())
		err := os.CopyFS(".", fstest.MapFS{
			"program":                         {},
			extraDir + "/" + licensesName:     {},
			goreleaserDir + "/artifacts.json": {Data: []byte("[" + strings.Join(entries, ",") + "]")},
		})
		if err != nil {
			t.Fatal(err)
		}
		return testRelease.writeImage()
	}

	if write() == nil || write("posnet", "node") == nil {
		t.Error("an image was written without all programs")
	}
	if err := write("posnet", "node", "operator"); err != nil {
		t.Fatal(err)
	}
	checkImage(t, imageDir, dockerfile)
}

// checkImage checks an image layout, and that its settings are those of the Dockerfile.
func checkImage(t *testing.T, dir string, dockerfile []byte) {
	t.Helper()
	all, err := layout.ImageIndexFromPath(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := validate.Index(all); err != nil {
		t.Error(err)
	}
	manifest, err := all.IndexManifest()
	if err != nil || len(manifest.Manifests) != 1 {
		t.Fatalf("the layout has the entries %+v, %v: want one", manifest, err)
	}
	index, err := all.ImageIndex(manifest.Manifests[0].Digest)
	if err != nil {
		t.Fatal(err)
	}
	manifest, err = index.IndexManifest()
	if err != nil || len(manifest.Manifests) != 2 {
		t.Fatalf("the index is %+v, %v: want an image for each of two architectures", manifest, err)
	}
	for _, descriptor := range manifest.Manifests {
		image, err := index.Image(descriptor.Digest)
		if err != nil {
			t.Fatal(err)
		}
		config, err := image.ConfigFile()
		if err != nil {
			t.Fatal(err)
		}
		if config.Architecture != descriptor.Platform.Architecture {
			t.Errorf("the image for %s has the architecture %s", descriptor.Platform, config.Architecture)
		}
		settings := []string{"USER " + config.Config.User, "ENV " + config.Config.Env[0], `ENTRYPOINT ["` + config.Config.Entrypoint[0] + `"]`}
		for name := range config.Config.Labels {
			settings = append(settings, name+"=")
		}
		for _, setting := range settings {
			if !strings.Contains(string(dockerfile), setting) {
				t.Errorf("the image has the setting %s, but the Dockerfile does not", setting)
			}
		}
	}
}
