package follow

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func isUnmatchedName(x finding.Finding) bool {
	return x.Code == codes.GroupNotOnSource || x.Slug == slugs.NotCovered && x.Severity == finding.Error
}

func (f *Follower) isAboutGroupOfTarget(x finding.Finding) bool {
	return x.Code == codes.GroupNotOnSource && slices.Contains(f.namedOnTarget, x.Subject.Group)
}

func patternsWithGroupOn(c *flow.Cluster, patterns []string) (found []string) {
	for _, pattern := range patterns {
		matches, err := flow.CompileNameMatcher([]string{pattern})
		isMatch := func(g snapshot.Group) bool { return matches(g.ID) && !flow.IsDeadGroupWithoutOffsets(&g) }
		if err == nil && slices.ContainsFunc(c.Groups().OrZero(), isMatch) {
			found = append(found, pattern)
		}
	}
	return found
}

// isLeftToReset reports whether a caveat names a followed group for which auto.offset.reset would decide.
func (f *Follower) isLeftToReset(c plan.Caveat) bool {
	if c.Kind != plan.CaveatProducerTopics && c.Kind != plan.CaveatUncommittedPartitions {
		return false
	}
	return slices.ContainsFunc(c.Subjects, func(s plan.CaveatSubject) bool {
		g := f.groups[s.Group]
		if g == nil {
			return true
		}
		_, hasLogStart := g.logStarts[kafka.TopicPartition{Topic: s.Topic}]
		if c.Kind == plan.CaveatUncommittedPartitions {
			hasLogStart = len(g.logStarts) > 0 && !g.leavesPartition
		}
		return g.isWritten() && !hasLogStart
	})
}

// startupNotes returns the lines that follow prints once, when it starts: whether MirrorMaker 2 commits offsets too,
// which groups it covers, and which it leaves out.
func (f *Follower) startupNotes(p *plan.Plan) []GroupStatus {
	out := []GroupStatus{{Reason: f.mm2.note}, {Reason: "scope: " + p.Scope.Rule}}
	if f.isTwoWay && f.config.SaveState == nil {
		out = append(out, GroupStatus{Reason: "without --state-out or a declared home, a group that was deleted at home after " +
			"a drill can look new, and get the drill's offsets there"})
	}
	for _, c := range p.Caveats {
		if c.Kind == plan.CaveatUnknownGroups {
			out = append(out, GroupStatus{Reason: c.Text()})
		}
	}
	for _, l := range p.Scope.Exclusions {
		affected := l.Examples[0]
		if l.Count > 1 {
			affected += fmt.Sprintf(" and %s more", finding.FormatCount(l.Count-1))
		}
		out = append(out, GroupStatus{Reason: fmt.Sprintf("offsets are not translated: %s; this affects %s", l.Reason, affected)})
	}
	for _, x := range p.Findings {
		if x.Code == codes.GroupNotOnSource || x.Slug == slugs.NotCovered {
			out = append(out, noteOf(x))
		}
	}
	return out
}

// noteKey identifies a log message, so that follow does not repeat it in every round. The text cannot be the key: its counts change.
type noteKey struct {
	slug        finding.Slug
	caveat      plan.CaveatKind
	topics      string
	severity    finding.Severity
	assumptions proof.Assumptions
}

// loggedWarnings are the warnings of a plan that no group's status shows.
var loggedWarnings = []finding.Slug{slugs.TargetGoesOn, slugs.NoTargetTopic, slugs.ForeignRecords, slugs.RecordsMoved,
	slugs.RecordsMissing, slugs.SuspectRecords}

// topicNotes returns log messages about topics: which target topic is used, which assumptions their offsets rely on, and replication
// warnings. Each is repeated at most once a day.
func (f *Follower) topicNotes(p *plan.Plan, planned []*group, now time.Time) (out []GroupStatus) {
	const repeatAfter = 24 * time.Hour
	maps.DeleteFunc(f.notedAt, func(_ noteKey, at time.Time) bool { return now.Sub(at) > repeatAfter })
	say := func(about noteKey, s GroupStatus) {
		if f.isNewNote(about, now) {
			out = append(out, s)
		}
	}
	for _, x := range p.Findings {
		if slices.Contains(loggedWarnings, x.Slug) {
			say(noteKey{slug: x.Slug, topics: x.Kind, severity: x.Severity}, noteOf(x))
		}
	}
	for _, c := range p.Caveats {
		if f.isLeftToReset(c) {
			say(noteKey{caveat: c.Kind, topics: c.Subjects[0].Topic}, GroupStatus{Reason: c.Message})
		}
		if c.Kind == plan.CaveatUnreadRanges {
			fix := "follow reads them in the background; mm2doctor translate --read-budget " + c.ReadBudget + " reads them at once"
			say(noteKey{caveat: c.Kind, topics: c.Subjects[0].Topic}, GroupStatus{Reason: c.Message, Fix: fix})
		}
	}
	for _, g := range planned {
		for i := range g.translations {
			switch at := &g.translations[i]; {
			case at.Level != proof.Assumed || g.isExcluded || !g.isWritten():
			case plan.IsUnknowable(at.Grade): // normal in any log that retention has cut, so one line serves all topics
				say(noteKey{slug: slugs.Assumed, assumptions: at.Assumptions},
					GroupStatus{Reason: "some offsets are assumed only because the source has deleted older records"})
			default:
				say(noteKey{slug: slugs.Assumed, topics: at.TargetTopic, assumptions: at.Assumptions},
					GroupStatus{Reason: fmt.Sprintf("offsets in %s are %s", at.TargetTopic, describeEvidence(at.Grade))})
			}
		}
	}
	for _, c := range p.TopicPairs {
		if c.TargetTopic != c.Topic {
			say(noteKey{slug: slugs.Paired, topics: c.Topic + "," + c.TargetTopic},
				GroupStatus{Reason: fmt.Sprintf("using %s as the target topic for %s (paired by %s)", c.TargetTopic, c.Topic, c.PairedBy)})
		}
	}
	return out
}

// isNewNote reports whether a message is due, and if so counts it as logged.
func (f *Follower) isNewNote(about noteKey, now time.Time) bool {
	const most = 10_000
	if !f.notedAt[about].IsZero() || len(f.notedAt) >= most {
		return false
	}
	f.notedAt[about] = now
	return true
}

func noteOf(x finding.Finding) GroupStatus {
	return GroupStatus{Code: x.Code, Reason: x.Cause, Fix: fixOf(x)}
}
