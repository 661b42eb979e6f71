package commit

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var renamed = check.Check{
	Code:          codes.GroupRenamed,
	SplitBy:       finding.PerGroup,
	RequiredFacts: bothGroups | finding.SourceGroups,
	Applies:       mayBeRenamed,
	SkipReason:    targetOnlyGroupsUnknownReason,
}.OnGroup(findRenamedGroup)

var groupsByTopicsCache flow.Cache[groupsByTopics]

// findRenamedGroup reports an application that may use another group ID on the target, and so misses its translated
// offsets: MirrorMaker 2 commits them only under the source's group ID. The sign is an active group that exists only on
// the target and consumes the same topics. It must have a similar ID, or else be the only such group while the source
// group is the only idle one on those topics.
func findRenamedGroup(f *flow.Flow, group string) check.Problem {
	topics := targetTopicsOf(f, group)
	hasAllGroups := f.Src.GroupsComplete.OrZero()
	if len(topics) == 0 || !hasAllGroups && !f.Model.IsFromPaste() {
		return nil
	}
	index := groupsByTopicsCache.PerFlow(f, indexGroupsByTopics)
	candidates := index.targetOnly[topicsKey(topics)]
	for _, candidate := range candidates {
		if areSimilarIDs(f, group, candidate.ID) {
			return renamedGroup{flow: f, group: group, onTarget: candidate, topics: topics}
		}
	}

	// On a topic that keeps its name, a target group may be consuming locally produced records.
	keepsName := func(row flow.GroupPartition) bool { return row.TargetTopicName == row.Topic }
	isOnlyMatch := hasAllGroups && len(candidates) == 1 && index.idleOnSource[topicsKey(topics)] == 1
	if !isOnlyMatch || f.Src.GroupHasMembers(group) || slices.ContainsFunc(f.PartitionsOfGroup(group), keepsName) {
		return nil
	}
	return renamedGroup{flow: f, group: group, onTarget: candidates[0], topics: topics}
}

// mayBeRenamed reports whether a group has no members on the target, so that its application may use another ID there.
func mayBeRenamed(model *flow.Model, s flow.CheckSubject) bool {
	target := s.Flow.Dst
	return flow.AnyPartitionPassesFilters(model, s) && !target.GroupHasMembers(s.Group) && target.Groups().Known()
}

var unreadGroupsCache flow.Cache[*snapshot.UnknownReason]

// targetOnlyGroupsUnknownReason returns a reason if the state or offsets of a group that exists only on the target are unknown.
func targetOnlyGroupsUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if s.Flow.Src.GroupHasMembers(s.Group) {
		return nil // a group that still runs on the source is matched only against the groups that could be read
	}
	return unreadGroupsCache.PerFlow(s.Flow, func(f *flow.Flow) *snapshot.UnknownReason {
		for _, g := range f.Dst.Groups().OrZero() {
			if f.Src.Group(g.ID) != nil || isToolGroup(g.ID) {
				continue
			}
			switch isActive := g.State.OrZero().Active(); {
			case g.State.Unknown() && g.State.Reason() != nil:
				return g.State.Reason()
			case isActive && g.Offsets.Unknown() && g.Offsets.Reason() != nil:
				return g.Offsets.Reason()
			case isActive && !f.Src.GroupsComplete.OrZero():
				return f.Src.GroupsComplete.Reason()
			}
		}
		return nil
	})
}

// isToolGroup recognises the groups of the console consumer, of Connect and of MirrorMaker 2's own workers.
func isToolGroup(id string) bool {
	return strings.HasPrefix(id, "console-consumer-") ||
		strings.HasPrefix(id, "connect-") ||
		strings.HasPrefix(id, "__") ||
		strings.HasSuffix(id, "-mm2")
}

