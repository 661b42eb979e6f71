package syncs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var shared = check.Check{
	Code:               codes.OffsetSyncsShared,
	RequiredFacts:      finding.SyncsTopic,
	Applies:            flow.HasGroupPartitions,
	RequiredForVerdict: true,
}.OnFlow(findSharedTopic)

// HaveTwoTargets reports whether a partition's offset syncs alternate between the logs of two deployments that share the topic.
// Recreating a topic also makes the downstream offset go backwards, but rarely that often. So does the race of two connectors that
// write to one log, but only in a few of their rewinds: with two logs, it does in at least every second one.
func HaveTwoTargets(p *snapshot.PartitionSyncs) bool {
	const leastRewinds, mostRewindsForEach = 3, 4
	return p.DownstreamRewinds >= leastRewinds && p.Rewinds <= mostRewindsForEach*p.DownstreamRewinds
}

// sharedTopic is an offset-syncs topic that two deployments write to, because they use the same target alias.
type sharedTopic struct {
	f       *flow.Flow
	rewound []snapshot.PartitionSyncs
}

func findSharedTopic(f *flow.Flow) check.Problem {
	rewound := lists.Filter(f.Syncs.OrZero().Partitions, func(p snapshot.PartitionSyncs) bool {
		return HaveTwoTargets(&p) && !isWrittenBySeveralConnectors(f, p.Topic) && !isHistory(f, p)
	})
	if rewound == nil {
		return nil
	}
	return sharedTopic{f, rewound}
}

// isHistory reports whether one writer has gone on alone since the last rewind, and no group's offset rests on what came before.
// A second one that still ran would have written an offset sync for every offset.lag.max of those records.
func isHistory(f *flow.Flow, p snapshot.PartitionSyncs) bool {
	const leastSyncsMissed = 3
	if p.LastRewind == nil {
		return false
	}
	last := p.LastRewind.After
	lagMax, _ := f.OffsetLagMax()
	hasGoneOnAlone := p.Newest.Upstream-last.Upstream > leastSyncsMissed*max(lagMax, flow.DefaultOffsetLagMax) &&
		p.Newest.Time-last.Time >= activity.MaxTransientStateMs
	return hasGoneOnAlone && !slices.ContainsFunc(f.GroupsOnPartition(p.Topic, p.Partition), func(row flow.GroupPartition) bool {
		r, _ := LastSyncRewind(row)
		return IsGroupAffectedBySyncRewind(row, r)
	})
}

// isWrittenBySeveralConnectors reports whether the flow's own connectors explain the alternating offset syncs of a topic.
func isWrittenBySeveralConnectors(f *flow.Flow, topic string) bool {
	return f.SharesHeartbeats(topic) || f.IsReplicatedTwice(topic)
}

func (s sharedTopic) Finding() *finding.Finding {
	f, worst := s.f, s.rewound[0]
	var names []string
	var rewinds int64
	for _, p := range s.rewound {
		names = append(names, fmt.Sprintf("%s-%d", p.Topic, p.Partition))
		rewinds += p.DownstreamRewinds
		if p.DownstreamRewinds > worst.DownstreamRewinds {
			worst = p
		}
	}
	fd := &finding.Finding{
		Cause: fmt.Sprintf("in %s, the target offsets of %s (%s) keep going backwards. This means that two "+
			"MirrorMaker 2 setups use the target alias %s and share that topic. The target offset of %s-%d went "+
			"backwards %s times",
			topicOnClusterText(syncsTopicOf(f)), finding.CountWithNoun(len(names), "partition"), flow.JoinTruncated(names, 3),
			f.Target, worst.Topic, worst.Partition, finding.FormatCount(worst.DownstreamRewinds)),
		Consequence: "Offsets are translated using the offset syncs of whichever setup wrote last. A group on " +
			f.Target + " can be moved to records it never reached, skipping those in between.",
	}
	fd.AddEvidence("partitions", len(names))
	fd.AddEvidence("steps back of S.down", rewinds)
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
	if r := worst.LastRewind; r != nil && r.After.Downstream <= r.Before.Downstream {
		fd.Cause += fmt.Sprintf(". Most recently, it fell from %d (source offset %d) to %d (source offset %d)",
			r.Before.Downstream, r.Before.Upstream, r.After.Downstream, r.After.Upstream)
		fd.AddEvidence("last step back", flow.FormatOffsetSync(r.Before)+", then "+flow.FormatOffsetSync(r.After))
	}
	return fd
}

// Fixes gives the flow its own offset-syncs topic and deletes the wrong checkpoints, which 3.7.1+ reloads.
func (s sharedTopic) Fixes(check.MergedFinding) []repair.Fix {
	f := s.f
	onStandby := slices.DeleteFunc(slices.Clone(f.GroupPartitions), mayBeRealProgress)
	setOffsets := repair.SetExactOffsetsSteps(f, onStandby, "--allow-rewind")
	location, text := "target", "Store the offset-syncs topic on the target (version 3.0.0 and later), or give each "+
		"target a unique alias."
	switch back := f.ReverseFlow(); {
	case back != nil && back.SyncsCluster == f.SyncsCluster:
		location = locationSettingFor(back, back.SyncsCluster)
		text = fmt.Sprintf("Give %s the offset-syncs.topic.location of %s, so that each direction has its own topic.",
			f.Name(), back.Name())
	case reverseFlowWritesSyncsOn(f, f.Target) || f.SyncsCluster == f.Target:
		text = "Give the clusters of the other setup unique aliases, then set the group offsets with mm2doctor " +
			"translate."
		return repair.MM2Fix(text, 0, setOffsets...)
	}
	text += " Offsets translated from the shared topic are not corrected automatically. Delete the checkpoints, and " +
		"set the group offsets with mm2doctor translate."
	steps := slices.Concat(
		repair.WaitForNewSettings(repair.SetSourceConnectorConfigStep(f, mm2.KeyOffsetSyncsLocation, location)),
		repair.WrapInStopAndStart([]string{flow.CheckpointConnectorClass}, repair.DeleteCheckpointsTopicStep()),
		setOffsets,
	)
	return repair.MM2Fix(text, f.OffsetFlushDeadlineMs()+repair.RestartToFirstCommitMs(f), steps...)
}

func mayBeRealProgress(row flow.GroupPartition) bool { return standing.RowOf(row).MayBeRealProgress }
