package answer

import (
	"cmp"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// Row has the groups with the same outcome and cause.
type Row struct {
	Case
	Harm   Harm
	State  State
	Groups []string // the one with the largest part of Count first
	Total  int      // exceeds len(Groups) if the report names only some of them
	// Count is the number of records that Effect speaks of, in all groups together. Duplicates are those of the worst group:
	// each application processes only its own.
	Count *finding.CountRange
	// DueSeconds is the time within which MirrorMaker 2 should commit the offsets that the groups wait for.
	DueSeconds int64

	isAtRisk           bool // see Answer.HasGroupAtRisk
	isStoppedByFinding bool // Finding is a stop of the whole flow
	isRightButStopped  bool // a failover now would do no harm to any of the groups, but the flow has stopped, or may have
}

// IsProtected reports whether the groups would get every record after a failover, now and as they go on consuming.
func (row Row) IsProtected() bool {
	return !row.isAtRisk && (row.Harm == Resumes || row.Harm == HasExcessDuplicates && row.State == Degraded)
}

// Case is what the groups of one row have in common.
type Case struct {
	Flow string
	// RunsOn and Standby are set in a deployment with a third cluster. Several homes are joined by commas.
	RunsOn, Standby string
	Effect          Effect
	Finding         *finding.Finding // the warning or error that explains Effect; it may be nil
	OpenLink        finding.OpenLink // where the groups wait, if there is no finding
	// HasOwnDoubt means that Finding is a stop which covers the groups, but whose end would leave their outcome in doubt.
	// LacksCheckpoint is set only with it.
	HasOwnDoubt, LacksCheckpoint bool
	// LackedTopic is the first of LackedTopics topics that the groups consume, and that the topic filter excludes.
	LackedTopic  string
	LackedTopics int
	Filter       finding.ExcludingFilter // for NotSynced
	// IsIdle and NeedsCutover are set only for groups that resume.
	IsIdle, NeedsCutover bool
}

// Effect is what a failover would mean for the groups of a row.
type Effect int

const (
	NoStandby Effect = iota
	ReadsAnotherTopic
	Misses       // records that the target lacks for good
	LacksRecords // the same, in an unknown number
	Skips
	MaySkip
	NotReplicated // records that wait on the source, and do not arrive
	NoOffset
	NoOffsetYet
	NotSynced // MirrorMaker 2 leaves the groups out, so any offset that they have on the target is stale
	Undecided
	LacksTopic
	Duplicates
	NotRenewed // their offsets are right until they consume again
	HasMoved
	MayHaveMoved // a test on the target, beside an application that is stopped, leaves the same traces
	NotJudged    // the operator has left the groups out of the verdict
	IsReset      // retention has passed their offsets, so auto.offset.reset decides on either cluster
)

// Harm orders the rows, the worst first.
type Harm int

const (
	LosesRecords Harm = iota
	LacksOffset
	MayLoseRecords // no record is known to be lost
	HasStopped
	IsUndecided
	IsWaiting
	HasExcessDuplicates
	Resumes
	IsElsewhere
	IsLeftOut
)

// State is the mark of a row.
type State string

const (
	Broken   State = "broken"
	Degraded State = "degraded"
	Unknown  State = "unknown"
	Pending  State = "pending"
	OK       State = "ok"
	Neutral  State = "neutral"
)

func stateOfFinding(f *finding.Finding) State {
	switch {
	case f.IsInconclusive():
		return Unknown
	case f.Severity == finding.Error:
		return Broken
	}
	return Degraded
}

// rowOfGroup returns the row of one group. cause may be nil.
func rowOfGroup(g *finding.GroupOutcome, cause *finding.Finding) Row {
	row := Row{Case: Case{Flow: g.Flow, Finding: cause}, Groups: []string{g.Group}, Total: 1, DueSeconds: g.DueSeconds}
	row.RunsOn, row.Standby = strings.Join(g.RunsOn, ", "), g.Standby
	isStopped := g.OpenLink.IsStop() || g.Stalled
	row.Effect, row.Harm, row.Count = effectOn(g, isStopped)
	isAwayFromHome := cause != nil && cause.Code == codes.GroupHomeUnknown && row.Effect == MaySkip
	if cause != nil && cause.Code == codes.GroupActiveOnTarget && !g.Moved || isAwayFromHome {
		row.countReadOnTarget()
	}
	if cause != nil && cause.AsksIfOffsetIsNeeded() {
		row.Harm = IsUndecided
	}
	if runsOnBothClusters(cause) && !g.Moved {
		row.Harm = min(row.Harm, HasStopped)
	}
	row.isAtRisk = isAtRisk(g, cause)
	row.isStoppedByFinding = g.IsStopped && cause != nil && isOfWholeFlow(cause)
	if isStopped || row.isStoppedByFinding {
		row.Harm = min(row.Harm, HasStopped)
		row.isRightButStopped = g.Outcome == finding.OutcomeResumes && !g.Moved && g.Duplicates.IsZeroCount()
	}
	if g.IsOnlyStopped && (row.Effect == Undecided || row.Effect == MaySkip) && g.OpenLink.Wait == finding.ForComparison {
		row.HasOwnDoubt, row.LacksCheckpoint = true, g.LacksCheckpoint
	}
	if len(g.ExcludedTopics) > 0 {
		row.LackedTopic, row.LackedTopics = g.ExcludedTopics[0], len(g.ExcludedTopics)
	}
	if cause != nil {
		row.Harm, row.State = min(row.Harm, HasExcessDuplicates), stateOfFinding(cause)
	} else {
		row.OpenLink, row.State = g.OpenLink, stateWithoutCause(g, row)
	}
	if row.Effect == Skips && row.State != Broken { // the group may have consumed those records on the target
		row.Effect = MaySkip
	}
	if row.Harm == Resumes {
		row.IsIdle, row.NeedsCutover = g.IsIdle, g.NeedsCutover
	}
	return row
}

// countReadOnTarget allows for members on the target beside a group that lives on the source. A failover skips what only they
// have read, however little of that the offset syncs can prove.
func (row *Row) countReadOnTarget() {
	switch {
	case row.Effect == MaySkip:
		row.Harm = LosesRecords
	case row.Effect == Duplicates && row.Count.IsZeroCount():
		row.Effect, row.Harm, row.Count = MaySkip, MayLoseRecords, finding.CountAtLeast(0)
	}
}

// isAtRisk lists what is harmless, so that any other outcome counts. Duplicates cost no record. A severity that the operator has
// chosen for the cause decides instead, unless the outcome is in doubt. cause may be nil.
func isAtRisk(g *finding.GroupOutcome, cause *finding.Finding) bool {
	if g.Outcome == finding.OutcomeUnknown || g.Stalled || g.SkippedIfTest != nil {
		return true
	}
	getsRecords := g.Outcome == finding.OutcomeResumes || g.Outcome == finding.OutcomeDuplicates
	isExcused := cause != nil && cause.HasGivenSeverity && g.Outcome != finding.OutcomeSkipsRecords
	lacksRecords := len(g.ExcludedTopics) > 0 || len(g.NotArriving) > 0
	return (!getsRecords || g.AwaitsOffset || lacksRecords || runsOnBothClusters(cause) || mayHarmUnseen(cause)) && !isExcused
}

// mayHarmUnseen reports whether a warning leaves open what a failover would do, although the group's offsets look right.
func mayHarmUnseen(cause *finding.Finding) bool {
	return cause != nil && (cause.Kind == finding.KindUnconfirmed || cause.Code == codes.ReplicationStalled)
}

// runsOnBothClusters reports whether consumers on the target move the group's offsets. Those skip records whenever these consumers
// are ahead of the source's, even if they were not at the moment of the snapshot.
func runsOnBothClusters(cause *finding.Finding) bool {
	return cause != nil && (cause.Code == codes.GroupActiveOnTarget || cause.Code == codes.GroupActiveOnBoth)
}

func stateWithoutCause(g *finding.GroupOutcome, row Row) State {
	switch {
	case g.Outcome == finding.OutcomeDuplicates:
		return Degraded
	case g.Stalled, g.OpenLink.IsStop():
		return Unknown
	case g.Outcome == finding.OutcomePending:
		return Pending
	case g.Outcome == finding.OutcomeResumes:
		return OK
	}
	return Unknown
}

// effectOn returns the worst that a failover would do to a group, and to how many records.
func effectOn(g *finding.GroupOutcome, isStopped bool) (Effect, Harm, *finding.CountRange) {
	isUnknown := g.Outcome == finding.OutcomeUnknown
	maySkip := isUnknown && !g.Skipped.IsUnknown() && !g.Skipped.IsZeroCount()
	lacksOffset := g.LacksOffset && g.Outcome != finding.OutcomeRecordsMissing
	switch {
	case g.Outcome == finding.OutcomeNoStandby:
		return NoStandby, LosesRecords, nil
	case g.Outcome == finding.OutcomeWrongTopic:
		return ReadsAnotherTopic, LosesRecords, nil
	case g.Outcome == finding.OutcomeRecordsMissing && !g.Missing.IsUnknown() && !g.MayBeHarmless:
		return Misses, LosesRecords, g.Missing
	case g.Outcome == finding.OutcomeNoOffset && !g.Missing.IsUnknown() && !g.Missing.IsZeroCount() && !g.MayBeHarmless:
		return NoOffset, LosesRecords, nil
	case g.Outcome == finding.OutcomeSkipsRecords:
		return Skips, LosesRecords, g.Skipped
	case g.SkippedIfTest != nil && g.Code == codes.GroupHomeUnknown:
		return MayHaveMoved, MayLoseRecords, nil
	case maySkip && g.Code != 0 && g.Skipped.Min > 0:
		return MaySkip, LosesRecords, g.Skipped
	case maySkip && g.Code != 0 && !g.IsOnlyStopped:
		return MaySkip, MayLoseRecords, g.Skipped
	case maySkip && (len(g.NotArriving) == 0 || g.OpenLink.Wait == finding.ForComparison):
		return MaySkip, IsUndecided, g.Skipped
	case lacksOffset && g.AwaitsOffset && g.Outcome != finding.OutcomeNoOffset && len(g.NotArriving) > 0:
		return NoOffsetYet, LacksOffset, nil
	case lacksOffset && (isUnknown && !g.AwaitsOffset || len(g.NotArriving) > 0):
		return NoOffset, LacksOffset, nil
	case len(g.NotArriving) > 0:
		return NotReplicated, min(harmOfOutcome[g.Outcome], HasStopped), nil
	case g.Outcome == finding.OutcomeRecordsMissing:
		return LacksRecords, LosesRecords, nil
	case g.Outcome == finding.OutcomeNoOffset:
		return NoOffset, LacksOffset, nil
	case g.AwaitsOffset && g.Outcome == finding.OutcomePending:
		return NoOffsetYet, LacksOffset, nil
	case isUnknown && (g.Duplicates.IsUnknown() || !isStopped):
		return Undecided, IsUndecided, nil
	case g.Moved && !isStopped:
		return HasMoved, IsElsewhere, nil
	case g.Outcome == finding.OutcomeResumes && g.IsAbandoned():
		return IsReset, IsLeftOut, nil
	case len(g.ExcludedTopics) > 0 && (g.Code == 0 && !isStopped || g.Outcome == finding.OutcomeExcluded):
		return LacksTopic, LosesRecords, nil
	}
	return Duplicates, harmOfOutcome[g.Outcome], cmp.Or(g.Duplicates, finding.CountAtLeast(0))
}

var harmOfOutcome = map[finding.FailoverOutcome]Harm{
	finding.OutcomeRecordsMissing: LosesRecords,
	finding.OutcomeSkipsRecords:   LosesRecords,
	finding.OutcomeNoOffset:       LacksOffset,
	finding.OutcomeUnknown:        IsUndecided,
	finding.OutcomeDuplicates:     HasExcessDuplicates,
	finding.OutcomeExcluded:       LosesRecords,
	finding.OutcomePending:        IsWaiting,
	finding.OutcomeResumes:        Resumes,
}
