package chain

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/node/rpc/operations"
	"github.com/posnet/posnet/node/types"
)

var (
	operationName = regexp.MustCompile(`^[A-Za-z]\w*$`)
	argument      = regexp.MustCompile(`(?s)^([A-Za-z]\w*)=(.*)$`)
	// hexValue matches hashes and keys, which can look like a number.
	hexValue = regexp.MustCompile(`^[0-9A-Fa-f]{32,}$`)
	// wordList matches a,b and [a, b].
	wordList = regexp.MustCompile(`^\[?[\w-]+(, *[\w-]+)*\]?$`)
	listItem = regexp.MustCompile(`[\w-]+`)
	// unquotedObject matches what PowerShell 5.1 and cmd leave of '{"op":"pool"}'.
	unquotedObject = regexp.MustCompile(`^'?\{\s*\w+\s*:[^"]*$`)
)

// parseRequests returns the requests of a command line. An operation and the NAME=VALUE words after it become one
// JSON object. All other words stay as they are, so that users can see how a server responds to invalid input.
func parseRequests(words []string, resolve resolver) (requests []string) {
	for len(words) > 0 {
		first := words[0]
		words = words[1:]
		if !operationName.MatchString(first) || json.Valid([]byte(first)) {
			requests = append(requests, first)
			continue
		}

		var fields []string
		for ; len(words) > 0 && argument.MatchString(words[0]); words = words[1:] {
			name, value, _ := strings.Cut(words[0], "=")
			fields = append(fields, jsonString(name)+":"+typedValue(first, name, value, resolve))
		}

		request := `{"op":` + jsonString(first)
		if len(fields) > 0 {
			request += `,"args":{` + strings.Join(fields, ",") + "}"
		}
		requests = append(requests, request+"}")
	}

	return requests
}

// resolver returns the string that the API takes for the value of an argument, such as the account of dev0.
type resolver func(argument, value string) string

// argumentType returns the Type of an operations.Field, or nil if the API has no such argument.
func argumentType(op, name string) any {
	for _, o := range operations.All {
		if field := o.Arg(name); string(o.Name) == op && field != nil {
			return field.Type
		}
	}
	return nil
}

// typedValue is like jsonValue, and adds the quotes and brackets that the type of the argument needs.
func typedValue(op, name, text string, resolve resolver) string {
	isExplicit := text == "null" || (json.Valid([]byte(text)) && strings.ContainsAny(text, `"[{`))
	if isExplicit {
		return text
	}

	switch argumentType(op, name).(type) {
	case string, types.Account, types.Hash, types.Signature:
		return jsonString(resolve(name, text))
	case operations.List, []string, []types.PublicKey:
		if wordList.MatchString(text) {
			encoded, _ := json.Marshal(listItem.FindAllString(text, -1)) // it cannot fail for strings
			return string(encoded)
		}
	}

	return jsonValue(text)
}

func jsonValue(text string) string {
	if json.Valid([]byte(text)) && !hexValue.MatchString(text) {
		return text
	}
	return jsonString(text)
}

func jsonString(text string) string {
	encoded, _ := json.Marshal(text) // it cannot fail for a string
	return string(encoded)
}

func hasLostQuotes(word string) bool { return unquotedObject.MatchString(word) }

// The limits of all files of requests together.
const (
	// maxRequestBytes is less than document.ReadFile returns of a larger file, so that no request is silently lost.
	maxRequestBytes = 16 << 20
	// maxRequests limits the memory: two bytes can be a request.
	maxRequests = 100_000
)

// readRequests returns the requests in some files.
func readRequests(paths []string) (requests []string, err error) {
	const advice = "send them in several calls"

	size := 0
	for _, path := range paths {
		text, err := document.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("cannot read the requests: %w", err)
		}

		if size += len(text); size > maxRequestBytes {
			return nil, fmt.Errorf("%s: the requests have more than %d bytes: %s", document.Name(path), maxRequestBytes, advice)
		}

		found, err := splitRequests(text)
		if err != nil {
			return nil, fmt.Errorf(`%s: %w: it must contain JSON such as {"op":"pool"}`, document.Name(path), err)
		}
		if requests = append(requests, found...); len(requests) > maxRequests {
			return nil, fmt.Errorf("%s: there are more than %d requests: %s", document.Name(path), maxRequests, advice)
		}
	}

	return requests, nil
}

// splitRequests returns the JSON values of a file. It stops at the first one beyond maxRequests.
func splitRequests(text []byte) (requests []string, err error) {
	decoder := json.NewDecoder(bytes.NewReader(printable.ToUTF8(text)))
	for len(requests) <= maxRequests {
		var request json.RawMessage
		switch err := decoder.Decode(&request); {
		case errors.Is(err, io.EOF) && len(requests) == 0:
			return nil, errors.New("the file is empty")
		case errors.Is(err, io.EOF):
			return requests, nil
		case err != nil:
			return nil, fmt.Errorf("request %d is invalid: %w", len(requests)+1, err)
		}

		requests = append(requests, string(request))
	}
	return requests, nil
}
