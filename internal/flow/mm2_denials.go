package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// If mm2doctor connects with the credentials of MirrorMaker 2's configuration, what the brokers deny to it they deny to
// MirrorMaker 2. That needs neither the ACLs nor the principal's name, and holds for any authorizer.

type clusterOperation struct {
	alias string
	ACLOperation
}

// IsDeniedToMM2 reports whether MirrorMaker 2 needs an operation, and the brokers deny it to its credentials.
func (f *Flow) IsDeniedToMM2(c *Cluster, op ACLOperation) bool {
	return f.denialsToMM2()[clusterOperation{c.Alias, op}]
}

// HasDenialsToMM2 reports whether IsDeniedToMM2 is true for any operation.
func (f *Flow) HasDenialsToMM2() bool { return len(f.denialsToMM2()) > 0 }

func (f *Flow) denialsToMM2() map[clusterOperation]bool {
	return CachePerFlow(f, "denials to MirrorMaker 2", (*Flow).findDenialsToMM2)
}

// findDenialsToMM2 returns nothing if MirrorMaker 2 evidently performs one of the denied operations. It then runs with
// other credentials, as when the input is a copy of its file with those of the user.
func (f *Flow) findDenialsToMM2() map[clusterOperation]bool {
	if !f.Src.UsesMM2Credentials && !f.Dst.UsesMM2Credentials {
		return nil
	}
	denials, isContradicted := map[clusterOperation]bool{}, false
	need := func(c *Cluster, op ACLOperation, isPerformed bool) {
		if c.UsesMM2Credentials && c.deniesToMM2Doctor(op) {
			denials[clusterOperation{c.Alias, op}], isContradicted = true, isContradicted || isPerformed
		}
	}
	isRecent := func(ms int64) bool { return f.Model.SnapshotStartMs-ms <= f.OffsetFlushDeadlineMs() }
	// On Kafka Connect, the worker produces records and checkpoints with its own credentials.
	producesItself := f.Mode == mm2.ModeDedicated || f.Mode == mm2.ModeStrimzi
	commits := f.IsGroupOffsetSyncOn() == tristate.Yes
	syncsSettings, _, _ := f.BoolSetting(SourceConnectorClass, mm2.KeySyncTopicConfigs)

	checkpoints := f.CheckpointTopicSummary().OrZero()
	need(f.OffsetSyncsCluster(), TopicOperation("WRITE", f.SyncsTopic), f.Syncs().OrZero().Records > 0)
	need(f.OffsetSyncsCluster(), TopicOperation("READ", f.SyncsTopic), isRecent(checkpoints.LastRecordTime))
	need(f.Dst, TopicOperation("READ", f.CheckpointsTopic), false)
	if producesItself {
		need(f.Dst, TopicOperation("WRITE", f.CheckpointsTopic), checkpoints.Records > 0)
	}
	for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
		row := s.Row
		if s.Flow != f || !f.IsReplicatedTopic(row.Topic) {
			continue
		}
		isReplicating := isRecent(row.LastProgressTime()) || row.HasAdvancedSincePreviousSnapshot()
		need(f.Src, TopicOperation("READ", row.Topic), isReplicating)
		if syncsSettings {
			need(f.Src, TopicOperation("DESCRIBE_CONFIGS", row.Topic), false)
		}
		if producesItself {
			need(f.Dst, TopicOperation("WRITE", row.TargetTopicName), isReplicating)
		}
		if commits {
			need(f.Dst, TopicOperation("READ", row.TargetTopicName), false)
		}
	}
	for _, row := range f.GroupPartitions {
		if row.GroupFilterDecision().IsIncluded() {
			hasNewCheckpoint := row.Part >= 0 && isRecent(row.Checkpoint().OrZero().Time)
			need(f.Src, GroupOperation("DESCRIBE", row.Group), hasNewCheckpoint)
		}
	}
	if isContradicted {
		return nil
	}
	return denials
}

// deniesToMM2Doctor reports whether a response showed that mm2doctor may not perform the operation. Read and Write
// imply Describe, so a principal that may not describe a topic has neither.
func (c *Cluster) deniesToMM2Doctor(op ACLOperation) bool {
	isDenial := func(r *snapshot.UnknownReason) bool { return r != nil && r.Code == "denied" }
	if op.Resource == "GROUP" {
		g := c.Group(op.Name)
		return g != nil && isDenial(g.State.Reason())
	}
	switch t := c.Topic(op.Name); {
	case t == nil:
		return false
	case op.Operation == "READ":
		return t.IsReadDenied || isDenial(t.UnknownReason)
	case op.Operation == "WRITE":
		return t.IsWriteDenied || isDenial(t.UnknownReason)
	default:
		c.markRead(finding.TopicConfigs)
		return isDenial(t.Config.Reason())
	}
}
