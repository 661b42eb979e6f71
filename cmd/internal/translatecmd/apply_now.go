package translatecmd

import (
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/cmd/internal/applying"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// applyNow implements --apply: it prints the plan that was just built, and then applies it.
func (o *translateOptions) applyNow(ctx context.Context, m *planning.Result, outs []output.Destination) error {
	if !m.Session.IsLive() {
		return problem.Usagef("--apply needs a cluster to write to, but the input is a snapshot; add --target HOST:PORT and --source-lost")
	}
	shown := o.Streams.Out
	var files, rest []output.Destination
	for _, out := range outs {
		switch {
		case out.Format != "text" && out.Format != "json":
			files = append(files, out)
		default:
			rest = append(rest, out)
		}
		if out.File == "" && out.Format != "text" {
			shown = o.Streams.Err
		}
	}
	if err := o.printPlan(m, files); err != nil {
		return err
	}
	for _, out := range files {
		if out.File != "" && !o.Quiet {
			fmt.Fprintf(o.Streams.Err, "wrote %s\n", out.File)
		}
	}
	a := &applying.Run{
		CommonOptions: &o.CommonOptions,
		Flags:         &o.Flags,
		Session:       m.Session,
		ClusterArgs:   o.ConnectionArgs(),
		Outputs:       rest,
		PlanReadAt:    m.ReadAt,
		RewindCommand: o.rewindCommand(m.Plan),
		NextCommands:  o.nextCommands(m.Plan, true),
	}
	if !o.Quiet {
		if err := a.ShowPlan(shown, m.Plan); err != nil {
			return err
		}
	}
	if o.Refresh {
		a.Replan = o.Replan
	}
	return a.ApplyPlan(ctx, m.Plan)
}
