package lab_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// sixSteps implements only the steps in the comments of the skeleton.
var sixSteps = patch{
	"import json", "import hashlib, json, time",
	`return failure(501, "step 1: write Ledger.get_blocks")`,
	`return {"status": 200, "error": "OK", "response": {"blocks": self.chain[args.get("start", 0):]}}`,
	`return failure(501, "step 2: write Ledger.merge")`, `if "pool" not in args:
            return failure(500, "pool is missing")
        self.pool += [{**record, "t": time.time(), "prev_hash": None} for record in args["pool"]]
        self.build_if_due()
        return {"status": 202, "error": "Accepted"}`,
	"return False", `if self.span:
            return bool(self.pool) and self.pool[-1]["t"] - self.pool[0]["t"] >= self.span
        return len(self.pool) >= 3`,
	"ZEROS can always pay.", `
        items = []
        for record in self.pool:
            earlier = [r for block in self.chain for r in block["items"]] + items
            payer = record["sender"]
            balance = sum(r["amount"] * ((r["receiver"] == payer) - (r["sender"] == payer)) for r in earlier)
            if payer == ZEROS or balance >= record["amount"]:
                record["prev_hash"] = hashlib.sha256(json.dumps(items[-1]).encode()).hexdigest() if items else None
                items.append(record)
        self.chain.append({"items": items})
        self.pool = []`,
}

var (
	fileCommand = regexp.MustCompile(`(?m)^(?:mv|cp) .*`)
	startedFile = regexp.MustCompile(`(?m)^(?:python3|py) (\w+\.py)`)
	markedFile  = regexp.MustCompile(`--each .* -- python3 (\S+)`)
)

// The student has only the files of posnet lab init, and the teacher uses the command of the page.
func TestFollowingTheAssignmentEarnsFullMarks(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	for _, tt := range []struct{ language, page, span, points string }{
		{"en", "lab.md", "0", "65.0/65"},
		{"zh", "lab.zh-CN.md", "0", "65.0/65"},
		{"en", "lab.md", spanSeconds, "15.0/15"},
	} {
		t.Run(tt.language+" span "+tt.span, func(t *testing.T) {
			t.Parallel()

			class := t.TempDir()
			followAssignment(t, filepath.Join(class, "ada"), tt.language)

			port := freePort(t)
			args := []string{"lab", "check", "ws://127.0.0.1:" + port + "/ws", patient, "--each", "ada"}
			if tt.span != "0" {
				args = append(args, "--span="+tt.span+"s")
			}
			marked := markedFile.FindStringSubmatch(read(t, "../../docs/"+tt.page))[1]

			out, errs, code := posnetIn(t, class, append(args, "--", python(t), marked, "--port="+port, "--span="+tt.span)...)
			if code != 0 || !strings.Contains(out+errs, tt.points) {
				t.Errorf("exit code %d, want 0 and %s points:\n%s%s", code, tt.points, errs, out)
			}
		})
	}
}

// followAssignment fills in the file that the assignment starts.
func followAssignment(t *testing.T, dir, language string) {
	must(t, os.Mkdir(dir, 0o700))
	posnetIn(t, dir, "lab", "init", "--lang", language)

	assignment := read(t, filepath.Join(dir, "lab.md"))
	for _, line := range fileCommand.FindAllString(assignment, -1) {
		programtest.Program{Path: "sh", Dir: dir}.MustRun(t, "-c", line)
	}

	name := startedFile.FindStringSubmatch(assignment)[1]
	skeleton := read(t, filepath.Join(dir, name))
	for _, other := range startedFile.FindAllStringSubmatch(assignment+skeleton, -1) {
		if other[1] != name {
			t.Errorf("the student fills in %s, but the assignment runs %s", name, other[0])
		}
	}

	must(t, os.WriteFile(filepath.Join(dir, name), []byte(sixSteps.apply(t, skeleton)), 0o600))
}
