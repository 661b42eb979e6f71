package report

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// incompleteGroupLists returns the sources that may have groups which should have been judged. A missing permission
// does not change the verdict: many principals may describe every group, but not the cluster, and get the whole list.
func incompleteGroupLists(model *flow.Model) (lists []finding.IncompleteGroupList) {
	if !flow.NeedsGroupList(model.Snap.Scope.Groups) {
		return nil
	}
	for _, f := range model.Flows {
		isListed := slices.ContainsFunc(lists, func(list finding.IncompleteGroupList) bool { return list.Cluster == f.Source })
		if isListed || standing.Of(f).Judged != standing.ByOffsets {
			continue
		}
		if list, isIncomplete := incompleteGroupListOf(f); isIncomplete {
			lists = append(lists, list)
		}
	}
	return lists
}

func incompleteGroupListOf(f *flow.Flow) (list finding.IncompleteGroupList, isIncomplete bool) {
	list = finding.IncompleteGroupList{Cluster: f.Source, UsesMM2Credentials: f.Src.UsesMM2Credentials}
	switch failure, omission := f.SourceListGroupsError(), f.Src.SilentGroupOmission(); {
	case failure != nil:
		list.Cause, list.Why, list.IsInStages = finding.GroupListFailed, failure.String(), true
	case omission == nil:
		return list, false
	case omission.Code == snapshot.ReasonDenied:
		list.Cause, list.Why, list.IsInStages = finding.GroupListDenied, omission.String(), f.AllSourceGroupsMayBeHidden()
	default:
		list.Cause, list.Why = finding.GroupListUnconfirmed, omission.String()
	}
	return list, true
}

// countOutOfScope counts the groups that a filter leaves out, and that no flow judges. Only the first few of each flow are named,
// so of the others, one that another flow judges is counted all the same.
func countOutOfScope(b *body) (count int) {
	isCounted := lists.SetOf(b.Groups, func(g finding.GroupOutcome) string { return g.Group })
	for _, excluded := range b.SkippedGroups {
		if excluded.Filter == 0 {
			continue
		}
		count += excluded.Count - len(excluded.Examples)
		for _, id := range excluded.Examples {
			if !isCounted[id] {
				count, isCounted[id] = count+1, true
			}
		}
	}
	return count
}

// everyGroupText names all the groups of a summary, and says "all" only if no further one may exist.
func everyGroupText(s *finding.Summary) string {
	count := finding.FormatCount(s.ExpectedGroups)
	switch {
	case len(s.IncompleteGroupLists) > 0:
		return "the " + count + " visible groups"
	case s.OutOfScopeGroups > 0:
		return "the " + count + " groups in scope"
	}
	return "all " + count + " groups"
}

// groupsWithUnjudgedTopics lists the groups with topics that their outcome does not cover: leftovers, or all their topics, be they
// excluded or under an ignore entry.
func groupsWithUnjudgedTopics(f *flow.Flow, rows []causes.Row) (lists []finding.SkippedGroups) {
	var withLeftovers, undated, lacking, accepted []string
	isJudged, isUndated := map[string]bool{}, map[string]bool{}
	for i := range rows {
		switch row := rows[i].Partition; {
		case rows[i].Result.Outcome != finding.OutcomeExcluded:
			isJudged[row.Group] = true
		case rows[i].Result.Accepted && !outcome.LacksTopic(row):
			accepted = append(accepted, row.Group)
		case outcome.IsUndatedWithoutOffset(row):
			undated, isUndated[row.Group] = append(undated, row.Group), true
		case outcome.LeftoverOf(row) == outcome.Unsubscribed:
			withLeftovers = append(withLeftovers, row.Group)
		case outcome.LacksTopic(row):
			lacking = append(lacking, row.Group)
		}
	}
	lacking = slices.DeleteFunc(lacking, func(group string) bool { return isJudged[group] })
	accepted = slices.DeleteFunc(accepted, func(group string) bool { return isJudged[group] })
	lists = flow.AppendSkipped(lists, f, accepted, finding.SkippedGroups{Reason: "their findings are ignored", Filter: finding.IgnoreEntryFilter})
	withLeftovers = slices.DeleteFunc(withLeftovers, func(group string) bool { return isUndated[group] })
	lists = flow.AppendSkipped(lists, f, undated, finding.SkippedGroups{
		Reason: "offsets of unknown age in unsubscribed topics are missing on " + f.Target + "; if a stopped service needs them, use --topic",
	})
	lists = flow.AppendSkipped(lists, f, withLeftovers,
		finding.SkippedGroups{Reason: "only leftover offsets, in unsubscribed topics"})
	return flow.AppendSkipped(lists, f, lacking,
		finding.SkippedGroups{Reason: "all their topics are excluded", Filter: finding.TopicFilter, IsDetail: true})
}

// namePartlyIgnoredGroups warns of the groups whose outcome leaves out the partitions with an ignored finding, since it would
// otherwise read as a promise for all of them.
func namePartlyIgnoredGroups(s *finding.Summary, b *body) {
	type key struct{ flow, group string }
	isJudged := lists.SetOf(b.Groups, func(g finding.GroupOutcome) key { return key{g.Flow, g.Group} })
	var groups, topics []string
	for i := range b.Partitions {
		if row := &b.Partitions[i]; row.Accepted && isJudged[key{row.Flow, row.Group}] {
			groups, topics = append(groups, row.Group), append(topics, row.Topic)
		}
	}
	if len(groups) > 0 {
		addRemark(s, "the result for "+flow.JoinTruncated(sorted.Set(groups), 2)+" leaves out ignored findings in "+flow.JoinTruncated(sorted.Set(topics), 2))
	}
}
