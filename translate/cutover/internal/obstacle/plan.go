package obstacle

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/note"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// OfPlan returns the obstacles and notes that follow from a plan, including an
// obstacle for the topics that producers will not find on the target.
func OfPlan(s *situation.Situation, p *plan.Plan, facts situation.PlanFacts) (obstacles []cutover.Obstacle, notes []string) {
	obstacles, notes = ofPlanFindings(p)
	obstacles = append(withOverwriteFix(s, obstacles, facts.SyncingFlow), missingTopics(s, p, facts)...)
	return obstacles, append(notes, note.LaterTopics(s, p)...)
}

// ofPlanFindings converts the findings of a plan into obstacles and notes. Where the planner
// has refused to set an offset, --accept cannot override the obstacle: only the options that the refusal names change
// the plan.
func ofPlanFindings(p *plan.Plan) (obstacles []cutover.Obstacle, notes []string) {
	for _, f := range p.Findings {
		o := OfFinding(&f, "")
		o.Fix.Text += lackingOptionsNote(o.Fix.Options)
		switch {
		case f.Code == codes.WillBeOverwritten:
			o.IsAcceptable, o.Groups = true, overwrittenGroups(p)
			if f.Slug == slugs.MayNotHold {
				o.Title = "MirrorMaker 2 may overwrite the offset that is set"
			}
		case f.Code == codes.PlanWouldRewind && f.Severity == finding.Error:
			if isUnread := len(f.Fixes) > 0 && len(o.Fix.Options) == 0; isUnread { // no flag helps
				o.Title = "The offsets on the target could not be read"
			} else {
				o.Fix = rewindFix(p)
			}
		case f.Slug == slugs.LeftBehind:
			left := p.LeftBehind()
			o.Title, o.Groups, o.Topics = "The failover left records behind; choose what the groups do", left.Groups(), left.Topics
			o.Fix.Text, o.Alternative = left.AdviseReading()+".", left.AdvisePassing()+"."
		case f.Slug == slugs.RecordsMissing && p.Absent().Min > 0, f.Slug == slugs.ForeignRecords:
			o.ID, o.IsAcceptable = cutover.MissingRecords, true
			o.Title = "Consumers would not get every record"
		case f.Slug == slugs.SuspectRecords && !ofplan.IsMadeWithoutSource(p): // a failover cannot wait, so it and its drill get a note
			o.ID, o.IsAcceptable = cutover.SuspectRecords, true
			o.Title = "Consumers may skip records of other producers"
		case f.Code == codes.WrongCluster && p.To.ID == "": // only a warning in a plan, but the write would be refused
			o.Fix = advice.TextFix("Connect through an address that reports the cluster id. Or export the offsets with " +
				"mm2doctor translate -o csv, and set them with kafka-consumer-groups.sh.")
		case f.Code == codes.GroupTopicFilteredOut: // UnreplicatedTopics names these topics with the groups' outputs
			continue
		case f.Slug == slugs.ReplicationBehind: // not an obstacle: the cutover waits for replication
			continue
		case f.Slug == slugs.SourceTruncated, f.Code == codes.APIUnsupported:
			notes = append(notes, f.Cause+"; "+o.Fix.Text)
			continue
		case f.Severity < finding.Error:
			notes = append(notes, f.Cause)
			continue
		}
		obstacles = append(obstacles, o)
	}
	return obstacles, append(notes, caveatNotes(p)...)
}

// lackingOptionsNote returns a suffix for advice that names options which only mm2doctor translate has. It returns ""
// if cutover has all the advised options.
func lackingOptionsNote(advised []option.Option) string {
	var lacking []string
	for _, o := range advised {
		if !slices.Contains(cutover.Options, o) {
			lacking = append(lacking, o.String())
		}
	}
	if len(lacking) == 0 {
		return ""
	}
	return " (with mm2doctor translate: cutover has no " + strings.Join(lacking, " or ") + ")"
}

// caveatNotes returns the plan's caveats as notes, except those that a move checks or reports by itself.
func caveatNotes(p *plan.Plan) (notes []string) {
	for _, c := range p.Caveats {
		switch c.Kind {
		case plan.CaveatUncommittedPartitions:
			if c.Subjects[0].Records != nil && !startsAtEnd(p) {
				c.Message += ". To skip these records, add --accept " + cutover.AcceptStartAtEnd
			}
			notes = append(notes, c.Message)
		case plan.CaveatExcludedGroups, plan.CaveatUnknownGroups, plan.CaveatExcludedTopics, plan.CaveatUnreadRanges,
			plan.CaveatUnusedState, plan.CaveatDeletedGroups, plan.CaveatFormerTopics, plan.CaveatKeptTopics,
			plan.CaveatUnsettledSurplus, plan.CaveatFailedReads, plan.CaveatIgnoredGroups:
			notes = append(notes, c.Text()+lackingOptionsNote(c.Options))
		}
	}
	return notes
}

// startsAtEnd reports whether the plan starts any partition without a committed offset at the source's log end.
func startsAtEnd(p *plan.Plan) bool {
	for _, row := range p.Rows() {
		if row.SourceOrigin == plan.FromLogEnd {
			return true
		}
	}
	return false
}
