package replication

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var dropped = check.Check{
	Code:               codes.RecordsDropped,
	Granularity:        finding.PerGroupPartition,
	SplitBy:            finding.PerTopic,
	Applies:            flow.MayPassCheckpointFilters,
	SkipReason:         droppedUnknownReason,
	RequiredForVerdict: true,
}.OnRow(findDroppedRecords)

// findDroppedRecords reports offsets after the group's committed offset that have no record on the target. If they may be
// transaction markers, it reports them only for a connector that can drop records.
func findDroppedRecords(row flow.GroupPartition) check.Problem {
	if row.ActiveOnTarget() {
		return nil
	}
	p, holes := droppedRecords{row: row}, unconsumedHoles(row)
	dropped := offsetbounds.AbsentRecords(row).Dropped
	if dropped.Min > 0 && row.HoleExcuse().ExpectsEveryRecord() && !precedeReplication(row, dropped) {
		p.lost = finding.CountOf(dropped)
	}
	if len(holes) == 0 && p.lost == nil {
		return findUnreadRange(row)
	}
	if p.lost != nil {
		p.leftRecords, p.left = offsetbounds.LeftBehindAmong(row, dropped)
	}
	if p.left != nil && p.leftRecords == dropped.Min {
		return leftByFailover{row: row, left: p.left, lost: p.lost}
	}
	canDrop := row.SourceConnector().ToleratesErrors() && dropped.Max > 0 || row.SourceConnector().HasTransforms()
	if p.lost == nil && (!canDrop || row.IsSourceCompacted() != tristate.No) {
		return nil
	}
	// A transactional topic always has such holes near its end, and a group that keeps up is about to pass them.
	hasTransactions := row.HoleExcuse() == loss.Markers || row.HoleExcuse() == loss.Aborts
	fitsMarkers := hasTransactions && !slices.ContainsFunc(holes, loss.Hole.ExceedsMarkers)
	if p.lost == nil && fitsMarkers && standing.LagOf(row) == standing.AtRecentRecords {
		return nil
	}
	if len(holes) > 0 {
		certain := func(h loss.Hole) int64 { return h.MissingFrom(row.SourceOffset().OrZero(), row.HoleExcuse()).Min }
		p.largest = slices.MaxFunc(holes, func(a, b loss.Hole) int {
			return cmp.Or(cmp.Compare(certain(a), certain(b)), cmp.Compare(a.Unexplained(), b.Unexplained()))
		})
	}
	return p
}

// precedeReplication reports whether the records lie before the first one that was replicated into this target topic. Those
// have their own findings, which know why.
func precedeReplication(row flow.GroupPartition, dropped loss.Count) bool {
	if _, isBeforeStart := offsetbounds.MissingBeforeStart(row); isBeforeStart || row.TargetEnd().OrZero() == 0 {
		return true
	}
	all := offsetbounds.HolesOf(row).All
	return len(all) > 0 && all[0].Target.End == 0 && all[0].MissingFrom(row.SourceOffset().OrZero(), loss.NoExcuse).Max >= dropped.Min
}

// unconsumedHoles returns the holes between replicated records that may hold some which the group has yet to consume. It
// leaves out those that a failover explains.
func unconsumedHoles(row flow.GroupPartition) []loss.Hole {
	committed := row.SourceOffset().ValueOr(-1)
	if committed < 0 || row.ActiveOnTarget() {
		return nil
	}
	all := offsetbounds.HolesOf(row)
	return lists.Filter(all.All, func(h loss.Hole) bool {
		return h.Source.End > committed && h.Target.End > 0 && h.Unexplained() > all.LeftBehind.OffsetsIn(h)
	})
}

func droppedUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if len(unconsumedHoles(s.Row)) == 0 || offsetbounds.AbsentRecords(s.Row).Dropped.Min > 0 {
		return nil
	}
	return compactionUnknownReason(s.Row)
}

