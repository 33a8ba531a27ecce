// Package redact removes passwords from the messages of a program.
//
// Any message can repeat an argument, also one of a library, the system or a child process. The package therefore
// looks for the passwords that the program has received, instead of relying on the code that writes a message.
package redact

import (
	"context"
	"io"
	"strings"
)

// mask replaces a password, as in url.URL.Redacted.
const mask = "xxxxx"

// Filter hides passwords in text. The zero value knows none.
type Filter struct{ secrets []secret }

// New returns a filter for the passwords in the arguments and the environment of a program.
func New(args, environ []string) Filter {
	var f Filter
	for _, value := range append(addressVariables(environ), args...) {
		for _, s := range findSecrets(value) {
			f.secrets = append(f.secrets, s.spellings()...)
		}
	}

	return f
}

// addressVariables returns the values of the variables that posnet reads.
func addressVariables(environ []string) (values []string) {
	for _, entry := range environ {
		name, value, _ := strings.Cut(entry, "=")
		name = strings.ToUpper(name)

		if strings.HasPrefix(name, "POSNET_") || strings.HasSuffix(name, "_PROXY") {
			values = append(values, value)
		}
	}

	return values
}

// String returns text without the passwords.
func (f Filter) String(text string) string { return f.Between("", text, "") }

// Between returns a part of a longer text without the passwords, also those that begin before it or end after it.
func (f Filter) Between(before, text, after string) string {
	if len(f.secrets) == 0 {
		return text
	}

	lower := lowerASCII(before + text + after)
	isHidden := make([]bool, len(lower))
	for _, s := range f.secrets {
		s.mark(lower, isHidden)
	}
	isHidden = isHidden[len(before):]

	var out strings.Builder
	for i := range len(text) {
		switch {
		case !isHidden[i]:
			out.WriteByte(text[i])
		case i == 0 || !isHidden[i-1]:
			out.WriteString(mask)
		}
	}

	return out.String()
}

// Words returns a command line without its passwords.
func Words(words []string) []string {
	f := New(words, nil)

	hidden := make([]string, len(words))
	for i, word := range words {
		hidden[i] = f.String(word)
	}

	return hidden
}

// lowerASCII keeps the position of each byte, unlike strings.ToLower.
func lowerASCII(text string) []byte {
	lower := []byte(text)
	for i, c := range lower {
		if 'A' <= c && c <= 'Z' {
			lower[i] += 'a' - 'A'
		}
	}

	return lower
}

// Writer returns a writer that filters each write. Without passwords it returns out, so that a child process can
// inherit the file.
func (f Filter) Writer(out io.Writer) io.Writer {
	if len(f.secrets) == 0 {
		return out
	}

	return &writer{filter: f, out: out}
}

type writer struct {
	filter Filter
	out    io.Writer
}

func (w *writer) Write(text []byte) (int, error) {
	if _, err := io.WriteString(w.out, w.filter.String(string(text))); err != nil {
		return 0, err
	}

	return len(text), nil
}

// Unwrap lets a caller find out whether the text goes to a terminal.
func (w *writer) Unwrap() io.Writer { return w.out }

type contextKey struct{}

// NewContext returns a context with a filter, for messages that become a part of a result or a file.
func NewContext(ctx context.Context, f Filter) context.Context {
	return context.WithValue(ctx, contextKey{}, f)
}

// FromContext returns the filter of a context, or else one that changes nothing.
func FromContext(ctx context.Context) Filter {
	f, _ := ctx.Value(contextKey{}).(Filter)

	return f
}
