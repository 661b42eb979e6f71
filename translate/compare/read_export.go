package compare

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// exportStart matches the first fields of an export, also after jq has indented it.
var exportStart = lazy.MustCompile(`^\W*"topic": ?"[^"]*",\s*"targetTopic": ?"[^"]*",\s*"partition": ?\d+,\s*"offset": ?\d+,` +
	`\s*"timestamp": ?-?\d+,\s*"status":`)

// IsExport tells an export by the start of its file.
func IsExport(head []byte) bool { return exportStart.Match(head) }

// ReadExport returns the topics, partitions and offset ranges of an export, as a Report that has nothing else.
func ReadExport(r io.Reader) (*Report, error) {
	report, lines := emptyReport(), json.NewDecoder(textfile.NewReader(r))
	for number := 1; ; number++ {
		var line struct {
			Topic, Status string
			Partition     int32
			Offset        int64
		}
		switch err := lines.Decode(&line); {
		case errors.Is(err, io.EOF):
			return report, nil
		case errors.Is(err, io.ErrUnexpectedEOF):
			return nil, fmt.Errorf("it is cut off in record %d", number)
		case err != nil:
			return nil, fmt.Errorf("record %d: %w", number, err)
		}
		status := slices.IndexFunc(ExportedStatuses, func(s RecordStatus) bool { return s.Label() == line.Status })
		if status < 0 || line.Partition < 0 || line.Offset < 0 || line.Offset >= maxExportedOffset {
			return nil, fmt.Errorf("record %d is not one that compare --export writes", number)
		}
		if n := len(report.Topics); n == 0 || report.Topics[n-1].Topic != line.Topic {
			report.Topics = append(report.Topics, TopicResult{Topic: line.Topic})
		}
		report.Topics[len(report.Topics)-1].addExported(ExportedStatuses[status], line.Partition, line.Offset)
	}
}

// maxExportedOffset keeps sums of offsets from overflowing.
const maxExportedOffset = 1 << 60

// addExported extends the last range if the record has its partition and status, and a higher offset.
func (t *TopicResult) addExported(status RecordStatus, partition int32, offset int64) {
	if n := len(t.Partitions); n == 0 || t.Partitions[n-1].Partition != partition {
		t.Partitions = append(t.Partitions, PartitionResult{Partition: partition})
	}
	if n := len(t.RecordRanges); n > 0 {
		last := &t.RecordRanges[n-1]
		if last.Status == status && last.Source.Partition == partition && last.Source.Last < offset {
			last.Source.Last = offset
			last.Records++
			return
		}
	}
	t.RecordRanges = append(t.RecordRanges, RecordRange{Status: status, Records: 1, Source: &OffsetRange{partition, offset, offset}})
}
