package finding

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Report is the result of a diagnosis. Every list is sorted by importance. Within JSON schema version 1, fields may only be added.
type Report struct {
	SchemaVersion int               `json:"schemaVersion"`
	Tool          ToolInfo          `json:"tool"`
	Command       string            `json:"command"`
	Flows         []FlowInfo        `json:"flows"`
	Collected     CollectionPeriod  `json:"collected"`
	Summary       Summary           `json:"summary"`
	Stages        []StageStatus     `json:"links"`
	Findings      []Finding         `json:"findings"`
	Partitions    []PartitionResult `json:"partitions"`
	NotChecked    []NotChecked      `json:"notChecked"`
	// Groups holds the failover outcome of each evaluated group, worst first.
	Groups []GroupOutcome `json:"groups,omitempty"`
	// TargetViews has what the target knows, for each flow whose source is unreachable.
	TargetViews []TargetView `json:"targetViews,omitempty"`
	// Chains has the most telling partition of each group that --group selects, or of the only group. The worst is first.
	Chains []Chain `json:"chains,omitempty"`
	// SuspectedStop is set if groups wait for a job that shows no progress, and no finding says why.
	SuspectedStop *SuspectedStop `json:"suspectedStop,omitempty"`
	// OpenQuestion is set if the verdict or the outcome of a group is unknown, or a stop is suspected, and one more command would decide.
	OpenQuestion        *OpenQuestion         `json:"openQuestion,omitempty"`
	PendingOneOffGroups []PendingOneOffGroups `json:"-"`
	// Workaround is a command that lets groups fail over before the causes are fixed. It is nil if it would help no group.
	Workaround *FixStep `json:"now,omitempty"`

	PastedInputs *snapshot.PastedInputs `json:"texts,omitempty"` // the Kafka CLI output and logs that the user pasted
	NextCommand  *SuggestedCommand      `json:"next,omitempty"`  // the command whose output would help most, if the user only pasted CLI output
	// Doubts has the offsets whose records are worth comparing, and were not compared. It is not part of the JSON.
	Doubts []RecordDoubt `json:"-"`
	// Walks holds MirrorMaker 2's steps in each flow, for --tree. It is not part of the JSON.
	Walks []Walk `json:"-"`
	// Lag holds the replication lag of each replicated partition, by flow and topic, if it was asked for. It is not part of the JSON.
	Lag []PartitionLag `json:"-"`
	// SkippedGroups counts groups omitted from the report: those excluded by default, and MirrorMaker 2's own worker groups.
	SkippedGroups []SkippedGroups `json:"skippedGroups,omitempty"`
}

type ToolInfo struct {
	Name    string `json:"name"`
	Version string `json:"version"`
}

// CollectionPeriod is the period during which the data was collected, as RFC 3339 times in UTC.
type CollectionPeriod struct {
	From string `json:"from"`
	To   string `json:"to"`
}

type FlowInfo struct {
	Name   string             `json:"name"`
	Source ClusterInfo        `json:"source"`
	Target ClusterInfo        `json:"target"`
	MM2    MM2VersionInfo     `json:"mm2"`
	Mode   mm2.DeploymentMode `json:"mode"`
	File   string             `json:"file,omitempty"`
	// Verdict is that of the groups and findings of this flow, and of the findings about its clusters.
	Verdict Verdict `json:"verdict,omitempty"`
	// LastActivity is the latest record written by MirrorMaker 2, or nil if none was read.
	LastActivity *MM2Activity `json:"lastSign,omitempty"`
	Running      ProcessState `json:"running,omitempty"`
	// SignOfStop says why MirrorMaker 2 may be stopped, while that is not certain enough for a finding.
	SignOfStop string      `json:"signOfStop,omitempty"`
	Purpose    PurposeInfo `json:"purpose"`
	// MayBeLeft is set if a stop of the flow may be meant, so that nothing may advise a start without asking.
	MayBeLeft bool `json:"-"`
	// Records is set if the flow's records are all that is judged. UnjudgedOffsets then says why.
	Records         *RecordArrival `json:"records,omitempty"`
	UnjudgedOffsets UnjudgedReason `json:"-"`
	// IsIdle is set if other flows have groups to judge, and this one has neither a group nor a problem.
	IsIdle bool `json:"-"`
	// IsReadable is set if the topics and groups of both clusters could be listed, and no outage hides a part of them.
	IsReadable bool `json:"-"`
	// IsPartlyDown says, by alias, whether a cluster has lost more brokers than it can make up for. It lacks a cluster
	// that could not be reached at all.
	IsPartlyDown map[string]bool `json:"-"`
}

