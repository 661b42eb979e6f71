package syncs

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var secondTopic = check.Check{
	Code:               codes.OffsetSyncsTwice,
	RequiredFacts:      finding.OtherSyncsTopics | finding.SyncsTopic,
	Applies:            flow.HasGroupPartitions,
	SkipReason:         secondTopicUnknownReason,
	RequiredForVerdict: true,
}.OnFlow(findAbandonedTopic)

// abandonedTopic is a second offset-syncs topic of the flow. After a change of name or location, MirrorMaker 2 ignores
// the offset syncs in the old one.
type abandonedTopic struct {
	f         *flow.Flow
	topic     snapshot.TopicLocation
	separator string
}

// wasRenamed reports whether the topic was abandoned because the separator in its name changed. If not, it was
// abandoned because offset-syncs.topic.location changed.
func (a abandonedTopic) wasRenamed() bool { return a.topic.Cluster == a.f.SyncsCluster }

// isWrittenAlongside reports whether the topic received a record after the flow had begun to use its current topic.
// During a rolling upgrade, old and new nodes write under both names for a moment, which does not count.
func (a abandonedTopic) isWrittenAlongside() bool {
	switchedAt := a.f.Syncs.OrZero().FirstRecordTime
	if switchedAt <= 0 {
		return false
	}
	if a.wasRenamed() {
		return standing.DeadlinesOf(a.f).OffsetSync.FitsIn(a.topic.LastRecordTime - switchedAt)
	}
	return a.topic.LastRecordTime >= switchedAt
}

// hasAnotherWriter reports whether something else than this flow writes the topic. If only the other topic still grows,
// the flow itself may have moved there, unless its running configuration rules that out.
func (a abandonedTopic) hasAnotherWriter() bool {
	running := flow.ConnectorConfig(a.f.Settings().Running, flow.SourceConnectorClass)
	location := flow.FindConfigEntry(running, mm2.KeyOffsetSyncsLocation)
	staysOnItsCluster := location != nil && location.Value == locationSettingFor(a.f, a.f.SyncsCluster)
	if isNewerThanSyncsTopic(a.f, a.topic) {
		return !a.wasRenamed() && staysOnItsCluster
	}
	return a.isWrittenAlongside()
}

// mayBeOfUnseenReturnFlow reports whether a flow from the target back to the source could own the topic without being in
// the input. An mm2.properties describes both directions, but on Connect and Strimzi each is deployed by itself. A
// return flow needs no checkpoints topic, and writes no offset sync while its topics are quiet.
func (a abandonedTopic) mayBeOfUnseenReturnFlow() bool {
	return !a.wasRenamed() && a.f.Mode != mm2.ModeDedicated
}

// isProvedUnused reports whether the topic's records end where the current topic's begin, and no other flow may own it.
func (a abandonedTopic) isProvedUnused() bool {
	areTimesKnown := a.topic.LastRecordTime > 0 && a.f.Syncs.OrZero().FirstRecordTime > 0
	return areTimesKnown && !a.isWrittenAlongside() && !a.mayBeOfUnseenReturnFlow()
}

// mayBeTheOneInUse reports whether the flow's location was only guessed from the topics, and the other topic is the newer.
func (a abandonedTopic) mayBeTheOneInUse() bool {
	return isNewerThanSyncsTopic(a.f, a.topic) && !a.wasRenamed() && a.f.LacksConnectURL() && a.f.Settings().UnknownReason != nil
}

// otherSyncsTopics returns the non-empty topics that the flow would use with another separator or location.
func otherSyncsTopics(f *flow.Flow) (out []abandonedTopic) {
	for _, t := range f.OtherSyncsTopics.OrZero() {
		if separator, ok := isSyncsTopicFor(t.Topic, otherAlias(f, t.Cluster)); ok && t.Records > 0 {
			out = append(out, abandonedTopic{f, t, separator})
		}
	}
	return out
}

// hasReverseFlow reports whether there is a flow from the target back to the source. Its offset-syncs topic could be
// mistaken for a leftover of this flow, which would use the same topic with the other offset-syncs.topic.location.
func hasReverseFlow(f *flow.Flow) snapshot.Fact[bool] {
	if f.ReverseFlow() != nil {
		return snapshot.KnownFact(true)
	}
	t := f.Src.LookupTopic(mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator))
	if t.Unknown() && f.Model.IsFromPaste() && f.FileConfig.Known() {
		return snapshot.KnownFact(false) // the pasted configuration has no opposite flow
	}
	if t.Unknown() {
		return snapshot.UnknownFact[bool](t.Reason())
	}
	return snapshot.KnownFact(t.Known())
}

