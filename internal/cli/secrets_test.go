package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/usage"
)

// A secret looks like an account. No node listens here, so a command that got as far as a request has another exit code.
func TestStoredSecretsAreRefusedAndNotPrinted(t *testing.T) {
	isolate(t)

	_, err := posnet(t.Context(), "key", "new", "mine")
	must(t, err)
	secret, err := posnet(t.Context(), "key", "export", "mine")
	must(t, err)
	secret = strings.TrimSpace(secret)

	var stdin string
	run := func(program, line string, more ...string) (code int, output string) {
		root := newRoot("v1")
		if program == pluginName {
			root = newPluginRoot("v1")
		}

		var out strings.Builder
		root.SetOut(&out)
		root.SetErr(&out)
		root.SetIn(strings.NewReader(stdin))
		code = runProgram(t.Context(), root, append(strings.Fields(line), more...))

		return code, strings.ToLower(out.String())
	}

	for program, lines := range map[string][]string{
		"posnet": {
			"send --from dev0 --to SECRET 5", "send --from dev0 --to=SECRET 5", "send --from SECRET --to dev0 5",
			"send --from dev0 --to label:SECRET 5", "send --from dev0 --data SECRET", "send --from dev0 --to dev1 SECRET",
			"mint SECRET 5", "mint -- SECRET 5", "delegate --from dev0 --to SECRET 5", "undelegate --from dev0 --validator SECRET all",
			"balance SECRET", "history SECRET", "delegations SECRET", "events --account SECRET", "events --validator SECRET",
			"call balance account=SECRET", `call {"op":"balance","args":{"account":"SECRET"}}`,
			"load --from SECRET", "key export SECRET", "stop SECRET", "up --sample SECRET -- true", "SECRET",
		},
		pluginName: {"send --from dev0 --to SECRET 5", "balance SECRET"},
	} {
		for _, line := range lines {
			for _, value := range []string{secret, "0x" + strings.ToUpper(secret)} {
				code, out := run(program, strings.ReplaceAll(line, "SECRET", value))
				if code != usage.ExitUsage || strings.Contains(out, secret[:16]) {
					t.Errorf("%s %s: got the exit code %d and %s", program, line, code, out)
				}
			}
		}
	}

	// Data can come from elsewhere than the command line.
	file := filepath.Join(t.TempDir(), "data")
	for _, data := range []string{secret + "\n", `{"secret": "0x` + strings.ToUpper(secret) + `"}`, "\xff\x00" + secret} {
		must(t, os.WriteFile(file, []byte(data), 0o600))
		stdin = data

		for _, program := range []string{"posnet", pluginName} {
			for _, source := range []string{file, "-"} {
				code, out := run(program, "send --from dev0 --data-file", source)
				if code != usage.ExitUsage || strings.Contains(out, secret[:16]) {
					t.Errorf("%s with %q in %s: got the exit code %d and %s", program, data, source, code, out)
				}
			}
		}
	}

	// The user's own program may need a secret.
	const exitNotFound = 127
	if code, out := run("posnet", "up -- missing --key", secret); code != exitNotFound {
		t.Errorf("a secret for the user's command: got the exit code %d and %s", code, out)
	}
}
