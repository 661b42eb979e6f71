package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

type planSummary struct {
	status  string // upper-case status, such as PLAN or REFUSED
	style   term.Style
	flow    string // "a->b", or "a->b in reverse" for a failback
	text    string
	active  string // ids of the groups still active on the source
	refused []refusalGroup
	steps   []step
	why     string // why a running MirrorMaker 2 would overwrite the offsets, if it would
	// saysOverwritten is set if text says that they would be overwritten.
	saysOverwritten bool
}

// refusalGroup merges all refusals with the same finding code. because and next are the cause and the fix of the first.
type refusalGroup struct {
	code          finding.Code
	groups        []string
	because, next string
	more          int // how many other reasons with this code are not shown
	// isUnreplicatedRewind sets apart the rewinds that have a fix of their own; see plan.Group.UnreplicatedRewind.
	isUnreplicatedRewind bool
}

// step is one thing for the operator to do next: a description, and the commands or settings for it.
type step struct {
	text      string
	lines     []string
	isCommand bool // otherwise the lines are settings
	isGuarded bool // the command is safe only with its checks, which nobody would type
	savesPlan bool
	// answers say what to do in each case, if text is a question. Such a step is the only one.
	answers []string
}

func newStep(text, command string) step {
	if command == "" {
		return step{text: strings.TrimSuffix(text, ":")}
	}
	return step{text: text, lines: strings.Split(command, "\n"), isCommand: true}
}

// mm2Step returns a step that acts on MirrorMaker 2. Its change is a comment if a command makes it, so that both can be
// pasted together.
func mm2Step(s finding.FixStep, withGuards bool) step {
	text, command := s.Text, s.PlainCommand()
	if withGuards {
		command = s.Command
	}
	if s.Warning != "" {
		text += ". Warning: " + s.Warning
	}
	if command == "" {
		return step{text: text, lines: s.Change()}
	}
	isGuarded := s.Destructive && s.PlainCommand() == ""
	lines := lists.Map(s.Change(), func(line string) string { return "# " + strings.TrimPrefix(line, "# ") })
	return step{text: text, lines: append(lines, strings.Split(command, "\n")...), isCommand: true, isGuarded: isGuarded}
}

// NextCommands holds the follow-up commands to suggest for a plan. A field is empty if there is no such command.
type NextCommands struct {
	Rewind         string // also lowers offsets that no consumer has committed, or that lie in unreplicated records
	Apply          string
	ReplanAndApply string
	SaveBeforeStop string // saves the source offsets, which Kafka may expire once the consumers stop
	SavePlan       string // needed before checkpoints or offset syncs are deleted (Plan.MustBeSavedFirst)
	ApplySaved     string
	ReadAll        string // plans again, with a read budget that covers the unread ranges
}

