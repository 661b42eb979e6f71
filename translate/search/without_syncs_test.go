package search

import (
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// copyInOrder returns a source of n distinct records and a target with the given [from, to) ranges in that order.
func copyInOrder(n int, stretches ...[2]int) (src, dst *truthLog) {
	src, dst = &truthLog{}, &truthLog{of: map[int64]trueOrigin{}}
	for i := range n {
		src.put(Record{Value: uint64(i), Time: int64(i / 3)})
	}
	for _, s := range stretches {
		for _, r := range src.rs[s[0]:s[1]] {
			dst.of[dst.end] = trueOrigin{0, r.Offset}
			dst.put(r)
		}
	}
	return src, dst
}

func TestOlderRecordsReplicatedLater(t *testing.T) {
	for _, order := range [][][2]int{
		{{1000, 2000}, {0, 1000}},
		{{1900, 2000}, {0, 1900}},
		{{1600, 1800}, {0, 1600}, {1800, 2000}},
		{{1600, 1620}, {0, 1600}, {1620, 2000}},
		{{1600, 1800}, {0, 1700}, {1800, 2000}},
		{{0, 600}, {1000, 1800}, {600, 1000}, {1800, 2000}},
		{{1600, 1800}, {0, 2000}},
	} {
		src, dst := copyInOrder(2000, order...)
		for _, keeps := range []RecordFields{defaultFields, FieldKey | FieldValue} {
			for u := int64(0); u <= src.end; u += pace.Size[int64](450, 50) {
				a, err := scenario{long: true}.finder(src, dst, ReplicationTraits{PreservedFields: keeps}).Translate(u)
				if skipped, again := dst.consume(a.Offset, []int64{u}, []*truthLog{src}); err != nil || skipped > 0 || a.Verdict == Exact && again > 0 {
					t.Errorf("%v by %v at %d: %d, %v skips %d and reads %d again; %v", order, keeps, u, a.Offset, a.Verdict, skipped, again, err)
				}
			}
		}
	}
}

func TestPartitionsAddedBeforeReplicationByKey(t *testing.T) {
	for _, expired := range []int64{0, 300} {
		src, dst := []*truthLog{{}, {}}, []*truthLog{{}, {}}
		for i := range 2000 {
			r := Record{Key: uint64(i), Time: int64(i)}
			src[i%(1+i/1000)].put(r)
			dst[i%2].put(r)
		}
		src[0].expire(expired)
		if l, err := CompareTopics(asReaders(src), asReaders(dst), 0); !l.IsRepartitioned || err != nil {
			t.Errorf("%d expired: %+v, %v", expired, l, err)
		}
	}
}

func TestRecordsMissingOnTarget(t *testing.T) {
	for _, c := range []struct {
		copied                      [][2]int
		sourceStart, targetStart, u int64
		keepsOffsets                bool
		want                        string
	}{
		{[][2]int{{0, 400}, {700, 1000}}, 0, 0, 450, false, "400 exact: missing 250, gone 0, uncopied 0"},
		{[][2]int{{500, 1000}}, 500, 0, 120, false, "0 gone: missing 0, gone 380, uncopied 0"},
		{[][2]int{{0, 100}}, 0, 100, 1000, false, "100 ambiguous: missing 0, gone 0, uncopied 0"},
		{[][2]int{{0, 100}}, 0, 100, 500, true, "100 not yet mirrored: missing 0, gone 0, uncopied 400"},
		{[][2]int{{0, 100}}, 0, 100, 30, true, "100 gone: missing 0, gone 70, uncopied 0"},
	} {
		src, dst := copyInOrder(1000, c.copied...)
		src.expire(c.sourceStart)
		dst.expire(c.targetStart)
		a, err := NewLocator(src, dst, nil, Options{Replication: ReplicationTraits{PreservedFields: defaultFields, PreservesOffsets: c.keepsOffsets}}).Translate(c.u)
		if got := fmt.Sprintf("%d %v: missing %d, gone %d, uncopied %d", a.Offset, a.Verdict, a.Missing, a.DeletedOnTarget, a.Unreplicated); got != c.want || err != nil {
			t.Errorf("%+v: %s, %v", c, got, err)
		}
	}
}

// narrowLog fails reads of more than 1,000 offsets.
type narrowLog struct {
	*truthLog
	err error
}

func (l narrowLog) Read(from, to int64) ([]Record, int64, error) {
	if to-from > 1000 {
		return nil, from, l.err
	}
	return l.truthLog.Read(from, to)
}

func TestWiderWindowFails(t *testing.T) {
	src, dst := copyInOrder(5000, [2]int{100, 5000})
	o := Options{Replication: ReplicationTraits{PreservedFields: defaultFields}}
	a, err := NewLocator(src, narrowLog{dst, ErrOverBudget}, nil, o).Translate(3000)
	if a.Offset != 2900 || a.Verdict != ExactMayRepeat || a.Safe.Grade().Level != proof.Assumed || err != nil {
		t.Errorf("over the budget: %+v, %v", a, err)
	}
	if _, err := NewLocator(src, narrowLog{dst, io.EOF}, nil, o).Translate(3000); !errors.Is(err, io.EOF) {
		t.Errorf("a failed read gives %v", err)
	}
}

func TestDeadLettersAreSparse(t *testing.T) {
	for every, want := range map[int]bool{1: false, 50: true} {
		var copied [][2]int
		for i := 0; i < 1000; i += every {
			copied = append(copied, [2]int{i, i + 1})
		}
		src, dst := copyInOrder(1000, copied...)
		if l, err := CompareTopics([]PartitionReader{src}, []PartitionReader{dst}, 0); !l.IsReplica() || l.LacksMostSourceRecords != want || err != nil {
			t.Errorf("one of %d records: %+v, %v", every, l, err)
		}
	}
}

func TestReadCommittedWasSetLater(t *testing.T) {
	src, dst := copyInOrder(300, [2]int{0, 300})
	for i := 100; i < 150; i++ {
		src.rs[i].Flags = Aborted
	}
	a, err := NewLocator(src, dst, nil, Options{Isolation: align.ReadCommitted}).Translate(120)
	if a.Offset != 120 || a.Verdict != ExactMayRepeat || a.Safe.Grade().Level != proof.Proved || err != nil {
		t.Errorf("%+v, %v", a, err)
	}
}
