package outcome

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// PartitionGaps has the gaps of a partition that are faults or unsettled, and the offsets without a replica that need not be.
type PartitionGaps struct {
	loss.Gaps
	notCounted []finding.NotCounted // one for each reason
}

var gapsCache flow.Cache[*PartitionGaps]

// GapsOf judges the partition for the consumers of the target, whatever the groups on the source have consumed.
func GapsOf(row flow.GroupPartition) *PartitionGaps { return gapsCache.PerPartition(row, judgeGaps) }

func judgeGaps(row flow.GroupPartition) *PartitionGaps {
	g := new(PartitionGaps)
	if row.TargetEnd().OrZero() == 0 { // what has never arrived is replication lag
		return g
	}
	if row.Flow.MayHaveSyncsOfOldTopic(row.Topic) || row.Recreation().LateStart != nil {
		g.notCounted = []finding.NotCounted{{Reason: finding.MayBeRecreated, Partitions: 1}}
	}
	found, isKnown := offsetbounds.GapsOf(row)
	if !isKnown {
		if g.notCounted == nil {
			g.notCounted = []finding.NotCounted{{Reason: finding.NoUsableSyncs, Partitions: 1}}
		}
		return g
	}
	g.leaveOut(excuseReason(row), found.Excused)
	g.leaveOut(finding.MayBeOfFailover, found.LeftBehind)
	g.leaveOut(finding.MayPrecedeReplication, found.BeforeSyncs)
	for _, gap := range found.Lost {
		if reason := harmlessReason(row, gap); reason != "" {
			g.leaveOut(reason, gap.Missing.Max)
		} else {
			g.Lost = append(g.Lost, gap)
		}
	}
	for _, gap := range found.Unsettled {
		switch reason := harmlessReason(row, gap); {
		case reason != "":
			g.leaveOut(reason, gap.Missing.Max)
		case row.IsSourceCompacted() == tristate.Unknown:
			g.leaveOut(finding.SettingsUnknown, gap.Missing.Max)
		default:
			g.Unsettled = append(g.Unsettled, gap)
		}
	}
	return g
}

// HasFittingGaps reports whether some offsets without a replica were not read, and are taken for transactions or compaction.
func (g *PartitionGaps) HasFittingGaps() bool {
	return slices.ContainsFunc(g.notCounted, func(n finding.NotCounted) bool {
		return n.Reason == finding.MayBeMarkers || n.Reason == finding.MayBeAborted || n.Reason == finding.MayBeCompacted
	})
}

func (g *PartitionGaps) leaveOut(reason finding.NotCountedReason, offsets int64) {
	if offsets == 0 {
		return
	}
	for i := range g.notCounted {
		if g.notCounted[i].Reason == reason {
			g.notCounted[i].Offsets += offsets
			return
		}
	}
	g.notCounted = append(g.notCounted, finding.NotCounted{Reason: reason, Partitions: 1, Offsets: offsets})
}

func excuseReason(row flow.GroupPartition) finding.NotCountedReason {
	switch row.HoleExcuse() {
	case loss.Transform, loss.Unrelated:
		return finding.MayBeFiltered
	case loss.Compaction:
		return finding.MayBeCompacted
	case loss.NoExcuse: // only a pass before or after a rewind can have filled the hole
		return finding.MayBeReplicatedAgain
	case loss.Markers:
		return finding.MayBeMarkers
	}
	if row.IsSourceCompacted() == tristate.Unknown || !row.SourceConnector().UsesReadCommitted() {
		return finding.SettingsUnknown
	}
	return finding.MayBeAborted
}

// repartitionSuffix ends the name of a repartition topic. Kafka Streams deletes its records as soon as it has processed
// them (KIP-204, since 1.1), often before MirrorMaker 2 reads them.
const repartitionSuffix = "-repartition"

// harmlessReason returns what may explain a gap beyond what its offsets show, or "".
func harmlessReason(row flow.GroupPartition, gap loss.Gap) finding.NotCountedReason {
	f := row.Flow
	switch {
	case f.Settings().UnknownReason != nil:
		return finding.SettingsUnknown
	case strings.HasSuffix(row.Topic, repartitionSuffix):
		return finding.MayBePurged
	case gap.IsAtEnd && standing.Of(f).Purpose.MayBeLeft(), spansFailback(row, gap):
		return finding.MayBeOfFailover
	}
	return ""
}

// spansFailback reports whether the gap may be where the connector was made to pass over the records that came back from
// the target. Under the same name, they are in both logs, but the source also has the duplicates of their way back.
func spansFailback(row flow.GroupPartition, gap loss.Gap) bool {
	f := row.Flow
	lagMax, _ := row.SourceConnector().OffsetLagMax()
	hasOtherWriter := gap.Target.Len() > lagMax+1
	return row.TargetTopicName == row.Topic && (f.Moves != nil || f.ReverseFlow() != nil) && hasOtherWriter
}
