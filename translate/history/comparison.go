package history

import (
	"time"

	"github.com/mm2doctor/mm2doctor/translate/compare"
)

// Comparison summarizes the comparison of source and target records, up to the log end offsets at the time when the
// group offsets were written.
type Comparison struct {
	Time    time.Time            `json:"time"`
	Verdict compare.Verdict      `json:"verdict"`
	Counts  compare.RecordCounts `json:"counts"`
	Topics  []TopicComparison    `json:"topics"`
}

// TopicComparison is one topic's part of a Comparison.
type TopicComparison struct {
	Topic               string               `json:"topic"`
	Verdict             compare.Verdict      `json:"verdict"`
	IsSample            bool                 `json:"sample,omitempty"`
	Counts              compare.RecordCounts `json:"counts"`
	InconclusiveReasons []string             `json:"inconclusiveReasons,omitempty"`
}
