package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"
)

// reasonComment matches the two reasons for which a release may break a program.
var reasonComment = regexp.MustCompile(`^# (Users gain|No page shows) \S`)

// readExceptions returns the accepted messages of a file, which need not exist. Each paragraph of the file has a comment
// with the reason, and then the messages:
//
//	# Users gain a time that survives JSON tools.
//	package client: Pending.T: changed from int64 to string
func readExceptions(path string) (messages []string, err error) {
	text, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	hasReason := false
	for line := range strings.Lines(string(text)) {
		switch line = strings.TrimSpace(line); {
		case line == "":
			hasReason = false
		case strings.HasPrefix(line, "#"):
			hasReason = hasReason || reasonComment.MatchString(line)
		case hasReason:
			messages = append(messages, line)
		default:
			return nil, fmt.Errorf(`%q has no reason: begin its paragraph with "# Users gain …" or "# No page shows …"`, line)
		}
	}
	return messages, nil
}
