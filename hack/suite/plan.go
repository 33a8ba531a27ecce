package main

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"
	"sync"
)

// tools generate the files that "make verify" checks, and render the chart for its tests.
var tools = []struct{ name, source string }{
	{"controller-gen", "sigs.k8s.io/controller-tools/cmd/controller-gen"},
	{"helm", "helm.sh/helm/v4/cmd/helm"},
	{"kustomize", "sigs.k8s.io/kustomize/kustomize/v5"},
}

// printPlan prints what has to be fetched or compiled before the tests can run. It does neither.
func printPlan(ctx context.Context, out io.Writer, s suite) error {
	fetchTools, compileTools, err := planTools(ctx)
	if err != nil {
		return err
	}

	jobs := append(slices.Concat(s.stages...), compileTools)
	steps := make([]string, len(jobs))
	var wg sync.WaitGroup
	for i, j := range jobs {
		wg.Go(func() { steps[i] = planJob(ctx, j) })
	}
	wg.Wait()

	controlPlane, err := exec.CommandContext(ctx, "bash", "hack/control-plane.sh", "plan").Output()
	if err != nil {
		return fmt.Errorf("hack/control-plane.sh plan: %w", err)
	}
	steps = append(steps, strings.TrimSpace(string(controlPlane)))
	steps = append(steps, fetchTools...)

	if lacksNodeModules(ctx) {
		steps = append(steps, "fetch the npm packages of hack/page")
	}

	steps = slices.DeleteFunc(steps, func(step string) bool { return step == "" })
	if len(steps) == 0 {
		fmt.Fprintln(out, "Nothing has to be fetched or compiled, except the tests themselves.")
		return nil
	}
	fmt.Fprintf(out, "Before the tests can run:\n  %s\n", strings.Join(steps, "\n  "))
	return nil
}

// planTools returns the steps for the tools that are fetched, and a job with the packages of the others.
func planTools(ctx context.Context) (fetch []string, compile job, err error) {
	compile = job{dir: ".", buildFlags: []string{"-modfile=hack/tools/go.mod", "-trimpath=false"}} // "go tool" ignores -trimpath

	var compiled []string
	for _, tool := range tools {
		out, err := exec.CommandContext(ctx, "bash", "hack/tool.sh", "plan", tool.name).Output()
		if err != nil {
			return nil, job{}, fmt.Errorf("hack/tool.sh plan %s: %w", tool.name, err)
		}

		if step := strings.TrimSpace(string(out)); step != "compile" {
			fetch = append(fetch, step)
			continue
		}
		compiled = append(compiled, tool.name)
		compile.packages = append(compile.packages, tool.source)
	}

	compile.name = strings.Join(compiled, ", ")
	return fetch, compile, nil
}

// planJob returns what a job has to fetch or compile, or an empty string.
func planJob(ctx context.Context, j job) string {
	// A command is always stale, because it is not installed.
	const format = `{{if and .Stale (ne .Name "main")}}{{.ImportPath}}{{end}}`

	list := j.goCommand(ctx, slices.Concat([]string{"list", "-deps", "-f", format}, j.buildFlags, j.packages)...)
	list.Env = append(list.Env, "GOPROXY=off")

	var stderr strings.Builder
	list.Stderr = &stderr
	stale, err := list.Output()

	switch count := len(strings.Fields(string(stale))); {
	case err != nil && (strings.Contains(stderr.String(), "GOPROXY=off") || strings.Contains(stderr.String(), "toolchain")):
		return "fetch and compile the Go modules for " + j.name
	case count > 0:
		return fmt.Sprintf("compile %d packages for %s", count, j.name)
	}
	return "" // "go test" reports any other error
}

// lacksNodeModules reports whether make will run "npm ci".
func lacksNodeModules(ctx context.Context) bool {
	if _, err := exec.LookPath("npm"); err != nil {
		return false
	}
	return exec.CommandContext(ctx, "make", "--question", "hack/page/node_modules/.package-lock.json").Run() != nil
}
