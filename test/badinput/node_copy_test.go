package badinput_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/processes"
)

// nodeCopy is a copy of a node's files, which a test can damage.
type nodeCopy struct {
	*processes.Process
	dir string // contains all files
}

// copyNode copies the files of a node to a new directory.
func copyNode(t *testing.T, p *processes.Process) *nodeCopy {
	t.Helper()
	dir := t.TempDir()
	if out, err := exec.Command("cp", "-r", filepath.Dir(p.Genesis)+"/.", dir).CombinedOutput(); err != nil {
		t.Fatalf("copy: %v: %s", err, out)
	}
	own := filepath.Join(dir, p.Name)
	if err := os.RemoveAll(filepath.Join(own, filepath.Base(p.LogFile()))); err != nil {
		t.Fatal(err)
	}
	return &nodeCopy{dir: dir, Process: &processes.Process{
		Name: p.Name, Dir: own, Config: p.Config, Binary: p.Binary, Genesis: filepath.Join(dir, filepath.Base(p.Genesis)),
		ConfigFile: filepath.Join(own, filepath.Base(p.ConfigFile)), Keys: filepath.Join(own, filepath.Base(p.Keys)),
	}}
}

// path returns the path of a file by its name in the directory.
func (c *nodeCopy) path(name string) string { return filepath.Join(c.dir, name) }

// replace replaces text in a file.
func (c *nodeCopy) replace(t *testing.T, name, old, text string) {
	t.Helper()
	data, err := os.ReadFile(c.path(name))
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(data), old) {
		t.Fatalf("%s does not contain %q: %s", name, old, data)
	}
	c.write(t, name, strings.Replace(string(data), old, text, 1))
}

func (c *nodeCopy) write(t *testing.T, name, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(c.path(name)), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(c.path(name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func (c *nodeCopy) remove(t *testing.T, name string) {
	t.Helper()
	if err := os.RemoveAll(c.path(name)); err != nil {
		t.Fatal(err)
	}
}

// truncate deletes the second half of a file, not counting preallocated zeros at its end.
func (c *nodeCopy) truncate(t *testing.T, name string) {
	t.Helper()
	data, err := os.ReadFile(c.path(name))
	if err != nil {
		t.Fatal(err)
	}
	c.write(t, name, string(data[:len(bytes.TrimRight(data, "\x00"))/2]))
}

const startedLogLine = `"msg":"node started"`

// outcome starts the node, waits until it exits or has started, and describes the result. A node
// that has started must commit a block.
func (c *nodeCopy) outcome(t *testing.T) string {
	t.Helper()
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if c.IsRunning() { // only if the test has failed
			_ = c.Kill()
		}
	})
	runs := false
	await.NoError(t, "the node has started or exited", func() error {
		runs = strings.Contains(c.logText(t), startedLogLine)
		if !runs && c.IsRunning() {
			return errors.New("the log is " + c.logText(t))
		}
		return nil
	})
	if !runs {
		return fmt.Sprintf("exit %d: %s", c.ExitCode(), c.normalize(c.logText(t)))
	}
	height := mintBlock(t, c.Process)
	if err := c.Stop(); err != nil {
		t.Error(err)
	}
	return fmt.Sprintf("it runs, and continues from block %d", height)
}

// logText returns the standard error of the node.
func (c *nodeCopy) logText(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(c.LogFile())
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// normalizations replace text that differs between runs.
var normalizations = []struct {
	text  *regexp.Regexp
	shown string
}{
	{regexp.MustCompile(`127\.0\.0\.1:[1-3][0-9]{4}\b`), "127.0.0.1:PORT"},
	{regexp.MustCompile(`[0-9]+ \(disk\) != [0-9]+ \(MANIFEST\)`), "N (disk) != N (MANIFEST)"},
	{regexp.MustCompile(`\b0000[0-9]{2}\b`), "N"}, // of a file of Pebble
	{regexp.MustCompile(`ends with block [0-9]+`), "ends with block N"},
	{regexp.MustCompile(`of network [0-9a-f]{8}:`), "of network ID:"},
}

// normalize replaces text that differs between runs.
func (c *nodeCopy) normalize(text string) string {
	text = strings.ReplaceAll(strings.TrimSuffix(text, "\n"), c.dir, "$DIR")
	for _, x := range normalizations {
		text = x.text.ReplaceAllString(text, x.shown)
	}
	return text
}
