// Package cutovercmd implements mm2doctor cutover and its subcommands.
package cutovercmd

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/render"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// cutoverOptions holds the flags that the subcommands of cutover share. Those for planning are the same as for translate.
type cutoverOptions struct {
	planning.Options
	ExcludedGroups []string
	Accept         []string
	ConsumersOnly  bool

	showsProtection bool // the command says which groups are protected
	dirFlag         string
	exportCommand   string // see render.PodOptions
}

func newCutoverOptions(s *term.Streams) *cutoverOptions {
	return &cutoverOptions{Options: planning.Options{CommonOptions: cli.NewCommonOptions(s), ReadBudget: cmdline.DefaultBudget}}
}

func New(s *term.Streams) *cobra.Command {
	c := &cobra.Command{
		Use:   "cutover",
		Short: "Move consumers to the other cluster in guided, resumable waves, and back",
		Long: `A wave is a set of consumer groups that move together with their topics. check says whether it is ready. run says when to stop
and start its applications, and sets its offsets in between. status and report show what has happened.

cutover never stops an application or changes MirrorMaker 2. It writes only group offsets, with a journal.`,
		Example: `  mm2doctor cutover check mm2.properties
  mm2doctor cutover run web mm2.properties --group 'web-*'
  mm2doctor cutover status mm2.properties
  mm2doctor cutover run web mm2.properties --reverse
  mm2doctor demo cutover`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return problem.Usagef("cutover %s: use check, run, status or report; begin with mm2doctor cutover check mm2.properties", args[0])
			}
			return nil
		},
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(NewCheck(s), NewRun(s, nil), NewStatus(s), newReportCommand(s))
	return c
}

func (o *cutoverOptions) addDirFlag(c *cobra.Command) {
	c.Flags().StringVar(&o.dirFlag, "dir", history.DefaultDir, "directory with the state, journals, scripts and reports of all waves")
}

// load loads the deployment, with the directory of --dir if that is given.
func (o *cutoverOptions) load(c *cobra.Command, args []string) error {
	if err := o.LoadDeployment(args); err != nil {
		return err
	}
	if c.Flags().Changed("dir") {
		o.UseHistoryDir(o.dirFlag)
	}
	if o.Pod.Exists() && o.History.Store.Dir == history.DefaultDir {
		o.Streams.Notef("this pod has no volume for the history; upgrade its release with --set persistence.enabled=true")
	}
	if c.Name() == "check" { // its diagnosis needs the accepted findings
		return o.SettingsError()
	}
	o.NoteInvalidSettings()
	return nil
}

// addWaveFlags adds the flags that select and plan a wave.
func (o *cutoverOptions) addWaveFlags(c *cobra.Command) {
	o.ConnectionFlags.AddConnectionFlags(c)
	o.addDirFlag(c)
	f := c.Flags()
	f.Lookup("flow").Usage = cli.SingleFlowUsage
	f.Lookup("group").Usage += "; default: all groups that are on the source"
	f.Lookup("topic").Usage += "; added to those that the groups consume; without --group, it also selects the groups that consume it, if there are any"
	f.StringArrayVar(&o.ExcludedGroups, "exclude-group", nil, "leave out this group: a name, glob, or /java regex/; repeatable")
	f.BoolVar(&o.ConsumersOnly, "consumers-only", false, "leave the producers running where they are; the wave remembers it")
	f.StringSliceVar(&o.Accept, "accept", nil, "move despite the obstacle with this ID; repeatable")
	o.PlanFlags().Only("fallback", "allow-rewind", "allow-skip", "require-proof", "max-duplicates", "ignore-target-only",
		"read-budget", "read-rate").AddTo(c)
	f.Lookup("fallback").Usage = "as for translate: the offset for partitions that cannot be translated"
	f.Lookup("require-proof").Usage = "refuse offsets that are assumed or unverified"
	f.Lookup("read-budget").Usage = "as for translate: how much each plan may read"
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "list all groups and topics, and the full commands of fixes")
}

// addQuietFlag is not for run, whose lines tell the operator what to stop and start.
func (o *cutoverOptions) addQuietFlag(c *cobra.Command) {
	c.Flags().BoolVarP(&o.Quiet, "quiet", "q", false, "print only the verdict line, without progress")
}

// acceptedIDs returns the IDs of --accept, each once.
func (o *cutoverOptions) acceptedIDs() (ids []string, _ error) {
	for _, text := range o.Accept {
		id, err := cutover.ParseObstacleID(text)
		if err != nil {
			return nil, problem.Usagef("--accept %s: %v", text, err)
		}
		ids = lists.AppendNew(ids, id)
	}
	return ids, nil
}