// secondTopicUnknownReason returns a reason if the other cluster has an offset-syncs topic too, and it is unknown
// whether there is a reverse flow to which that topic could belong. Otherwise it returns nil.
func secondTopicUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if !f.Syncs.Known() {
		return nil
	}
	for _, a := range otherSyncsTopics(f) {
		if reverse := hasReverseFlow(f); !a.wasRenamed() && reverse.Unknown() {
			return cmp.Or(reverse.Reason(), snapshot.NotAsked(fmt.Sprintf(
				"it was not checked whether there is a flow %s->%s, which may own %s", f.Target, f.Source, a.topic.Topic)))
		}
	}
	return nil
}

func findAbandonedTopic(f *flow.Flow) check.Problem {
	syncs := f.Syncs.OrZero()
	if syncs.Records == 0 {
		return nil // other checks report a missing or empty topic (MM2D-101, 102, 115)
	}
	for _, a := range otherSyncsTopics(f) {
		switch t := a.topic; {
		case t.Cluster != f.Source && t.Cluster != f.Target:
		case a.hasAnotherWriter():
		case a.wasRenamed() && t.Topic != f.SyncsTopic:
			return a
		case runsWithExpectedLocation(f) && t.LastRecordTime >= syncs.FirstRecordTime:
			// The flow was set to use its current topic, and no timestamp shows that it used this one before.
		case !a.wasRenamed() && f.HasRecordsFromTarget():
			// A return flow that is not in the input owns the topic.
		case !a.wasRenamed() && !hasReverseFlow(f).ValueOr(true):
			return a
		}
	}
	return nil
}

// NeedsOtherTopic reports whether a second offset-syncs topic concerns a group: the offset syncs that it lacks may be there.
func NeedsOtherTopic(row flow.GroupPartition) bool {
	isNewer := func(a abandonedTopic) bool { return isNewerThanSyncsTopic(a.f, a.topic) }
	return lacksOldSync(row) || slices.ContainsFunc(otherSyncsTopics(row.Flow), isNewer)
}

// lacksOldSync reports whether a group's commit precedes every offset sync in the topic in use, and the group therefore has no
// offset on the target, or too many duplicates.
func lacksOldSync(row flow.GroupPartition) bool {
	commit, syncs := row.SourceOffset().ValueOr(-1), row.SyncSummary().OrZero()
	isBeforeSyncs := syncs == nil && hasTargetRecords(row) || syncs != nil && syncs.Oldest.Downstream > 0 && commit < syncs.Oldest.Upstream
	isHarmed := commit >= 0 && (!row.TargetOffset().Known() || outcome.ExcessOf(row) != outcome.NoExcess)
	isNeeded := outcome.LeftoverOf(row) == outcome.NoLeftover && !standing.GroupOf(row.Flow, row.Group).MayBeOneOff // MM2D-206 asks
	return isBeforeSyncs && isHarmed && isNeeded && row.PassesCheckpointFilters().ValueOr(true)
}

// partitionsWithoutOldSyncs counts the partitions that have groups for which lacksOldSync holds, and returns those groups.
func partitionsWithoutOldSyncs(f *flow.Flow) (partitions int, groups []string) {
	isCounted := map[kafka.TopicPartition]bool{}
	for _, row := range lists.Filter(f.GroupPartitions, lacksOldSync) {
		isCounted[kafka.TopicPartition{Topic: row.Topic, Partition: row.Part}], groups = true, append(groups, row.Group)
	}
	return len(isCounted), sorted.Set(groups)
}

func topicSummaryText(f *flow.Flow, t snapshot.TopicLocation) string {
	text := fmt.Sprintf("%s, %s records", topicOnClusterText(t), finding.FormatCount(t.Records))
	if t.LastRecordTime > 0 {
		text += ", newest " + finding.FormatAge(f.Model.SnapshotEndMs-t.LastRecordTime) + " old"
	}
	return text
}