// areSimilarIDs reports whether one group ID is the other with words added at either end, as in billing and billing-dr,
// or whether they differ only in a cluster alias.
func areSimilarIDs(f *flow.Flow, a, b string) bool {
	words := func(id string) string {
		all := strings.FieldsFunc(id, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
		all = slices.DeleteFunc(all, func(word string) bool { return word == f.Source || word == f.Target })
		return " " + strings.Join(all, " ") + " "
	}
	a, b = words(a), words(b)
	return strings.Contains(a, b) || strings.Contains(b, a)
}

// groupsByTopics indexes groups by the set of target topics that they consume, or would consume after a failover.
type groupsByTopics struct {
	targetOnly   map[string][]*snapshot.Group // active groups that exist only on the target
	idleOnSource map[string]int               // number of source groups without members
}

func topicsKey(topics []string) string { return strings.Join(topics, "\x00") }

func indexGroupsByTopics(f *flow.Flow) groupsByTopics {
	index := groupsByTopics{targetOnly: map[string][]*snapshot.Group{}, idleOnSource: map[string]int{}}
	groups := f.Dst.Groups().OrZero()
	for i := range groups {
		if g := &groups[i]; f.Src.Group(g.ID) == nil && f.SourceListGroupsError() == nil && isActiveApplication(g) {
			key := topicsKey(committedTopics(g))
			index.targetOnly[key] = append(index.targetOnly[key], g)
		}
	}
	seen := map[string]bool{}
	for _, row := range f.GroupPartitions {
		if row.Part < 0 || seen[row.Group] {
			continue
		}
		seen[row.Group] = true
		if !f.Src.GroupHasMembers(row.Group) {
			index.idleOnSource[topicsKey(targetTopicsOf(f, row.Group))]++
		}
	}
	return index
}

func isActiveApplication(g *snapshot.Group) bool {
	isConsumerGroup := g.UsesConsumerProtocol() && g.Type.OrZero() != kafka.TypeShare
	return isConsumerGroup && g.State.OrZero().Active() && !isToolGroup(g.ID)
}

// targetTopicsOf returns the sorted target topic names of a group's topics, or nil if one is missing.
func targetTopicsOf(f *flow.Flow, group string) []string {
	var topics []string
	for _, row := range f.PartitionsOfGroup(group) {
		if !row.TargetTopic().Known() {
			return nil
		}
		if len(topics) == 0 || topics[len(topics)-1] != row.TargetTopicName {
			topics = append(topics, row.TargetTopicName)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

func committedTopics(g *snapshot.Group) []string {
	var topics []string
	for _, o := range g.Offsets.OrZero() {
		if o.Offset >= 0 {
			topics = append(topics, o.Topic)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// renamedGroup is a source group that may run on the target under another group ID. Its finding has only info severity,
// because the two groups may be different applications.
type renamedGroup struct {
	check.NoFixes
	flow     *flow.Flow
	group    string
	onTarget *snapshot.Group
	topics   []string
}

func (p renamedGroup) Finding() *finding.Finding {
	f, other := p.flow, p.onTarget.ID
	absence := "does not exist"
	if !f.Src.GroupsComplete.OrZero() {
		absence = "is not shown"
	}
	fd := &finding.Finding{
		Notice: "may run on " + f.Target + " under another group ID; MirrorMaker 2 syncs no offsets to that ID",
		Cause: fmt.Sprintf("the group has no members on %[1]s, but %[2]s may be the same application under another "+
			"group ID. %[2]s is active on %[4]s, has offsets for the corresponding target topics, and %[5]s "+
			"on %[3]s", f.Target, other, f.Source, f.Target, absence),
		Consequence: fmt.Sprintf("If %[1]s and %[2]s are the same application, the translated offsets are unused, "+
			"and %[2]s started according to auto.offset.reset.", p.group, other),
	}
	fd.AddEvidence("group on "+f.Target, other)
	fd.AddEvidence("topics", flow.JoinTruncated(p.topics, 5))
	fd.AddEvidence("members there", len(p.onTarget.Members.OrZero()))
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, other), repair.DescribeGroupCommand(f.Src, p.group))
	return fd
}
