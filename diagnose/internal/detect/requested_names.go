package detect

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
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// These checks report --group and --topic values that match nothing on the source.
var (
	groupNotOnSource = check.Check{Code: codes.GroupNotOnSource, Granularity: finding.PerGroup, SplitBy: finding.PerGroup}
	topicNotOnSource = check.Check{Code: codes.GroupNotOnSource, Granularity: finding.PerTopic, SplitBy: finding.PerGroup}
)

func (d *detector) checkRequestedNames(groups, topics []flow.NamePattern) {
	for _, f := range d.model.Flows {
		exists := lists.Set(groupIDs(f)) // spares a search for each of thousands of plain names
		for _, m := range groups {
			if flow.IsLiteralPattern(m.Text) && exists[m.Text] {
				continue
			}
			if !d.matchesOtherFlow(f, m, groupIDs) {
				d.checkGroupExists(f, m)
			}
		}
		for _, m := range topics {
			if !d.matchesOtherFlow(f, m, sourceTopicNames) {
				d.checkTopicExists(f, m)
			}
		}
	}
}

// matchesOtherFlow reports whether the pattern matches a group or topic on the source cluster of a flow other than f.
func (d *detector) matchesOtherFlow(f *flow.Flow, m flow.NamePattern, names func(*flow.Flow) []string) bool {
	return slices.ContainsFunc(d.model.Flows, func(o *flow.Flow) bool { return o != f && slices.ContainsFunc(names(o), m.Matches) })
}

func groupIDs(f *flow.Flow) []string {
	gs, _ := f.Src.Groups().Get()
	var ids []string
	for i := range gs {
		if !flow.IsDeadGroupWithoutOffsets(&gs[i]) {
			ids = append(ids, gs[i].ID)
		}
	}
	return ids
}

func sourceTopicNames(f *flow.Flow) []string {
	ts, _ := f.Src.Topics.Get()
	return lists.Map(ts, func(t snapshot.Topic) string { return t.Name })
}

func (d *detector) checkGroupExists(f *flow.Flow, m flow.NamePattern) {
	if f.Src.Groups().State() != snapshot.Known {
		d.skip(&check.Check{Code: codes.GroupNotOnSource}, flow.CheckSubject{Flow: f}, f.Src.Groups().Reason())
		return
	}
	ids := groupIDs(f)
	if slices.ContainsFunc(ids, m.Matches) {
		return
	}
	complete, known := f.Src.GroupsComplete.Get()
	isListPartial := d.model.IsFromPaste() && !complete || f.SourceListGroupsError() != nil
	if isListPartial && !flow.LookupGroup(f.Src, m.Text).Absent() {
		d.skip(&check.Check{Code: codes.GroupNotOnSource}, flow.CheckSubject{Flow: f}, f.Src.GroupsComplete.Reason())
		return
	}
	fd := &finding.Finding{
		Subject: finding.Subject{Group: m.Text},
		Cause:   fmt.Sprintf("no group on %s matches `%s`", f.Source, m.Text),
		Consequence: "The group does not exist on the source, so it has no offsets to translate. On " + f.Target +
			", auto.offset.reset decides where its consumers start.",
		ConfirmCommands: []finding.SuggestedCommand{{
			Cluster: f.Source,
			Command: repair.ConsumerGroupsCommand(f.Src, "--list"),
			LookFor: "the groups that exist",
		}},
	}
	near := finding.SimilarNames(ids, m.Text)
	fd.Observed = finding.NamedValues{{Name: "groups on " + f.Source, Value: len(ids)}}
	if len(near) > 0 {
		fd.Observed = append(fd.Observed, snapshot.NameValue{Name: "nearest", Value: strings.Join(near, ", ")})
		fd.Cause += " (similar names: " + strings.Join(near, ", ") + ")"
	}
	for _, g := range f.Dst.Groups().ValueOr(nil) {
		if m.Matches(g.ID) && flow.LookupGroup(f.Dst, g.ID).Known() {
			fd.Cause += "; " + f.Target + " has a group of that name"
			fd.Consequence = "There is nothing to translate: on " + f.Target + " the group keeps the offsets that it has."
			text := fmt.Sprintf("If the group has moved to %s, leave it out of --group. Otherwise check its name, and whether its "+
				"offsets on %s have expired, or were deleted with their topic.", f.Target, f.Source)
			fd.Fixes = []finding.Fix{{Mode: mm2.ModeKafka, Text: text}}
			fd.Observed = append(fd.Observed, snapshot.NameValue{Name: "on " + f.Target, Value: string(g.State.ValueOr(""))})
			break
		}
	}
	if known != snapshot.Known || !complete {
		fd.Cause += "; the listing may be incomplete: " + f.Src.GroupsComplete.Reason().String()
	}
	d.add(&groupNotOnSource, flow.CheckSubject{Flow: f, Group: m.Text}, check.Prebuilt(fd, nil))
}

func (d *detector) checkTopicExists(f *flow.Flow, m flow.NamePattern) {
	if f.Src.Topics.State() != snapshot.Known {
		d.skip(&check.Check{Code: codes.GroupNotOnSource}, flow.CheckSubject{Flow: f}, f.Src.Topics.Reason())
		return
	}
	names := sourceTopicNames(f)
	if slices.ContainsFunc(names, m.Matches) {
		return
	}
	if reason := f.Src.TopicsComplete.Reason(); reason != nil && d.model.IsFromPaste() && !f.Src.LookupTopic(m.Text).Absent() {
		d.skip(&check.Check{Code: codes.GroupNotOnSource}, flow.CheckSubject{Flow: f}, reason)
		return
	}
	fd := &finding.Finding{
		Slug:            slugs.TopicNotOnSource,
		Subject:         finding.Subject{Topic: m.Text},
		Cause:           fmt.Sprintf("no topic on %s matches `%s`", f.Source, m.Text),
		Observed:        finding.NamedValues{{Name: "topics on " + f.Source, Value: len(names)}},
		ConfirmCommands: []finding.SuggestedCommand{repair.ListTopicsCommand(f.Src, "the topics that exist (source names, without the alias)")},
	}
	if up, ok := f.SourceTopicOf(m.Text); ok && slices.Contains(names, up) {
		fd.Cause += "; that is the target topic's name, use the source topic's: " + up
	} else if near := finding.SimilarNames(names, m.Text); len(near) > 0 {
		fd.Cause += " (similar names: " + strings.Join(near, ", ") + ")"
	}
	if reason := f.Src.TopicsComplete.Reason(); reason != nil {
		fd.Cause += "; the listing may be incomplete: " + reason.String()
	}
	d.add(&topicNotOnSource, flow.CheckSubject{Flow: f, Topic: m.Text}, check.Prebuilt(fd, nil))
}
