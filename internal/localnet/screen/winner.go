package screen

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/web"
)

// FormatWinner adds the name on the page to a guest of a network's status, such as "Otter 42 (guest 00280020)". The
// digits stay, because the line console names guests by their keys. A validator's name is returned as it is.
func FormatWinner(winner string) string {
	digits, isGuest := strings.CutPrefix(winner, "guest ")
	prefix, err := strconv.ParseUint(digits, 16, 32)
	if !isGuest || err != nil {
		return winner
	}

	return fmt.Sprintf("%s (%s)", web.GuestName(uint32(prefix)), winner)
}
