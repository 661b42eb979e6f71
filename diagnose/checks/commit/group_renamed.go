package commit

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var renamed = check.Check{Code: codes.GroupRenamed, Granularity: finding.PerGroup, SplitBy: finding.PerGroup, RequiredFacts: bothGroups | finding.SourceGroups | finding.OtherTargetGroups,
	Applies: maybeRenamed, SkipReason: candidatesUnknown, Run: findRenamed}

// maybeRenamed reports whether a group has no members on the target, so that its application may use another group ID there.
func maybeRenamed(model *flow.Model, s flow.CheckSubject) bool {
	f := s.Flow
	return flow.AnyPartitionPassesFilters(model, s) && !f.Dst.GroupHasMembers(s.Group) && f.Dst.Groups().Known()
}

// candidatesUnknown returns why mm2doctor cannot look for a renamed group, or nil if it can. The search needs the state and offsets of the
// groups that exist only on the target.
func candidatesUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if s.Flow.Src.GroupHasMembers(s.Group) {
		return nil // a group that still runs on the source is matched only against the groups that could be read
	}
	return flow.CachePerFlow(s.Flow, "names unread", func(f *flow.Flow) *snapshot.UnknownReason {
		for _, g := range f.Dst.Groups().ValueOr(nil) {
			if f.Src.Group(g.ID) != nil || isToolGroup(g.ID) {
				continue
			}
			active := g.State.ValueOr("").Active()
			switch {
			case g.State.Unknown() && g.State.Reason() != nil:
				return g.State.Reason()
			case active && g.Offsets.Unknown() && g.Offsets.Reason() != nil:
				return g.Offsets.Reason()
			case active && !f.Src.GroupsComplete.ValueOr(false):
				return f.Src.GroupsComplete.Reason()
			}
		}
		return nil
	})
}

func isToolGroup(id string) bool {
	return strings.HasPrefix(id, "console-consumer-") || strings.HasPrefix(id, "connect-") || strings.HasPrefix(id, "__") || strings.HasSuffix(id, "-mm2")
}

// findRenamed reports an application that may use another group ID on the target: an active target-only group consumes the same topics,
// and has a similar ID or is the only match for the only idle source group. The severity is info, because they may be two different applications.
func findRenamed(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	mine := targetTopicsOf(f, s.Group)
	if len(mine) == 0 || !f.Src.GroupsComplete.ValueOr(false) {
		return nil
	}
	readers := flow.CachePerFlow(f, "readers by topics", indexGroupsByTopics)
	found := readers.targetOnly[topicsKey(mine)]
	at := slices.IndexFunc(found, func(g *snapshot.Group) bool { return areSimilarIDs(f, s.Group, g.ID) })
	if at < 0 {
		// On a same-named topic, a target group may be consuming locally produced records.
		keepsNames := slices.ContainsFunc(f.PartitionsOfGroup(s.Group), func(row flow.GroupPartition) bool { return row.TargetTopicName == row.Topic })
		isOnlyMatch := len(found) == 1 && readers.idle[topicsKey(mine)] == 1
		if keepsNames || !isOnlyMatch || f.Src.GroupHasMembers(s.Group) {
			return nil
		}
		at = 0
	}
	other := found[at].ID
	return &finding.Finding{
		Notice:          "may run on " + f.Target + " under another group ID, which gets no translated offsets",
		Subject:         finding.Subject{Group: s.Group},
		Observed:        finding.NamedValues{{Name: "group on " + f.Target, Value: other}, {Name: "topics", Value: flow.JoinTruncated(mine, 5)}, {Name: "members there", Value: len(found[at].Members.ValueOr(nil))}},
		Cause:           fmt.Sprintf("the group has no members on %[3]s, while %[1]s, which does not exist on %[2]s, is active on %[3]s and has offsets for the corresponding target topics: it may be the same application under another group ID", other, f.Source, f.Target),
		Consequence:     fmt.Sprintf("If so, the translated offsets of %s are unused: %s started according to auto.offset.reset.", s.Group, other),
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, other), repair.DescribeGroupCommand(f.Src, s.Group)},
	}
}

// areSimilarIDs reports whether one group ID is the other with words added at either end, as in billing and billing-dr, or whether they
// differ only in a cluster alias.
func areSimilarIDs(f *flow.Flow, a, b string) bool {
	words := func(id string) string {
		all := strings.FieldsFunc(id, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
		all = slices.DeleteFunc(all, func(word string) bool { return word == f.Source || word == f.Target })
		return " " + strings.Join(all, " ") + " "
	}
	a, b = words(a), words(b)
	return strings.Contains(a, b) || strings.Contains(b, a)
}

func isActiveConsumerGroup(g *snapshot.Group) bool {
	consumers := g.ProtocolType == "" || g.ProtocolType == "consumer"
	return consumers && g.State.ValueOr("").Active() && g.Type.ValueOr("") != kafka.TypeShare && !isToolGroup(g.ID)
}

// targetTopicsOf returns the sorted target topic names of a group's topics, or nil if one is missing.
func targetTopicsOf(f *flow.Flow, group string) []string {
	var out []string
	for _, row := range f.PartitionsOfGroup(group) {
		if !row.TargetTopic().Known() {
			return nil
		}
		if len(out) == 0 || out[len(out)-1] != row.TargetTopicName {
			out = append(out, row.TargetTopicName)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

func committedTopics(g *snapshot.Group) []string {
	var out []string
	for _, o := range g.Offsets.ValueOr(nil) {
		if o.Offset >= 0 {
			out = append(out, o.Topic)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// groupsByTopics indexes groups by the set of target topics that they consume, or would consume after a failover.
type groupsByTopics struct {
	targetOnly map[string][]*snapshot.Group // active groups that exist only on the target
	idle       map[string]int               // number of source groups without members
}

func topicsKey(topics []string) string { return strings.Join(topics, "\x00") }

func indexGroupsByTopics(f *flow.Flow) groupsByTopics {
	out := groupsByTopics{map[string][]*snapshot.Group{}, map[string]int{}}
	gs := f.Dst.Groups().ValueOr(nil)
	for i := range gs {
		if g := &gs[i]; f.Src.Group(g.ID) == nil && isActiveConsumerGroup(g) {
			key := topicsKey(committedTopics(g))
			out.targetOnly[key] = append(out.targetOnly[key], g)
		}
	}
	seen := map[string]bool{}
	for _, row := range f.GroupPartitions {
		if row.Part < 0 || seen[row.Group] {
			continue
		}
		seen[row.Group] = true
		if !f.Src.GroupHasMembers(row.Group) {
			out.idle[topicsKey(targetTopicsOf(f, row.Group))]++
		}
	}
	return out
}
