package cutovercmd

import (
	"context"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover/fixscript"
	"github.com/mm2doctor/mm2doctor/translate/cutover/render"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/cutover/status"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// NewStatus returns the command cutover status.
func NewStatus(s *term.Streams) *cobra.Command {
	o := newCutoverOptions(s)
	o.ReadsFormerSource, o.showsProtection = true, true
	c := &cobra.Command{
		Use:   "status [CONFIG...]",
		Short: "Show where each group runs, what protects it, and what is left to do",
		Long: `Says which groups are protected, and what to type if their cluster is lost. It compares the history of all waves with the
members and offsets of each group, and lists the steps that are left. Without a configuration it shows only the history.

Exit code 1 means that the clusters contradict the history or replicate in a loop, and 3 that a cluster could not be read.
It does not depend on whether the groups are protected; that of diagnose does.`,
		Example: "  mm2doctor cutover status mm2.properties",
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.load(c, args); err != nil {
				return err
			}
			return o.status(c.Context())
		},
	}
	o.ConnectionFlags.AddConnectionFlags(c)
	o.AddReadRateFlag(c)
	o.addDirFlag(c)
	c.Flags().Lookup("topic").Hidden, c.Flags().Lookup("group").Hidden = true, true
	c.Flags().BoolVarP(&o.Verbose, "verbose", "v", false, "show a row for each group, all names and tasks, the way back, and the full commands of fixes")
	o.addQuietFlag(c)
	output.AddFlag(c, &o.Output, "text", "json")
	cmdline.SetShortHelp(c, "dir", "output")
	return c
}

func (o *cutoverOptions) status(ctx context.Context) error {
	outs, err := o.outputs("text", "json")
	if err != nil {
		return err
	}
	if len(o.Groups)+len(o.Topics) > 0 {
		return problem.Usagef("status lists all groups: omit --group and --topic")
	}
	q := request.Request{Store: o.History.Store, RunCommand: o.waveCommandLine}
	hasOnlyClientFile := o.TargetConfig != "" && o.DeploymentOfLastFailover() != nil
	if q.Planning.Tool = cli.Tool(); o.NamesClusters() || hasOnlyClientFile {
		if q, err = o.requestStatus(ctx); err != nil {
			return err
		}
		defer q.Session.Close()
		q.KeptStateFile = o.ConfiguredStateFile()
		if given := o.stateArgument(); given != nil {
			q.StatePath = given[0]
		}
		q.WatchCommand = func(flags ...string) string { return o.otherCommandLine("watch", flags) }
		q.StatusCommand = o.statusCommandLine
	}
	report, err := status.Read(ctx, q)
	if err != nil {
		return err
	}
	if !report.IsLive && len(report.Groups) == 0 {
		return o.noWavesError()
	}
	fixscript.WriteForTasks(q.Store.Dir, q.Session, report.Tasks)
	fixscript.WriteForWayBack(q.Store.Dir, q.Session, report.WayBack)
	err = output.Write(outs, o.Streams, func(w io.Writer, screen term.Screen, format string) error {
		if format == "json" {
			return term.WriteIndentedJSON(output.WithVerdict(w, render.StatusVerdict(report)), report)
		}
		return render.WriteStatus(w, report, o.renderOptions(screen))
	})
	switch {
	case err != nil:
		return err
	case report.NeedsAttention():
		return exit.With(exit.Finding)
	case len(report.ReadErrors) > 0:
		return exit.With(exit.Incomplete)
	}
	return nil
}

// requestStatus is request, but also takes a --flow that only the history has, as when that flow's worker is down and others answer.
func (o *cutoverOptions) requestStatus(ctx context.Context) (request.Request, error) {
	q, err := o.request(ctx)
	if exit.CodeOf(err) != exit.Usage || len(o.Flows) != 1 {
		return q, err
	}
	waves, _ := o.History.Store.Waves() // the first error stands
	name, _ := input.ParseFlowFlag(o.Flows[0])
	id := mm2.ParseFlowID(name)
	if !slices.Contains(history.FlowsOf(waves), id) {
		return q, err
	}

	o.Flows = nil
	whole, wholeErr := o.request(ctx)
	if wholeErr != nil {
		return q, err
	}
	if !whole.Session.HasClusterBeside(id) {
		whole.Session.Close()
		return q, err
	}
	whole.Planning.Flow = name
	return whole, nil
}
