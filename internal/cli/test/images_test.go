package test

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/internal/manifest"
)

func TestImagesMustRun(t *testing.T) {
	const (
		objects = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: alpha},
  spec: {image: ignored, validators: [{name: alice, stake: 2}, {name: bob, stake: 1, %s}]}}
---
{apiVersion: posnet.dev/v1alpha1, kind: PosTest, metadata: {name: one},
  spec: {network: alpha, steps: [{name: first, for: 1s}, {name: edit, for: 1s, apply: {builder: {interval: 70ms}, %s}}]}}
`
		stock = "posnet/posnet:" + release.Version
	)

	for _, c := range []struct {
		bob, edit, nodes string
		isRefused        bool
	}{
		{},
		{bob: "image: '" + stock + "'"},
		{bob: "image: mine", isRefused: true},
		{bob: "image: mine", nodes: "alice", isRefused: true},
		{bob: "image: mine", nodes: "bob"},
		{bob: "image: mine, replicas: 2", nodes: "bob", isRefused: true},
		{bob: "image: mine, replicas: 2", nodes: "bob bob-1"},
		{bob: "image: mine", edit: "validators: [{name: bob, image: ''}]", isRefused: true},

		{edit: "image: 'docker.io/" + stock + "'"},
		{edit: "image: 'example.org/" + stock + "'", isRefused: true},
		{edit: "image: 'posnet/posnet:0.0.1'", isRefused: true},
		{edit: "image: ignored", isRefused: true},
		{edit: "image: mine", nodes: "bob", isRefused: true},
		{edit: "image: mine", nodes: "alice bob"},
		{edit: "validators: [{name: carol, stake: 1, image: mine}]", isRefused: true},
		{edit: "validators: [{name: carol, stake: 1, image: mine}]", nodes: "carol"},
	} {
		path := filepath.Join(t.TempDir(), "test.yaml")
		if err := os.WriteFile(path, fmt.Appendf(nil, objects, c.bob, c.edit), 0o600); err != nil {
			t.Fatal(err)
		}

		args := []string{"-f", path}
		for name := range strings.FieldsSeq(c.nodes) {
			args = append(args, "--node", name+"="+os.Args[0])
		}

		s, d := parseArgs(t, io.Discard, args...)
		_, err := loadCases(s.source, s.settings, d)
		if (err != nil) != c.isRefused || (err != nil && !strings.Contains(err.Error(), "image")) {
			t.Errorf("%+v: got the error %v", c, err)
		}
	}
}

func TestSamplesNeedNoImages(t *testing.T) {
	paths, err := filepath.Glob("../../../config/samples/tests/*.yaml")
	if err != nil || len(paths) == 0 {
		t.Fatal("found no samples: ", err)
	}

	for _, path := range paths {
		objects, err := manifest.LoadObjects([]string{path})
		if err != nil {
			t.Fatal(err)
		}

		if err := checkPrograms(testCase{test: objects.Tests[0], network: objects.Networks[0]}); err != nil {
			t.Errorf("%s: %v", path, err)
		}
	}
}