func (a abandonedTopic) Finding() *finding.Finding {
	f, inUse := a.f, syncsTopicOf(a.f)
	partitions, groups := partitionsWithoutOldSyncs(f)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s is set to use %s, but there is also %s",
			f.Name(), topicOnClusterText(inUse), topicOnClusterText(a.topic)),
		Consequence: "In " + finding.CountWithNoun(partitions, "partition") + ", some offsets are not " +
			"translated, because their offset syncs are no longer read.",
	}
	fd.AddEvidence("in use", topicSummaryText(f, inUse))
	fd.AddEvidence("the other", topicSummaryText(f, a.topic))
	fd.AddEvidence("partitions whose older positions have no mapping", partitions)
	fd.AddEvidence("groups before it", len(groups))
	fd.Confirm(consumeSyncsCommand(f, inUse, "the offset syncs in use"), consumeSyncsCommand(f, a.topic, "the earlier offset syncs"))
	switch {
	case a.mayBeTheOneInUse():
		fd.Kind = finding.KindTransient // only the settings can decide
		fd.Cause = fmt.Sprintf("offset syncs are now written to %s, and no longer to %s, which mm2doctor has read. If only the source "+
			"connector's offset-syncs.topic.location was changed, no group gets new offsets", topicOnClusterText(a.topic), topicOnClusterText(inUse))
		fd.Consequence = "The rows rest on the old topic."
		return fd
	case isNewerThanSyncsTopic(f, a.topic):
		fd.Cause += "; the second topic is newer. MirrorMaker 2 now writes there, using a different configuration or " +
			"version than mm2doctor was given"
		fd.Consequence = "The results for this flow are based on an offset-syncs topic that is no longer written to."
	case a.wasRenamed():
		fd.Cause += fmt.Sprintf(". The two names have different separators (%q and %q). Since version 3.1.0, "+
			"replication.policy.separator also applies to internal topic names", f.Policy.InternalSeparator,
			a.separator)
		fd.Bugs = []string{"KAFKA-10777"}
	default:
		fd.Cause += ". The setting offset-syncs.topic.location was changed"
	}
	if a.mayBeOfUnseenReturnFlow() {
		fd.Cause += fmt.Sprintf(", unless the second topic belongs to a flow %s->%s that is not in the input",
			f.Target, f.Source)
	}
	if len(groups) > 0 {
		fd.Cause += fmt.Sprintf(". Groups behind the current topic's first offset sync (%d): %s",
			len(groups), flow.JoinTruncated(groups, 5))
	} else if !isNewerThanSyncsTopic(f, a.topic) {
		fd.Severity, fd.Consequence = finding.Info, "No group needs an offset sync that the current topic lacks."
		if a.isProvedUnused() {
			fd.Consequence += " The second topic is a leftover."
		}
	}
	return fd
}

func (a abandonedTopic) Fixes(check.MergedFinding) []repair.Fix {
	f := a.f
	if a.mayBeTheOneInUse() {
		advice, flag := repair.ConnectURLFlag(f.Dst)
		command := repair.DiagnoseAgainCommand(f, flag)
		return repair.KafkaFix(advice, 0, repair.ManualStep{Text: "diagnose with the connectors' settings", Command: command})
	}
	if isNewerThanSyncsTopic(f, a.topic) {
		return repair.KafkaFix("Give mm2doctor the effective configuration (and --mm2-version), or revert "+
			"MirrorMaker 2 to its previous topic names.", repair.NextCommitWaitMs(f))
	}
	if rows := lists.Filter(f.GroupPartitions, lacksOldSync); len(rows) > 0 {
		return a.bridgeToFirstSyncFix(rows)
	}
	if !a.isProvedUnused() {
		return repair.KafkaFix("Keep the second topic, because something may still write to it."+a.wayBackToOldNames(), 0)
	}
	text := "The second topic can be deleted." + a.wayBackToOldNames()
	return repair.KafkaFix(text, 0, repair.CaptureSnapshotStep(f), repair.DeleteUnusedTopicStep{
		Text:    "delete the second topic",
		Undo:    "none: the old offset syncs are lost",
		Cluster: f.Model.Clusters[a.topic.Cluster],
		Topic:   a.topic.Topic,
	})
}

// bridgeToFirstSyncFix is for groups that MirrorMaker 2 cannot translate yet. An offset that is set once lasts only for a stopped
// group. Group offset sync may stay on beside follow, since it leaves a higher offset alone, and takes over again by itself.
func (a abandonedTopic) bridgeToFirstSyncFix(rows []flow.GroupPartition) []repair.Fix {
	f := a.f
	rest := " catch up with the first offset sync in " + f.SyncsTopic + " before a failover." + a.wayBackToOldNames()
	isRunning := func(row flow.GroupPartition) bool { return f.Src.GroupHasMembers(row.Group) && !row.ActiveOnTarget() }
	if !slices.ContainsFunc(rows, isRunning) {
		return repair.KafkaFix("Set the offsets of these groups, or let them"+rest, 0, repair.SetExactOffsetsSteps(f, rows)...)
	}
	stopped := slices.DeleteFunc(slices.Clone(rows), isRunning)
	text := "Keep the offsets of running groups current with mm2doctor follow, or let the groups" + rest
	return []repair.Fix{repair.FollowAfterFix(f, text, repair.SetExactOffsetsSteps(f, stopped)...)}
}

// wayBackToOldNames returns a further sentence, or "".
func (a abandonedTopic) wayBackToOldNames() string {
	if !a.wasRenamed() {
		return ""
	}
	return " To return to the old names instead (3.5.2, or 3.6.0 and later): set " +
		"replication.policy.internal.topic.separator.enabled=false and keep replication.policy.separator set, " +
		"on all connectors and clients."
}
