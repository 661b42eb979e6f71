package snapshot

import "github.com/mm2doctor/mm2doctor/internal/offset/loss"

// RecordComparison is the result of translating one committed offset by comparing source and target records. It holds no record data.
type RecordComparison struct {
	Group         string `json:"group"`
	Topic         string `json:"topic"` // source topic name
	Partition     int32  `json:"partition"`
	SourceOffset  int64  `json:"position"`        // the committed offset on the source
	TargetOffset  *int64 `json:"place,omitempty"` // a target offset that skips no records; nil if no records were compared
	Exact         bool   `json:"exact,omitempty"` // any higher TargetOffset would skip records
	InexactReason string `json:"why,omitempty"`
	// EvidenceLevel, Assumptions, SampleSpacing and AssumptionsText say how reliable TargetOffset is. Older snapshots lack them.
	EvidenceLevel   string `json:"evidenceLevel,omitempty"`
	Assumptions     string `json:"assumptions,omitempty"`
	SampleSpacing   int64  `json:"sampleSpacing,omitempty"`
	AssumptionsText string `json:"premises,omitempty"` // the assumptions as readable text
	// ResumeAt is set if log truncation left SourceOffset invalid. It is the lower source offset that mm2doctor translated instead.
	ResumeAt *int64 `json:"resumeAt,omitempty"`
	// MayHaveStaleEpoch is set if a client that commits a stale leader epoch would explain ResumeAt as well as a truncation.
	MayHaveStaleEpoch bool `json:"mayHaveStaleEpoch,omitempty"`
	// Impacts counts the duplicates and skipped records for each candidate target offset, such as the committed or checkpointed one.
	Impacts []ResumeImpact `json:"counts,omitempty"`
	// TargetOnly is set if TargetOffset was kept lower so that a consumer does not skip records that exist only on the
	// target.
	TargetOnly *TargetOnlyRecords `json:"targetOnly,omitempty"`
	// Absent counts the unconsumed records that the target lacks, and Holes are those of the partition that were read.
	Absent loss.Absent `json:"absent,omitzero"`
	Holes  []loss.Hole `json:"holes,omitempty"`
}

// DoubtReading is the result of comparing records without --records.
type DoubtReading struct {
	// Stop says why an offset in doubt was not compared. It has the values of GapRead's.
	Stop GapReadStop `json:"stop,omitempty"`
}

// HasComparedAll reports whether --records has had the flow's offsets compared.
func (f *Flow) HasComparedAll() bool { return len(f.RecordComparisons) > 0 && f.DoubtReading == nil }

// TargetOnlyRecords describes records that exist only on the target, and that a consumer skips if it resumes above a
// RecordComparison's TargetOffset.
type TargetOnlyRecords struct {
	Highest int64 `json:"highest"` // an upper bound for the target offsets that skip none of the records
	Beyond  int64 `json:"beyond"`  // the target offset that follows the group's last consumed record
	// MinSkipped and MaxSkipped bound the number of records that are skipped at Beyond.
	MinSkipped int64 `json:"minSkipped"`
	MaxSkipped int64 `json:"maxSkipped"`
}

// ResumeImpact is the number of duplicates and skipped records for a consumer that resumes at a given target offset.
type ResumeImpact struct {
	TargetOffset int64 `json:"at"`
	Duplicates   int64 `json:"readAgain"`
	Skipped      int64 `json:"skipped"`
}
