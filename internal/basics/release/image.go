package release

import "regexp"

// olderTag matches an image whose tag names a release before 0.2.0: by the version that all of them have, or by the
// commit of the only one with staking. Under another name, 0.1.0 can be the first version of a user's own node.
var olderTag = regexp.MustCompile(`^(([^@]+/)?posnet:v?0\.1\.0|[^@]+:(sha-)?5d71f23(8[0-9a-f]*)?)(@|$)`)

// LacksProtocol3 reports whether the name of an image shows that its nodes cannot run protocol version 3. A digest
// alone, or a tag such as latest, shows nothing.
func LacksProtocol3(image string) bool { return olderTag.MatchString(image) }
