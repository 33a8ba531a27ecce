// Package phrase holds the sentences that students read, so that they can be shown in the language of the assignment.
package phrase

import (
	"fmt"
	"strings"
)

// Language is one of the languages of docs/lab.md.
type Language string

// The languages.
const (
	English Language = "en"
	Chinese Language = "zh"
)

// ParseLanguage accepts a language with or without a region, such as zh, zh-CN or zh_CN.UTF-8.
func ParseLanguage(tag string) (l Language, ok bool) {
	tag, _, _ = strings.Cut(strings.ReplaceAll(strings.ToLower(tag), "_", "-"), "-")
	l = Language(tag)

	return l, l == English || l == Chinese
}

// Text is a sentence whose language is not chosen yet. The zero value is empty.
type Text struct {
	format string
	args   []any
}

// Of returns a sentence. The format must be a literal with an entry in chinese.go. An argument can be a Text.
func Of(format string, args ...any) Text { return Text{format, args} }

// Verbatim returns a text that has no translation, such as the error of a library.
func Verbatim(text string) Text { return Text{"%s", []any{text}} }

// IsEmpty reports whether t is the zero value.
func (t Text) IsEmpty() bool { return t.format == "" }

// String returns the sentence in English.
func (t Text) String() string { return t.In(English) }

// In returns the sentence in a language.
func (t Text) In(l Language) string {
	format := t.format
	if translated, ok := chinese[format]; ok && l == Chinese {
		format = translated
	}

	args := make([]any, len(t.args))
	for i, arg := range t.args {
		args[i] = arg
		if inner, ok := arg.(Text); ok {
			args[i] = inner.In(l)
		}
	}
	return fmt.Sprintf(format, args...)
}
