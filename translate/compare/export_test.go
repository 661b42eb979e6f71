package compare

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

func (c *fakeCluster) ReadCommitted(_ context.Context, p kafka.TopicPartition, from, to int64, give func(*kafka.Record) error) error {
	for _, r := range c.logs[p.Partition].records {
		if from <= r.Offset && r.Offset < to && isReadCommittedRecord(&r) {
			if err := give(&kafka.Record{Offset: r.Offset}); err != nil {
				return err
			}
		}
	}
	return nil
}

// exportOf returns the exported records as partition/offset.
func exportOf(t *testing.T, result TopicResult, source logs) (string, error) {
	var file strings.Builder
	err := result.Export(t.Context(), &fakeCluster{logs: source}, &file)
	var out []string
	for line := range strings.Lines(file.String()) {
		var r exportedRecord
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatal(err)
		}
		out = append(out, fmt.Sprintf("%d/%d", r.Partition, r.Offset))
	}
	return strings.Join(out, " "), err
}

func TestExportIsInLogOrder(t *testing.T) {
	source := logs{logOf(numbers(0, 10)), logOf(numbers(100, 110))}
	target := logs{logOf(numbers(0, 2), numbers(3, 8)), logOf(numbers(100, 104), numbers(105, 109), numbers(900, 905))}
	if got, err := exportOf(t, runCompare(t, source, target, Options{}), source); got != "0/2 0/8 0/9 1/4 1/9" || err != nil {
		t.Errorf("%s, %v", got, err)
	}
}

func TestExportLeavesOutSupersededRecords(t *testing.T) {
	source, target := logs{logOf(keyed("a1 b2 a3 c4 d5 e6"))}, logs{logOf(keyed("a1 b2 a3 d9")).holes(0)}
	if got, err := exportOf(t, runCompare(t, source, target, Options{}), source); got != "0/3 0/5" || err != nil {
		t.Errorf("%s, %v", got, err)
	}
}

func TestExportFailsIfTheLogHasChanged(t *testing.T) {
	source := logs{logOf(numbers(0, 10))}
	result := runCompare(t, source, logs{logOf(numbers(0, 5))}, Options{})
	source[0].holes(7)
	if _, err := exportOf(t, result, source); !strings.Contains(fmt.Sprint(err), "found 5 records, but now there are 4") {
		t.Error(err)
	}
}

func TestExportFailsIfRangesAreUnlisted(t *testing.T) {
	source, target := logs{logOf(numbers(0, 2003))}, records{}
	for pair := range slices.Chunk(numbers(0, 2003), 2) {
		target = append(target, pair[0])
	}
	_, err := exportOf(t, runCompare(t, source, logs{logOf(target)}, Options{}), source)
	if !strings.Contains(fmt.Sprint(err), "lacks 1,001 records in more than 1,000 offset ranges") {
		t.Error(err)
	}
}