// request converts the flags to a request.Request and opens its session, which the caller must close.
func (o *cutoverOptions) request(ctx context.Context) (q request.Request, err error) {
	q = request.Request{Store: o.History.Store, Now: o.Now, Sleep: o.Sleep, IsConsumersOnly: o.ConsumersOnly,
		RunCommand: o.waveCommandLine, CompareCommand: o.compareCommandLine, DiagnoseCommand: o.diagnoseCommandLine,
		CheckCommand: o.checkCommandLine,
		Selection:    history.Selection{Groups: o.Groups, ExcludedGroups: o.ExcludedGroups, Topics: o.Topics}}
	if q.Accept, err = o.acceptedIDs(); err != nil {
		return q, err
	}
	if err := plan.CheckAccepted(q.Accept); err != nil {
		return q, problem.Usagef("%v", err)
	}
	budget, err := cmdline.ParseBudget(o.ReadBudget)
	if err != nil {
		return q, err
	}
	if q.PlanOptions, err = o.ParsePlanOptions(); err != nil {
		return q, err
	}
	if len(o.Flows) > 1 {
		return q, problem.Usagef("--flow: a wave moves along one flow")
	}
	if operations.IsStateFile(o.StateIn) {
		q.StatePath = o.StateIn
	}
	if stopped := input.RunOrAbandon(ctx, func() { q.State, err = o.ReadState() }); stopped != nil { // may block on a pipe
		return q, stopped
	}
	if err != nil {
		return q, err
	}
	q.Planning = o.PlannerOptions(budget, nil)
	d := &diagnosing.Options{CommonOptions: o.CommonOptions, SettlesDoubts: o.showsProtection}
	d.AddKnownStateFile()
	q.Diagnosis = d.WithStateFile(d.DiagnoseOptions(0))
	q.Diagnosis.ValidateSnapshot = nil
	if q.Session, err = o.openForWave(ctx, q); err != nil {
		return q, err
	}
	o.completeStrimziInput(&q)
	if o.Pod.ConfigName != "" {
		o.exportCommand = exportCommand(q.Session.AllFlows())
	}
	return q, nil
}

// openForWave opens a session that reads all groups and topics, regardless of --group and --topic, because groups
// outside the wave may consume the wave's topics.
func (o *cutoverOptions) openForWave(ctx context.Context, q request.Request) (s *session.Session, err error) {
	t := o.Options
	t.Groups, t.Topics = nil, nil
	t.IsFailback = true // groups may have to leave a cluster from which no flow replicates
	t.AllowsPlannedFlow = !o.SourceLost && !o.Reverse && !o.ReadsFormerSource
	var lost *saved.Deployment
	if o.ReadsFormerSource && len(o.Source) == 0 {
		lost = o.DeploymentOfLastFailover()
	}
	if lost != nil {
		s, err = t.ConnectAfterDisaster(ctx, lost)
	} else {
		s, err = t.OpenSession(ctx, nil, q.State)
	}
	if err == nil && !o.NamesClusters() && len(s.Flows()) == 1 && !o.Reverse { // suggested commands name the saved address
		addresses, _ := s.BootstrapOf(s.Flows()[0].Target)
		o.Target = []string{strings.Join(addresses, ",")}
	}
	o.Kubernetes = t.Kubernetes // suggested commands name the context and the namespace that were used
	o.AssignedClientFiles = t.AssignedClientFiles
	return s, err
}

func (o *cutoverOptions) renderOptions(screen term.Screen) render.Options {
	inPod := render.PodOptions{Fetcher: o.Fetcher(), ExportCommand: o.exportCommand}
	return render.Options{Screen: screen, Verbose: o.Verbose, IsVerdictOnly: o.Quiet, Pod: inPod}
}

// waveCommandLine returns a command line that runs a wave. --reverse among the flags refers to the wave's own flow, which
// therefore replaces any other that was given.
func (o *cutoverOptions) waveCommandLine(w *history.Wave, flags ...string) string {
	mayHaveSeveralStates := o.ConfiguredStateFile() != "" && slices.Contains(flags, "--source-lost")
	if (len(o.Flows) > 0 || mayHaveSeveralStates) && !slices.Contains(flags, "--flow") {
		flags = append([]string{"--flow", input.FormatFlowFlag(w.Flow)}, flags...)
	}
	if w.IsReusable() && slices.Contains(flags, "--source-lost") {
		flags = cmdline.AppendFlag(slices.Clip(flags), "--group", w.Selection.Groups...)
		flags = cmdline.AppendFlag(flags, "--exclude-group", w.Selection.ExcludedGroups...)
		flags = cmdline.AppendFlag(flags, "--topic", w.Selection.Topics...)
	}
	return o.runCommandLine(w.Name, flags...)
}

