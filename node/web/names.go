package web

import "fmt"

// animals are the words of the names of guests on the English page.
var animals = []string{
	"Otter", "Panda", "Tiger", "Lion", "Fox", "Wolf", "Bear", "Deer", "Horse", "Zebra",
	"Camel", "Koala", "Hare", "Cat", "Lynx", "Seal", "Whale", "Shark", "Crab", "Frog",
	"Eagle", "Owl", "Swan", "Crane", "Dove", "Lark", "Gull", "Bee", "Yak", "Rhino",
	"Hippo", "Bison", "Moose", "Llama", "Gecko", "Puma", "Heron", "Parrot", "Beaver", "Dolphin",
}

// GuestName returns the name that the English page gives to a guest, such as "Otter 42". prefix is the first four
// bytes of the guest's session key, big-endian. A test in internal/localnet/screen compares this rule with that of names.js.
func GuestName(prefix uint32) string {
	first, second := int(prefix>>16), int(prefix&0xffff)

	return fmt.Sprintf("%s %d", animals[first%len(animals)], 10+second%90)
}