func summarize(p *plan.Plan, next *NextCommands) planSummary {
	d := planSummary{flow: p.Flow, refused: groupRefusals(p)}
	running, shortfalls := p.GroupsActiveOnSource(), p.Shortfalls().Open()
	s := &p.Summary
	if p.Direction == "reverse" {
		d.flow += " in reverse"
	}
	switch {
	case p.HasConnectionErrors():
		d.status, d.style = "UNKNOWN", term.StyleUnknown
		d.text = fmt.Sprintf("some reads failed; %s to set on %s. Not applied yet", finding.CountWithNoun(s.ToCommit, "offset"), p.To.Alias)
	case hasLoop(p) && s.ToCommit+s.AlreadyCorrect > 0:
		d.status, d.style = "PLAN", term.StyleError
		d.text = fmt.Sprintf("%s to set on %s%s, but records are replicated in a loop",
			finding.CountWithNoun(s.ToCommit, "offset"), p.To.Alias, labeledCounts{{s.Refused, "refused"}})
	case s.ToCommit == 0 && (s.Refused > 0 || hasErrorFinding(p)):
		d.status, d.style, d.text = "REFUSED", term.StyleError, "no offsets can be set on "+p.To.Alias
		if s.AlreadyCorrect > 0 {
			d.status, d.style, d.text = "PARTIAL", term.StyleWarning, fmt.Sprintf("%s on %s; no others can be set", keptSentence(p), p.To.Alias)
		}
	case s.ToCommit == 0 && willBeOverwritten(p):
		d.status, d.style, d.saysOverwritten = "PARTIAL", term.StyleError, true
		d.text = fmt.Sprintf("%s on %s, but MirrorMaker 2 would undo that", keptSentence(p), p.To.Alias)
	case len(shortfalls) > 0 && s.ToCommit == 0:
		d.status, d.style = "PARTIAL", term.StyleError
		d.text = fmt.Sprintf("%s on %s, but %s", keptSentence(p), p.To.Alias, shortfalls.Summary())
	case len(shortfalls) > 0 && !willBeOverwritten(p):
		d.status, d.style = "PLAN", term.StyleError
		d.text = fmt.Sprintf("%s to set on %s%s, but %s",
			finding.CountWithNoun(s.ToCommit, "offset"), p.To.Alias, labeledCounts{{s.Refused, "refused"}}, shortfalls.Summary())
		d.active = formatIDs(p.AllGroupsActiveOnSource())
	case s.ToCommit == 0 && s.AlreadyCorrect > 0 && len(running) == 0:
		d.status, d.style, d.text = "DONE", term.StyleSuccess, fmt.Sprintf("%s on %s. Nothing to do", keptSentence(p), p.To.Alias)
		if p.From.Lost { // the applications have yet to be started
			d.text = fmt.Sprintf("nothing to set on %s; %s", p.To.Alias, keptSentence(p))
		}
	case s.ToCommit+s.AlreadyCorrect == 0:
		d.status, d.style, d.text = "PLAN", term.StyleWarning, "no offsets to set"
	case len(running) > 0:
		d.status, d.style = "PLAN", term.StyleWarning
		d.text = fmt.Sprintf("%s to set on %s", finding.CountWithNoun(s.ToCommit, "offset"), p.To.Alias)
		if s.ToCommit == 0 {
			d.text = "correct for now"
			if p.KeptOffsets().Correct < s.AlreadyCorrect {
				d.text = keptSentence(p)
			}
		}
		active := p.AllGroupsActiveOnSource()
		d.text += fmt.Sprintf("%s; %s of %s still active on %s", labeledCounts{{s.Refused, "refused"}},
			finding.FormatCount(len(active)), finding.CountWithNoun(s.Groups, "group"), p.From.Alias)
		d.active = formatIDs(active)
	case willBeOverwritten(p):
		d.status, d.style, d.saysOverwritten = "PLAN", term.StyleError, true
		d.text = fmt.Sprintf("%s to set on %s%s, but MirrorMaker 2 would undo that", finding.CountWithNoun(s.ToCommit, "offset"), p.To.Alias, labeledCounts{{s.Refused, "refused"}})
	case s.Refused > 0:
		d.status, d.style = "PLAN", term.StyleWarning
		d.text = fmt.Sprintf("%s to set on %s, %s refused. Not applied yet",
			finding.CountWithNoun(s.ToCommit, "offset"), p.To.Alias, finding.FormatCount(s.Refused))
	default:
		d.status, d.style, d.text = "PLAN", term.StyleSuccess, fmt.Sprintf("%s to set on %s. Not applied yet", finding.CountWithNoun(s.ToCommit, "offset"), p.To.Alias)
	}
	d.text += "."
	if next != nil {
		d.steps, d.why = nextSteps(p, running, next)
	} else {
		_, d.why = nextSteps(p, running, &NextCommands{})
	}
	return d
}

func offsetsAre(n int) string {
	if n == 1 {
		return "1 offset is"
	}
	return fmt.Sprintf("%s offsets are", finding.FormatCount(n))
}

func hasLoop(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Findings, func(f finding.Finding) bool { return f.Code == codes.FailbackReinjects })
}

func hasErrorFinding(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Findings, func(f finding.Finding) bool {
		return f.Severity == finding.Error && f.Code != codes.WillBeOverwritten && !plan.ReportsShortfall(&f)
	})
}

func groupRefusals(p *plan.Plan) []refusalGroup {
	var out []refusalGroup
	seen, named := map[string]bool{}, map[string]bool{}
	add := func(g *plan.Group, code finding.Code, because, next string) {
		isUnreplicated := code == g.RefusalCode && g.IsRefusedForUnreplicatedRewind()
		i := slices.IndexFunc(out, func(r refusalGroup) bool { return r.code == code && r.isUnreplicatedRewind == isUnreplicated })
		if i < 0 {
			i = len(out)
			out = append(out, refusalGroup{code: code, because: because, next: next, isUnreplicatedRewind: isUnreplicated})
			seen[code.String()+because] = true
		}
		r := &out[i]
		if id := cmp.Or(g.TargetGroup, g.Group); !named[code.String()+id] {
			named[code.String()+id] = true
			r.groups = append(r.groups, id)
		}
		if !seen[code.String()+because] {
			seen[code.String()+because] = true
			r.more++
		}
	}
	for i := range p.Groups {
		g := &p.Groups[i]
		if g.Action == plan.ActionRefused {
			add(g, g.RefusalCode, g.Reason, g.Fix)
			// A rewind is often allowed at once, so whatever it hides has to be seen first.
			if g.RefusalCode != codes.PlanWouldRewind {
				continue
			}
		}
		for j := range g.Rows {
			if r := &g.Rows[j]; r.Action == plan.ActionRefused && r.RefusalCode != g.RefusalCode {
				add(g, r.RefusalCode, r.Reason, adviceForCode(p, r.RefusalCode.String()))
			}
		}
	}
	return out
}

