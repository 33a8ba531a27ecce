package marks

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/basics/atomicfile"
	"github.com/posnet/posnet/internal/basics/spreadsheet"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// Row is the result of one student. All texts are printable lines.
type Row struct {
	Student, Verdict, Report string
	Requirements             []testreport.Requirement
	Notes                    []string
}

// Sheet is a CSV file with a row for each student.
type Sheet struct {
	Path   string
	Guide  Guide
	Notify func(string)

	rows [][]string
}

// Add replaces the file by one with a further row, so that an interruption leaves only whole rows. Notify learns of each
// change of a name: an earlier file gets another one, and so does this one if it is locked, as by Excel on Windows.
func (s *Sheet) Add(row Row) error {
	isFirst := s.rows == nil
	s.rows = append(s.rows, s.cells(row))

	var err error
	if isFirst {
		err = s.keepEarlier()
	}
	if err == nil {
		err = s.write()
	}
	if err == nil {
		return nil
	}

	s.Path = s.unusedPath("new")
	s.Notify(fmt.Sprintf("%v; continuing in %s", err, s.Path))

	return s.write()
}

// keepEarlier renames the file of an earlier run, which may have other students or a teacher's edits.
func (s *Sheet) keepEarlier() error {
	backup := s.unusedPath("old")

	switch err := os.Rename(s.Path, backup); {
	case err == nil:
		s.Notify(fmt.Sprintf("the earlier %s is now %s", s.Path, backup))
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	return nil
}

// unusedPath returns a name such as marks.old1.csv.
func (s *Sheet) unusedPath(kind string) string {
	extension := filepath.Ext(s.Path)

	for n := 1; ; n++ {
		path := fmt.Sprintf("%s.%s%d%s", strings.TrimSuffix(s.Path, extension), kind, n, extension)
		if _, err := os.Lstat(path); err != nil {
			return path
		}
	}
}

func (s *Sheet) write() error {
	text := spreadsheet.Encode(append([][]string{s.header()}, s.rows...))
	if err := atomicfile.Write(s.Path, text, 0o644); err != nil {
		return fmt.Errorf("cannot write the marks to %s: %w", s.Path, err)
	}
	return nil
}

func (s *Sheet) columns() (names []string) {
	for _, part := range s.Guide {
		names = append(names, part.Name)
	}
	if len(names) > 1 {
		names = append(names, Total)
	}
	return names
}

func (s *Sheet) header() []string {
	header := append([]string{"student", "verdict"}, s.columns()...)
	return append(header, "not met", "not checked", "remark", "report")
}

func (s *Sheet) cells(row Row) []string {
	cells := []string{asText(row.Student), row.Verdict}

	points := s.Guide.Mark(row.Requirements)
	for _, name := range s.columns() {
		cell := ""
		if earned, isDecided := points[name]; isDecided {
			cell = strconv.FormatFloat(earned, 'f', -1, 64)
		}
		cells = append(cells, cell)
	}

	names := map[testreport.Result][]string{}
	for _, r := range row.Requirements {
		names[r.Result] = append(names[r.Result], r.Name)
	}

	return append(cells,
		strings.Join(names[testreport.NotMet], " "), strings.Join(names[testreport.NotChecked], " "),
		asText(remark(row)), asText(row.Report))
}

// remark returns what the teacher should read first: why the check could not finish, or else the first mistake.
func remark(row Row) string {
	var reason string
	for _, r := range row.Requirements {
		if r.IsInconclusive() {
			reason = r.Reason
			break
		}
		if r.Result == testreport.NotMet && reason == "" {
			reason = r.Name + ": " + r.Reason
		}
	}

	return strings.TrimPrefix(strings.Join(append([]string{reason}, row.Notes...), "; "), "; ")
}

var (
	// number matches what a spreadsheet may take for a number, a date or a time. It would drop the zeros of 007.
	number = regexp.MustCompile(`^\s*[0-9][-0-9.,:/eE% ]*$`)
	// exactInteger matches the numbers that it shows unchanged.
	exactInteger = regexp.MustCompile(`^[1-9][0-9]{0,10}$`)
)

// asText puts an apostrophe before a text that a spreadsheet would not show as it is.
func asText(text string) string {
	if isAltered := number.MatchString(text) && !exactInteger.MatchString(text); isAltered {
		return "'" + text
	}
	return spreadsheet.Text(text)
}
