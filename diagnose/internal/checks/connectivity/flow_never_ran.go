package connectivity

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var flowNeverRan = check.Check{
	Code:          codes.FlowNotFound,
	RequiredFacts: finding.CheckpointsTopic | finding.SyncsTopic,
	Applies:       isReachableDedicatedOrStrimzi,
}.OnFlow(findFlowThatNeverRan)

func isReachableDedicatedOrStrimzi(_ *flow.Model, s flow.CheckSubject) bool {
	f := s.Flow
	isReachable := f.Src.ConnectionFailure == nil && f.Dst.ConnectionFailure == nil
	hasKnownTopicNames := f.Mode == mm2.ModeDedicated || f.Mode == mm2.ModeStrimzi
	return isReachable && hasKnownTopicNames && f.FileConfig.Known()
}

// findFlowThatNeverRan reports that none of the topics which MirrorMaker 2 creates at startup exists.
func findFlowThatNeverRan(f *flow.Flow) check.Problem {
	reason := f.RunningConfig.Reason()
	lacksConfigTopic := reason.HasCode(snapshot.ReasonNoOrigin)
	mayBeMisplaced := f.MisplacedSyncsTopic.Known() || f.MisplacedSyncsTopic.Reason().IsRequestFailure()
	lacksSyncsTopic := f.Syncs.Absent() && !mayBeMisplaced
	if !lacksConfigTopic || !lacksSyncsTopic || !f.CheckpointSummary.Absent() {
		return nil
	}
	if f.Src.Topic(f.CheckpointsTopic) != nil {
		return swappedClusters{f} // checkpoints are always written to the target
	}
	return flowWithoutTopics{flow: f, mayBeStarting: mayBeStarting(f)}
}

// mayBeStarting reports whether MirrorMaker 2 may be about to create its internal topics. It is false if they stayed
// missing between snapshots taken far enough apart, or if the target has a checkpoints topic under another alias.
func mayBeStarting(f *flow.Flow) bool {
	isOfOtherFlow := func(t snapshot.Topic) bool {
		return strings.Contains(t.Name, "checkpoints") && f.IsKafkaOrMM2InternalTopic(t.Name)
	}
	return !activity.SnapshotsRuleOutTransientState(f) && (hasFirstStorageTopic(f) || !slices.ContainsFunc(f.Dst.Topics.OrZero(), isOfOtherFlow))
}

// hasFirstStorageTopic reports whether the target has the topic that a worker creates before its config topic.
func hasFirstStorageTopic(f *flow.Flow) bool {
	return f.Mode == mm2.ModeDedicated && f.Dst.Topic(f.WorkerName(mm2.OffsetStorageTopic)) != nil
}

// swappedClusters is a flow whose configuration has the bootstrap servers of source and target the wrong way round. The
// sign is that its checkpoints topic, which belongs on the target, is on the cluster given as the source.
type swappedClusters struct{ flow *flow.Flow }

func (p swappedClusters) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Slug: slugs.SourceTargetExchanged,
		Cause: fmt.Sprintf("source and target are swapped. %s belongs on the target of %s, but was found at the "+
			"address configured for %s", f.CheckpointsTopic, f.Name(), f.Source),
		Consequence: "The flow was not diagnosed.",
	}
	fd.AddEvidence("found", f.CheckpointsTopic+" on the cluster given as "+f.Source)
	fd.AddEvidence("belongs on", f.Target)
	return fd
}

func (p swappedClusters) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	swap := repair.ManualStep{
		Text: "swap the two addresses",
		File: f.File,
		Properties: finding.NamedValues{
			{Name: f.Source + ".bootstrap.servers", Value: strings.Join(f.Dst.Bootstrap, ",")},
			{Name: f.Target + ".bootstrap.servers", Value: strings.Join(f.Src.Bootstrap, ",")},
		},
	}
	return repair.MM2Fix(fmt.Sprintf("Swap the addresses of %s and %s.", f.Source, f.Target), 0, swap)
}

// flowWithoutTopics is a configured flow for which none of MirrorMaker 2's internal topics exists.
type flowWithoutTopics struct {
	flow          *flow.Flow
	mayBeStarting bool
}

func (p flowWithoutTopics) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Cause:       "none of the flow's internal topics exist. Either MirrorMaker 2 has never run " + f.Name(),
		Consequence: "Nothing is replicated and no offsets are translated.",
	}
	if p.mayBeStarting {
		fd.Kind = finding.KindTransient
		fd.Cause += " here, or it is still starting. Run again with --observe 1m to find out which"
	} else {
		fd.Cause += " between these clusters, or it ran with other aliases"
	}
	if p.mayBeStarting && hasFirstStorageTopic(f) {
		fd.Title = finding.TitleOfUnstartedWorker
		fd.Cause = "its worker has created " + f.WorkerName(mm2.OffsetStorageTopic) + ", and has exited or not finished its start. " +
			"Run again with --observe 1m to find out which"
	}
	fd.AddEvidence("looked for", fmt.Sprintf("%s and %s on %s, %s on %s",
		f.CheckpointsTopic, f.WorkerName(mm2.ConfigStorageTopic), f.Target, f.SyncsTopic, f.SyncsCluster))
	fd.Confirm(repair.ListTopicsCommand(f.Dst, "topics with other aliases, if any"))
	return fd
}

func (p flowWithoutTopics) Fixes(check.MergedFinding) []repair.Fix {
	f, wait := p.flow, repair.RestartToFirstCommitMs(p.flow)
	if f.Mode == mm2.ModeStrimzi {
		text := "Make sure that the resource was applied and that the operator rolled it out. If it was applied with " +
			"other aliases, put those aliases in this file."
		return repair.MM2Fix(text, wait, repair.ManualStep{
			Text:    "check the conditions that the operator reports for the resource",
			Command: repair.KubectlCommand(f, "get", "-o jsonpath='{.status.conditions}'"),
		})
	}
	text := "Start MirrorMaker 2 with this configuration; if it exits, diagnose again with its log. If it already runs " +
		"with other aliases, put those aliases in `clusters`."
	return repair.MM2Fix(text, wait, repair.RestartStep{flow.CheckpointConnectorClass})
}
