package cutover

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Options lists the options of offset translation that the cutover commands also have as flags.
var Options = []option.Option{
	option.Group, option.Topic, option.State, option.MM2Version, option.Accept, option.Fallback, option.AllowRewind,
	option.AllowSkip, option.RequireProof, option.MaxDuplicates, option.IgnoreTargetOnly, option.ReadBudget,
}

// lackingOptionsNote returns a suffix for advice that names options which only mm2doctor translate has. It returns ""
// if cutover has all the advised options.
func lackingOptionsNote(advised []option.Option) string {
	var lacking []string
	for _, o := range advised {
		if !slices.Contains(Options, o) {
			lacking = append(lacking, o.String())
		}
	}
	if len(lacking) == 0 {
		return ""
	}
	return " (with mm2doctor translate: cutover has no " + strings.Join(lacking, " or ") + ")"
}

// planObstacles converts the findings of a plan into obstacles (reasons not to move yet) and notes. Where the planner
// has refused to set an offset, --accept cannot override the obstacle: only the options that the refusal names change
// the plan.
func planObstacles(p *plan.Plan) (obstacles []Obstacle, notes []string) {
	for _, f := range p.Findings {
		o := obstacleOf(&f, "")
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
			o.ID, o.IsAcceptable = MissingRecords, true
			o.Title = "Consumers would not get every record"
		case f.Slug == slugs.SuspectRecords && !isMadeWithoutSource(p): // a failover cannot wait, so it and its drill get a note
			o.ID, o.IsAcceptable = SuspectRecords, true
			o.Title = "Consumers may skip records of other producers"
		case f.Code == codes.WrongCluster && p.To.ID == "": // only a warning in a plan, but the write would be refused
			o.Fix = textFix("Connect through an address that reports the cluster id. Or export the offsets with " +
				"mm2doctor translate -o csv, and set them with kafka-consumer-groups.sh.")
		case f.Code == codes.GroupTopicFilteredOut: // unreplicatedTopicsObstacle names these topics with the groups' outputs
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

// rewindFix returns the fix for a plan that would lower offsets which groups already have on the target. It replaces
// the planner's advice, since a move can also keep those offsets, or rewind within --max-duplicates.
func rewindFix(p *plan.Plan) finding.Fix {
	fix := textFix("If these groups really consumed up to their current offsets on %q, add --accept %s. "+
		"If a failover drill or MirrorMaker 2 committed the offsets, or you are unsure, add "+
		"--allow-rewind. A rewind skips no records.", p.To.Alias, AcceptKeepOffsets)
	if rewound := p.StandbyRewinds(); len(rewound.Groups) > 0 && rewound.IsAll {
		fix = textFix("Add --max-duplicates %d. These groups have had no members on %q, "+
			"and their offsets there cannot be verified without the source. "+
			"The lower ones only cause duplicates.", rewound.MaxDistance, p.To.Alias)
	}
	if passesOverNewerCheckpoint(p) {
		fix.Text = "MirrorMaker 2's checkpoints are newer than the state file. They are used if you add " +
			"--mm2-version with your version, and that is 3.4.1 or newer. " + fix.Text
	}
	return fix
}

// passesOverNewerCheckpoint reports whether a failover would rewind a group to the state file's offset, although its
// checkpoint is newer. The planner does so if a release up to 3.4.0, whose checkpoints can skip, may have written it.
func passesOverNewerCheckpoint(p *plan.Plan) bool {
	for _, r := range p.Rows() {
		if r.RefusalCode == codes.PlanWouldRewind && r.SourceOrigin == plan.FromCheckpoint && r.Basis == plan.ByState {
			return true
		}
	}
	return false
}

// caveatNotes returns the plan's caveats as notes, except those that a move checks or reports by itself.
func caveatNotes(p *plan.Plan) (notes []string) {
	for _, c := range p.Caveats {
		switch c.Kind {
		case plan.CaveatUncommittedPartitions:
			if c.Subjects[0].Records != nil && !startsAtEnd(p) {
				c.Message += ". To skip these records, add --accept " + AcceptStartAtEnd
			}
			notes = append(notes, c.Message)
		case plan.CaveatExcludedGroups, plan.CaveatUnknownGroups, plan.CaveatExcludedTopics, plan.CaveatUnreadRanges,
			plan.CaveatUnusedState, plan.CaveatDeletedGroups, plan.CaveatFormerTopics, plan.CaveatKeptTopics,
			plan.CaveatUnsettledSurplus, plan.CaveatFailedReads:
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

// findCaveat returns the plan's first caveat of a kind, or nil. p may be nil.
func findCaveat(p *plan.Plan, kind plan.CaveatKind) *plan.Caveat {
	if p == nil {
		return nil
	}
	for i := range p.Caveats {
		if c := &p.Caveats[i]; c.Kind == kind {
			return c
		}
	}
	return nil
}

// topicsOfCaveat returns, by group, the topics that the plan's caveats of a kind name.
func topicsOfCaveat(p *plan.Plan, kind plan.CaveatKind) map[string][]string {
	topics := map[string][]string{}
	for _, c := range p.Caveats {
		for _, s := range c.Subjects {
			if c.Kind == kind {
				topics[s.Group] = append(topics[s.Group], s.Topic)
			}
		}
	}
	return topics
}
