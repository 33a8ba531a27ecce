package testreport

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/cli/usage"
)

// Paths are the values of --junit, --report and --csv. An empty one requests no report.
type Paths struct{ JUnit, HTML, CSV string }

// Files are the requested reports.
type Files []reportFile

// PrepareFiles makes sure that the reports can be written. The error determines the exit code.
func PrepareFiles(paths Paths, inputs []string) (Files, error) {
	files, err := reportFiles(paths, inputs)
	if err != nil {
		return nil, err
	}

	for _, file := range files.WithoutCSV() { // its measurements stay until a test starts: see LiveCSV
		err = errors.Join(err, file.prepare())
	}
	if err != nil {
		return nil, usage.Unknown(err)
	}
	return files, nil
}

// Write writes all reports, even if one of them fails.
func (f Files) Write(runs []*Run) (err error) {
	for _, file := range f {
		err = errors.Join(err, file.write(runs))
	}
	return err
}

// WithoutCSV returns the reports that show a verdict.
func (f Files) WithoutCSV() Files {
	return slices.DeleteFunc(slices.Clone(f), func(file reportFile) bool { return file.flag == csvFlag })
}

const csvFlag = "--csv"

type reportFile struct {
	flag, path string
	render     func([]*Run) ([]byte, error)
}

// reportFiles returns the requested reports. None may replace an input or another report.
func reportFiles(paths Paths, inputs []string) (Files, error) {
	files := []reportFile{{"--junit", paths.JUnit, JUnit}, {"--report", paths.HTML, HTML}, {csvFlag, paths.CSV, CSV}}
	files = slices.DeleteFunc(files, func(file reportFile) bool { return file.path == "" })

	used := slices.Clone(inputs)
	for _, file := range files {
		if slices.ContainsFunc(used, file.isAt) {
			return nil, usage.Errorf("%s %s would replace another file of this run: choose another name",
				file.flag, file.path)
		}
		used = append(used, file.path)
	}

	switch {
	case isManifest(paths.HTML):
		return nil, usage.Errorf("--report %s is invalid: the report is a web page, such as report.html", paths.HTML)
	case isManifest(paths.CSV):
		return nil, usage.Errorf("--csv %s is invalid: choose a name such as results.csv", paths.CSV)
	}
	return files, nil
}

func isManifest(path string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, filepath.Ext(path))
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
	if r.isStream() {
		return nil
	}
	return r.write([]*Run{Unstarted("the tests have not finished")})
}

// isStream reports whether the path is a device, a pipe or a link, such as /dev/stdout. That must receive one report.
func (r reportFile) isStream() bool {
	info, err := os.Lstat(r.path)
	return err == nil && !info.Mode().IsRegular() && !info.IsDir()
}

func (r reportFile) write(runs []*Run) error {
	text, err := r.render(runs)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(r.path), 0o755)
	}
	if err == nil {
		err = r.store(text)
	}

	if err != nil {
		return fmt.Errorf("cannot write the report %s: %w", r.path, err)
	}
	return nil
}

// store replaces a CSV atomically, because a kill must not destroy the rows that it already has.
func (r reportFile) store(text []byte) error {
	if r.flag != csvFlag || r.isStream() {
		return os.WriteFile(r.path, text, 0o644)
	}

	mode := os.FileMode(0o644)
	if info, err := os.Stat(r.path); err == nil {
		if info.IsDir() {
			return errors.New("it is a directory")
		}
		mode = info.Mode().Perm()
	}
	return atomicfile.WriteUnsynced(r.path, text, mode)
}
