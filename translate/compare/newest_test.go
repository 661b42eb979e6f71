package compare

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// lettered returns a record for each letter. An upper-case letter is aborted, and "|" is a transaction marker.
func lettered(letters string, changes ...func(*search.Record)) (out []search.Record) {
	for offset, letter := range letters {
		id := uint64(letter | 0x20)
		r := search.Record{Offset: int64(offset), Time: int64(id), Key: id, Value: id, Headers: id}
		switch {
		case letter == '|':
			r.Flags = search.TransactionMarker
		case letter < 'a':
			r.Flags = search.Aborted
		}
		for _, change := range changes {
			change(&r)
		}
		out = append(out, r)
	}
	return out
}

func TestAnchoredPairing(t *testing.T) {
	type sample = snapshot.ContentSample
	count := func(n, last int64) snapshot.SampledRecords {
		return snapshot.SampledRecords{Count: n, LastOffset: last}
	}
	encoded := func(r *search.Record) { r.Key, r.Value = r.Key+100, r.Value+100 }
	newHeader := func(r *search.Record) { r.Headers += 100 }
	appendTime := func(r *search.Record) { r.Time += 100 }
	foreign := lettered("abc")
	encoded(&foreign[2])
	tests := []struct {
		name   string
		source string
		target []search.Record
		want   sample
	}{
		{"equal", "abcd", lettered("abcd"), sample{Compared: count(4, 3)}},
		{"lag is not loss", "abcd", lettered("ab"), sample{Compared: count(2, 1)}},
		{"dropped", "abcd", lettered("ad"), sample{Compared: count(4, 3), Missing: count(2, 2)}},
		{"compacted", "abcd", slices.Delete(lettered("abcd"), 1, 3), sample{Compared: count(4, 3)}},
		{"compacted from the anchor on", "abcd", lettered("abcd")[2:], sample{Compared: count(4, 3)}},
		{"compacted, and a later one dropped", "bcde", lettered("abce")[2:], sample{Compared: count(4, 3), Missing: count(1, 2)}},
		{"more absent than compacted", "abcd", lettered("ad")[1:], sample{Compared: count(4, 3), Missing: count(2, 2)}},
		{"repeated", "abcd", lettered("abcbcd"), sample{Compared: count(4, 3), Duplicated: count(2, 2)}},
		{"other producer", "abc", lettered("axbyc"), sample{Compared: count(3, 2)}},
		{"other producer in the same millisecond", "abc", foreign, sample{Compared: count(2, 1)}},
		{"read_committed", "aB|c|", lettered("ac"), sample{Compared: count(3, 3)}},
		{"aborted and sent again", "aB|b|", lettered("ab"), sample{Compared: count(3, 3)}},
		{"read_uncommitted", "aB|c|", lettered("abc"), sample{Compared: count(3, 3), Aborted: count(1, 1)}},
		{"exactly-once", "abc", lettered("a|B|bc|"), sample{Compared: count(3, 2)}},
		{"converter", "abcd", lettered("abcd", encoded), sample{
			Compared: count(3, 2), Changed: count(3, 2), ChangedFields: snapshot.ChangedFields{Key: true, Value: true},
		}},
		{"headers, and one dropped", "abcd", lettered("acd", newHeader), sample{
			Compared: count(3, 2), Changed: count(2, 2), Missing: count(1, 1),
			ChangedFields: snapshot.ChangedFields{Headers: true},
		}},
		{"only the anchor", "a", lettered("a", appendTime), sample{
			Compared: count(1, 0), Changed: count(1, 0), ChangedFields: snapshot.ChangedFields{Timestamp: true},
		}},
		{"stale offset sync", "abc", lettered("xyz"), sample{}},
	}
	for _, test := range tests {
		var got sample
		newAnchoredPairing(Anchor{}, lettered(test.source), test.target).summarize(&got)
		if got != test.want {
			t.Errorf("%s:\n got %+v\nwant %+v", test.name, got, test.want)
		}
	}
}

func TestSupersededRecordIsNoLossIfBothTopicsAreCompacted(t *testing.T) {
	source := lettered("abcd")
	source[1].Key = source[3].Key
	for areBothCompacted, want := range map[bool]int64{true: 1, false: 2} {
		var got snapshot.ContentSample
		newAnchoredPairing(Anchor{AreBothCompacted: areBothCompacted}, source, lettered("ad")).summarize(&got)
		if got.Missing.Count != want {
			t.Errorf("compacted %v: %d missing, want %d", areBothCompacted, got.Missing.Count, want)
		}
	}
}
