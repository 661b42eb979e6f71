package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

// ClusterByAlias returns the snapshot's cluster with this alias, outside any flow. An unknown alias yields a Cluster without data.
func ClusterByAlias(s *snapshot.Snapshot, alias string) *Cluster {
	for i := range s.Clusters {
		if s.Clusters[i].Alias == alias {
			return newCluster(&s.Clusters[i], s.Clusters[i].Groups, collected.In(s))
		}
	}
	return newCluster(&snapshot.Cluster{Alias: alias}, snapshot.Fact[[]snapshot.Group]{}, nil)
}

func (c *Cluster) Partition(topic string, part int32) snapshot.Fact[snapshot.Partition] {
	return LookupPartition(c.LookupTopic(topic), part)
}

func (c *Cluster) TopicID(name string) string {
	if t := c.Topic(name); t != nil {
		return t.ID
	}
	return ""
}

// ExtrapolatesOffsets reports whether the running release is possibly (may) or certainly (must) 3.4.0 or older. Those releases extrapolate
// from the newest offset sync, so their translated offsets can skip unconsumed records.
func (f *Flow) ExtrapolatesOffsets() (may, must bool) {
	s := f.PossibleReleases().TranslationGenerations
	may = s.Has(mm2.Gen24) || s.Has(mm2.Gen33)
	mayBeNewer := s.Has(mm2.Gen341) || s.Has(mm2.Gen352) || s.Has(mm2.Gen371)
	return may, may && !mayBeNewer
}

// MayExtrapolate reports whether the running release may be 3.4.0 or older (KAFKA-12468).
func (f *Flow) MayExtrapolate() bool {
	may, _ := f.ExtrapolatesOffsets()
	return may
}

// NeedsReleaseForCheckpoints reports whether the flow has checkpoints, and only the release could show whether they
// were extrapolated.
func (f *Flow) NeedsReleaseForCheckpoints() bool {
	may, must := f.ExtrapolatesOffsets()
	return may && !must && len(f.CheckpointSummary.OrZero().Newest) > 0
}

// GuessTargetTopic returns the target topic name for a source topic. Under an unknown replication policy it is a guess and sure is false.
func (f *Flow) GuessTargetTopic(topic string) (name string, sure bool) {
	_, known := f.EffectiveReplicationPolicy().FormatRemoteTopic(f.Source, topic)
	return f.TargetTopicName(topic), known
}

// ExplainedFilterDecision is the result of MirrorMaker 2's group or topic filter. Why names the deciding pattern, or explains an unknown result.
type ExplainedFilterDecision struct {
	Known, Passes, ByDefault bool
	Why                      string
}

func (d FilterDecision) explain(what string) ExplainedFilterDecision {
	p := ExplainedFilterDecision{Known: d.Known, Passes: d.Passes, Why: d.why}
	if d.Known && !d.Passes {
		p.ByDefault = d.Excluded && d.Entry.Default
		p.Why = d.ExclusionReason(what)
	}
	return p
}

func (f *Flow) ExplainGroupFilter(id string) ExplainedFilterDecision {
	return f.GroupFilterDecision(id).explain("group id")
}

func (f *Flow) ExplainCheckpointTopicFilter(name string) ExplainedFilterDecision {
	return f.applyCheckpointTopicFilter(name).explain("topic name")
}

// Translation is the target offset that the running MirrorMaker 2 release would compute for a source offset from its offset syncs.
type Translation struct {
	Known          bool // mm2doctor could work out what MirrorMaker 2 would compute
	Untranslatable bool
	Offset         int64
	Sync           finding.OffsetSyncRecord
	SyncTimeMs     int64 // timestamp of Sync, Unix ms
	Why            string
}

func (f *Flow) SimulateTranslation(topic string, part int32, up int64) Translation {
	t, st, reason := f.resolvePartition(topic, part).translate(up)
	switch {
	case st == snapshot.Unknown:
		return Translation{Why: reason.String()}
	case st == snapshot.Absent:
		return Translation{Known: true, Untranslatable: true, Why: "there is no offset sync for the partition"}
	case !t.Known:
		return Translation{Why: t.Why}
	case t.Untranslatable:
		return Translation{
			Known:          true,
			Untranslatable: true,
			Why:            "the committed offset is older than the oldest offset sync that MirrorMaker 2 holds",
		}
	}
	return Translation{
		Known:      true,
		Offset:     t.TargetOffset,
		Sync:       finding.OffsetSyncRecord{Upstream: t.Sync.Upstream, Downstream: t.Sync.Downstream, Offset: t.Sync.Offset},
		SyncTimeMs: t.Sync.Time,
	}
}

// ExplainGroupOffsetSyncEnabled reports whether MirrorMaker 2 commits group offsets on the target. why names the
// setting or release that decides this, or says why it is unknown.
func (f *Flow) ExplainGroupOffsetSyncEnabled() (on, known bool, why string) {
	if f.PossibleReleases().Version.Lacks(mm2.GroupOffsetSync) {
		return false, true, "MirrorMaker 2 before 2.7.0 does not commit group offsets"
	}
	on, e, ok := f.BoolSetting(CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)
	switch {
	case ok:
		return on, true, mm2.KeySyncGroupOffsetsEnabled + "=" + e.Value + " (" + ConfigOrigin(e) + ")"
	case f.Settings().UnknownReason != nil:
		return false, false, f.Settings().UnknownReason.String()
	}
	return false, false, mm2.KeySyncGroupOffsetsEnabled + " is unknown"
}

func (f *Flow) GroupSyncIntervalSeconds() int64 {
	return f.SecondsSetting(CheckpointConnectorClass, mm2.KeySyncGroupOffsetsInterval, 60)
}

// CheckpointEvidence returns what the snapshot says about the checkpoints of a source partition.
func (f *Flow) CheckpointEvidence(topic string, partition int32) checkpoint.Evidence {
	p, syncs := f.resolvePartition(topic, partition), f.Syncs.OrZero()
	hasTargetGoneBack := p.syncs.Known() && p.syncs.OrZero().DownstreamRewinds > 0
	return checkpoint.Evidence{
		MayExtrapolate:    f.MayExtrapolate(),
		LastExtrapolated:  syncs.ExtrapolatedLast,
		AreSyncsCompacted: syncs.Records < syncs.End,
		MayBeOfOldTopic:   hasTargetGoneBack || f.MayHaveSyncsOfOldTopic(topic),
		TargetEnd:         p.targetEnd.ValueOr(-1),
	}
}
