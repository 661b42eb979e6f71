package search

import (
	"errors"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func TestBurstIsSparse(t *testing.T) {
	for name, c := range map[string]struct {
		from, to    int
		targetStart int64
		want        bool
	}{
		"burst":                   {500, 530, 0, true},
		"burst at the end":        {970, 1000, 0, true},
		"burst, partly deleted":   {500, 560, 30, true},
		"lagging":                 {0, 30, 0, false},
		"shorter retention":       {0, 1000, 970, false},
		"lagging, partly deleted": {0, 530, 500, false},
		"begun late":              {600, 1000, 0, false},
	} {
		src, dst := copyInOrder(1000, [2]int{c.from, c.to})
		dst.expire(c.targetStart)
		if l, err := CompareTopics([]PartitionReader{src}, []PartitionReader{dst}, 0); !l.IsReplica() || l.LacksMostSourceRecords != c.want || err != nil {
			t.Errorf("%s: %+v, %v", name, l, err)
		}
	}
}

func TestReplicaOfCompactedTopicIsNotSparse(t *testing.T) {
	src, dst := copyInOrder(1000)
	src.rs = slices.DeleteFunc(src.rs, func(r Record) bool { return r.Offset%20 != 19 })
	for _, r := range src.rs {
		dst.put(r)
	}
	if l, err := CompareTopics([]PartitionReader{src}, []PartitionReader{dst}, 0); !l.IsReplica() || l.LacksMostSourceRecords || err != nil {
		t.Errorf("%+v, %v", l, err)
	}
}

func TestRecordThatWasExchangedIsFoundElsewhere(t *testing.T) {
	for _, keeps := range []RecordFields{defaultFields, FieldKey | FieldValue} {
		src, dst := copyInOrder(1000, [2]int{0, 1000})
		dst.rs[510].Value = 1 << 40
		f := NewLocator(src, dst, nil, Options{Replication: ReplicationTraits{PreservedFields: keeps}})
		if _, err := f.Translate(500); err != nil || len(f.MissingRecords(500)) != 1 || f.MissingRecords(500)[0].Offset != 510 {
			t.Fatalf("by %v: %v, %v", keeps, f.MissingRecords(500), err)
		}
		readers := []GroupMissingRecords{{TargetOffsets: map[int]int64{0: 500, 1: 1}, MissingRecords: map[int][]proof.Record{0: f.MissingRecords(500)}}}
		for held, want := range map[int]bool{510: true, 511: false} {
			_, other := copyInOrder(1000, [2]int{held, held + 1})
			if found, err := HasRecordsInOtherPartition([]PartitionReader{dst, other}, keeps, readers); found != want || err != nil {
				t.Errorf("by %v, with %d: %v, %v", keeps, held, found, err)
			}
		}
		readers[0].TargetOffsets[1] = maxUndatedOffsets + 1
		if _, err := HasRecordsInOtherPartition([]PartitionReader{dst, &truthLog{}}, keeps, readers); errors.Is(err, ErrSearchTooLong) != (keeps&FieldTimestamp == 0) {
			t.Errorf("by %v, in a long log: %v", keeps, err)
		}
	}
}
