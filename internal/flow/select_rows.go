package flow

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// SelectScope selects the group partitions of every flow by the snapshot's --group and --topic patterns. It returns the
// patterns, and a note for each that is not valid.
func (model *Model) SelectScope() (groups, topics []NamePattern, invalid []finding.NotChecked) {
	groups, invalidGroups := CompilePatterns(model.Snap.Scope.Groups)
	topics, invalidTopics := CompilePatterns(model.Snap.Scope.Topics)
	for _, f := range model.Flows {
		f.SelectedByFlag.Groups, f.SelectedByFlag.Topics = len(groups) > 0, len(topics) > 0
		f.GroupPatterns = groups
		f.SelectGroupPartitions(groups, topics)
	}
	return groups, topics, append(invalidGroups, invalidTopics...)
}

// SelectGroupPartitions fills f.GroupPartitions with the source groups and partitions that match the --group and --topic patterns. Without patterns it
// selects all that MirrorMaker 2 could translate. Omitted groups are listed in f.SkippedGroups with the reason.
func (f *Flow) SelectGroupPartitions(groups, topics []NamePattern) {
	f.Model.ForgetSubjects()
	gs, st := f.Src.Groups().Get()
	if st != snapshot.Known {
		return
	}
	most := 0
	for i := range gs {
		most += len(gs[i].Offsets.ValueOr(nil))
	}
	f.GroupPartitions = slices.Grow(f.GroupPartitions, most)
	var workers, excluded, filtered, foreign, typed, own []string
	isNamed, isSpelledOut := matcherOfAny(groups), map[string]bool{}
	for _, pattern := range groups {
		isSpelledOut[pattern.Text] = true
	}
	for i := range gs {
		g := &gs[i]
		named := len(groups) > 0
		if named && !isNamed(g.ID) {
			continue
		}
		if IsDeadGroupWithoutOffsets(g) {
			continue
		}
		if t := g.Type.ValueOr(""); t == kafka.TypeShare || t == kafka.TypeStreams {
			typed = append(typed, g.ID)
			continue
		}
		if g.ProtocolType != "" && g.ProtocolType != "consumer" {
			workers = append(workers, g.ID)
			continue
		}
		if f.RunsOnBothByDesign(g.ID) {
			f.GroupsOfBoth = append(f.GroupsOfBoth, g.ID)
			continue
		}
		if f.leadsHome(g.ID) {
			f.GroupsOfTarget = append(f.GroupsOfTarget, g.ID)
			continue
		}
		d := f.GroupFilterDecision(g.ID)
		if !named && d.Known && !d.Passes {
			if d.Excluded && d.Entry.Default {
				excluded = append(excluded, g.ID)
			} else {
				filtered = append(filtered, g.ID)
			}
			continue
		}
		hasInternal, hasReturned := f.selectOffsetsOf(g, topics, isSpelledOut[g.ID])
		if hasInternal {
			own = append(own, g.ID)
		}
		if hasReturned {
			foreign = append(foreign, g.ID)
		}
	}
	add := func(reason string, ids []string) {
		slices.Sort(ids)
		ids = slices.Compact(ids)
		if len(ids) > 0 {
			f.SkippedGroups = append(f.SkippedGroups, finding.SkippedGroups{Flow: f.Name(), Reason: reason, Count: len(ids), Examples: ids[:min(len(ids), 10)]})
		}
	}
	add("excluded by the default groups.exclude", excluded)
	add("excluded by groups or groups.exclude", filtered)
	add("Connect workers and other non-consumer groups", workers)
	add("share and streams groups, which MirrorMaker 2 does not see", typed)
	add("offsets for Kafka's and MirrorMaker 2's internal topics, or topics named like them, which are checked only for groups named with --group", own)
	add("their offsets in topics that came from "+f.Target+", which this flow does not replicate back", foreign)
	add("groups that run on both clusters by design", f.GroupsOfBoth)
	if f.ReverseFlow() == nil {
		add("groups that live on "+f.Target, f.GroupsOfTarget)
	}
}

// selectOffsetsOf adds a group's offsets in the selected topics, and reports which kinds of topics it has omitted. A group
// that --group names exactly is also checked on internal topics.
func (f *Flow) selectOffsetsOf(g *snapshot.Group, topics []NamePattern, isNamed bool) (omitsInternal, omitsReturned bool) {
	offsets, state := g.Offsets.Get()
	if state == snapshot.Unknown {
		f.GroupPartitions = append(f.GroupPartitions, f.ResolveGroupPartition(g.ID, "", -1))
		return false, false
	}
	mayFailOver := sync.OnceValue(func() bool { return f.mayFailOverToOrigin(g.ID) })
	var inScope, cameBack, hasOrigin, isInternal bool
	for n, o := range offsets {
		if beginsTopic := n == 0 || o.Topic != offsets[n-1].Topic; beginsTopic {
			inScope = len(topics) == 0 || anyMatch(topics, o.Topic)
			cameBack, isInternal = f.IsReplicatedFromTarget(o.Topic), f.IsKafkaOrMM2InternalTopic(o.Topic)
			_, hasOrigin = f.EffectiveReplicationPolicy().OriginOn(f.Target, o.Topic)
		}
		switch {
		case !inScope:
		case hasOrigin && !isInternal && o.Offset >= 0 && mayFailOver():
			f.ReturnedPartitions = append(f.ReturnedPartitions, ReturnedPartition{f.ResolveGroupPartition(g.ID, o.Topic, o.Partition)})
		case cameBack:
			omitsReturned = true
		case isInternal && (!isNamed || strings.HasPrefix(o.Topic, "__")):
			omitsInternal = true
		default:
			f.GroupPartitions = append(f.GroupPartitions, f.ResolveGroupPartition(g.ID, o.Topic, o.Partition))
		}
	}
	return omitsInternal, omitsReturned
}

