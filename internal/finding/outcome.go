package finding

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// FailoverOutcome is what would happen to a consumer group if it failed over to the target at the time of the snapshot.
type FailoverOutcome string

// The outcomes, from best to worst. The last two, OutcomeExcluded and OutcomeUnknown, are outside this order.
const (
	OutcomeResumes        FailoverOutcome = "goes-on"         // no skipped records, and only normal duplicates
	OutcomePending        FailoverOutcome = "on-its-way"      // will resume correctly once MirrorMaker 2 catches up
	OutcomeDuplicates     FailoverOutcome = "reads-again"     // no skipped records, but more duplicates than allowed
	OutcomeNoOffset       FailoverOutcome = "no-offset"       // no committed offset on the target, so auto.offset.reset applies
	OutcomeSkipsRecords   FailoverOutcome = "skips"           // replicated records would be skipped
	OutcomeRecordsMissing FailoverOutcome = "records-missing" // unconsumed records are not on the target and will not be replicated
	OutcomeWrongTopic     FailoverOutcome = "other-topic"     // the application consumes a target topic other than the replicated one
	OutcomeNoStandby      FailoverOutcome = "no-standby"      // it has moved to a cluster from which no flow leads to a standby
	OutcomeExcluded       FailoverOutcome = "left-out"        // wholly or partly excluded by a filter, or has no offsets to translate
	OutcomeUnknown        FailoverOutcome = "unknown"
)

// CountRange is a lower and an upper bound on a record count. A nil upper bound means unbounded.
type CountRange struct {
	Min int64  `json:"least"`
	Max *int64 `json:"most"`
}

func CountBetween(least, most int64) *CountRange { return &CountRange{Min: least, Max: &most} }

func CountOf(c loss.Count) *CountRange { return CountBetween(c.Min, c.Max) }

func CountAtLeast(least int64) *CountRange { return &CountRange{Min: least} }

func (c *CountRange) IsExact() bool { return c != nil && c.Max != nil && *c.Max == c.Min }

func (c *CountRange) IsUnknown() bool { return c == nil || c.Max == nil && c.Min == 0 }

func (c *CountRange) IsZeroCount() bool { return c.IsExact() && c.Min == 0 }

func (c *CountRange) IsPositive() bool { return c != nil && c.Min > 0 }

func (c *CountRange) IsAtMost(limit int64) bool { return c != nil && c.Max != nil && *c.Max <= limit }

// Plus returns the sum of two counts. A nil count is treated as completely unknown.
func (c *CountRange) Plus(t *CountRange) *CountRange {
	sum := CountBetween(0, 0)
	sum.Add(c)
	sum.Add(t)
	return sum
}

// Add adds t to c, modifying c. Use Plus to get a new CountRange instead.
func (c *CountRange) Add(t *CountRange) {
	c.Min += t.atLeast()
	if t == nil || t.Max == nil {
		c.Max = nil
	} else if c.Max != nil {
		*c.Max += *t.Max
	}
}

// WithNoun returns text such as "1 record" or "3-12 records".
func (c *CountRange) WithNoun(noun string) string {
	switch {
	case c != nil && c.Min == 1 && (c.IsExact() || c.Max == nil):
		return c.String() + " " + noun
	case c != nil && c.Max != nil && 0 < c.Min && c.Min < *c.Max:
		return fmt.Sprintf("%s-%s %ss", FormatCount(c.Min), FormatCount(*c.Max), noun)
	}
	return c.String() + " " + noun + "s"
}

func (c *CountRange) atLeast() int64 {
	if c == nil {
		return 0
	}
	return c.Min
}

// String formats the count for use before a noun: "12", "up to 12", "3 to 12", "at least 3" or "an unknown number of".
func (c *CountRange) String() string {
	switch {
	case c.IsUnknown():
		return "an unknown number of"
	case c.Max == nil:
		return "at least " + FormatCount(c.Min)
	case c.Min == *c.Max:
		return FormatCount(c.Min)
	case c.Min == 0:
		return "up to " + FormatCount(*c.Max)
	}
	return FormatCount(c.Min) + " to " + FormatCount(*c.Max)
}

