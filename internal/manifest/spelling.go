package manifest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/document"
)

// YAML reads some values differently than people do: 010 is 8, and "! fair" is "fair". Such a value is rejected.
// To read it as it was meant would give the file another meaning than it has for kubectl. If the author can have
// meant what YAML reads, as with the comment in "issue #32", the value is accepted with a warning.

const quoteAdvice = "write the whole value in quotes"

var (
	// freeText matches the fields in which any character has a meaning. Names, images and expressions have no & at
	// their beginning and no # outside of quotes, so that anchors and comments are beyond doubt.
	freeText = regexp.MustCompile(`\.annotations\.|\.env\[\d+\]\.value$|\.steps\[\d+\]\.name$`)
	// attachedComment matches a comment that looks like the next word, as in "issue #32".
	attachedComment = regexp.MustCompile(`^ #[^\s#]`)
	// openString matches an expression that ends inside of a string, with the quote of that string.
	openString = regexp.MustCompile(`^(?:[^'"]|'[^']*'|"[^"]*")*?\B(['"])[^'"]*$`)
	// expressionField matches the fields with CEL expressions, in which ! is the negation.
	expressionField = regexp.MustCompile(`\.(always|until|after|when)$`)
	// appliedSpec matches the field of a test that contains a part of the spec of a network.
	appliedSpec = regexp.MustCompile(`^spec\.steps\[\d+\]\.apply$`)
)

// addMisread reports the values of an object that YAML does not read as they are written. These problems replace
// others of the same field, which are their consequences.
func (v *validator) addMisread(s *schema) {
	c := checkSpelling(v.object, s)

	// If the field is invalid, a doubtful spelling may be the cause.
	for _, w := range c.warnings {
		if slices.ContainsFunc(v.problems, func(p Problem) bool { return p.Field == w.Field }) {
			c.problems = append(c.problems, w)
		}
	}

	misread := map[string]bool{}
	for _, p := range c.problems {
		misread[p.Field] = true
	}
	v.problems = slices.DeleteFunc(v.problems, func(p Problem) bool { return misread[p.Field] })
	v.problems = append(v.problems, c.problems...)
}

type spellingCheck struct{ problems, warnings []Problem }

func checkSpelling(object document.Object, s *schema) *spellingCheck {
	c := &spellingCheck{}
	if root, isFromFile := object.Written(); isFromFile {
		c.value("", root, s, false)
	}

	return c
}

func (c *spellingCheck) warn(path string, w document.Written, message string) {
	if message != "" && len(c.warnings) < maxListed {
		c.warnings = append(c.warnings, Problem{Field: path, Line: w.Line(), Message: message})
	}
}

func (c *spellingCheck) add(path string, w document.Written, message string) {
	if message != "" && len(c.problems) < maxProblems {
		c.problems = append(c.problems, Problem{Field: path, Line: w.Line(), Message: message})
	}
}

// value checks a value and all values in it. Unless it is required, null stands for a missing value.
func (c *spellingCheck) value(path string, w document.Written, s *schema, isRequired bool) {
	if s.isOpaque() && appliedSpec.MatchString(path) {
		s = loadSchema().Properties["spec"]
	}
	if s.isOpaque() || path == "status" || len(c.problems) == maxProblems {
		return
	}

	message := markupProblem(path, w)
	if message != "" && changesMeaning(path, w, s) {
		c.add(path, w, message)
		return
	}
	c.warn(path, w, message)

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
	m := f.Key.Markup()
	if m.Tag != "" {
		c.warn(path, f.Key, fmt.Sprintf("YAML reads %.80q as a tag, and removes it: write the key in quotes", m.Tag))
	}

	switch key := shorten(f.Key.Text()); {
	case m.IsBare && f.Value.IsOmitted():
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
		return fmt.Sprintf(format, m.Tag, "a tag", quoteAdvice+", or delete the tag")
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

// changesMeaning reports whether a value says something else without its markup: nothing is left of it, it is an
// expression, it has lost a negation, or it has another type.
func changesMeaning(path string, w document.Written, s *schema) bool {
	isEmptied := s.isScalar() && w.IsOmitted() || w.Markup().Header != ""
	isExpression := expressionField.MatchString(path) && !freeText.MatchString(path)
	isNegated := w.Markup().Tag == "!" && s.Type == "array"

	// For kubectl, a tag turns null, a number or a boolean into a string.
	value, isScalar := w.Scalar()
	isRetyped := w.Markup().Tag != "" && isScalar && value != w.Text()

	return isEmptied || isExpression || isNegated || isRetyped
}

// cutsString reports whether a comment begins between the quotes of a string in a text.
func cutsString(text, comment string) bool {
	match := openString.FindStringSubmatch(text)
	return match != nil && strings.Contains(comment, match[1])
}

// scalarProblem describes how a value differs from its text, if it does.
func scalarProblem(text string, value any, s *schema) string {
	const format = "%s is invalid: YAML reads it as %d: write the integer without leading zeros or a decimal point"

	number, isInteger := value.(int64)
	switch {
	case !s.hasType(value) && text != "" && s.accepts(text): // such as 007, 1.10 and no
		return shorten(text) + " is invalid: must be a string: write it in quotes"
	case isInteger && s.hasType(value) && !spellsNumber(text, number, s):
		return fmt.Sprintf(format, shorten(text), number)
	}
	return ""
}

func shorten(text string) string { return printable.Truncate(text, maxQuotedBytes) }
