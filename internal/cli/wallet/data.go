package wallet

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/basics/input"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/types"
)

// dataFlags select the data of a transfer.
type dataFlags struct{ text, file string }

func (f *dataFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.text, "data", "", "text to store in the transfer, such as a reference; an empty text means no data")
	cmd.Flags().StringVar(&f.file, "data-file", "", "file whose bytes are stored in the transfer; - for standard input")
	usage.CompleteFlag(cmd, "data", cobra.NoFileCompletions)
}

// read returns the data unchanged, or nil if there is none.
func (f *dataFlags) read(cmd *cobra.Command) (data []byte, err error) {
	var source string
	switch flags := cmd.Flags(); {
	case flags.Changed("data") && flags.Changed("data-file"):
		return nil, usage.Errorf("--data and --data-file exclude each other: a transfer has one data field")
	case f.text != "":
		source = "--data"
		data = []byte(f.text)
	case flags.Changed("data-file"):
		source = fmt.Sprintf("--data-file %q", f.file)
		data, err = f.readFile(cmd)
	default:
		return nil, nil
	}

	switch {
	case err != nil:
		return nil, fmt.Errorf("--data-file: %w", err)
	case len(data) == 0: // a failed command before a pipe must not pay without the reference
		return nil, usage.Errorf("%s is empty: omit the flag for a transfer without data", source)
	case len(data) > types.MaxDataBytes:
		return nil, usage.Errorf("%s has more than %d bytes, the greatest ledger.maxDataBytes: send its hash instead",
			source, types.MaxDataBytes)
	}

	if name, _, isFound := findSecret(string(data)); isFound {
		return nil, usage.Errorf("%s contains the secret of the key %s, which a block would publish: send other data", source, name)
	}
	return data, nil
}

// readFile reads at most one byte more than any network accepts.
func (f *dataFlags) readFile(cmd *cobra.Command) ([]byte, error) {
	read := func(r io.Reader) ([]byte, error) { return io.ReadAll(io.LimitReader(r, types.MaxDataBytes+1)) }

	if f.file == "-" {
		return input.Await(cmd.Context(), func() ([]byte, error) { return read(cmd.InOrStdin()) })
	}
	return input.ReadFile(f.file, read)
}

// checkDataSize compares data with the limit of a network. A node that does not know data cannot name the limit.
func checkDataSize(data []byte, limit uint32) error {
	switch {
	case len(data) <= int(limit):
		return nil
	case limit == 0:
		return errors.New("this network allows no data: set spec.ledger.maxDataBytes in a new chain or a fork")
	}

	return fmt.Errorf("the data has %d bytes: ledger.maxDataBytes of this network allows at most %d", len(data), limit)
}

// maxShownData is the number of bytes that a table shows of formatted data. A SHA-256 hash fits, with a prefix.
const maxShownData = 80

// formatData returns text in quotes, and all other data as hex. Neither can control a terminal.
func formatData(data []byte) string {
	switch text := string(data); {
	case text == "":
		return "-"
	case utf8.ValidString(text) && !strings.ContainsFunc(text, isNeverText):
		return quoteText(printable.Truncate(text, maxShownData))
	}

	return printable.Truncate(fmt.Sprintf("%#x", data), maxShownData)
}

// isNeverText reports whether a character makes data binary. The web page has the same rule, in transfers.js.
func isNeverText(r rune) bool {
	if r == '\t' || r == '\n' || r == '\r' {
		return false
	}

	return r == '\u200b' || r == '\ufeff' || unicode.In(r, unicode.Cc, unicode.Bidi_Control, unicode.Zl, unicode.Zp)
}

// quoteText is like strconv.Quote, but keeps all kinds of spaces, and the joiners that scripts and emoji need.
func quoteText(text string) string {
	var b strings.Builder
	for _, r := range text {
		if unicode.Is(unicode.Join_Control, r) {
			b.WriteRune(r)
			continue
		}

		quoted := strconv.QuoteToGraphic(string(r))
		b.WriteString(quoted[1 : len(quoted)-1])
	}

	return `"` + b.String() + `"`
}
