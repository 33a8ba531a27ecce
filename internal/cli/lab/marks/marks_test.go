package marks

import (
	"encoding/csv"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/lab/agreement"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/lab/requirements"
	"github.com/posnet/posnet/internal/cli/lab/server"
	"github.com/posnet/posnet/internal/cli/testreport"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

// results returns all requirements of the check. Those that no argument names are met.
func results(unmet, blocked, inconclusive string) []testreport.Requirement {
	all := requirements.Skip(requirements.Options{}, phrase.Verbatim("too slow")).Requirements
	for i := range all {
		switch r := &all[i]; r.Name {
		case unmet:
			r.Result = testreport.NotMet
		case blocked:
			r.BlockedBy = unmet
		case inconclusive:
		default:
			r.Result = testreport.Met
		}
	}
	return all
}

func TestMark(t *testing.T) {
	for _, tt := range []struct {
		guide                        Guide
		unmet, blocked, inconclusive string
		want                         string
	}{
		{Assignment, "", "", "", "map[blocks:25 extra:5 operations:20 payments:15 total:65]"},
		{Assignment, "error", "", "", "map[blocks:25 extra:5 operations:17.1 payments:15 total:62.1]"},
		{Assignment, "overdraft", "balance", "", "map[blocks:25 extra:5 operations:20 payments:5 total:55]"},
		{Assignment, "extra", "", "wait", "map[extra:0 operations:20 payments:15]"},
		{Homework, "hash", "", "", "map[homework:15 total:15]"},
		{Homework, "wait", "", "trigger", "map[homework:0 total:0]"},
		{Homework, "", "", "wait", "map[]"},
	} {
		if got := fmt.Sprint(tt.guide.Mark(results(tt.unmet, tt.blocked, tt.inconclusive))); got != tt.want {
			t.Errorf("%s, %s and %s: got %s, want %s", tt.unmet, tt.blocked, tt.inconclusive, got, tt.want)
		}
	}
}

func TestGuideIsThatOfThePage(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/lab.md")
	if err != nil {
		t.Fatal(err)
	}

	var marked, all []string
	for _, part := range slices.Concat(Assignment, Homework) {
		if !regexp.MustCompile(fmt.Sprintf("(?m)^\\| \\+?%v \\| `?%s", part.Points, part.Name)).Match(page) {
			t.Errorf("the page gives no %v points for %s", part.Points, part.Name)
		}
	}
	for _, part := range Assignment {
		marked = append(marked, part.requirements...)
	}
	for _, r := range results("", "", "") {
		all = append(all, r.Name)
	}

	if !slices.Equal(marked, all) {
		t.Errorf("the guide has %q, and the check %q", marked, all)
	}
}

func TestSecondGuideIsThatOfThePage(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/lab2.md")
	if err != nil {
		t.Fatal(err)
	}

	checked := agreement.Skip(agreement.Options{Control: &server.Cluster{}}, phrase.Text{}).Requirements[1:] // connect earns nothing
	for i, part := range SecondLab {
		row := regexp.MustCompile(fmt.Sprintf("(?m)^\\| \\+?%v \\| .*`%s`", part.Points, checked[i].Name))
		if !row.Match(page) || !slices.Equal(part.requirements, []string{checked[i].Name}) || len(checked) != len(SecondLab) {
			t.Errorf("the page or the check disagrees with %+v", part)
		}
	}
}

func TestSheet(t *testing.T) {
	s := &Sheet{Path: filepath.Join(t.TempDir(), "marks.csv"), Guide: Assignment}
	names := map[string]string{
		"张伟": "张伟", `Li, "Na"`: `Li, "Na"`, "2023001": "2023001", "2023001_张伟": "2023001_张伟",
		"=1+1": "'=1+1", "@x": "'@x", "-2": "'-2", "＝1": "'＝1", " +1": "' +1", "a;=1": "a;'=1",
		"007": "'007", "1-2": "'1-2", "1e5": "'1e5", "2023123456789012345": "'2023123456789012345",
	}

	for name, want := range names {
		if err := s.Add(Row{Student: name, Verdict: "Error", Requirements: results("", "", "wait")}); err != nil {
			t.Fatal(err)
		}

		text, _ := os.ReadFile(s.Path)
		rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
		if err != nil || rows[0][0] != "\ufeffstudent" || len(rows) != 1+len(s.rows) {
			t.Fatalf("%v in\n%s", err, text)
		}

		wantRow := []string{want, "Error", "20", "", "15", "5", "", "", "wait", "too slow", ""}
		if got := rows[len(rows)-1]; !slices.Equal(got, wantRow) {
			t.Errorf("got %q, want %q", got, wantRow)
		}
	}
}

func TestFind(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, dir := range []string{"in/张 伟/lab", "in/a b/lab", "in/a+b/lab", "in/.git/x", "in/c/Lab_1", "in2/c", "other [1]"} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile("in/late.zip", nil, 0o600); err != nil {
		t.Fatal(err)
	}

	for pattern, want := range map[string]string{
		"in/*":              "[a b=a_b a+b=a_b-2 c=c 张 伟=张_伟] [in/late.zip]",
		"./in/*/":           "[a b=a_b a+b=a_b-2 c=c 张 伟=张_伟] [in/late.zip]",
		"in/*/lab":          "[a b=a_b a+b=a_b-2 张 伟=张_伟] [in/c/lab in/late.zip/lab]",
		"in/c/Lab_1":        "[in/c/Lab_1=in_c_Lab_1] []",
		"in/c*,in2/*,in2/c": "[in/c=in_c in2/c=in2_c] []",
		"in/张*":             "[张 伟=张_伟] []",
		"other [1]":         "[other [1]=other__1_] []",
		"out/*":             "matches nothing",
		"in/[":              "is invalid",
	} {
		submissions, files, err := Find(strings.Split(pattern, ","))

		var found []string
		for _, s := range submissions {
			found = append(found, s.Student+"="+s.FileName)
		}
		for i := range files {
			files[i] = Display(files[i])
		}

		if got := fmt.Sprint(found, files, err); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", pattern, got, want)
		}
	}
}

