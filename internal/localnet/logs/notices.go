package logs

import (
	"slices"
	"sync"
)

// maxKeptNotices limits the memory of a network that runs for long. It allows one for each validator between two reads.
const maxKeptNotices = 128

// noticeLog keeps the newest notices for the commands that cause them, because their user may not see the output of
// posnet up. It is safe for concurrent use.
type noticeLog struct {
	mu     sync.Mutex
	newest []string
	total  int
}

func (l *noticeLog) add(text string) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.total++
	l.newest = append(l.newest, text)
	l.newest = l.newest[max(0, len(l.newest)-maxKeptNotices):]
}

// FollowNotices returns a reader of the notices that are added from now on.
func (j *Journal) FollowNotices() *NoticeReader {
	r := &NoticeReader{log: &j.notices}
	r.Next()

	return r
}

// NoticeReader returns each notice once.
type NoticeReader struct {
	log  *noticeLog
	read int // of noticeLog.total
}

// Next returns the notices since the last call.
func (r *NoticeReader) Next() []string {
	l := r.log
	l.mu.Lock()
	defer l.mu.Unlock()

	unread := min(l.total-r.read, len(l.newest))
	r.read = l.total

	return slices.Clone(l.newest[len(l.newest)-unread:])
}
