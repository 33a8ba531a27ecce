// Package journal records what happens to a network on this host: in its log, and for the user who watches it.
package journal

import (
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/posnet/posnet/devnet/logs"
	"github.com/posnet/posnet/internal/localnet"
)

// Journal is that of one network. The name of an event is that of a validator or of the network. It is safe for
// concurrent use.
type Journal struct {
	localnet.CommandLines

	log     *slog.Logger
	show    func(logs.Warning)
	notices noticeLog
}

// New returns a journal that writes to a log, and passes each event to show.
func New(log io.Writer, show func(logs.Warning), c localnet.CommandLines) *Journal {
	return &Journal{CommandLines: c, log: slog.New(slog.NewJSONHandler(log, nil)), show: show}
}

// Report records an event that the user has caused.
func (j *Journal) Report(name, text string) {
	j.log.Info(text, "name", name)
	j.show(logs.Warning{Node: name, Time: time.Now(), Info: true, Text: text})
}

// Notice records warnings.
func (j *Journal) Notice(name string, texts ...string) {
	for _, text := range texts {
		j.log.Warn(text, "name", name)
		j.notices.add(name + ": " + text)
		j.show(logs.Warning{Node: name, Time: time.Now(), Text: text})
	}
}

// Error records an error. It can have several lines.
func (j *Journal) Error(name string, err error) {
	text := strings.Join(strings.Fields(err.Error()), " ")
	j.log.Error(text, "name", name)
	j.show(logs.Warning{Node: name, Time: time.Now(), Error: true, Text: text})
}
