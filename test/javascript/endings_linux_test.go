package javascript_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// leftovers returns the directories of networks in temp, and the processes that work there or name it.
func leftovers(temp string) []string {
	left, _ := filepath.Glob(filepath.Join(temp, "posnet-*"))

	processes, _ := filepath.Glob("/proc/[0-9]*")
	for _, process := range processes {
		dir, _ := os.Readlink(process + "/cwd") // the process may have ended
		args, _ := os.ReadFile(process + "/cmdline")
		if strings.HasPrefix(dir, temp) || bytes.Contains(args, []byte(temp)) {
			left = append(left, string(args))
		}
	}

	return left
}

func TestEndings(t *testing.T) {
	suitetest.FullOnly(t, "the npm package with many tools and networks")
	t.Parallel()

	const withContext = `(name, timeout, run) => test(name, timeout ? { timeout } : {}, run)`

	// Without a shell, as on Windows, Node deletes the directory.
	withoutShell := nodeTest
	withoutShell.requires += `const fs = require("node:fs"), { existsSync } = fs;
		fs.existsSync = (path) => path !== "/bin/sh" && existsSync(path);
		require("node:module").syncBuiltinESMExports();`

	for name, c := range map[string]struct {
		runner     runner
		hook, test string
	}{
		"node":   {nodeTest, "", withContext},
		"vitest": {vitest, "", withContext},
		"jest":   {jest, "afterEach(testing.closeNetworks);", `(name, timeout, run) => test(name, () => run(), timeout)`},

		"node without a shell": {withoutShell, "", withContext},
	} {
		for ending, count := range map[string]int{"tests": 10, "exit": 1, "SIGINT": 1, "SIGKILL": 1} {
			t.Run(name+" "+ending, func(t *testing.T) {
				t.Parallel()
				dir, temp := newRunnerDirectory(t), t.TempDir()

				file := "endings.test." + c.runner.requireExtension
				write(t, dir, file, c.runner.requires+`const testing = require("posnet-client/testing");`+c.hook+
					`require("./endings.cjs")(`+c.test+`, testing);`)

				output, err := run(dir, []string{"ENDING=" + ending, "TMPDIR=" + temp}, c.runner.command(file)...)
				if err == nil || errors.Is(err, context.DeadlineExceeded) {
					t.Fatalf("the runner must fail and exit: %v", err)
				}
				if reached, _ := os.ReadFile(filepath.Join(dir, "reached.txt")); bytes.Count(reached, []byte("\n")) != count {
					t.Errorf("want %d endings, but these were reached:\n%s\n%s", count, reached, output)
				}

				await.NoError(t, "the cleanup", func() error {
					if left := leftovers(temp); len(left) > 0 {
						return fmt.Errorf("left over: %q", left)
					}
					return nil
				})
			})
		}
	}
}
