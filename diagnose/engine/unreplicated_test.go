package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func TestUnreplicatedRecordsCountOnceForAllGroups(t *testing.T) {
	row := func(group string, partition int32, count *finding.CountRange) finding.PartitionResult {
		return finding.PartitionResult{Group: group, Partition: partition, Resume: &finding.ResumePoint{Loss: finding.Loss{Unreplicated: count}}}
	}
	forty := finding.CountBetween(40, 40)
	rows := []finding.PartitionResult{row("billing", 0, forty), row("audit", 0, forty), row("audit", 1, forty)}
	if got := unreplicatedRecords(rows); !got.IsExact() || got.Min != 80 {
		t.Error(got)
	}
	if got := unreplicatedRecords(append(rows, row("audit", 2, nil))); got.Max != nil || got.Min != 80 {
		t.Errorf("with an unknown count: %v", got)
	}
}
