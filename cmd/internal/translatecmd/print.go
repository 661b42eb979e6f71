package translatecmd

import (
	"context"
	"fmt"
	"io"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/render"
)

// PlanFormats lists the -o formats of translate. JSON is the plan itself, brief and markdown are summaries for sharing, and csv and rpk are
// input files for other tools.
var PlanFormats = []string{"text", "json", "brief", "markdown", "csv", "rpk"}

func (o *translateOptions) printPlan(m *planning.Result, outs []output.Destination) error {
	return output.Write(outs, o.Streams, func(w io.Writer, screen term.Screen, format string) error {
		switch format {
		case "json":
			return render.WritePlanJSON(output.WithVerdict(w, render.PlanVerdict(m.Plan)), m.Plan)
		case "csv":
			return render.WritePlanCSV(w, m.Plan)
		case "rpk":
			return o.writeRpk(w, m.Plan)
		case "brief":
			return render.WritePlanBrief(w, m.Plan, o.renderOptions(m, screen))
		case "markdown":
			return render.WritePlanMarkdown(w, m.Plan, o.renderOptions(m, screen))
		}
		if o.Quiet {
			_, err := fmt.Fprintln(w, screen.Sanitize(render.PlanVerdictLine(m.Plan)))
			return err
		}
		return render.WritePlanText(w, m.Plan, o.renderOptions(m, screen))
	})
}

// writeRpk writes the offsets file for rpk group seek, which takes one group at a time. It fails unless exactly one group has offsets.
func (o *translateOptions) writeRpk(w io.Writer, p *plan.Plan) error {
	var ids []string
	for _, g := range p.Groups {
		if g.Action == plan.ActionCommit || g.Action == plan.ActionAlreadyCorrect {
			ids = append(ids, g.TargetGroup)
		}
	}
	if len(ids) != 1 {
		return fmt.Errorf("rpk group seek takes one group, but the plan has %d; choose one with --group", len(ids))
	}
	return render.WriteRpkSeekFile(w, p, ids[0])
}

// saveFiles writes the files of --plan-out and --state-out.
func (o *translateOptions) saveFiles(ctx context.Context, m *planning.Result) error {
	if o.PlanOut != "" {
		if err := disk.WriteAtomic(o.PlanOut, m.Plan.Write); err != nil {
			return problem.Usagef("--plan-out: %v", err)
		}
		if !o.Quiet {
			o.Streams.Messagef("saved the plan in %s; it can be applied for 60 minutes", o.PlanOut)
		}
	}
	if cli.HasContent(o.StateOut) && m.Plan.HasConnectionErrors() {
		// Do not overwrite a complete state file with a partial one: it is needed most when the source is failing.
		o.Streams.Messagef("%s was not updated, because some data could not be read; specify a new file to save "+
			"the partial state", o.StateOut)
	} else if o.StateOut != "" {
		if err := o.SaveState(ctx, m, o.StateOut); err != nil {
			return problem.Usagef("--state-out: %v", err)
		}
		if !o.Quiet {
			o.Streams.Messagef("wrote %s; store it where it survives the loss of %s, for cutover run --source-lost --state",
				o.StateOut, m.Plan.From.Alias)
		}
	}
	return nil
}