// MayLackRecords reports whether the flow's records are all that is judged, and some are not seen to arrive.
func (f FlowInfo) MayLackRecords() bool { return f.Records != nil && f.Records.State != ArrivalSeen }

// UnjudgedReason says why a flow's group offsets are not judged.
type UnjudgedReason int

const (
	OffsetsAreJudged UnjudgedReason = iota
	UnjudgedByDeclaration
	UnjudgedBySettings
	UnjudgedByIgnoreEntry
)

// String returns the words that follow "offsets are not judged,".
func (r UnjudgedReason) String() string {
	return [...]string{
		UnjudgedByDeclaration: "as declared",
		UnjudgedBySettings:    "as their sync is off",
		UnjudgedByIgnoreEntry: "as their findings are ignored",
	}[r]
}

// PurposeInfo is an mm2.Purpose in the words of its kind and basis.
type PurposeInfo struct {
	Kind  string `json:"kind"`
	Basis string `json:"basis"`
}

// MM2Activity describes a record that MirrorMaker 2 wrote, as evidence that it was running. At is an RFC 3339 time in UTC.
type MM2Activity struct {
	What       string `json:"what"` // type of record: heartbeat, offset sync, checkpoint, connector start or ActivityConnectorOffset
	At         string `json:"at"`
	AgeSeconds int64  `json:"ageSeconds"`
}

// ActivityConnectorOffset is the value of MM2Activity.What if the activity is a source offset that the source connector
// stored in Connect's offsets topic.
const ActivityConnectorOffset = "stored position"

// ActivityRecord is the value of MM2Activity.What for the newest record in the replicated topics. Its time is the producer's.
const ActivityRecord = "record"

// MM2ActivityLabel returns the words with which messages refer to a value of MM2Activity.What.
func MM2ActivityLabel(what string) string {
	if what == ActivityConnectorOffset {
		return "connector offset"
	}
	return what
}

type ClusterInfo struct {
	Alias     string                `json:"alias"`
	ClusterID snapshot.Fact[string] `json:"clusterId,omitzero"`
	Bootstrap []string              `json:"bootstrap"`
	Version   string                `json:"version,omitempty"`
}

// MM2VersionInfo describes the MirrorMaker 2 version: the one that the user stated, and the range inferred from its records.
type MM2VersionInfo struct {
	Claimed      string     `json:"claimed,omitempty"`
	Range        [2]*string `json:"range"` // [from, before) of the possible releases; nil is unbounded; [v, v] means exactly v
	Generations  []string   `json:"generations"`
	Basis        string     `json:"basis"`
	Emissions    []string   `json:"emissions,omitempty"`        // rules that this version may use to emit offset syncs; see mm2.SyncEmissionRule
	Evidence     []string   `json:"evidence,omitempty"`         // what the records reveal about the version
	OffsetLagMax *int64     `json:"offsetLagMaxSeen,omitempty"` // offset.lag.max as inferred from the spacing of offset syncs
	// BasisHasEvidence is set if the text in Basis already includes Evidence, which then need not be printed again.
	BasisHasEvidence bool `json:"-"`
}

type Verdict string

// The verdict is broken if there is an error, degraded if there is a warning, and unknown if a stage could not be checked, or a group
// is not seen to get its records.
const (
	VerdictHealthy  Verdict = "healthy"
	VerdictDegraded Verdict = "degraded"
	VerdictBroken   Verdict = "broken"
	VerdictUnknown  Verdict = "unknown"
)

