package syncs

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var secondTopic = check.Check{Code: codes.OffsetSyncsTwice, Granularity: finding.PerFlow, RequiredFacts: finding.OtherSyncsTopics | finding.SyncsTopic, OptionalFacts: finding.OtherFlows | finding.InternalTopics,
	Applies: flow.HasGroupPartitions, SkipReason: secondTopicUnknown, RequiredForVerdict: true, Run: findSecondTopic, Fixes: dropAbandoned}

// hasReverseFlow reports whether there is a flow from the target back to the source. The reverse flow's offset-syncs topic could be
// mistaken for a leftover of this flow, which would use the same topic with the other offset-syncs.topic.location.
func hasReverseFlow(f *flow.Flow) snapshot.Fact[bool] {
	if f.ReverseFlow() != nil {
		return snapshot.KnownFact(true)
	}
	t := f.LookupInternalTopic(f.Src, mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator))
	if t.Unknown() && f.Model.IsFromPaste() && f.FileConnectorConfigs().Known() {
		return snapshot.KnownFact(false) // the pasted configuration has no opposite flow
	}
	if t.Unknown() {
		return snapshot.UnknownFact[bool](t.Reason())
	}
	return snapshot.KnownFact(t.Known())
}

// abandonedTopic is a second offset-syncs topic of the flow, left over from a configuration change.
type abandonedTopic struct {
	ref     snapshot.TopicLocation
	changed string // the setting that changed: "separator" or "location"
	sep     string
}

func abandonedSyncs(f *flow.Flow) []abandonedTopic {
	var out []abandonedTopic
	for _, r := range f.UnexpectedSyncsTopics().ValueOr(nil) {
		sep, ok := isSyncsTopicFor(r.Topic, otherAlias(f, r.Cluster))
		switch {
		case !ok || r.Records == 0 || r.Cluster != f.Source && r.Cluster != f.Target:
		case r.Cluster == f.SyncsCluster && r.Topic != f.SyncsTopic:
			out = append(out, abandonedTopic{r, "separator", sep})
		case runsWithExpectedLocation(f) && r.LastRecordTime >= f.Syncs().ValueOr(snapshot.OffsetSyncSummary{}).FirstRecordTime:
			// This topic was written while the flow was using its current one, so it belongs to another deployment.
		case r.Cluster != f.SyncsCluster:
			if rev, st := hasReverseFlow(f).Get(); st == snapshot.Known && !rev {
				out = append(out, abandonedTopic{r, "location", sep})
			}
		}
	}
	return out
}

// secondTopicUnknown returns a reason if a second offset-syncs topic may belong to a reverse flow whose existence is unknown.
func secondTopicUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if !f.Syncs().Known() {
		return nil
	}
	for _, r := range f.UnexpectedSyncsTopics().ValueOr(nil) {
		if _, ok := isSyncsTopicFor(r.Topic, otherAlias(f, r.Cluster)); !ok || r.Cluster == f.SyncsCluster || r.Records == 0 {
			continue
		}
		if rev := hasReverseFlow(f); rev.Unknown() {
			return cmp.Or(rev.Reason(), &snapshot.UnknownReason{Code: "not-asked", Why: "it was not checked whether there is a flow " + f.Target + "->" + f.Source + ", which may own " + r.Topic})
		}
	}
	return nil
}

// partitionsWithoutOldSyncs counts the partitions whose earliest records precede every sync in the offset-syncs topic in use. It also
// returns the groups whose committed offset is among those records.
func partitionsWithoutOldSyncs(f *flow.Flow) (partitions int, groups []string) {
	seen := map[string]bool{}
	for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
		if s.Flow != f {
			continue
		}
		ps, st := s.Row.SyncSummary().Get()
		src, pst := s.Row.SourcePartition().Get()
		if st != snapshot.Known || ps.Oldest.Downstream == 0 || pst == snapshot.Known && src.Start.Known() && ps.Oldest.Upstream <= src.Start.ValueOr(0) {
			continue
		}
		partitions++
		gs, _ := s.Row.GroupsCommittedBelow(ps.Oldest.Upstream)
		for _, g := range gs {
			if !seen[g] {
				seen[g] = true
				groups = append(groups, g)
			}
		}
	}
	return partitions, groups
}

