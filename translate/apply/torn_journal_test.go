package apply

import (
	"bytes"
	"testing"
)

// A resume ends the line that a crash has cut off, and the journal must stay readable for a rollback.
func TestAJournalThatIsCutAtAnyByteIsReadAfterItsLineWasEnded(t *testing.T) {
	w, p := newFixture()
	p.Groups = p.Groups[1:2]
	p.Groups[0].Rows[0].SourceCommit.Metadata = "größe\x01\""
	p.SetDigest()
	journal := &memJournal{crashPoint: w.crashPoint}
	if _, err := Run(t.Context(), p, w, nil, journal, testOptions()); err != nil {
		t.Fatal(err)
	}
	whole := journal.b.Bytes()
	for end := bytes.IndexByte(whole, '\n') + 1; end < len(whole); end++ {
		if _, err := ReadJournal(bytes.NewReader(append(whole[:end:end], '\n'))); err != nil {
			t.Errorf("cut after %q: %v", whole[end-20:end], err)
		}
	}
}
