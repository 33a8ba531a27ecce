package marks

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/posnet/posnet/internal/basics/printable"
)

// maxFileNameBytes leaves room for a number and an extension in the 255 bytes that file systems allow.
const maxFileNameBytes = 200

// Submission is the directory of one student.
type Submission struct {
	Dir      string
	Student  string // a printable line
	FileName string // for the report, without an extension; no other submission has it
}

// Find returns the directories that match the patterns, and the paths where a directory is missing. Such a path is a
// file, or lacks the end of its pattern, such as "lab1" of handins/*/lab1.
func Find(patterns []string) (submissions []Submission, skipped []string, err error) {
	names := map[string]string{} // by directory
	uses := map[string]int{}     // by name
	for _, pattern := range patterns {
		matches, err := glob(pattern)
		if err != nil {
			return nil, nil, err
		}

		for _, m := range matches {
			if info, err := os.Stat(m.path); err != nil || !info.IsDir() {
				skipped = append(skipped, m.path)
			} else if names[m.path] == "" {
				names[m.path] = m.name
				uses[m.name]++
			}
		}
	}

	taken := map[string]bool{}
	for _, dir := range slices.Sorted(maps.Keys(names)) {
		name := names[dir]
		if uses[name] > 1 {
			name = dir
		}

		name = Display(name)
		submissions = append(submissions, Submission{Dir: dir, Student: name, FileName: fileName(name, taken)})
	}
	return submissions, skipped, nil
}

// match is a path, and the part of it that the wildcards stand for. Without wildcards, that is all of it.
type match struct{ path, name string }

// glob leaves out hidden files, as a shell does. A directory whose name has brackets matches itself.
func glob(pattern string) (matches []match, err error) {
	elements := split(filepath.Clean(pattern))
	if _, err := os.Stat(join(elements)); err == nil {
		return []match{{join(elements), join(elements)}}, nil
	}

	first, last := 0, len(elements)-1
	hasWildcard := func(element string) bool { return strings.ContainsAny(element, "*?[") }
	if slices.ContainsFunc(elements, hasWildcard) {
		first = slices.IndexFunc(elements, hasWildcard)
		for !hasWildcard(elements[last]) {
			last--
		}
	}

	paths, err := filepath.Glob(join(elements[:last+1]))
	if err != nil {
		return nil, fmt.Errorf("%q is invalid: %w", pattern, err)
	}

	for _, path := range paths {
		if !strings.HasPrefix(filepath.Base(path), ".") {
			found := split(path)
			matches = append(matches, match{join(slices.Concat(found, elements[last+1:])), join(found[first:])})
		}
	}
	if matches == nil {
		return nil, fmt.Errorf("%q matches nothing: check the current directory", pattern)
	}
	return matches, nil
}

func split(path string) []string { return strings.Split(path, string(filepath.Separator)) }

func join(elements []string) string { return strings.Join(elements, string(filepath.Separator)) }

// Display returns a path as a printable line. An archive can leave a name in any encoding, so bytes that are not UTF-8 are escaped.
func Display(path string) string { return printable.Escape(filepath.ToSlash(path)) }

// fileName returns a name that works in all file systems, some of which ignore case.
func fileName(student string, taken map[string]bool) string {
	safe := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) {
			return r
		}
		return '_'
	}, printable.Truncate(student, maxFileNameBytes))

	name := safe
	for n := 2; taken[strings.ToLower(name)] || !filepath.IsLocal(name); n++ { // CON is not local on Windows
		name = fmt.Sprintf("%s-%d", safe, n)
	}

	taken[strings.ToLower(name)] = true
	return name
}