// Summary holds the verdict and totals of a report. FirstBrokenStage is StageNone if no stage is broken.
type Summary struct {
	Verdict          Verdict `json:"verdict"`
	FirstBrokenStage Stage   `json:"link"`
	Errors           int     `json:"errors"`
	Warnings         int     `json:"warnings"`
	Infos            int     `json:"infos"`
	NotChecked       int     `json:"notChecked"`
	Groups           int     `json:"groups"`     // number of groups evaluated
	Partitions       int     `json:"partitions"` // number of group partitions evaluated

	// Outcome is the worst failover outcome, or empty if no group is expected on the target. Text describes it in one sentence.
	Outcome        FailoverOutcome `json:"outcome,omitempty"`
	Text           string          `json:"text,omitempty"`
	ExpectedGroups int             `json:"followed"`            // groups that are expected to fail over to the target
	ResumingGroups int             `json:"goOn"`                // groups that would resume correctly
	Duplicates     *CountRange     `json:"readAgain,omitempty"` // total duplicates on failover
	Unreplicated   *CountRange     `json:"waiting,omitempty"`   // total unreplicated records
	MaxDuplicates  int64           `json:"maxReread,omitempty"` // duplicates allowed per partition

	// MovedGroups counts the groups that have already left the source and continued on the target. GroupsAwaitingOffset
	// counts those for which MirrorMaker 2 has yet to commit a first offset in some target partition.
	MovedGroups          int `json:"moved,omitempty"`
	GroupsAwaitingOffset int `json:"awaitingOffset,omitempty"`
	// DueSeconds is the time after the snapshot within which a working MirrorMaker 2 commits every pending offset.
	DueSeconds int64 `json:"dueSeconds,omitempty"`
	// ExcludedTopics lists the topics that a checked group consumes and the topic filter excludes. Outcome does not cover them.
	ExcludedTopics []string `json:"excludedTopics,omitempty"`
	// IncompleteGroupLists has the sources that may have further groups. Neither Outcome nor the counts cover those.
	IncompleteGroupLists []IncompleteGroupList `json:"incompleteGroupLists,omitempty"`

	// NotRead names the optional facts that could not be read, such as "ACLs on a". JSON has them in NotChecked.
	NotRead []string `json:"-"`
	// Suspect and Recurring are as in a Finding, for a partition that shows no progress and has no finding yet.
	Suspect   string    `json:"suspect,omitempty"`
	Recurring []LogClue `json:"recurring,omitempty"`
	// NeedsRecords is set if some target offsets can only be confirmed by comparing more records (--records), and NeedsRead if
	// mm2doctor was denied the records that would confirm them.
	NeedsRecords bool `json:"-"`
	NeedsRead    bool `json:"-"`
	// HasGroupAtRisk is set if some group in scope is not seen to get its records after a failover.
	HasGroupAtRisk bool `json:"-"`
	// IsOnlyPending is set if the verdict is unknown only because groups wait for work that is under way.
	IsOnlyPending bool `json:"-"`
	// OutOfScopeGroups counts the consumer groups that the filters leave out on purpose.
	OutOfScopeGroups int `json:"outOfScope,omitempty"`
	// HasOnlyExcludedGroups is set if the filters or --group leave no group to check, and nothing says that this is intended.
	HasOnlyExcludedGroups bool `json:"-"`
	// HasJudgedNothing is set if no group was judged, and neither a purpose nor the operator excuses that.
	HasJudgedNothing bool `json:"-"`
	// HasNamedGroups is set if --group selects the groups.
	HasNamedGroups bool `json:"-"`
	// Headline, Cautions and Remarks are the parts of Text that a table of the groups does not show. A caution warns of
	// records that a failover may lose.
	Headline string   `json:"-"`
	Cautions []string `json:"-"`
	Remarks  []string `json:"-"`
	// Reservations say on what it rests that some groups would resume, although no record is known to be at risk.
	Reservations []string `json:"-"`
}

