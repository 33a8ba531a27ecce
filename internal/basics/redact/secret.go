package redact

import (
	"bytes"
	"encoding/json"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/shell"
)

// secret is a password with the text around it. In http://alice:swordfish@node.example, it is "swordfish" between
// "ice:" and "@node".
//
// A message can contain only a part of a password, because it has shortened the value or split it at a comma. So any
// start of the password is hidden after its lead, any end before its trail, and a piece that is quoted alone. Elsewhere
// the same letters remain: the password "posnet" must not erase that word from all advice.
type secret struct {
	password string
	lead     string // empty for a token that takes the place of the user
	trail    string // empty for a query, which ends the address
}

// spellings returns the secret in each way in which a message can spell it, in lower case.
func (s secret) spellings() (all []secret) {
	quoted := unquote(strconv.Quote(s.password))
	line := printable.Line(s.password, len(s.password))
	inJSON, _ := json.Marshal(s.password) // it cannot fail for a string

	passwords := []string{
		s.password,
		printable.Escape(s.password),
		line,
		quoted,
		unquote(strconv.Quote(line)),
		unquote(strconv.Quote(quoted)),
		unquote(string(inJSON)),
		strings.Trim(shell.Words(" "+s.password+" "), "$' "), // the spaces make it quote
		path.Clean(s.password),
		strings.TrimPrefix(url.UserPassword("", s.password).String(), ":"),
	}
	if decoded, err := url.PathUnescape(s.password); err == nil {
		passwords = append(passwords, decoded)
	}

	slices.Sort(passwords)
	for _, password := range slices.Compact(passwords) {
		all = append(all, secret{
			password: string(lowerASCII(password)),
			lead:     string(lowerASCII(s.lead)),
			trail:    string(lowerASCII(s.trail)),
		})
	}

	return all
}

func unquote(quoted string) string { return quoted[1 : len(quoted)-1] }

// mark sets isHidden for the bytes of a text that belong to the password.
func (s secret) mark(text []byte, isHidden []bool) {
	for _, at := range indexes(text, s.lead) {
		start := at + len(s.lead)
		for i := 0; i < len(s.password) && start+i < len(text) && text[start+i] == s.password[i]; i++ {
			isHidden[start+i] = true
		}
	}

	for _, end := range indexes(text, s.trail) {
		for i := 1; i <= len(s.password) && i <= end && text[end-i] == s.password[len(s.password)-i]; i++ {
			isHidden[end-i] = true
		}
	}

	for piece := range strings.FieldsFuncSeq(s.password, isSeparator) {
		for _, quote := range indexes(text, `"`+piece+`"`) {
			for i := range len(piece) {
				isHidden[quote+1+i] = true
			}
		}
	}
}

// isSeparator reports whether commands split their arguments at a character.
func isSeparator(r rune) bool { return r == ',' || r == ':' }

// indexes returns each position of a part in a text. An empty part has none.
func indexes(text []byte, part string) (found []int) {
	for start := 0; part != ""; {
		i := bytes.Index(text[start:], []byte(part))
		if i < 0 {
			break
		}

		found = append(found, start+i)
		start += i + 1
	}

	return found
}
