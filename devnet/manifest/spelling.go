package manifest

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/document"
	"github.com/posnet/posnet/internal/printable"
)

// YAML reads some values differently than people do: 010 is 8, and "! fair" is "fair". Such a value is rejected.
// To read it as it was meant would give the file another meaning than it has for kubectl.

const quoteAdvice = "write the whole value in quotes"

var (
	// freeText matches the fields in which any character has a meaning. Names, images and expressions have no & at
	// their beginning and no # outside of quotes, so that anchors and comments are beyond doubt.
	freeText = regexp.MustCompile(`\.annotations\.|\.env\[\d+\]\.value$|\.steps\[\d+\]\.name$`)
	// attachedComment matches a comment that looks like the next word, as in "issue #32".
	attachedComment = regexp.MustCompile(`^ #[^\s#]`)
	// openString matches an expression that ends inside of a string, with the quote of that string.
	openString = regexp.MustCompile(`^(?:[^'"]|'[^']*'|"[^"]*")*?\B(['"])[^'"]*$`)
	// decimalInteger matches the amounts of the command line that are numbers in YAML, too.
	decimalInteger = regexp.MustCompile(`^[-+]?(\d+|[1-9]\d{0,2}(_\d{3})+)$`)
	// appliedSpec matches the field of a test that contains a part of the spec of a network.
	appliedSpec = regexp.MustCompile(`^spec\.steps\[\d+\]\.apply$`)
)

// checkSpelling reports the values of an object that YAML does not read as they are written. These problems replace
// others of the same field, which are their consequences.
func (v *validator) checkSpelling(s *schema) {
	root, isFromFile := v.object.Written()
	if !isFromFile {
		return
	}

	c := &spellingCheck{}
	c.value("", root, s, false)

	misread := map[string]bool{}
	for _, p := range c.problems {
		misread[p.Field] = true
	}
	v.problems = slices.DeleteFunc(v.problems, func(p Problem) bool { return misread[p.Field] })
	v.problems = append(v.problems, c.problems...)
}

type spellingCheck struct{ problems []Problem }

func (c *spellingCheck) add(path string, w document.Written, message string) {
	if message != "" && len(c.problems) < maxProblems {
		c.problems = append(c.problems, Problem{Field: path, Line: w.Line(), Message: message})
	}
}

// value checks a value and all values in it. Unless it is required, null stands for a missing value.
func (c *spellingCheck) value(path string, w document.Written, s *schema, isRequired bool) {
	if s.PreserveUnknown && appliedSpec.MatchString(path) {
		s = loadSchema().Properties["spec"]
	}
	if s.PreserveUnknown || path == "status" || len(c.problems) == maxProblems {
		return
	}

	if message := markupProblem(path, w); message != "" {
		c.add(path, w, message)
		return
	}
	if value, isScalar := w.Scalar(); isScalar && (value != nil || isRequired) {
		c.add(path, w, scalarProblem(w.Text(), value, s))
	} else if !isScalar && s.Type == "string" {
		c.add(path, w, "must be a string, but YAML reads a list or an object: "+quoteAdvice)
	}

	if s.Items != nil {
		for i, item := range w.Items() {
			c.value(itemPath(path, i), item, s.Items, true)
		}
	}
	if s.Type == "object" {
		for _, f := range w.Fields() {
			c.field(fieldPath(path, f.Name), f, s)
		}
	}
}

func (c *spellingCheck) field(path string, f document.Field, parent *schema) {
	switch m, key := f.Key.Markup(), shorten(f.Key.Text()); {
	case m.Tag != "":
		c.add(path, f.Key, fmt.Sprintf("YAML reads %.80q as a tag, and removes it: write the key in quotes", m.Tag))
	case m.IsBare:
		c.add(path, f.Key, fmt.Sprintf("%s has no value: %s", key, document.CommaAdvice))
	case f.Name != f.Key.Text():
		c.add(path, f.Key, fmt.Sprintf("YAML reads the key %s as %s: write it in quotes", key, shorten(f.Name)))
	case parent.child(f.Name) != nil:
		c.value(path, f.Value, parent.child(f.Name), slices.Contains(parent.Required, f.Name))
	}
}

// markupProblem describes the part of a value that YAML has removed, if any.
func markupProblem(path string, w document.Written) string {
	const format = "YAML reads %.80q as %s, and removes it: %s"

	switch m := w.Markup(); {
	case m.Tag != "":
		return fmt.Sprintf(format, m.Tag, "a tag", quoteAdvice)
	case m.Header != "":
		return fmt.Sprintf(format, m.Header, "the beginning of a block", quoteAdvice)
	case m.Anchor != "" && (w.Text() == "" || freeText.MatchString(path)):
		return fmt.Sprintf(format, m.Anchor, "an anchor", quoteAdvice+", or delete the unused anchor")
	case m.Comment != "" && cutsString(w.Text(), m.Comment):
		return fmt.Sprintf(format, strings.TrimSpace(m.Comment), "a comment", quoteAdvice)
	case attachedComment.MatchString(m.Comment) && freeText.MatchString(path):
		return fmt.Sprintf(format, m.Comment[1:], "a comment", quoteAdvice+", or a space after the # of a comment")
	}
	return ""
}

// cutsString reports whether a comment begins between the quotes of a string in a text.
func cutsString(text, comment string) bool {
	match := openString.FindStringSubmatch(text)
	return match != nil && strings.Contains(comment, match[1])
}

// scalarProblem describes how a value differs from its text, if it does.
func scalarProblem(text string, value any, s *schema) string {
	const format = "%s is invalid: YAML reads it as %d: write the integer in decimal digits, without leading zeros"

	number, isInteger := value.(int64)
	switch {
	case !s.hasType(value) && text != "" && s.accepts(text): // such as 007, 1.10 and no
		return shorten(text) + " is invalid: must be a string: write it in quotes"
	case isInteger && s.hasType(value) && !spellsNumber(text, number, s):
		return fmt.Sprintf(format, shorten(text), number)
	}
	return ""
}

// spellsNumber reports whether the command line reads a text as a number. A quantity follows the rules of Kubernetes
// instead, which allow 2.0 and 1e9.
func spellsNumber(text string, number int64, s *schema) bool {
	if decimalInteger.MatchString(text) {
		read, err := strconv.ParseInt(strings.ReplaceAll(text, "_", ""), 10, 64)
		return err == nil && read == number
	}
	return s.IntOrString && s.accepts(text)
}

func shorten(text string) string { return printable.Truncate(text, maxQuotedBytes) }
