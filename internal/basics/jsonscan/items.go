package jsonscan

// CountItems returns the number of items in all arrays of a JSON text, without allocating. Items determine the memory for
// decoding, because the two bytes of "0," can allocate a whole struct. The result is meaningless for malformed JSON, which
// encoding/json rejects before it decodes anything.
func CountItems(b []byte) int {
	// Each item and each member follows either a comma or an opening bracket. Only members have a colon.
	items := 0
	for i := 0; i < len(b); i++ {
		switch b[i] {
		case '"':
			end, ok := skipString(b, i)
			if !ok {
				return items
			}
			i = end - 1
		case '[', '{':
			if next := skipSpace(b, i+1); next < len(b) && b[next] != ']' && b[next] != '}' {
				items++
			}
		case ',':
			items++
		case ':':
			items--
		}
	}
	return items
}