type StageStatus struct {
	Flow   string      `json:"flow"`
	Stage  Stage       `json:"link"`
	Name   string      `json:"name"`
	Status StageState  `json:"status"`
	Facts  NamedValues `json:"facts,omitempty"`
	Text   string      `json:"text,omitempty"` // one-line summary of Facts
	Codes  []string    `json:"codes,omitempty"`
	// ShortText is Text without its leading topic name, for narrow screens. It is empty if Text does not start with a topic name.
	ShortText string `json:"-"`
	// Label, if set, is printed in place of StageOK for a stage that has no fault but is unfinished or had nothing to check.
	Label StageState `json:"-"`
	// HasOnlyCounts is set if Text counts what the stage has, and so does not explain a status other than ok.
	HasOnlyCounts bool `json:"-"`
	// NotPasted names the facts, such as "the groups on a", if Text says only that pasted output lacks them.
	NotPasted string `json:"-"`
}

// SetCounts is SetText for a text that only counts what the stage has.
func (s *StageStatus) SetCounts(prefix, text string) {
	s.SetText(prefix, text)
	s.HasOnlyCounts = true
}

// SetText sets Text to "prefix: text" and ShortText to text. If prefix is empty, it sets Text to text and clears
// ShortText.
func (s *StageStatus) SetText(prefix, text string) {
	s.HasOnlyCounts, s.NotPasted = false, ""
	s.Text, s.ShortText = text, ""
	if prefix != "" {
		s.Text, s.ShortText = prefix+": "+text, text
	}
}

// Disposition classifies the state of a group partition: intended (the user excluded it or accepted its finding), expected (normal
// operation), faulty or unknown.
type Disposition string

// The dispositions of a partition. Only DispositionFaulty affects the report's verdict and the exit code.
const (
	DispositionIntended Disposition = "intended"
	DispositionExpected Disposition = "expected"
	DispositionFaulty   Disposition = "faulty"
	DispositionUnknown  Disposition = "unknown"
)

// PartitionResult is the result for one group and source partition of a flow. A value that could not be determined is omitted, and the
// Unknown map gives the reason.
type PartitionResult struct {
	Flow        string                          `json:"flow"`
	Group       string                          `json:"group"`
	Topic       string                          `json:"topic"`
	TargetTopic string                          `json:"targetTopic"`
	TargetGroup string                          `json:"targetGroup"`
	Partition   int32                           `json:"partition"`
	Disposition Disposition                     `json:"disposition"`
	Committed   CommittedOffsets                `json:"committed"`
	Sync        snapshot.Fact[OffsetSyncRecord] `json:"sync,omitzero"`
	Checkpoint  snapshot.Fact[OffsetPair]       `json:"checkpoint,omitzero"`
	MM2Expected snapshot.Fact[int64]            `json:"mm2Expected,omitzero"`
	ExactOffset snapshot.Fact[int64]            `json:"exact,omitzero"`
	Basis       string                          `json:"basis,omitempty"`
	// EvidenceLevel, Assumptions and SampleSpacing say how certain an offset found by comparing records (--records) is.
	EvidenceLevel  string               `json:"evidenceLevel,omitempty"`
	Assumptions    string               `json:"assumptions,omitempty"`
	SampleSpacing  int64                `json:"sampleSpacing,omitempty"`
	Bound          *[2]int64            `json:"bound,omitempty"`
	Duplicates     snapshot.Fact[int64] `json:"reRead,omitzero"`
	SkippedRecords snapshot.Fact[int64] `json:"skipped,omitzero"`
	Gone           snapshot.Fact[int64] `json:"gone,omitzero"`
	Unreplicated   snapshot.Fact[int64] `json:"notMirrored,omitzero"`
	Status         PartitionStatus      `json:"status"`
	Unknown        map[string]string    `json:"unknown,omitempty"`
	TargetState    string               `json:"targetState,omitempty"` // state of the group on the target
	Note           string               `json:"note,omitempty"`        // short explanation of Status, such as the filter that excludes the group
	// Outcome is what a failover at the time of the snapshot would cause. Resume holds the offset and the record counts.
	Outcome FailoverOutcome `json:"outcome,omitempty"`
	Resume  *ResumePoint    `json:"start,omitempty"`
	// LacksNewRecords and DuplicateParts are summed up in GroupOutcome.
	LacksNewRecords bool           `json:"-"`
	DuplicateParts  DuplicateParts `json:"-"`
	// Accepted is set if the user has chosen to ignore the finding whose code is in Status.
	Accepted bool `json:"-"`
}