// runCommandLine returns a command line for cutover run on the same clusters.
func (o *cutoverOptions) runCommandLine(wave string, flags ...string) string {
	if o.StateIn != "" && !slices.Contains(flags, "--state") && o.hasStateFor(flags) {
		flags = append(slices.Clip(flags), "--state", o.StateIn)
	}
	return o.commandLine([]string{"run", wave}, flags)
}

// hasStateFor is false if the flags name a flow of a failover that the given state file lacks.
func (o *cutoverOptions) hasStateFor(flags []string) bool {
	at := slices.Index(flags, "--flow")
	if at < 0 || at+1 == len(flags) || !operations.IsStateFile(o.StateIn) {
		return true
	}
	name, _ := input.ParseFlowFlag(flags[at+1]) // the flags are mm2doctor's own
	saved, err := operations.ReadStateFile(o.StateIn)
	return err != nil || saved.Find(name) != nil || saved.Find(mm2.ParseFlowID(name).Reversed().String()) != nil
}

func (o *cutoverOptions) checkCommandLine(id mm2.FlowID) string {
	return o.commandLine([]string{"check"}, []string{"--flow", id.FlagValue()})
}

// statusCommandLine passes the state file on, so that the commands which status prints have it too.
func (o *cutoverOptions) statusCommandLine() string {
	return o.commandLine([]string{"status"}, o.stateArgument())
}

// stateArgument returns the given state file for a command that has no --state. As an argument, it is told by its content,
// so it cannot be a pipe.
func (o *cutoverOptions) stateArgument() []string {
	if !operations.IsStateFile(o.StateIn) {
		return nil
	}
	return []string{o.StateIn}
}

// commandLine returns a command line for a subcommand of cutover, with the same clusters and directory.
func (o *cutoverOptions) commandLine(subcommand, flags []string) string {
	args := slices.Concat([]string{"mm2doctor", "cutover"}, subcommand, o.inputArgs(flags))
	hasOnlyTarget := o.NamesClusters() && len(o.Files)+len(o.ConnectURL)+len(o.Source) == 0
	if needsSource := subcommand[0] == "run" && !slices.Contains(flags, "--source-lost"); needsSource && hasOnlyTarget {
		args = append(args, "CONFIG")
	}
	if !slices.Contains(flags, "--flow") {
		args = cmdline.AppendFlag(args, "--flow", o.Flows...)
	}
	args = cmdline.AppendFlag(args, "--dir", o.History.Store.DirFlag())
	return cmdline.ShellLine(append(args, flags...))
}

func (o *cutoverOptions) outputs(formats ...string) ([]output.Destination, error) {
	outs, err := output.Parse(o.Output, formats...)
	if err != nil {
		return nil, err
	}
	for _, out := range outs {
		if history.IsStoredFile(out.File) {
			return nil, problem.Usagef("-o %s=%s: that name is kept for the files of a wave; choose another", out.Format, out.File)
		}
	}
	return outs, output.CheckPaths(o.InputFiles(o.StateIn), outs)
}

func (o *cutoverOptions) compareCommandLine(flags ...string) string {
	return o.otherCommandLine("compare", flags)
}

func (o *cutoverOptions) diagnoseCommandLine(flags ...string) string {
	return o.otherCommandLine("diagnose", slices.Concat(o.stateArgument(), flags))
}

func (o *cutoverOptions) otherCommandLine(command string, flags []string) string {
	args := append([]string{"mm2doctor", command}, o.inputArgs(flags)...)
	if dir := o.History.Store.DirFlag(); dir != "" { // it has the flow, if only a lost worker knew that
		args = append(args, dir)
	}
	args = append(args, o.ReadRateArgs()...)
	return cmdline.ShellLine(append(args, flags...))
}

// inputArgs returns the arguments with which a suggested command that has these flags reaches the same clusters. If the
// current command has no input, as is usual for cutover report, it returns the placeholder CONFIG.
func (o *cutoverOptions) inputArgs(flags []string) []string {
	if !o.NamesClusters() {
		return append([]string{"CONFIG"}, o.SettingsFlag().Args()...)
	}
	if at := slices.Index(flags, "--flow"); at >= 0 && at+1 < len(flags) {
		return o.Along(flags[at+1]).ConnectionArgs()
	}
	return o.ConnectionArgs()
}