// findSecondTopic reports a second offset-syncs topic. After a change of name or location, MirrorMaker 2 ignores the offset syncs in the old one.
func findSecondTopic(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	sy, st := f.Syncs().Get()
	if st != snapshot.Known || sy.Records == 0 {
		return nil // other checks report a missing or empty topic (MM2D-101, 102, 115)
	}
	as := abandonedSyncs(f)
	if len(as) == 0 {
		return nil
	}
	a := as[0]
	parts, groups := partitionsWithoutOldSyncs(f)
	inUse := fmt.Sprintf("%s on %s, %d records", f.SyncsTopic, f.SyncsCluster, sy.Records)
	if sy.LastRecordTime > 0 {
		inUse += ", newest " + finding.FormatAge(f.Model.SnapshotEndMs-sy.LastRecordTime) + " old"
	}
	fd := &finding.Finding{
		Observed: finding.NamedValues{{Name: "in use", Value: inUse}, {Name: "the other", Value: a.describe(f.Model.SnapshotEndMs)},
			{Name: "partitions whose older positions have no mapping", Value: parts}, {Name: "groups before it", Value: len(groups)}},
		Cause:       fmt.Sprintf("there are two offset-syncs topics of %s: %s on %s, which is in use, and %s", f.Name(), f.SyncsTopic, f.SyncsCluster, a.describe(f.Model.SnapshotEndMs)),
		Consequence: fmt.Sprintf("Offset syncs from before the change exist only in the other topic and are not read: in %s, committed offsets below the first offset sync of the topic in use are not translated.", finding.CountWithNoun(parts, "partition")),
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeTopicCommand(f.OffsetSyncsCluster(), f.SyncsTopic, sy.Records, "OffsetSyncFormatter", "the offset syncs in use"),
			repair.ConsumeTopicCommand(f.Model.Clusters[a.ref.Cluster], a.ref.Topic, a.ref.Records, "OffsetSyncFormatter", "the earlier offset syncs")},
	}
	switch {
	case a.isNewer(f):
		fd.Cause += "; the other one is newer: MirrorMaker 2 now writes there, using a different configuration or version than mm2doctor was given"
		fd.Consequence = "The results for this flow are based on a topic that is no longer written to."

	case a.changed == "separator":
		fd.Cause += fmt.Sprintf("; their separators differ (%q and %q): since 3.1.0 replication.policy.separator also applies to internal topic names", f.Policy.InternalSeparator, a.sep)
		fd.Bugs = []string{"KAFKA-10777"}

	default:
		fd.Cause += "; offset-syncs.topic.location was changed"
	}
	if len(groups) > 0 {
		fd.Cause += fmt.Sprintf("; groups behind the first offset sync of the topic in use (%d): %s", len(groups), flow.JoinTruncated(groups, 5))
	} else if parts == 0 && !a.isNewer(f) {
		fd.Severity = finding.Info
		fd.Consequence = "The topic in use covers all that the source still holds; the other one is a leftover."
	}
	return fd
}

// isNewer reports whether the supposedly abandoned topic has newer records than the offset-syncs topic that the configuration implies.
func (a abandonedTopic) isNewer(f *flow.Flow) bool {
	return a.ref.LastRecordTime > f.Syncs().ValueOr(snapshot.OffsetSyncSummary{}).LastRecordTime+f.OffsetFlushDeadlineMs()
}

func dropAbandoned(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	a := abandonedSyncs(f)[0]
	if a.isNewer(f) {
		return repair.KafkaFix("Give mm2doctor the effective configuration (and --mm2-version), or revert MirrorMaker 2 to its previous topic names.", repair.NextCommitWaitMs(f))
	}
	text := fmt.Sprintf("Before a failover, let the groups on %s consume past the first offset sync of the topic in use; then delete the other topic.", f.Source)
	if a.changed == "separator" {
		text += " To return to the old names instead (3.5.2, or 3.6.0 and later): set replication.policy.internal.topic.separator.enabled=false and keep replication.policy.separator set, on all connectors and clients."
	}
	return repair.KafkaFix(text, repair.NextCommitWaitMs(f), repair.CaptureSnapshotStep(f),
		repair.ManualStep{Text: "delete the abandoned topic once no group is behind the first offset sync of the topic in use", Command: repair.DeleteTopicCommand(f.Model.Clusters[a.ref.Cluster], a.ref.Topic), Destructive: true, Undo: "none: the old offset syncs are lost"})
}

func (a abandonedTopic) describe(now int64) string {
	w := fmt.Sprintf("%s on %s, %d records", a.ref.Topic, a.ref.Cluster, a.ref.Records)
	if a.ref.LastRecordTime > 0 {
		w += ", newest " + finding.FormatAge(now-a.ref.LastRecordTime) + " old"
	}
	return w
}
