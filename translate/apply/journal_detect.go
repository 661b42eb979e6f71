package apply

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func IsJournal(head []byte) bool {
	return bytes.HasPrefix(head, []byte(`{"kind":"`+KindHeader+`"`))
}

// JournalOrigin says when a journal was begun, and for which clusters.
type JournalOrigin struct {
	Time     time.Time
	From, To plan.Cluster
}

// PeekJournal reads the origin from the first bytes of a journal, and verifies nothing. The whole header may have many
// megabytes, but a plan's clusters directly precede its options.
func PeekJournal(head []byte) (_ JournalOrigin, ok bool) {
	start, _, hasOptions := bytes.Cut(bytes.TrimPrefix(head, []byte("\ufeff")), []byte(`,"options":`))
	var e struct {
		Time   time.Time
		Header struct {
			Plan struct{ From, To plan.Cluster }
		}
	}
	if !hasOptions || !IsJournal(start) || json.Unmarshal(slices.Concat(start, []byte("}}}")), &e) != nil {
		return JournalOrigin{}, false
	}
	return JournalOrigin{e.Time, e.Header.Plan.From, e.Header.Plan.To}, true
}

// IsRollback reports whether the journal is that of a rollback.
func (j *JournalContents) IsRollback() bool { return j.Header.Command == rollbackCommand }
