package compare

import (
	"cmp"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

type RecordStatus string

// The record statuses are documented in docs/reference/compare.md.
const (
	Same RecordStatus = "same"

	Missing                RecordStatus = "missing"
	Duplicated             RecordStatus = "doubled"
	TargetOnly             RecordStatus = "foreign"
	Modified               RecordStatus = "changed"
	OutOfOrder             RecordStatus = "out-of-order"
	InOtherPartition       RecordStatus = "moved"
	ReplicatedDespiteAbort RecordStatus = "aborted"
	MissingFromSample      RecordStatus = "absent" // not in the sampled part of the target; may be missing or elsewhere
	TargetOnlyOrDuplicate  RecordStatus = "extra"  // a target record with no match in the part of the source that was compared; its original may be elsewhere

	NotYetReplicated RecordStatus = "waiting"
	Undecided        RecordStatus = "undecided"

	ExpiredOnTarget    RecordStatus = "expired-on-target"
	ExpiredOnSource    RecordStatus = "expired-on-source"
	CompactedOnTarget  RecordStatus = "compacted-on-target"
	CompactedOnSource  RecordStatus = "compacted-on-source"
	SupersededOnTarget RecordStatus = "superseded" // not on the compacted target, which has a newer value for the key
)

// Label returns the status's name in text output, which may differ from its JSON value.
func (s RecordStatus) Label() string {
	switch s {
	case Duplicated:
		return "duplicates"
	case TargetOnly:
		return "target-only"
	case NotYetReplicated:
		return "unreplicated"
	}
	return string(s)
}

// Record statuses grouped by their effect on the verdict, most severe first.
var (
	DifferenceStatuses            = []RecordStatus{Missing, MissingFromSample, Modified, Duplicated, TargetOnly, TargetOnlyOrDuplicate, ReplicatedDespiteAbort, OutOfOrder, InOtherPartition}
	InconclusiveStatuses          = []RecordStatus{Undecided, NotYetReplicated}
	RetentionOrCompactionStatuses = []RecordStatus{ExpiredOnTarget, CompactedOnTarget, SupersededOnTarget, ExpiredOnSource, CompactedOnSource}
)

// Verdict says whether a target topic has the same records as its source topic. In a Report it is the worst verdict of all topics.
type Verdict string

const (
	VerdictComplete             Verdict = "complete"  // every record is on the target, exactly once and in order
	VerdictDifferencesExplained Verdict = "explained" // all differences are due to retention or compaction, or are allowed
	VerdictSampleMatches        Verdict = "sampled"   // no differences in the sampled blocks
	VerdictLagging              Verdict = "behind"    // no differences, but the newest records are not replicated yet
	VerdictUnknown              Verdict = "unknown"
	VerdictDifferent            Verdict = "different"
)

var bestFirst = []Verdict{VerdictComplete, VerdictDifferencesExplained, VerdictSampleMatches, VerdictLagging, VerdictUnknown, VerdictDifferent}

// Rank orders verdicts from best (0) to worst.
func (v Verdict) Rank() int { return slices.Index(bestFirst, v) }

type RecordCounts map[RecordStatus]int64

func (c RecordCounts) Sum(kinds ...RecordStatus) int64 {
	return lists.Sum(kinds, func(k RecordStatus) int64 { return c[k] })
}

func (c RecordCounts) add(more RecordCounts) {
	for k, n := range more {
		if n != 0 {
			c[k] += n
		}
	}
}

// Report is the result of a comparison. Its JSON form is specified in docs/schema/compare.schema.json.
type Report struct {
	SchemaVersion       int              `json:"schemaVersion"`
	Tool                finding.ToolInfo `json:"tool"`
	Command             string           `json:"command"`
	Source              string           `json:"source"`
	Target              string           `json:"target"`
	Shard               *ShardInfo       `json:"shard,omitempty"`
	Since               time.Time        `json:"since,omitzero"`
	Allowed             []RecordStatus   `json:"allowed,omitempty"`
	Verdict             Verdict          `json:"verdict"`
	Counts              RecordCounts     `json:"counts"`
	InconclusiveReasons []string         `json:"doubts,omitempty"`
	Topics              []TopicResult    `json:"topics"`
}

// TopicResult is the result for one topic. If InconclusiveReasons is not empty, the counts may be incomplete.
type TopicResult struct {
	Topic               string            `json:"topic"`
	TargetTopic         string            `json:"copy,omitempty"`
	TargetTopicMissing  bool              `json:"noCopy,omitempty"`
	Verdict             Verdict           `json:"verdict"`
	ComparedFields      string            `json:"matched,omitempty"`
	Counts              RecordCounts      `json:"counts"`
	Sample              *SampleSummary    `json:"sample,omitempty"`
	Partitions          []PartitionResult `json:"partitions,omitempty"`
	RecordRanges        []RecordRange     `json:"stretches,omitempty"`
	UnlistedRanges      int64             `json:"unlistedStretches,omitempty"`
	InconclusiveReasons []string          `json:"doubts,omitempty"`
	Notes               []string          `json:"notes,omitempty"`

	hasMoved bool // its producers; see Options.EndsAtMove
}

type PartitionResult struct {
	Partition         int32         `json:"partition"`
	Source            *ScannedRange `json:"source,omitempty"`
	Target            *ScannedRange `json:"target,omitempty"`
	Counts            RecordCounts  `json:"counts"`
	UnreplicatedSince time.Time     `json:"waitingSince,omitzero"` // timestamp of the first unreplicated record

	producedSinceMove int64
}

// ScannedRange is the offset range [From, To) and the number of records read from it.
type ScannedRange struct {
	From    int64 `json:"from"`
	To      int64 `json:"to"`
	Records int64 `json:"records"`
}

type RecordRange struct {
	Status  RecordStatus `json:"kind"`
	Records int64        `json:"records"`
	Source  *OffsetRange `json:"source,omitempty"`
	Target  *OffsetRange `json:"target,omitempty"`
	// AfterOffset shows where the records are missing: on the cluster that lacks them, they would follow this offset.
	AfterOffset    *int64 `json:"after,omitempty"`
	ModifiedFields string `json:"parts,omitempty"`
}

// OffsetRange is an inclusive offset range in a partition.
type OffsetRange struct {
	Partition int32 `json:"partition"`
	First     int64 `json:"first"`
	Last      int64 `json:"last"`
}

func emptyReport() *Report {
	return &Report{SchemaVersion: 1, Command: "compare", Verdict: VerdictComplete, Counts: RecordCounts{}, Topics: []TopicResult{}}
}

func FailedReport(why string) *Report {
	r := emptyReport()
	r.MarkInconclusive(why)
	return r
}

const whyNoRecords = "there are no records to compare; check the direction, --topic and --since"

func (s *sharedState) report(topics []*topic, partitionCounts map[string]int) *Report {
	out := emptyReport()
	if out.Allowed = s.Allow; s.Since > 0 {
		out.Since = time.UnixMilli(s.Since).UTC()
	}
	for _, t := range topics {
		out.addTopic(t.result())
	}
	if s.Shard.Count > 0 { // a shard may be empty; Merge checks that not all of them are
		out.Shard = &ShardInfo{Shard: s.Shard, PartitionCounts: partitionCounts}
	} else if !out.IsMeaningful() {
		out.MarkInconclusive(whyNoRecords)
	}
	return out
}

func (r *Report) addTopic(t TopicResult) {
	r.Topics = append(r.Topics, t)
	r.Counts.add(t.Counts)
	if t.Verdict.Rank() > r.Verdict.Rank() {
		r.Verdict = t.Verdict
	}
}

// IsMeaningful reports whether the verdict is meaningful. It is false if no problem was found only because no record was
// compared.
func (r *Report) IsMeaningful() bool {
	return r.Counts.Sum(Same, InOtherPartition, Modified, OutOfOrder, Missing) > 0 || r.Verdict.Rank() >= VerdictLagging.Rank()
}

// computeVerdict sorts the result's lists, and derives its counts and verdict from its partitions.
func (t *TopicResult) computeVerdict(allowed []RecordStatus) {
	slices.SortFunc(t.Partitions, func(a, b PartitionResult) int { return cmp.Compare(a.Partition, b.Partition) })
	slices.SortStableFunc(t.RecordRanges, func(a, b RecordRange) int {
		x, y := cmp.Or(a.Source, a.Target), cmp.Or(b.Source, b.Target)
		return cmp.Or(slices.Index(listedStatuses, a.Status)-slices.Index(listedStatuses, b.Status), cmp.Compare(x.Partition, y.Partition), cmp.Compare(x.First, y.First))
	})
	t.InconclusiveReasons = sorted.Set(t.InconclusiveReasons)
	t.Notes = sorted.Set(t.Notes)
	t.Counts = RecordCounts{}
	for _, p := range t.Partitions {
		t.Counts.add(p.Counts)
	}
	t.Verdict = t.verdict(allowed)
}

func (t *TopicResult) verdict(allowed []RecordStatus) Verdict {
	decides := func(k RecordStatus) bool { return t.Counts[k] > 0 && !slices.Contains(allowed, k) }
	switch {
	case t.TargetTopicMissing || slices.ContainsFunc(DifferenceStatuses, decides):
		return VerdictDifferent
	case len(t.InconclusiveReasons) > 0 || t.Counts[Undecided] > 0:
		return VerdictUnknown
	case t.Counts[NotYetReplicated] > 0:
		return VerdictLagging
	case t.Sample != nil:
		return VerdictSampleMatches
	case t.Counts.Sum(RetentionOrCompactionStatuses...)+t.Counts.Sum(DifferenceStatuses...) > 0:
		return VerdictDifferencesExplained
	}
	return VerdictComplete
}

// IsNothingMissing reports whether every source record read is on the target or is explained by retention or compaction.
func (r *Report) IsNothingMissing() bool {
	isUnchecked := func(t TopicResult) bool { return t.TargetTopicMissing || len(t.InconclusiveReasons) > 0 }
	return r.Counts.Sum(Missing, MissingFromSample, NotYetReplicated, Undecided) == 0 && len(r.InconclusiveReasons) == 0 && !slices.ContainsFunc(r.Topics, isUnchecked)
}

// LacksRecords reports whether the target is known to lack a source record as it was produced. Undecided and unread
// records show neither this nor that nothing is missing.
func (r *Report) LacksRecords() bool {
	lacksTopic := slices.ContainsFunc(r.Topics, func(t TopicResult) bool { return t.TargetTopicMissing })
	return lacksTopic || r.Counts.Sum(Missing, MissingFromSample, Modified, NotYetReplicated) > 0
}

// UnchangedFields returns the compared record fields that the replicator did not modify in any record listed in the report.
func (r *Report) UnchangedFields() search.RecordFields {
	kept := AllFields
	for _, t := range r.Topics {
		for _, s := range t.RecordRanges {
			if changed, err := search.ParseFields(s.ModifiedFields); err == nil {
				matched, _ := search.ParseFields(t.ComparedFields)
				kept &= matched &^ changed
			}
		}
	}
	return kept
}

// MarkInconclusive adds a reason why the report may be incomplete, and sets the verdict to unknown unless it is "different".
func (r *Report) MarkInconclusive(why string) {
	if r.InconclusiveReasons = append(r.InconclusiveReasons, why); r.Verdict != VerdictDifferent {
		r.Verdict = VerdictUnknown
	}
}
