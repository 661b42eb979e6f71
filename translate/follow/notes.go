package follow

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func isUnmatchedName(x finding.Finding) bool {
	return x.Code == codes.GroupNotOnSource || x.Slug == slugs.NotCovered && x.Severity == finding.Error
}

// startupNotes returns the lines that follow prints once, when it starts: whether MirrorMaker 2 commits offsets too,
// which groups it covers, and which it leaves out.
func (f *Follower) startupNotes(p *plan.Plan) []GroupStatus {
	out := []GroupStatus{{Reason: f.mm2.note}, {Reason: "scope: " + p.Scope.Rule}}
	for _, l := range p.Scope.Exclusions {
		affected := l.Examples[0]
		if l.Count > 1 {
			affected += fmt.Sprintf(" and %d more", l.Count-1)
		}
		out = append(out, GroupStatus{Reason: fmt.Sprintf("offsets are not translated for %s; this affects %s", l.Reason, affected)})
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
	const repeatAfter, most = 24 * time.Hour, 10_000
	maps.DeleteFunc(f.notedAt, func(_ noteKey, at time.Time) bool { return now.Sub(at) > repeatAfter })
	say := func(about noteKey, s GroupStatus) {
		if f.notedAt[about].IsZero() && len(f.notedAt) < most {
			f.notedAt[about], out = now, append(out, s)
		}
	}
	for _, x := range p.Findings {
		if slices.Contains(loggedWarnings, x.Slug) {
			say(noteKey{slug: x.Slug, topics: x.Kind, severity: x.Severity}, noteOf(x))
		}
	}
	for _, c := range p.Caveats {
		if c.Kind == plan.CaveatProducerTopics || c.Kind == plan.CaveatUncommittedPartitions {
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
			case at.Level != proof.Assumed || g.isExcluded:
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

func noteOf(x finding.Finding) GroupStatus {
	return GroupStatus{Code: x.Code, Reason: x.Cause, Fix: fixOf(x)}
}
