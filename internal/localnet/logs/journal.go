package logs

import (
	"io"
	"log/slog"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/localnet/admin"
)

// Journal is that of one network. The name of an event is that of a validator or of the network. It is safe for
// concurrent use.
type Journal struct {
	admin.CommandLines

	log     *slog.Logger
	show    func(Warning)
	notices noticeLog
}

// NewJournal returns a journal that writes to a log, and passes each event to show.
func NewJournal(log io.Writer, show func(Warning), c admin.CommandLines) *Journal {
	return &Journal{CommandLines: c, log: slog.New(slog.NewJSONHandler(log, nil)), show: show}
}

// Report records an event that the user has caused.
func (j *Journal) Report(name, text string) {
	j.log.Info(text, "name", name)
	j.show(Warning{Node: name, Time: time.Now(), Info: true, Text: text})
}

// Notice records warnings.
func (j *Journal) Notice(name string, texts ...string) {
	for _, text := range texts {
		j.log.Warn(text, "name", name)
		j.notices.add(name + ": " + text)
		j.show(Warning{Node: name, Time: time.Now(), Text: text})
	}
}

// Error records an error. It can have several lines.
func (j *Journal) Error(name string, err error) {
	text := strings.Join(strings.Fields(err.Error()), " ")
	j.log.Error(text, "name", name)
	j.show(Warning{Node: name, Time: time.Now(), Error: true, Text: text})
}
