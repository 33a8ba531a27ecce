package test

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/internal/cli/testreport"
)

// testDirs gives each run on a laptop a directory for its chains and logs. It is not safe for concurrent use.
type testDirs struct {
	parent string          // of --dir; without it, each run gets a temporary one
	isUsed map[string]bool // by the runs so far
}

func newTestDirs(parent string) *testDirs {
	return &testDirs{parent: parent, isUsed: map[string]bool{}}
}

// runIn calls run with a directory for a test, which has a verdict afterwards. The directory is deleted if the
// test has passed, unless it is in that of --dir.
func (d *testDirs) runIn(r *testreport.Run, run func(dir string) error) error {
	var err error
	parent := d.parent
	if parent == "" {
		parent, err = os.MkdirTemp("", "posnet-test-")
	}

	dir := filepath.Join(parent, r.Test.Name)
	for i := 2; d.isUsed[dir]; i++ { // tests of different networks can have the same name
		dir = filepath.Join(parent, fmt.Sprintf("%s.%d", r.Test.Name, i))
	}
	d.isUsed[dir] = true

	if err == nil {
		err = os.MkdirAll(dir, 0o755)
	}
	if err == nil {
		err = run(dir)
	}
	if err != nil {
		r.Abort(err.Error())
		return err
	}

	if d.discardsLogs(r.Test.Status.Verdict) {
		r.Logs = ""
		return os.RemoveAll(parent)
	}
	return nil
}
