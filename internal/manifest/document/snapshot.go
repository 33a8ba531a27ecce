package document

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/posnet/posnet/api/v1alpha1"
)

// A snapshot is one string of up to 48 MB. Other YAML of that size can take gigabytes to parse, and the parser has
// no limits. So a placeholder stands in for each large snapshot, and the rest of the file must be small. The parser
// confirms that each placeholder is the value of a field.

const (
	snapshotKey = v1alpha1.SnapshotDataKey
	// minExtractedBytes is the size of about 2,500 accounts. Smaller snapshots are parsed in place.
	minExtractedBytes = 256 << 10
)

// snapshotStart matches the key of a snapshot and the beginning of its value, a quoted string or a literal block.
var snapshotStart = regexp.MustCompile(
	regexp.QuoteMeta(snapshotKey) + `["']?[ \t]*:\s*(["']|\|[-+]?[ \t]*(?:#.*)?\r?\n)`)

// snapshotText is the value of a field snapshot.json.
type snapshotText struct {
	source []byte // as in the file, with its quotes or the header of its block
	line   int
	owners []map[string]any // the objects that contain its placeholder
}

// extractSnapshots returns a copy of a file with placeholders and the same line numbers, and the snapshots by
// placeholder.
func extractSnapshots(data []byte) ([]byte, map[string]*snapshotText, error) {
	var text []byte
	snapshots := map[string]*snapshotText{}

	for len(data) > 0 {
		room := maxTextBytes - len(text)
		start, end := findSnapshot(data, room)
		value := data[start:end]
		isLarge := len(value) >= minExtractedBytes
		if start+bytes.Count(value, newline) > room {
			return nil, nil, errorAt(0, "the file is larger than %d MiB without its snapshots: split it",
				maxTextBytes>>20)
		}

		text = append(text, data[:start]...)
		data = data[end:]
		if isLarge {
			placeholder := rand.Text()
			snapshots[placeholder] = &snapshotText{source: value, line: lineAt(text, len(text))}
			value = append([]byte(strconv.Quote(placeholder)), emptyLines(value)...)
		}
		text = append(text, value...)
	}
	return text, snapshots, nil
}

// findSnapshot returns the range of the first snapshot that begins before limit, or the empty range at the end.
func findSnapshot(data []byte, limit int) (start, end int) {
	match := snapshotStart.FindSubmatchIndex(data[:min(len(data), max(limit, 0))])
	if match == nil {
		return len(data), len(data)
	}

	start = match[2]
	body := data[match[3]:]
	if data[start] != '|' {
		return start, match[3] + quotedLength(body, data[start])
	}

	keyLine := data[bytes.LastIndexByte(data[:match[0]], '\n')+1:]
	return start, match[3] + blockLength(body, indentation(keyLine))
}

// quotedLength returns the length of the rest of a quoted string.
func quotedLength(body []byte, quote byte) int {
	for i := 0; i < len(body); i++ {
		switch {
		case quote == '"' && body[i] == '\\':
			i++
		case body[i] != quote:
		case bytes.HasPrefix(body[i:], []byte("''")):
			i++
		default:
			return i + 1
		}
	}
	return len(body)
}

// blockLength returns the length of the lines of a literal block, which are indented further than its key.
func blockLength(body []byte, keyIndentation int) int {
	required := max(blockIndentation(body), keyIndentation+1)

	length := 0
	for line := range bytes.Lines(body) {
		if len(line) > 1 && indentation(line) < required && len(bytes.TrimSpace(line)) > 0 {
			break
		}
		length += len(line)
	}
	return length
}

// blockIndentation returns the indentation of the first line that is not empty.
func blockIndentation(body []byte) int {
	space := body[:len(body)-len(bytes.TrimLeft(body, " \r\n"))]
	return len(space) - len(bytes.TrimRight(space, " "))
}

func indentation(line []byte) int { return len(line) - len(bytes.TrimLeft(line, " ")) }

// restoreSnapshots replaces the placeholders.
func restoreSnapshots(snapshots map[string]*snapshotText) error {
	for _, s := range snapshots {
		if len(s.owners) != 1 {
			return errorAt(s.line, "a large %s must be the value of one field, without aliases", snapshotKey)
		}

		text, ok := decodeString(s.source)
		if !ok {
			return errorAt(s.line, "%s is not a valid string: the file is damaged; save it again", snapshotKey)
		}
		s.owners[0][snapshotKey] = text
	}
	return nil
}

func decodeString(source []byte) (text string, ok bool) {
	switch {
	case source[0] == '|':
		return decodeBlock(source), true
	case source[0] != source[len(source)-1]: // the closing quote is missing
		return "", false
	}

	ok = json.Unmarshal(source, &text) == nil || yaml.Unmarshal(source, &text) == nil
	return text, ok
}

func decodeBlock(source []byte) string {
	header, body, _ := bytes.Cut(source, newline)
	indent := blockIndentation(body)

	var b strings.Builder
	b.Grow(len(body))
	for line := range bytes.Lines(body) {
		line = bytes.TrimRight(line, "\r\n")
		b.Write(line[min(indent, len(line)):])
		b.WriteByte('\n')
	}

	text := b.String()
	stripped := strings.TrimRight(text, "\n")
	switch {
	case bytes.HasPrefix(header, []byte("|+")):
		return text
	case bytes.HasPrefix(header, []byte("|-")), stripped == "":
		return stripped
	}
	return text[:len(stripped)+1]
}