func TestNamesInOtherEncodingsKeepTheirBytes(t *testing.T) {
	taken := map[string]bool{}

	for name, want := range map[string]string{
		"K\xf6hler":        `K\xf6hler`, // Latin-1, and also valid in GB18030
		"K\xfchler":        `K\xfchler`,
		"\xd5\xc5\xce\xb0": `\xd5\xc5ΰ`, // GB18030, whose end is also valid in UTF-8
		"a\x1b[2J\n":       `a\u001b[2J\u000a`,
	} {
		student := Display(name)
		if file := fileName(student, taken); student != want || strings.ContainsAny(file, `\/-`) {
			t.Errorf("%q: got the student %q and the file %q, want %q and a file without a number", name, student, file, want)
		}
	}
}

func TestEarlierSheetsStay(t *testing.T) {
	t.Chdir(t.TempDir())

	for _, student := range []string{"ada", "bob", "eve"} {
		s := &Sheet{Path: "marks.csv", Guide: Homework, Notify: func(string) {}}
		if err := s.Add(Row{Student: student}); err != nil {
			t.Fatal(err)
		}
	}

	for path, student := range map[string]string{"marks.old1.csv": "ada", "marks.old2.csv": "bob", "marks.csv": "eve"} {
		if text, _ := os.ReadFile(path); !strings.Contains(string(text), student) {
			t.Errorf("%s lacks %s: %s", path, student, text)
		}
	}
}

func TestShareOfARequirement(t *testing.T) {
	results := []testreport.Requirement{
		{Name: "build", Result: testreport.Met},
		{Name: "wait", Result: testreport.NotMet},
		{Name: "trigger", Result: testreport.NotChecked, BlockedBy: "wait"},
		{Name: "pay", Result: testreport.NotChecked},
	}

	for i, tt := range []struct{ assignment, homework string }{{"2.5/2.5", "0/5"}, {"0/2.5", "0/5"}, {"0/2.5", "0/5"}, {"?/5", ""}} {
		assignment, _ := Assignment.DescribeShare(results[i], results)
		homework, hasShare := Homework.DescribeShare(results[i], results)

		if assignment != tt.assignment || homework != tt.homework || hasShare != (homework != "") {
			t.Errorf("%s: got %q and %q, want %+v", results[i].Name, assignment, homework, tt)
		}
	}
}
