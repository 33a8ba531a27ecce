package test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
)

// Run calls runTests, and writes the reports however that ends. runTests returns all tests that it knows, also with
// an error. Run returns an error unless all tests have passed and all reports are written.
func (f *Flags) Run(cmd *cobra.Command, runTests func(*cobra.Command) ([]*testreport.Run, error)) error {
	files, err := f.reportFiles()
	if err != nil {
		return err
	}
	for _, file := range files {
		err = errors.Join(err, file.prepare())
	}
	if err != nil {
		return usage.Unknown(err)
	}

	runs, err := runTests(cmd)
	isUsageError := usage.ExitCode(err) == usage.ExitUsage
	if err != nil {
		runs = recordError(runs, err)
	}

	for _, file := range files {
		err = errors.Join(err, file.write(runs))
	}
	if isUsageError {
		return err
	}

	if f.Output != "" {
		err = errors.Join(err, f.Output.PrintObject(cmd.OutOrStdout(), testreport.Object(runs)))
	}
	if err != nil {
		return usage.Unknown(err)
	}
	return verdictError(runs)
}

// recordError gives each test a verdict, and makes sure that the reports show the error.
func recordError(runs []*testreport.Run, err error) []*testreport.Run {
	isShown := false
	for _, r := range runs {
		r.Abort("posnet ended before this test: " + err.Error())
		isShown = isShown || r.Test.Status.Verdict == v1alpha1.VerdictError
	}

	if isShown {
		return runs
	}
	return append(runs, testreport.Unstarted(err.Error()))
}

func verdictError(runs []*testreport.Run) error {
	count := map[v1alpha1.Verdict]int{}
	for _, r := range runs {
		count[r.Test.Status.Verdict]++
	}

	if failed := count[v1alpha1.VerdictFailed]; failed > 0 {
		return fmt.Errorf("%d of %d tests failed", failed, len(runs))
	}
	if unknown := len(runs) - count[v1alpha1.VerdictPassed]; unknown > 0 {
		return usage.Unknown(fmt.Errorf("%d of %d tests could not run", unknown, len(runs)))
	}
	return nil
}

type reportFile struct {
	flag, path string
	render     func([]*testreport.Run) ([]byte, error)
}

// reportFiles returns the requested reports. None may replace a manifest or another report.
func (f *Flags) reportFiles() ([]reportFile, error) {
	files := []reportFile{{"--junit", f.junit, testreport.JUnit}, {"--report", f.html, testreport.HTML}}
	files = slices.DeleteFunc(files, func(file reportFile) bool { return file.path == "" })

	used := slices.Clone(f.Files)
	for _, file := range files {
		if slices.ContainsFunc(used, file.isAt) {
			return nil, usage.Errorf("%s %s would replace another file of this run: choose another name",
				file.flag, file.path)
		}
		used = append(used, file.path)
	}

	if slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(f.html)) {
		return nil, usage.Errorf("--report %s is invalid: the report is a web page, such as report.html", f.html)
	}
	return files, nil
}

func (r reportFile) isAt(path string) bool {
	a, errA := os.Stat(r.path)
	b, errB := os.Stat(path)
	if errA != nil || errB != nil {
		return filepath.Clean(r.path) == filepath.Clean(path)
	}
	return a.Mode().IsRegular() && os.SameFile(a, b)
}

// prepare finds an unusable path before the tests run. It also replaces the report of an earlier run, which CI
// would otherwise publish if this one is killed.
func (r reportFile) prepare() error {
	if info, err := os.Lstat(r.path); err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return nil // such as /dev/stdout, which must receive one report
	}
	return r.write([]*testreport.Run{testreport.Unstarted("the tests have not finished")})
}

func (r reportFile) write(runs []*testreport.Run) error {
	text, err := r.render(runs)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(r.path), 0o755)
	}
	if err == nil {
		err = os.WriteFile(r.path, text, 0o644)
	}

	if err != nil {
		return fmt.Errorf("cannot write the report %s: %w", r.path, err)
	}
	return nil
}
