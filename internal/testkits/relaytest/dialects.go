package relaytest

import "regexp"

var (
	errorText  = regexp.MustCompile(`^(\{"status":[45]\d\d,"error":)"(?:[^"\\]|\\.)*"`)
	recordText = regexp.MustCompile(`("state":"\w+",[^{}]*?"reason":)"(?:[^"\\]|\\.)*"`)
)

// Dialects returns edits of the responses, by name, that change only their texts. Clients must reach the same outcomes in each.
func Dialects() map[string]Edit {
	return map[string]Edit{
		"current":    Forward,
		"scrambled":  withText("lorem ipsum"),
		"misleading": withText("pool[0].nonce There is no operation"),
	}
}

// withText replaces the texts of all errors, and of all records that wait or were dropped.
func withText(text string) Edit {
	replacement := []byte(`${1}"` + text + `"`)

	return func(frame []byte) Action {
		return Forward(recordText.ReplaceAll(errorText.ReplaceAll(frame, replacement), replacement))
	}
}
