package printable

import "fmt"

// Count returns a number with a noun whose plural ends in s, such as "1 draw" or "2 draws".
func Count[T int | int64 | uint64](n T, noun string) string {
	if n == 1 {
		return "1 " + noun
	}

	return fmt.Sprintf("%d %ss", n, noun)
}
