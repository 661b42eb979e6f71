package signs

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

const (
	unlessNotCreatedYet = "MirrorMaker 2 has only just started, or ACLs hide the topic from you"
	orTimedOut          = ", or the console consumer stopped before its first fetch"
)

func missingSyncs(f *flow.Flow) []Sign {
	s := Sign{
		IsAbsence: true,
		impact:    "Without offset syncs, no offset can be translated.",
		advice:    "make sure that the source connector runs and may create and write the topic, and check offset-syncs.topic.location.",
		confirm:   showing(repair.ConnectorStatusCommand(f, flow.SourceConnectorClass), "whether the source connector, which writes them, has a running task"),
	}
	switch syncs, isKnown := f.Syncs.Value(); {
	case f.Syncs.Absent():
		s.Code, s.seen, s.unless = codes.OffsetSyncsMissing, f.SyncsTopic+" was not found on "+f.SyncsCluster, unlessNotCreatedYet
	case isKnown && syncs.Records == 0:
		s.Code, s.title = codes.NoSyncForPartition, "The offset-syncs topic is empty"
		s.seen, s.unless = f.SyncsTopic+" on "+f.SyncsCluster+" shows no records", "there was no record to replicate yet"+orTimedOut
	default:
		return nil
	}
	return []Sign{s}
}

func expiringSyncs(f *flow.Flow) []Sign {
	cluster := f.OffsetSyncsCluster()
	policy := cluster.TopicSetting(f.SyncsTopic, "cleanup.policy").OrZero().Value
	if f.Syncs.Known() || !strings.Contains(policy, "delete") || cluster.TopicSetting(f.SyncsTopic, "retention.ms").OrZero().Value == "-1" {
		return nil
	}
	return []Sign{{
		Code:    codes.OffsetSyncsNotCompacted,
		seen:    f.SyncsTopic + " on " + f.SyncsCluster + " has cleanup.policy=" + policy,
		unless:  "the broker's retention is unlimited",
		impact:  "An idle partition loses its offset syncs, and its offsets are no longer translated.",
		advice:  "set the topic's cleanup.policy to compact.",
		confirm: repair.ConsumeWholeTopicCommand(f.OffsetSyncsCluster(), f.SyncsTopic, "OffsetSyncFormatter", "which partitions still have offset syncs"),
	}}
}

func missingCheckpoints(f *flow.Flow) []Sign {
	s := Sign{
		IsAbsence: true,
		impact:    "Without checkpoints, no group has a translated offset.",
		advice:    "make sure that the checkpoint connector has a running task, and that its groups and topics select your groups.",
		confirm:   showing(repair.CheckpointConnectorStatusCommand(f), "whether the checkpoint connector has a running task"),
	}
	switch checkpoints, isKnown := f.CheckpointSummary.Value(); {
	case f.CheckpointSummary.Absent():
		s.Code, s.seen, s.unless = codes.CheckpointsMissing, f.CheckpointsTopic+" was not found on "+f.Target, unlessNotCreatedYet
	case isKnown && checkpoints.Records == 0:
		s.Code, s.seen = codes.CheckpointsEmpty, f.CheckpointsTopic+" on "+f.Target+" shows no records"
		s.unless = "the groups on " + f.Source + " are new or have not committed" + orTimedOut
		if !hasSourceOffsets(f) {
			s.confirm = describeSourceGroups(f)
		}
	default:
		return nil
	}
	return []Sign{s}
}

// rewoundSyncs finds offset syncs that went back further than a crash explains. A crash repeats only the records since the last flush.
func rewoundSyncs(f *flow.Flow) (found []Sign) {
	for _, p := range f.Syncs.OrZero().Partitions {
		if p.LastRewind == nil {
			continue
		}
		before, after := p.LastRewind.Before, p.LastRewind.After
		s := Sign{Code: codes.OffsetSyncRewound, Subject: finding.Subject{Topic: p.Topic, Partition: &p.Partition}}
		isAtStartAgain := after.Upstream <= p.Oldest.Upstream
		switch {
		case isAtStartAgain && p.Rewinds > 1 && p.DownstreamRewinds == 0:
			s.slug = slugs.SourceReadAgain
			s.seen = fmt.Sprintf("replication of %s-%d went back %s times, and last began again at source offset %d",
				p.Topic, p.Partition, finding.FormatCount(p.Rewinds), after.Upstream)
			s.unless = "somebody reset the connector's offsets or recreated the topic each time"
			s.impact = "If the connector's offsets are not stored, each restart duplicates all records on " + f.Target + "."
			s.advice = "keep offset.storage.topic, the connector's name and the source alias across restarts, and search the log for \"Failed to flush\"."
			s.confirm = repair.ConsumeTopicCommand(f.Dst, f.WorkerName(mm2.OffsetStorageTopic), 0, "", "whether the connector's offsets are stored")
		case !hasSourceOffsets(f) && (isAtStartAgain || after.Downstream < before.Downstream):
			s.seen = fmt.Sprintf("the offset syncs of %s-%d went back from %d -> %d to %d -> %d, as after a topic is recreated or replicated again",
				p.Topic, p.Partition, before.Upstream, before.Downstream, after.Upstream, after.Downstream)
			s.unless = "all groups have since consumed past that point"
			s.impact = "Offsets that were translated before may point at other records."
			s.advice, s.confirm = setOffsetsAdvice, describeSourceGroups(f)
		default:
			continue
		}
		found = append(found, s)
	}
	return found
}