type CommittedOffsets struct {
	Source snapshot.Fact[int64] `json:"source,omitzero"`
	Target snapshot.Fact[int64] `json:"target,omitzero"`
}

type OffsetPair struct {
	Upstream   int64 `json:"upstream"`
	Downstream int64 `json:"downstream"`
}

// OffsetSyncRecord is the offset sync used for a translation. Offset is the offset of that record in the offset-syncs topic.
type OffsetSyncRecord struct {
	Upstream   int64 `json:"upstream"`
	Downstream int64 `json:"downstream"`
	Offset     int64 `json:"offset"`
}

// SkippedGroups counts the groups of a flow that were left out of the diagnosis for one reason.
type SkippedGroups struct {
	Flow     string   `json:"flow"`
	Reason   string   `json:"reason"`
	Count    int      `json:"count"`
	Examples []string `json:"some"` // the first few group IDs
	// Filter is set if the entry lists consumers that would not resume because a filter excludes them, or all their topics.
	Filter ExcludingFilter `json:"-"`
	// IsDetail keeps the entry off the first screen: nobody expects these groups to fail over.
	IsDetail bool `json:"-"`
}

type ExcludingFilter int

const (
	DefaultGroupFilter ExcludingFilter = iota + 1 // the default of groups.exclude
	GroupFilter
	GroupFilterOfRunning // the same, for groups that have members and consume a replicated topic
	TopicFilter
	IgnoreEntryFilter // an ignore entry, which MirrorMaker 2 knows nothing of
)

// PendingOneOffGroups are groups of one flow that wait for their first offset, and that nobody may start again.
type PendingOneOffGroups struct {
	Groups     []string
	IgnoreLine string // the setting that leaves them, and later groups like them, out of the verdict
	// MayWaitInVain is set if a release up to 3.7.0 may never write a checkpoint for one of them (KAFKA-15905).
	MayWaitInVain bool
}

// Walk lists the steps that MirrorMaker 2 takes in one flow.
type Walk struct {
	Flow  string
	Steps []WalkStep
}

// WalkStep has needs only if it is not known to have left its trace.
type WalkStep struct {
	Action, Trace string
	HasTrace      tristate.Value
	Codes         []string
	Needs         []WalkNeed
	UnlistedNeeds int
}

// WalkNeed is a need of a step. State is "met", "unmet" or "untested".
type WalkNeed struct{ Text, State string }

// IsConnectionCode reports whether c is about mm2doctor's own connection. Such findings do not show that a flow is broken.
func IsConnectionCode(c Code) bool {
	return c == codes.ClusterUnreachable || c == codes.AuthenticationFailed || c == codes.EvidenceDenied
}

// IsAboutConnection is IsConnectionCode, and includes a cluster that is too old to be read at all.
func (f *Finding) IsAboutConnection() bool {
	return IsConnectionCode(f.Code) || f.Code == codes.APIUnsupported && f.Severity == Error
}

// KindTransient is the Finding.Kind of a problem that may go away by itself and has not been seen to persist.
const KindTransient = "passing"

// KindSharedByMM2 is the Finding.Kind of a failed connection that MirrorMaker 2 is seen to suffer too.
const KindSharedByMM2 = "shared-by-mm2"

// TitleOfUnstartedWorker is the one name of a worker that has created a storage topic and no connector, whichever check sees that.
const TitleOfUnstartedWorker = "MirrorMaker 2 has not started its connectors"

// KindQuestion is the Finding.Kind of a harm that depends on what only the operator knows.
const KindQuestion = "question"

// KindGrowingLag is the Finding.Kind of a replication lag that waiting does not end.
const KindGrowingLag = "growing"

// KindUnconfirmed is the Kind of a warning that would be an error, unless something holds that nothing shows. Its groups are at risk.
const KindUnconfirmed = "unconfirmed"

// IsInconclusive reports whether the finding needs investigation but does not prove that a flow is broken.
func (f *Finding) IsInconclusive() bool {
	return f.IsAboutConnection() && f.Kind != KindSharedByMM2 || f.Kind == KindTransient || f.isQuestion()
}

// AsksIfOffsetIsNeeded reports whether the finding is about a group that gets no offset, and that nobody may start again.
func (f *Finding) AsksIfOffsetIsNeeded() bool {
	return f.Code == codes.OffsetBeforeOldestSync && f.Kind == KindQuestion
}

