package output

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func printObject(out io.Writer, format string, object any) error {
	encode := encodeJSON
	if format == "yaml" {
		encode = document.EncodeYAML
	}

	data, err := encode(object)
	if err != nil {
		return err
	}

	_, err = TerminalWriter(out).Write(data)
	return err
}

func encodeJSON(object any) ([]byte, error) {
	var buffer bytes.Buffer
	e := json.NewEncoder(&buffer)
	e.SetEscapeHTML(false)
	e.SetIndent("", "    ")
	err := e.Encode(object)

	return buffer.Bytes(), err
}

// Age returns the time since t for a table, or "-" if t is zero.
func Age(t message.Timestamp, now time.Time) string {
	if t == 0 {
		return "-"
	}
	return max(now.Sub(types.Time(t).Std()), 0).Truncate(time.Second).String()
}

// Percent returns a share for a table, rounded down, or "-" if the total is zero.
func Percent[T int64 | uint64](part, total T) string {
	if total == 0 {
		return "-"
	}
	return fmt.Sprintf("%d%%", 100*part/total)
}
