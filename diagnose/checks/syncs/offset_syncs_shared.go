package syncs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var shared = check.Check{Code: codes.OffsetSyncsShared, Granularity: finding.PerFlow, RequiredFacts: finding.SyncsTopic,
	Applies: flow.HasGroupPartitions, RequiredForVerdict: true, Run: findShared, Fixes: useSeparateTopic}

// MinRewindsIndicatingTwoWriters is how often a partition's downstream offset must go backwards in the offset syncs to indicate that two
// deployments share the offset-syncs topic. Recreating a topic has the same effect, but rarely happens that often.
const MinRewindsIndicatingTwoWriters = 3

// findShared reports two deployments that write to the same offset-syncs topic because they use the same target alias.
func findShared(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	sy, st := f.Syncs().Get()
	if st != snapshot.Known {
		return nil
	}
	var names []string
	var worst *snapshot.PartitionSyncs
	steps := int64(0)
	for i := range sy.Partitions {
		p := &sy.Partitions[i]
		if p.DownstreamRewinds < MinRewindsIndicatingTwoWriters {
			continue
		}
		names = append(names, fmt.Sprintf("%s-%d", p.Topic, p.Partition))
		steps += p.DownstreamRewinds
		if worst == nil || p.DownstreamRewinds > worst.DownstreamRewinds {
			worst = p
		}
	}
	if worst == nil {
		return nil
	}
	o := finding.NamedValues{{Name: "partitions", Value: len(names)}, {Name: "steps back of S.down", Value: steps}}
	because := fmt.Sprintf("in %s on %s the downstream offsets of %s (%s) repeatedly go backwards, %d times in %s-%d alone: two MirrorMaker 2 setups that use the same target alias, %s, write to the same topic", f.SyncsTopic, f.OffsetSyncsCluster().Alias,
		finding.CountWithNoun(len(names), "partition"), flow.JoinTruncated(names, 3), worst.DownstreamRewinds, worst.Topic, worst.Partition, f.Target)
	if r := worst.LastRewind; r != nil {
		because += fmt.Sprintf(" (most recently from %d -> %d to %d -> %d)", r.Before.Upstream, r.Before.Downstream, r.After.Upstream, r.After.Downstream)
		o = append(o, snapshot.NameValue{Name: "last step back", Value: flow.FormatOffsetSync(r.Before) + ", then " + flow.FormatOffsetSync(r.After)})
	}
	return &finding.Finding{
		Observed: o, Cause: because,
		Consequence:     "Offsets are translated using the offset syncs of whichever target wrote last; a group on " + f.Target + " can be moved to records it never reached, skipping those in between.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeOffsetSyncsCommand(f)},
	}
}

// useSeparateTopic returns a fix that gives the flow its own offset-syncs topic and deletes the wrong checkpoints, which 3.7.1+ reloads.
func useSeparateTopic(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	move := []repair.Step{repair.SetSourceConnectorConfigStep(f, flow.KeyOffsetSyncsLocation, "target")}
	text := "Store the topic on the target (3.0.0 and later), or give each target a unique alias."
	if o := f.ReverseFlow(); o != nil && o.SyncsCluster == f.SyncsCluster {
		move = []repair.Step{repair.SetSourceConnectorConfigStep(f, flow.KeyOffsetSyncsLocation, locationOf(o, o.SyncsCluster))}
		text = fmt.Sprintf("Give %s the offset-syncs.topic.location of %s, so that each direction has its own topic.", f.Name(), o.Name())
	} else if reverseFlowWritesSyncsOn(f, f.Target) || f.SyncsCluster == f.Target {
		return repair.MM2Fix("Give the clusters of the other setup unique aliases, then set the offsets by comparing records.", 0,
			repair.SetExactOffsetsSteps(f, f.GroupPartitions, "--allow-rewind")...)
	}
	return repair.MM2Fix(text+" Offsets translated from the shared topic are not corrected automatically: delete the checkpoints, and set the offsets by comparing records.",
		f.OffsetFlushDeadlineMs()+repair.RestartToFirstCommitMs(f), slices.Concat(repair.AppendWaitAfterConfigChange(f, move...),
			repair.WrapInStopAndStart([]string{flow.CheckpointConnectorClass}, repair.DeleteCheckpointsTopicStep(f)), repair.SetExactOffsetsSteps(f, f.GroupPartitions, "--allow-rewind"))...)
}