// nextSteps returns the user's steps in order: stop the consumers, then apply the plan and keep MirrorMaker 2 from overwriting it.
func nextSteps(p *plan.Plan, running []string, next *NextCommands) (steps []step, why string) {
	if s := &p.Summary; s.ToCommit == 0 && (s.AlreadyCorrect == 0 || len(running) == 0 && !willBeOverwritten(p)) {
		if p.From.Lost && s.AlreadyCorrect > 0 && *next != (NextCommands{}) {
			return startSteps(p, groupsUnreadyByPlan(p)), ""
		}
		return nil, ""
	}
	apply := next.Apply
	if len(running) > 0 {
		if next.SaveBeforeStop != "" && slices.ContainsFunc(p.Groups, mayExpireOnStop) {
			text := "save a plan first, because Kafka may expire a group's offsets once it stops:"
			steps = append(steps, newStep(text, next.SaveBeforeStop))
		}
		stop := fmt.Sprintf("stop the consumers of %s on %s", formatIDs(running), p.From.Alias)
		stop = gate.Advise(stop, gate.FactsOfMove(p.From.Alias, p.To.Alias), gate.OnGroups(gate.Stop, p.From.Alias, running...)...)
		steps = append(steps, newStep(stop, ""))
		apply = next.ReplanAndApply
	}
	at := slices.IndexFunc(p.Groups, func(g plan.Group) bool {
		return (g.Action == plan.ActionCommit || g.Action == plan.ActionAlreadyCorrect) && len(g.Persistence.Steps) > 0 && overwriteRank(&g) < 2
	})
	if at < 0 {
		if apply != "" {
			steps = append(steps, newStep("", apply))
		}
		return steps, ""
	}
	h := p.Groups[at].Persistence
	if isStoppedForGood := p.From.Lost && p.Summary.ToCommit > 0 && !p.MustBeSavedFirst(); isStoppedForGood {
		if apply != "" {
			steps = append(steps, newStep("", apply))
		}
		return steps, h.Reason
	}
	if p.MustBeSavedFirst() && next.SavePlan != "" {
		steps = append(steps, step{text: "save the plan:", lines: []string{next.SavePlan}, isCommand: true, savesPlan: true})
	}
	needsGuards := finding.Fix{Steps: h.Steps}.NeedsScript()
	for _, s := range h.Steps {
		switch s.Text {
		case string(plan.OnlyIfMoving): // it also comes before the stop of the consumers
			steps = slices.Insert(steps, 0, step{text: s.Text})
		case string(plan.ApplyPlan):
			steps = append(steps, newStep("apply the plan:", apply))
		case string(plan.ApplySavedPlan):
			steps = append(steps, newStep("apply the saved plan within 60 minutes:", next.ApplySaved))
			if p.From.Lost { // the later steps start MirrorMaker 2, which has to stay stopped after a failover
				return steps, h.Reason
			}
		default:
			steps = append(steps, mm2Step(s, needsGuards))
		}
	}
	return steps, h.Reason
}

// mayExpireOnStop reports whether a running group can lose its offsets as soon as it stops. Kafka keeps those of a
// classic group for offsets.retention.minutes after it has become empty. For other types (KIP-848), it counts from each
// commit, which may be long ago.
func mayExpireOnStop(g plan.Group) bool { return g.IsActiveOnSource && g.Type != "classic" }

func willBeOverwritten(p *plan.Plan) bool {
	return slices.ContainsFunc(p.Groups, func(g plan.Group) bool {
		return (g.Action == plan.ActionCommit || g.Action == plan.ActionAlreadyCorrect) && overwriteRank(&g) == 0
	})
}

// PlanVerdictLine returns the plan's status word and its totals, on one line. The totals cover only the offsets that
// the plan accepts, so the line adds whatever else would make their zeros misleading.
func PlanVerdictLine(p *plan.Plan) string {
	d := summarize(p, nil)
	parts := []string{fmt.Sprintf("%s %s: %s", d.status, d.flow, PlanSummaryLine(p))}
	if skipped := skippedByRefused(p); skipped > 0 {
		parts = append(parts, "the refused partitions would skip at least "+finding.CountWithNoun(int(skipped), "record")+unlessProcessed(p))
	} else if p.Summary.Refused > 0 {
		parts = append(parts, "duplicates and skipped records are unknown for the refused partitions")
	}
	if d.active != "" {
		parts = append(parts, "still active on "+p.From.Alias+": "+d.active)
	}
	if willBeOverwritten(p) {
		parts = append(parts, "MirrorMaker 2 would overwrite these offsets")
	}
	for i := range p.Findings {
		if f := &p.Findings[i]; f.Severity == finding.Error && isPlanFinding(p, f) {
			return strings.Join(append(parts, f.Cause), "; ")
		}
	}
	return strings.Join(parts, "; ")
}
