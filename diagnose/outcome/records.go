package outcome

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
)

// RecordsOf says whether the records of the flow's replicated partitions arrive. If topics is not empty, only matching
// topics count. With --group, only the partitions of those groups do, since the others were not read.
func RecordsOf(f *flow.Flow, topics []flow.NamePattern) finding.RecordArrival {
	a := finding.RecordArrival{Target: f.Target}
	lags := slices.DeleteFunc(activity.MeasureLag(f, topics), func(p finding.PartitionLag) bool {
		isUnselected := f.SelectedByFlag.Groups && len(f.GroupsOnPartition(p.Topic, p.Partition)) == 0
		return isUnselected || !f.IsReplicatedTopic(p.Topic)
	})
	for i, p := range lags {
		if i == 0 || p.Topic != lags[i-1].Topic {
			a.Topics++
		}
		addPartition(&a, f.ResolveGroupPartition("", p.Topic, p.Partition))
	}
	if len(lags) > 0 {
		sum := finding.SumLag(lags)
		a.LagRecords, a.LagAgeMs = sum.Records, sum.AgeMs
	}
	if !f.SelectedByFlag.Groups {
		a.WithheldTopics = slices.DeleteFunc(f.WithheldTopics(), func(name string) bool { return len(topics) > 0 && !flow.AnyMatch(topics, name) })
	}
	slices.SortFunc(a.NotCounted, func(x, y finding.NotCounted) int {
		return cmp.Or(cmp.Compare(y.Offsets, x.Offsets), strings.Compare(string(x.Reason), string(y.Reason)))
	})
	a.State, a.Why = arrivalState(f, a)
	return a
}

func addPartition(a *finding.RecordArrival, row flow.GroupPartition) {
	a.Partitions++
	switch state, why := arrivalIn(row); state {
	case finding.ArrivalStalled:
		a.StalledPartitions++
	case finding.ArrivalGrowing:
		a.GrowingPartitions++
	case finding.ArrivalUnknown:
		a.UnknownPartitions++
		a.Why = cmp.Or(a.Why, why)
	}
	gaps := GapsOf(row)
	if missing := gaps.Missing(); missing.Min > 0 {
		a.Missing = cmp.Or(a.Missing, finding.CountBetween(0, 0))
		a.Missing.Add(finding.CountOf(missing))
	}
	for _, n := range gaps.notCounted {
		if at := slices.IndexFunc(a.NotCounted, func(sum finding.NotCounted) bool { return sum.Reason == n.Reason }); at >= 0 {
			a.NotCounted[at].Partitions++
			a.NotCounted[at].Offsets += n.Offsets
		} else {
			a.NotCounted = append(a.NotCounted, n)
		}
	}
}

var noDoubt finding.ArrivalDoubt

// arrivalIn judges one partition. It asks for more than replication lag does, which also counts a partition as caught up
// if its records were dropped, and as advancing if the connector has had no time for it.
func arrivalIn(row flow.GroupPartition) (finding.ArrivalState, finding.ArrivalDoubt) {
	progress := activity.Progress(row)
	isTargetMissing := row.TargetPartition().Absent()
	mayBeUndiscovered := isTargetMissing && !standing.DeadlinesOf(row.Flow).TopicSearch.FitsIn(minAgeMs(row))
	hasNothingArrived := progress.Records > 0 && (isTargetMissing || row.TargetEnd().ValueOr(-1) == 0)
	switch {
	case progress.State == lag.Stalled && !mayBeUndiscovered:
		return finding.ArrivalStalled, noDoubt
	case progress.State == lag.Growing:
		return finding.ArrivalGrowing, noDoubt
	case progress.State == lag.Unknown && progress.NextUnknown != nil:
		return finding.ArrivalUnknown, finding.ArrivalDoubt{Reason: finding.DoubtInWords, Subject: progress.NextUnknown.String()}
	case hasNothingArrived:
		return finding.ArrivalUnknown, doubtAbout(row, finding.DoubtNothingArrived)
	case progress.State == lag.Unknown, progress.State == lag.Stalled:
		return finding.ArrivalUnknown, noDoubt
	case GapsOf(row).ReachEnd():
		return finding.ArrivalUnknown, doubtAbout(row, finding.DoubtNothingAfterGap)
	case endsBeforeNewestSync(row) && row.Flow.Settings().IsUnknown():
		return finding.ArrivalUnknown, doubtAbout(row, finding.DoubtShortTarget)
	}
	return finding.ArrivalSeen, noDoubt
}

func endsBeforeNewestSync(row flow.GroupPartition) bool {
	beyond := row.Recreation().BeyondTargetEnd
	return beyond != nil && row.SyncSummary().OrZero().Newest.Downstream >= beyond.End
}

func doubtAbout(row flow.GroupPartition, reason finding.DoubtReason) finding.ArrivalDoubt {
	return finding.ArrivalDoubt{Reason: reason, Subject: fmt.Sprintf("%s-%d", row.Topic, row.Part)}
}

// minAgeMs returns how long the source partition is known to have had records.
func minAgeMs(row flow.GroupPartition) int64 {
	ageMs := activity.Progress(row).AgeMs.OrZero()
	if firstMs := row.SourcePartition().OrZero().FirstRecordTime.OrZero(); firstMs > 0 {
		return max(ageMs, row.Flow.Model.SnapshotEndMs-firstMs)
	}
	return ageMs
}

// arrivalState takes the counts of all partitions, with the reason of the first unknown one.
func arrivalState(f *flow.Flow, a finding.RecordArrival) (finding.ArrivalState, finding.ArrivalDoubt) {
	switch {
	case f.Src.Topics.Unknown():
		return finding.ArrivalUnknown, finding.ArrivalDoubt{Reason: finding.DoubtUnreadTopics, Subject: f.Source}
	case activity.StatusOf(f).IsReplicationDown():
		return finding.ArrivalStopped, noDoubt
	case a.StalledPartitions > 0:
		return finding.ArrivalStalled, noDoubt
	case a.GrowingPartitions > 0:
		return finding.ArrivalGrowing, noDoubt
	case a.Partitions == 0:
		return finding.ArrivalUnknown, finding.ArrivalDoubt{Reason: finding.DoubtNoTopic}
	case a.UnknownPartitions > 0:
		return finding.ArrivalUnknown, cmp.Or(a.Why, finding.ArrivalDoubt{Reason: finding.DoubtOneSnapshot})
	case activity.MM2DownReason(f) != nil:
		return finding.ArrivalUnknown, finding.ArrivalDoubt{Reason: finding.DoubtMayBeDown}
	case f.Model.IsFromPaste():
		return finding.ArrivalUnknown, finding.ArrivalDoubt{Reason: finding.DoubtPastedOutput}
	case standing.Of(f).Role == standing.ForRecords && !activity.IsSeenToRun(f) && (a.LagRecords.OrZero() > 0 || activity.IsSilent(f)):
		return finding.ArrivalUnknown, finding.ArrivalDoubt{Reason: finding.DoubtNoSignOfLife}
	}
	return finding.ArrivalSeen, noDoubt
}
