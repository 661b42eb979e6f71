package report

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// unreadOptionalFacts names what could not be read and a healthy verdict does not need, such as "ACLs on a".
func unreadOptionalFacts(model *flow.Model) (names []string) {
	hasUnreadSettings := func(t snapshot.Topic) bool { return t.Config.Reason() != nil }
	for i := range model.Snap.Clusters {
		c := &model.Snap.Clusters[i]
		if c.Acls.Reason() != nil {
			names = append(names, "ACLs on "+c.Alias)
		}
		if c.Settings.Reason() != nil {
			names = append(names, "broker settings on "+c.Alias)
		}
		if c.Quotas.Reason() != nil {
			names = append(names, "quotas on "+c.Alias)
		}
		if slices.ContainsFunc(c.Topics.OrZero(), hasUnreadSettings) {
			names = append(names, "topic settings on "+c.Alias)
		}
		if slices.ContainsFunc(c.Topics.OrZero(), hasUnreadStableOffset) {
			names = append(names, "last stable offsets on "+c.Alias)
		}
		if len(groupsWithUnreadCommits(c)) > 0 {
			names = append(names, "commit history on "+c.Alias)
		}
	}
	// Offsets do not show a record that was changed, or that compaction has removed from the target alone.
	hasReadRecords := func(f snapshot.Flow) bool { return len(f.ContentSamples) > 0 || f.HasComparedAll() }
	if !model.IsFromPaste() && !slices.ContainsFunc(model.Snap.Flows, hasReadRecords) {
		how := "--records"
		if slices.ContainsFunc(model.Flows, offsetbounds.IsReadDenied) {
			how = "Read is denied"
		}
		names = append(names, "the records themselves ("+how+")")
	}
	if slices.ContainsFunc(model.Flows, (*flow.Flow).LacksConnectURL) {
		names = append(names, "the connectors' state and filters (--connect-url)")
	}
	if slices.ContainsFunc(model.Flows, isBlindToOppositeFlow) {
		names = append(names, "the offset syncs of the opposite direction (they would show a loop)")
	} else if slices.ContainsFunc(model.Flows, lacksTracesOfOppositeFlow) {
		names = append(names, "the internal topics of the opposite direction (they would show its commits)")
	}
	if slices.ContainsFunc(model.Flows, hasUnknownHeaderConverter) {
		names = append(names, "the worker's header.converter (its default changes header values)")
	}
	return names
}

// isBlindToOppositeFlow reports whether a flow that the input lacks could replicate the same topics back unnoticed.
func isBlindToOppositeFlow(f *flow.Flow) bool {
	return f.ReverseFlow() == nil && loops.KeepsNamesBothWays(f) && f.MisplacedSyncsTopic.Reason().IsRequestFailure()
}

// hasUnreadStableOffset reports whether an open transaction in the topic would go unnoticed. A partition without a log
// end offset does not count, because it is reported as unknown already.
func hasUnreadStableOffset(t snapshot.Topic) bool {
	return slices.ContainsFunc(t.Partitions, func(p snapshot.Partition) bool { return p.End.Known() && p.LastStable.Reason() != nil })
}

// hasUnknownHeaderConverter reports whether the source connector takes its header converter from a Connect worker whose
// settings are unknown. Connect's default writes each value as Base64, which only a sample of the content would show.
func hasUnknownHeaderConverter(f *flow.Flow) bool {
	isOnConnect := f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeMSKConnect
	isWorkerKnown := len(f.FileConfig.OrZero().Worker)+len(f.RunningConfig.OrZero().Worker) > 0
	return isOnConnect && !isWorkerKnown && len(f.ContentSamples) == 0 && !f.Setting(flow.SourceConnectorClass, mm2.KeyHeaderConverter).Known()
}

// groupsWithUnreadCommits returns the groups whose records in __consumer_offsets were not all read, by what is missing
// and why.
func groupsWithUnreadCommits(c *snapshot.Cluster) map[string][]string {
	groups, ids := c.GroupsBeforeCheckpoints.ValueOr(c.Groups.OrZero()), map[string][]string{}
	lacksTime := func(o snapshot.CommittedOffset) bool { return o.Time == 0 }
	for i := range groups {
		g := &groups[i]
		reason := g.RemovedOffsets.Reason()
		if reason == nil {
			continue
		}
		missing := "expired or deleted offsets"
		if g.ProtocolType != "" && g.StateSince == 0 {
			missing = "time of the last rebalance, " + missing
		}
		if slices.ContainsFunc(g.Offsets.OrZero(), lacksTime) {
			missing = "commit times, " + missing
		}
		text := missing + " (" + reason.String() + ")"
		ids[text] = append(ids[text], g.ID)
	}
	return ids
}

// unreadCommits lists what __consumer_offsets would have shown. Checks go on without it, so none of them would say so.
func unreadCommits(model *flow.Model) (entries []finding.NotChecked) {
	for i := range model.Snap.Clusters {
		ids := groupsWithUnreadCommits(&model.Snap.Clusters[i])
		for _, missing := range slices.Sorted(maps.Keys(ids)) {
			entries = append(entries, finding.NotChecked{
				Check: codes.TargetOffsetsExpired.String(),
				Why:   "not read for " + flow.JoinTruncated(ids[missing], 3) + ": " + missing,
				// Managed services hide the topic, so this would be on every screen of their users.
				IsDetail: true,
			})
		}
	}
	return entries
}

func lacksTracesOfOppositeFlow(f *flow.Flow) bool {
	return snapshot.FirstRequestFailure(f.OppositeSyncs.Reason(), f.OppositeCheckpoints.Reason()) != nil
}
