package web

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
)

// animals are the words of the names of guests on the English page.
var animals = sync.OnceValue(func() []string {
	var texts map[string]string

	source, err := assets.ReadFile("page/en.json")
	if err == nil {
		err = json.Unmarshal(source, &texts)
	}
	if err != nil {
		panic("web: cannot read the embedded texts: " + err.Error())
	}

	return strings.Fields(texts["guestNames"])
})

// GuestName returns the name that the English page gives to a guest, such as "Otter 42". prefix is the first four
// bytes of the guest's session key, big-endian. A test in internal/localnet/screen compares this rule with that of names.js.
func GuestName(prefix uint32) string {
	list := animals()
	first, second := int(prefix>>16), int(prefix&0xffff)

	return fmt.Sprintf("%s %d", list[first%len(list)], 10+second%90)
}
