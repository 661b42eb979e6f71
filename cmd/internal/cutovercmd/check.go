package cutovercmd

import (
	"cmp"
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/check"
	"github.com/mm2doctor/mm2doctor/translate/cutover/fixscript"
	"github.com/mm2doctor/mm2doctor/translate/cutover/render"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
)

// waveArgs returns the flags with which a suggested command selects the same groups and topics, and plans them in the
// same way.
func (o *cutoverOptions) waveArgs() (args []string) {
	add := func(flag string, values ...string) { args = cmdline.AppendFlag(args, flag, values...) }
	add("--group", o.Groups...)
	add("--exclude-group", o.ExcludedGroups...)
	add("--topic", o.Topics...)
	add("--accept", o.Accept...)
	if o.ConsumersOnly {
		args = append(args, "--consumers-only")
	}
	return append(args, o.PlanFlags().Args()...)
}

// NewCheck returns the command cutover check.
func NewCheck(s *term.Streams) *cobra.Command {
	o := newCutoverOptions(s)
	c := &cobra.Command{
		Use:   "check CONFIG...",
		Short: "Say whether groups are ready to move, and list every obstacle with its fix",
		Long: `Reads both clusters while everything runs, and changes neither. Running applications are no obstacle. It also shows which groups
belong together because they share topics, and what losing the source right now would cost. Scripts for fixes go into --dir.

Exit code 0 means READY, 1 NOT READY, and 3 UNKNOWN.`,
		Example: "  mm2doctor cutover check mm2.properties\n  mm2doctor cutover check mm2.properties --group 'app-*'",
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.load(c, args); err != nil {
				return err
			}
			return o.check(c.Context())
		},
	}
	o.addWaveFlags(c)
	o.PlanFlags().Only("state").AddTo(c)
	c.Flags().Lookup("state").Usage = "state file written by --state-out: saves reading records again, and knows target-only records"
	o.addQuietFlag(c)
	output.AddFlag(c, &o.Output, "text", "json")
	cmdline.SetShortHelp(c, "group", "exclude-group", "topic", "consumers-only", "accept", "output", "verbose")
	return c
}

func (o *cutoverOptions) check(ctx context.Context) error {
	outs, err := o.outputs("text", "json")
	if err != nil {
		return err
	}
	q, err := o.request(ctx)
	if err != nil {
		return err
	}
	defer q.Session.Close()
	x, err := check.Run(ctx, q)
	if err != nil {
		return o.explainUnknownGroup(ctx, q, err)
	}
	fixscript.WriteForObstacles(q.Store.Dir, q.Session, x, "")
	if err := output.Write(outs, o.Streams, func(w io.Writer, screen term.Screen, format string) error {
		if format == "json" {
			return term.WriteIndentedJSON(w, x)
		}
		options := o.renderOptions(screen)
		options.Next = o.runCommandLine(x.FreeName, o.waveArgs()...)
		return render.WriteReadiness(w, x, options)
	}); err != nil {
		return err
	}
	return exit.With(map[cutover.Verdict]int{cutover.NotReady: exit.Finding, cutover.Unknown: exit.Incomplete}[x.Verdict])
}

// explainUnknownGroup replaces a usage error with the message that all commands have for a --group that does not exist,
// if there is such a group.
func (o *cutoverOptions) explainUnknownGroup(ctx context.Context, q request.Request, err error) error {
	if err == nil || exit.CodeOf(err) != exit.Usage || o.SourceLost {
		return err
	}
	return cmp.Or(diagnosing.UnknownGroupError(ctx, q.Session, o.Groups, o.Reverse), err)
}
