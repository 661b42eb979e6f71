package walk

import (
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// If mm2doctor connects with the credentials of MirrorMaker 2's configuration, what the brokers deny to it they deny to
// MirrorMaker 2. That needs neither the ACLs nor the principal's name, and holds for any authorizer.

type clusterOperation struct {
	alias     string
	operation access.Operation
}

// IsDeniedToMM2 reports whether MirrorMaker 2 needs an operation, and the brokers deny it to its credentials.
func IsDeniedToMM2(f *flow.Flow, c *flow.Cluster, op access.Operation) bool {
	return denialsToMM2(f)[clusterOperation{c.Alias, op}]
}

// WouldBeDeniedToMM2 is IsDeniedToMM2 for an operation that the flow's present settings may not need.
func WouldBeDeniedToMM2(f *flow.Flow, c *flow.Cluster, op access.Operation) bool {
	return SharesPrincipal(f, c) && !areCredentialsInDoubt(f) && isDeniedToMM2Doctor(f, c, op)
}

// HasDenialsToMM2 reports whether IsDeniedToMM2 is true for any operation.
func HasDenialsToMM2(f *flow.Flow) bool { return len(denialsToMM2(f)) > 0 }

// areCredentialsInDoubt reports whether MirrorMaker 2 does something that the credentials in its configuration may not.
func areCredentialsInDoubt(f *flow.Flow) bool { return denialsToMM2(f) == nil }

var denialsCache flow.Cache[map[clusterOperation]bool]

func denialsToMM2(f *flow.Flow) map[clusterOperation]bool {
	return denialsCache.PerFlow(f, findDenialsToMM2)
}

// findDenialsToMM2 returns nil if MirrorMaker 2 evidently performs one of the denied operations. It then runs with
// other credentials, as when the input is a copy of its file with those of the user.
func findDenialsToMM2(f *flow.Flow) map[clusterOperation]bool {
	isShared := map[*flow.Cluster]bool{f.Src: SharesPrincipal(f, f.Src), f.Dst: SharesPrincipal(f, f.Dst)}
	if !isShared[f.Src] && !isShared[f.Dst] {
		return map[clusterOperation]bool{}
	}
	denials, isContradicted := map[clusterOperation]bool{}, false
	need := func(c *flow.Cluster, operations []access.Operation, isPerformed bool) {
		for _, op := range operations {
			if isShared[c] && isDeniedToMM2Doctor(f, c, op) {
				denials[clusterOperation{c.Alias, op}], isContradicted = true, isContradicted || isPerformed
			}
		}
	}
	isRecent := func(ms int64) bool { return standing.DeadlinesOf(f).OffsetSync.Covers(ms) }
	// On Kafka Connect, the worker produces records and checkpoints with its own credentials.
	producesItself := f.Mode == mm2.ModeDedicated || f.Mode == mm2.ModeStrimzi
	commits := f.IsGroupOffsetSyncOn() == tristate.Yes
	syncsSettings, _, _ := f.BoolSetting(flow.SourceConnectorClass, mm2.KeySyncTopicConfigs)

	checkpoints := f.CheckpointSummary.OrZero()
	need(f.OffsetSyncsCluster(), Operations(steps.SyncsTopic, f.SyncsTopic, steps.WriteSyncs), f.Syncs.OrZero().Records > 0)
	need(f.OffsetSyncsCluster(), Operations(steps.SyncsTopic, f.SyncsTopic, steps.ReadSyncs), isRecent(f.LastCheckpointTime()))
	need(f.Dst, Operations(steps.CheckpointsTopic, f.CheckpointsTopic, steps.ReloadCheckpoints), false)
	if producesItself {
		need(f.Dst, Operations(steps.CheckpointsTopic, f.CheckpointsTopic, steps.WriteCheckpoints), checkpoints.Records > 0)
	}
	for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
		row := s.Row
		if s.Flow != f || !f.IsReplicatedTopic(row.Topic) {
			continue
		}
		isReplicating := isRecent(activity.Progress(row).LastProgressMs) || activity.Progress(row).HasAdvanced
		need(f.Src, Operations(steps.SourceTopic, row.Topic, steps.Fetch), isReplicating)
		if syncsSettings {
			need(f.Src, Operations(steps.SourceTopic, row.Topic, steps.SyncTopicSettings), false)
		}
		if producesItself {
			need(f.Dst, Operations(steps.TargetTopic, row.TargetTopicName, steps.Produce), isReplicating)
		}
		if commits {
			need(f.Dst, Operations(steps.TargetTopic, row.TargetTopicName, steps.Commit), false)
		}
	}
	for _, row := range f.GroupPartitions {
		if row.GroupFilterDecision().IsIncluded() {
			hasNewCheckpoint := row.Part >= 0 && isRecent(row.CheckpointTime())
			need(f.Src, Operations(steps.SourceGroup, row.Group, steps.ListGroups), hasNewCheckpoint)
			if commits {
				need(f.Dst, Operations(steps.TargetGroup, row.Group, steps.Commit), false)
			}
		}
	}
	if isContradicted {
		return nil
	}
	return denials
}

// isDeniedToMM2Doctor is false if an ACL for one host decides, since MirrorMaker 2 may run on another.
func isDeniedToMM2Doctor(f *flow.Flow, c *flow.Cluster, op access.Operation) bool {
	if !c.DeniesToMM2Doctor(op) && (op.Resource != "GROUP" || brokersAnswer(f, c, op) != tristate.No) {
		return false
	}
	acls := aclsOf(f, c).authorizerFor
	return acls == nil || !acls(op).DependsOnHost(PrincipalOn(f, c), op)
}