// PassesCheckpointFilters reports whether the group and topic pass the checkpoint connector's filters. If the filters are unknown, it accepts
// indirect evidence, such as an existing checkpoint.
func (row GroupPartition) PassesCheckpointFilters() snapshot.Fact[bool] {
	return *row.eligible.get(row.evaluateCheckpointFilters)
}

func (row GroupPartition) evaluateCheckpointFilters() snapshot.Fact[bool] {
	g, t := row.GroupFilterDecision(), row.TopicFilterDecision()
	if g.Known && !g.Passes || t.Known && !t.Passes {
		return snapshot.KnownFact(false)
	}
	if g.Known && t.Known {
		return snapshot.KnownFact(true)
	}
	if row.Checkpoint().Known() {
		return snapshot.KnownFact(true)
	}
	if a, st := row.IsAssignedToCheckpointTask().Get(); st == snapshot.Known && a && row.TargetTopic().Known() {
		return snapshot.KnownFact(true)
	}
	why := g.why
	if g.Known {
		why = t.why
	}
	return snapshot.UnknownFact[bool](&snapshot.UnknownReason{Code: "not-known", Why: "it is unknown whether the filters include it: " + why})
}

func (row GroupPartition) KnownToPassCheckpointFilters() bool {
	return row.PassesCheckpointFilters().ValueOr(false)
}

// NamePattern is one --group or --topic value: a glob, or a Java regular expression between slashes.
type NamePattern struct {
	Text    string
	Matches func(string) bool
}

func anyMatch(ms []NamePattern, s string) bool {
	return slices.ContainsFunc(ms, func(m NamePattern) bool { return m.Matches(s) })
}

func matchesGlob(pattern, s string) bool {
	var star, mark = -1, 0
	p, i := 0, 0
	for i < len(s) {
		switch {
		case p < len(pattern) && (pattern[p] == '?' || pattern[p] == s[i]) && pattern[p] != '*':
			p++
			i++
		case p < len(pattern) && pattern[p] == '*':
			star, mark = p, i
			p++
		case star >= 0:
			p = star + 1
			mark++
			i = mark
		default:
			return false
		}
	}
	for p < len(pattern) && pattern[p] == '*' {
		p++
	}
	return p == len(pattern)
}

func IsLiteralPattern(text string) bool {
	isRegex := len(text) > 2 && strings.HasPrefix(text, "/") && strings.HasSuffix(text, "/")
	return !isRegex && !strings.ContainsAny(text, "*?")
}

// QuotePattern returns a --group or --topic value that matches only name.
func QuotePattern(name string) string {
	if IsLiteralPattern(name) {
		return name
	}
	return "/" + regexp.QuoteMeta(name) + "/"
}

// AnyPartitionPassesFilters reports whether s.Group is known to pass the checkpoint connector's group and topic filters
// for at least one of its partitions.
func AnyPartitionPassesFilters(_ *Model, s CheckSubject) bool {
	return slices.ContainsFunc(s.Flow.PartitionsOfGroup(s.Group), GroupPartition.KnownToPassCheckpointFilters)
}

// ShouldBeReplicated reports whether s.Topic is not internal and may pass the source connector's topic filter.
func ShouldBeReplicated(model *Model, s CheckSubject) bool {
	return MayPassSourceTopicFilter(model, s) && !s.Flow.IsNeverReplicatedTopic(s.Topic)
}

// MayBeReplicatedPartition reports whether s.Topic should be replicated and is not known to be missing on either cluster.
func MayBeReplicatedPartition(model *Model, s CheckSubject) bool {
	return ShouldBeReplicated(model, s) && !s.Row.TargetTopic().Absent() && !s.Row.SourceTopic().Absent()
}

// MayPassSourceTopicFilter is true unless the source connector's topic filter is known to reject s.Topic.
func MayPassSourceTopicFilter(_ *Model, s CheckSubject) bool {
	d := s.Flow.SourceTopicFilterDecision(s.Topic)
	return !d.Known || d.Passes
}

// HasGroupPartitions reports whether any group and partition of the subject's flow was selected for the diagnosis.
func HasGroupPartitions(_ *Model, s CheckSubject) bool { return len(s.Flow.GroupPartitions) > 0 }

// MayPassCheckpointFilters is true unless the checkpoint connector's filters are known to reject the group or the topic.
func MayPassCheckpointFilters(_ *Model, s CheckSubject) bool {
	e, st := s.Row.PassesCheckpointFilters().Get()
	return st != snapshot.Known || e
}

// LastSourceTaskStartTime returns when a source task last entered RUNNING, in Unix ms.
func (f *Flow) LastSourceTaskStartTime() (int64, bool) {
	return f.LastTaskStartTime(SourceConnectorClass)
}
