package translatecmd

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
)

func (o *translateOptions) renderOptions(m *planning.Result, screen term.Screen) render.Options {
	return render.Options{Screen: screen, Verbose: o.Verbose, NextCommands: o.nextCommands(m.Plan, m.Session.IsLive()), ExitCode: new(planExitCode(m.Plan))}
}

// nextCommands returns the commands to suggest after a plan. A plan built from a snapshot can be applied only via its --plan-out file.
func (o *translateOptions) nextCommands(p *plan.Plan, live bool) *render.NextCommands {
	apply := func(file string, evidence ...string) string {
		return cmdline.ShellLine(append([]string{"mm2doctor", "translate", "apply", file}, evidence...))
	}
	if !live {
		if o.PlanOut == "" {
			return &render.NextCommands{}
		}
		kept := apply(o.PlanOut) // needs no connection flags: the plan stores the bootstrap servers
		return &render.NextCommands{Apply: kept, ReplanAndApply: kept, ApplySaved: kept}
	}
	args := append([]string{"mm2doctor", "translate"}, o.RepeatArgs(p.Flow)...)
	keep := func(file string) string { return cmdline.ShellLine(append(slices.Clone(args), "--plan-out", file)) }
	replan := append(slices.Clone(args), "--apply")
	if o.FromFile == "-" || slices.Contains(o.Files, "-") { // the input came from stdin, so no confirmation can be read from it
		replan = append(replan, "--yes")
	}
	n := &render.NextCommands{ReplanAndApply: cmdline.ShellLine(replan), ReadAll: o.readAllCommand(p), Rewind: o.rewindCommand(p)}
	if o.PlanOut != "" {
		n.Apply = apply(o.PlanOut, o.ConnectionArgs()...)
		n.ApplySaved = n.Apply
		return n
	}
	n.Apply, n.SaveBeforeStop, n.SavePlan, n.ApplySaved = n.ReplanAndApply, keep("before.json"), keep("plan.json"), apply("plan.json", o.ConnectionArgs()...)
	return n
}

// readAllCommand returns the command that also compares what a plan has left unread, or "" if there is nothing.
func (o *translateOptions) readAllCommand(p *plan.Plan) string {
	for _, c := range p.Caveats {
		if c.Kind == plan.CaveatUnreadRanges {
			again := o.Options
			again.ReadBudget = c.ReadBudget
			return cmdline.ShellLine(append([]string{"mm2doctor", "translate"}, again.RepeatArgs(p.Flow)...))
		}
	}
	return ""
}

// rewindCommand returns the command that also sets the lower offsets of groups that have not run on the target or, in a
// failback, that are rewound only over unreplicated records. It is "" if there are none, and names those groups if it would
// otherwise rewind others too.
func (o *translateOptions) rewindCommand(p *plan.Plan) string {
	standby := p.StandbyRewinds()
	groups, isAll := standby.Groups, standby.IsAll
	if o.Reverse {
		unreplicated := p.UnreplicatedRewinds()
		groups, isAll = unreplicated.Groups, unreplicated.IsAll
	}
	if len(groups) == 0 {
		return ""
	}
	again := o.Options
	if again.PlanOptions.AllowRewind = true; !isAll {
		again.Groups = nil
		for _, id := range groups {
			again.Groups = append(again.Groups, flow.QuotePattern(id))
		}
	}
	return cmdline.ShellLine(slices.Concat([]string{"mm2doctor", "translate"}, again.RepeatArgs(p.Flow), []string{"--apply"}))
}