// ResumePoint describes where a group would resume on one target partition after a failover, and how many records would be duplicated,
// skipped or missing. Counts that do not apply are nil.
type ResumePoint struct {
	// TargetOffset is the target offset at which the consumer resumes, or nil if auto.offset.reset applies.
	TargetOffset *int64 `json:"at,omitempty"`
	// Duplicates counts records already consumed on the source that would be consumed again.
	Duplicates *CountRange `json:"readAgain,omitempty"`
	Loss
	// EvidenceLevel and Assumptions say how certain it is that TargetOffset skips no record. They are empty if it
	// cannot be accounted for, or is the group's own progress on the target.
	EvidenceLevel proof.Level       `json:"evidenceLevel,omitempty"`
	Assumptions   proof.Assumptions `json:"assumptions,omitempty"`
	// AssumesRepeats is set if the target has more offsets below TargetOffset than the source has. The Skipped count
	// then assumes that the extra offsets hold records that were replicated twice, although other producers may have
	// written them.
	AssumesRepeats bool `json:"assumesRepeats,omitempty"`
	// If the group has no usable offset on the target, auto.offset.reset applies: "latest" skips records, "earliest" causes duplicates.
	SkippedIfLatest      *CountRange `json:"latestSkips,omitempty"`
	DuplicatesIfEarliest *CountRange `json:"earliestRepeats,omitempty"`
	// AwaitsCheckpoint is set if the checkpoint is late: the group has just resumed, or checkpoints have stopped.
	AwaitsCheckpoint bool `json:"awaitsCheckpoint,omitempty"`
	// Stalled means that the partition is waiting for replication or a group offset sync, and MirrorMaker 2 shows no progress.
	Stalled bool `json:"stands,omitempty"`
	// MayFitLimit means that only the upper end of Duplicates exceeds --max-duplicates. CanBeCounted adds that the
	// records have not been compared yet.
	MayFitLimit  bool `json:"-"`
	CanBeCounted bool `json:"-"`
	// ExceedsDesign means that Duplicates is too high by the measure of what MirrorMaker 2 causes by design.
	ExceedsDesign bool `json:"-"`
	// IsEmptyWithoutOffset means that the partition is empty, and the group has no offset in it on the target. A consumer
	// with auto.offset.reset=latest skips what is written there before it starts.
	IsEmptyWithoutOffset bool `json:"emptyWithoutOffset,omitempty"`
	// IsBelowLogStart means that the commit is below the source's log start offset, so auto.offset.reset applies on both clusters.
	IsBelowLogStart bool `json:"belowLogStart,omitempty"`
	// LacksState means that the missing records belong to the changelog topics of a Kafka Streams application.
	LacksState bool `json:"-"`
	// DueSeconds is set if the commit of the offset on the target is pending. A working MirrorMaker 2 commits it within
	// this time after the snapshot.
	DueSeconds int64 `json:"dueSeconds,omitempty"`
	// Moved means that the group has left the source, and the target offset is its own progress on the target.
	Moved bool `json:"moved,omitempty"`
	// SkippedIfTest is set if only the clusters suggest that move. It counts what a failover skips if the consumers on the
	// target were a test.
	SkippedIfTest *CountRange `json:"skippedIfTest,omitempty"`
	// NeedsCutover means that TargetOffset is only in a state file or a blocked checkpoint. The group resumes there if
	// cutover makes the failover.
	NeedsCutover bool `json:"needsCutover,omitempty"`
	// ConsumedTopic is set for OutcomeWrongTopic: it is the topic that the group consumes on the target instead of the replicated topic.
	ConsumedTopic string `json:"instead,omitempty"`
	// Why explains the outcome. It gives the evidence, the data that could not be read, or the filter that excludes the group.
	Why string `json:"why,omitempty"`
}

