package align_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// window holds one record for each letter; equal letters are equal records.
func window(from int64, letters string) proof.RecordRange {
	w := proof.RecordRange{From: from, To: from + int64(len(letters))}
	for i, letter := range letters {
		w.Records = append(w.Records, proof.Record{Offset: from + int64(i), Fingerprint: uint64(letter)})
	}
	return w
}

func TestProposalAfterRestart(t *testing.T) {
	certain, syncs := align.Confidence{IsCompared: true}, []align.Sync{{Source: 0, Target: 40}, {Source: 2, Target: 45, MaxGap: 4}}
	type result struct {
		offset, maxDuplicates int64
		confidence            align.Confidence
	}
	for name, c := range map[string]struct {
		source, target proof.RecordRange
		targetEnd      int64
		syncs          []align.Sync
		want           result
	}{
		"the second pass is complete": {window(0, "ABCDEFGH"), window(40, "ABCDECDEFGH"), 51, syncs, result{47, 0, certain}},
		"it has only reached D":       {window(0, "ABCDEFGH"), window(40, "ABCDECD"), 47, syncs, result{44, 3, certain}},
		"the search read too little":  {window(0, "ABCDEFGH"), window(40, "ABC"), 51, syncs, result{43, 8, certain}},
		"the search read too late":    {window(0, "ABCDEFGH"), window(49, "GH"), 51, syncs, result{46, 3, align.Confidence{}}},
		"no syncs, the start unread":  {window(0, "ABCDEFGH"), window(45, "CDEFGH"), 51, nil, result{47, 0, certain}},
		"no syncs, H has no copy yet": {window(0, "ABCDEFGH"), window(45, "CDEFG"), 50, nil, result{47, 0, align.Confidence{IsCompared: true, Doubts: proof.AssumeInOrder}}},
	} {
		p := align.PartitionPair{Source: align.LogBounds{End: 8}, Target: align.LogBounds{Start: 40, End: c.targetEnd}, Syncs: c.syncs}
		r := align.Compare(p, c.source, c.target).TranslateOffset(4, align.EvidenceOutsideRange{})
		if got := (result{r.Offset, r.MaxDuplicates, r.Confidence}); got != c.want {
			t.Errorf("%s: %+v, want %+v", name, got, c.want)
		}
	}
}