// isQuestion reports whether a harm is open until the operator answers, or lets mm2doctor read the records.
func (f *Finding) isQuestion() bool { return f.Kind == KindQuestion || f.Slug == slugs.GapUnsettled }

// MaxSeverity returns the highest severity of the findings. It ignores inconclusive ones, such as mm2doctor's own connection errors.
func (r *Report) MaxSeverity() Severity { return MaxSeverityOf(r.Findings) }

// MaxSeverityOf ignores inconclusive findings, as Report.MaxSeverity does.
func MaxSeverityOf(findings []Finding) Severity {
	var w Severity
	for _, f := range findings {
		if !f.IsInconclusive() {
			w = max(w, f.Severity)
		}
	}
	return w
}

func (r *Report) HasStalledPartition() bool { return IsAnyStalled(r.Partitions) }

func IsAnyStalled(partitions []PartitionResult) bool {
	for i := range partitions {
		if s := partitions[i].Resume; s != nil && s.Stalled {
			return true
		}
	}
	return false
}

// AwaitsOnlyCheckpoints reports whether late checkpoints are all that keeps the verdict unknown.
func (r *Report) AwaitsOnlyCheckpoints() (awaits bool) {
	if r.Summary.Verdict != VerdictUnknown {
		return false
	}
	for i := range r.Partitions {
		switch row := &r.Partitions[i]; {
		case row.Resume != nil && row.Resume.AwaitsCheckpoint:
			awaits = true
		case row.Resume != nil && row.Resume.Stalled, row.Outcome == OutcomeUnknown, row.Disposition == DispositionUnknown:
			return false
		}
	}
	return awaits
}

// HasGrowingLag reports whether the target falls further and further behind, even in a topic that no group consumes.
func (r *Report) HasGrowingLag() bool {
	return slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Kind == KindGrowingLag && f.Severity > Info })
}

// IsInconclusive reports whether the diagnosis is inconclusive, for example because a stage is unknown or mm2doctor could not connect.
func (r *Report) IsInconclusive() bool {
	mayHaveStopped := r.SuspectedStop != nil || r.HasStalledPartition()
	// An error has given its answer, whatever else it keeps from being known.
	isOpen := r.Summary.HasGroupAtRisk || mayHaveStopped || r.HasGrowingLag() || slices.ContainsFunc(r.Flows, FlowInfo.MayLackRecords)
	if r.Summary.Verdict == VerdictUnknown || r.Summary.Outcome == OutcomeUnknown || isOpen && r.MaxSeverity() < Error {
		return true
	}
	for _, l := range r.Stages {
		if l.Status == StageUnknown {
			return true
		}
	}
	for _, f := range r.Findings {
		if f.IsInconclusive() {
			return true
		}
	}
	return len(r.Flows) == 0 || r.Summary.HasJudgedNothing && r.MaxSeverity() < Error
}

// IsInDoubt reports whether a flow is among the reasons why the diagnosis is inconclusive. An offset that only the records
// could confirm does not count: without a state file, that holds for each exact offset that follow has committed.
func (r *Report) IsInDoubt(flow string) bool {
	isStageUnknown := func(s StageStatus) bool {
		return s.Flow == flow && s.Status == StageUnknown && s.Stage != StageAccuracy
	}
	maybeStopped := func(f FlowInfo) bool {
		return f.Name == flow && f.SignOfStop != "" && f.Purpose.Basis != mm2.ByHistory.String()
	}
	isUnexplained := func(g GroupOutcome) bool {
		return g.Flow == flow && g.Code == 0 && (g.Stalled || g.Outcome == OutcomeUnknown && g.OpenLink.Wait != ForComparison)
	}
	isQuestion := func(f Finding) bool { return f.Flow == flow && f.isQuestion() }
	return slices.ContainsFunc(r.Stages, isStageUnknown) || slices.ContainsFunc(r.Flows, maybeStopped) ||
		slices.ContainsFunc(r.Groups, isUnexplained) || slices.ContainsFunc(r.Findings, isQuestion)
}