// GroupOutcome is what a failover would mean for one group. Outcome is that of its worst partition; the counts are totals.
type GroupOutcome struct {
	Flow       string          `json:"flow"`
	Group      string          `json:"group"`
	Outcome    FailoverOutcome `json:"outcome"`
	Partitions int             `json:"partitions"` // number of partitions evaluated
	Affected   int             `json:"affected"`   // number of partitions with this outcome
	Duplicates *CountRange     `json:"readAgain,omitempty"`
	Loss
	Text    string `json:"text"` // one-sentence summary
	Stalled bool   `json:"-"`    // a partition is waiting for MirrorMaker 2, which shows no progress
	// RunsOn and Standby are set only in a deployment with a third cluster. The outcome and the counts then cover all flows
	// from the first to the second, of which Flow is the last. Standby is empty if the group has none, and RunsOn if
	// that depends on a cluster or flow which was not read.
	RunsOn  []string `json:"runsOn,omitempty"`
	Standby string   `json:"standby,omitempty"`
	// DecidingFlow is the flow in which Outcome and Code arise, if that is not Flow.
	DecidingFlow string `json:"decidingFlow,omitempty"`
	// AssumesRepeats is set if ResumePoint.AssumesRepeats is set for any partition of the group.
	AssumesRepeats bool `json:"assumesRepeats,omitempty"`
	// Moved means that the group has left the source and continued on the target.
	Moved bool `json:"moved,omitempty"`
	// SkippedIfTest is the total of ResumePoint.SkippedIfTest. It is nil unless the move is only inferred.
	SkippedIfTest *CountRange `json:"skippedIfTest,omitempty"`
	// NeedsCutover is set if ResumePoint.NeedsCutover is set for any partition of the group.
	NeedsCutover bool `json:"needsCutover,omitempty"`
	// AwaitsOffset means that a partition has no committed offset on the target yet, and MirrorMaker 2 is expected to
	// commit one.
	AwaitsOffset bool `json:"awaitsOffset,omitempty"`
	// UncommittedPartitions names the source partitions that Uncommitted counts, such as "orders-3".
	UncommittedPartitions []string `json:"uncommittedPartitions,omitempty"`
	// MayFitLimit qualifies OutcomeDuplicates: no partition is certain to exceed --max-duplicates.
	MayFitLimit bool `json:"-"`
	// Code is that of the warning or error which explains the outcome. It is 0 if there is none.
	Code Code `json:"code,omitzero"`
	// IsStopped means that a known stop of the flow keeps the group's offsets from being renewed. IsOnlyStopped adds that Code is
	// that of the stop, for lack of a finding on any partition, and so does not explain Outcome.
	IsStopped     bool `json:"-"`
	IsOnlyStopped bool `json:"-"`
	// LacksOffset means that auto.offset.reset would decide in a partition now, even if Outcome leaves open whether that lasts.
	LacksOffset bool `json:"-"`
	// LacksCheckpoint means that a partition with an unknown outcome has no checkpoint.
	LacksCheckpoint bool `json:"-"`
	// OpenLink says where a group without a Code waits, and DueSeconds within which time its offset should come.
	OpenLink   OpenLink `json:"holdup,omitzero"`
	DueSeconds int64    `json:"-"`
	// NotArriving counts the unreplicated records of each partition in which they do not arrive. Groups can share those.
	NotArriving map[kafka.TopicPartition]*CountRange `json:"-"`
	// DuplicatesFrom names the largest part of Duplicates. It is empty if the chain does not explain them.
	DuplicatesFrom DuplicateOrigin `json:"duplicatesFrom,omitempty"`
	// IsIdle is set if the group is known to have no members on the source.
	IsIdle bool `json:"noMembers,omitempty"`
	// ExcludedTopics lists the topics that the group consumes and the topic filter keeps off the target.
	ExcludedTopics []string `json:"excludedTopics,omitempty"`
	// EmptyWithoutOffset and BelowLogStart count the partitions with ResumePoint.IsEmptyWithoutOffset and IsBelowLogStart.
	EmptyWithoutOffset int `json:"emptyWithoutOffset,omitempty"`
	BelowLogStart      int `json:"belowLogStart,omitempty"`
}

// IsAbandoned reports whether auto.offset.reset decides in all partitions, on the source as on the target.
func (g *GroupOutcome) IsAbandoned() bool {
	return g.BelowLogStart > 0 && g.BelowLogStart+g.EmptyWithoutOffset == g.Partitions
}