// compactionUnknownReason returns why it is unknown whether compaction explains a partition's offset gaps, or nil if
// that is known. A denied DescribeConfigs request is not returned as a failed request, because that would make the
// whole verdict unknown, and many healthy flows have both offset gaps and such a denial.
func compactionUnknownReason(row flow.GroupPartition) *snapshot.UnknownReason {
	if row.IsSourceCompacted() != tristate.Unknown {
		return nil
	}
	if reason := isSourceCompacted(row).Reason(); reason.IsRequestFailure() && reason.Code != snapshot.ReasonDenied {
		return reason
	}
	reason := snapshot.Undetermined("a partition has gaps in its offsets, and it is unknown whether compaction " +
		"explains them")
	reason.Cluster = row.Flow.Source
	return reason
}

const titleOfPossibleDrop = "Records in the middle of {topic} may have been dropped"

type droppedRecords struct {
	row     flow.GroupPartition
	largest loss.Hole           // zero if only compared records show the loss
	lost    *finding.CountRange // nil if the gaps may be harmless
	// left is the failover that explains leftRecords of them, or nil.
	left        *snapshot.LeftBehind
	leftRecords int64
}

func (p droppedRecords) Finding() *finding.Finding {
	row, f, gap := p.row, p.row.Flow, p.largest
	fd := &finding.Finding{Cause: fmt.Sprintf("the target partition %s-%d lacks records of %s-%d, although it has later ones",
		row.TargetTopicName, row.Part, row.Topic, row.Part)}
	fd.AddEvidence("U", row.SourceOffset().OrZero())
	if gap.Size() > 0 {
		fd.Cause = fmt.Sprintf("the target partition %s-%d has no records for %s of %s-%d, between source offsets %d "+
			"and %d. Compaction does not explain the gap",
			row.TargetTopicName, row.Part, finding.CountWithNoun(int(gap.Size()), "offset"), row.Topic, row.Part,
			gap.Source.Start, gap.Source.End)
		fd.AddEvidence("before the gap", finding.FormatOffsetPair(gap.Source.Start, gap.Target.Start))
		fd.AddEvidence("after the gap", finding.FormatOffsetPair(gap.Source.End, gap.Target.End))
	}
	fd.Confirm(repair.CompareTopicCommand(f, row.Topic, "the records that are missing on the target"))
	switch offsetReset, isLatest := startsAtLatest(row.SourceConnector()); {
	case p.row.SourceConnector().HasTransforms():
		fd.Cause += ". The source connector has transforms, which may drop records on purpose"
	case p.row.SourceConnector().ToleratesErrors():
		fd.Cause += ". With errors.tolerance=all, the source connector drops the records that the target rejects"
	case isLatest:
		fd.Cause += ". " + blameOffsetReset(fd, row, offsetReset)
	default:
		fd.Cause += ". The cause was not found. An earlier errors.tolerance=all or transform would have left no trace"
	}
	if p.lost != nil {
		fd.Consequence = describeLoss(p.lost)
		fd.OccurredMs = offsetbounds.TimeOfUnconsumedLoss(row, offsetbounds.AbsentRecords(row).Dropped)
		if p.left != nil {
			fd.Consequence += fmt.Sprintf(" Only %s of them were left behind by %s.", finding.FormatCount(p.leftRecords), finding.NameFailover(p.left))
		}
		return fd
	}
	fd.Severity, fd.Title = finding.Warning, titleOfPossibleDrop
	if !row.SourceConnector().HasTransforms() { // nothing drops records on purpose
		fd.Kind = finding.KindUnconfirmed
	}
	fd.Consequence = "Unconsumed records may be missing on " + f.Target + ". The gap in the offsets may also hold " +
		"only transaction markers or consumed records. Run mm2doctor compare to find out."
	return fd
}

func describeLoss(lost *finding.CountRange) string {
	return fmt.Sprintf("After a failover the group never receives %s records that it has not consumed.", lost)
}

func (p droppedRecords) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	list := repair.ManualStep{Text: "list the missing records", Command: repair.CompareTopicCommand(f, p.row.Topic, "").Command}
	text := "Let the groups consume past the missing records on " + f.Source + " before a failover: MirrorMaker 2 " +
		"does not go back for them. Then accept the gap, as diagnose will show."
	prevention, changes := preventNextGap(p.row)
	return repair.MM2Fix(text+prevention, 0, slices.Concat(repair.GrantReadSteps(f), []repair.Step{list}, changes)...)
}
