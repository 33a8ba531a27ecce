package printable

import (
	"encoding/binary"
	"testing"
	"unicode/utf16"
	"unicode/utf8"
)

func TestToUTF8(t *testing.T) {
	for text, want := range map[string]string{
		"":                      "",
		"a":                     "a",
		"caf\xe9":               "caf\xe9",
		"\x00\x01":              "\x00\x01",
		"\ufeff{}":              "{}",
		"\xff\xfe":              "",
		"\xff\xfe{\x00}\x00":    "{}",
		"\xfe\xff\x00{\x00}":    "{}",
		"\xff\xfea\x00b":        "a\ufffd",
		"\xff\xfe\x3d\xd8a\x00": "\ufffda",
	} {
		if got := string(ToUTF8([]byte(text))); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// FuzzToUTF8 checks the size of the result, and that every text survives both byte orders of UTF-16.
func FuzzToUTF8(f *testing.F) {
	f.Add("name: 权益 🚀\r\n")

	f.Fuzz(func(t *testing.T, text string) {
		if got := ToUTF8([]byte(text)); len(got) > (len(text)+1)/2*3 {
			t.Errorf("%q has grown to %d bytes", text, len(got))
		}
		if !utf8.ValidString(text) {
			return
		}

		for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
			var encoded []byte
			for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
				encoded = order.AppendUint16(encoded, unit)
			}
			if got := string(ToUTF8(encoded)); got != text {
				t.Errorf("%v: got %q, want %q", order, got, text)
			}
		}
	})
}
