package apply

import (
	"strings"
	"testing"
	"time"
)

func TestPeekAgreesWithTheHeader(t *testing.T) {
	text := completeJournal(t)
	whole, err := ReadJournal(strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	got, ok := PeekJournal([]byte(text[:1000]))
	p, hasTime := whole.Header.Plan, strings.HasPrefix(text, `{"kind":"header","time":"`+got.Time.Format(time.RFC3339Nano))
	if !ok || !hasTime || got.To.ID == "" || got.To.ID != p.To.ID || got.From.ID != p.From.ID {
		t.Errorf("%+v, %v", got, ok)
	}
	for _, head := range []string{"", text[:100], text[1:]} {
		if got, ok := PeekJournal([]byte(head)); ok {
			t.Errorf("%.20q: %+v", head, got)
		}
	}
}

func FuzzPeekJournal(f *testing.F) {
	f.Add([]byte(completeJournal(f)))
	f.Fuzz(func(_ *testing.T, head []byte) { PeekJournal(head) })
}
