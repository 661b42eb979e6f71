package cmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

type diagnoseOptions struct {
	commonOptions
	FailOn     string
	Observe    time.Duration
	Wait       time.Duration
	Records    bool
	ReadBudget string
	Tree       bool
	ShowGroups bool
	Partitions string
	Settings   string

	captureCommand string // the diagnose command line stored in the input snapshot, if any
	fromFile       bool   // the input is a snapshot or pasted output, not live clusters

	measuresLag  bool
	confirmAfter time.Duration // delay before a second snapshot confirms the findings; 0 uses the default
}

// newDiagnose returns the command diagnose. If run is not nil, it is called with the parsed flags in place of runDiagnose.
func newDiagnose(s *term.Streams, run func(context.Context, *diagnoseOptions) error) *cobra.Command {
	o := &diagnoseOptions{commonOptions: newCommonOptions(s)}
	o.AllowPasted = true
	if run == nil {
		run = runDiagnose
	}
	c := &cobra.Command{
		Use:   "diagnose [EVIDENCE...]",
		Short: "Find the first broken stage of offset translation, with evidence and a fix",
		Long: `Reads both clusters (it never writes) and checks every group, topic and partition at each stage:

  source topic -> target topic                 stage 0  replication
       \-> offset-syncs                        stage 1  MirrorSourceConnector
  source group + offset-syncs -> checkpoints   stage 2  MirrorCheckpointConnector
  checkpoints -> __consumer_offsets            stage 3  group offset sync, on the target
  committed offset -> first record consumed    stage 4  accuracy

EVIDENCE is one of the following, plus any number of MirrorMaker 2 log files (plain, gzipped, JSON, or from kubectl logs):

  - an mm2.properties file (dedicated mode)
  - kmm2/NAME: a Strimzi KafkaMirrorMaker2 resource in Kubernetes; kubectl reads it with its Secrets and logs, and
    forwards ports to the brokers
  - such a resource as a file (YAML, or kubectl output)
  - connector JSON (files or Connect REST responses), together with the Connect worker's properties file
  - a captured snapshot

--connect-url queries a Connect worker. --source-config and --target-config replace MirrorMaker 2's credentials. With only
--source and --target, flows, aliases and topics are discovered from the clusters.

Without a connection, pass --offline and any mix of saved or pasted output from Kafka's command-line tools. Use
source:FILE or target:FILE if the output does not show which cluster it came from. See mm2doctor explain pasted.`,
		Example: `  mm2doctor diagnose mm2.properties
  mm2doctor diagnose mm2.properties --flow a:b --group billing --tree
  mm2doctor diagnose kmm2/to-b -n kafka
  mm2doctor diagnose --offline mm2.properties ticket.txt mm2.log
  mm2doctor diagnose --source kafka-a:9092 --target kafka-b:9092 -o json`,
		RunE: func(c *cobra.Command, args []string) error {
			if c.Flags().Changed("max-duplicates") && o.MaxDuplicates == 0 { // the old flag --max-reread still accepts 0, meaning the default
				return problem.Usagef("--max-duplicates 0: must be 1 or more")
			}
			o.Files = args
			return run(c.Context(), o)
		},
	}
	o.connectionFlags.flags(c)
	f := c.Flags()
	f.StringArrayVarP(&o.Output, "output", "o", nil, "FORMAT or FORMAT=FILE: "+strings.Join(diagnoseFormats, ", ")+"; repeatable")
	f.StringVar(&o.FailOn, "fail-on", "error", "exit 1 at this severity or above: error, warning, info, never")
	f.DurationVar(&o.Observe, "observe", 0, "take two snapshots this far apart, to see what is making progress")
	f.DurationVar(&o.Wait, "wait", 0, "start new checks for this long, until the exit code is 0 and no group awaits its first offset; --deadline also ends a check that hangs")
	o.recordFlags(c)
	f.Int64Var(&o.MaxDuplicates, "max-duplicates", 0, "duplicates allowed per partition after a failover, 1 or more (default 1000)")
	addFormerFlagName(c, "max-reread", "max-duplicates")
	f.BoolVar(&o.ShowGroups, "show-groups", false, "add a table of groups and their failover outcomes, worst first")
	f.BoolVar(&o.Tree, "tree", false, "print the path through the decision tree after the report; with -v the whole tree")
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "show every subject, confirmation command, group and partition")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "print only the verdict line, without progress messages")
	f.StringVar(&o.Partitions, "partitions", "", "partitions to list: all, problems, none (default: all in json, problems in text)")
	f.BoolVar(&o.Offline, "offline", false, "do not connect; use only pasted output and logs")
	f.StringVar(&o.Settings, "settings", "", "file of accepted findings and severity overrides (default: "+settingsFile+" if it exists)")
	setShortHelp(c, "group", "topic", "flow", "records", "show-groups", "output", "verbose")
	completeFlag(c, "output", diagnoseFormats...)
	return c
}

func (o *diagnoseOptions) recordFlags(c *cobra.Command) {
	c.Flags().BoolVar(&o.Records, "records", false, "compare the records of both clusters to count skipped records and duplicates exactly; needs Read on the topics")
	c.Flags().StringVar(&o.ReadBudget, "read-budget", defaultBudget, "with --records: start no more fetches after this many bytes of records per flow, or after this long"+autoBudgetUsage)
}

func runDiagnose(ctx context.Context, o *diagnoseOptions) error {
	r, outs, failOn, err := buildReport(ctx, o)
	if err != nil {
		return err
	}
	code := exitCode(r, failOn)
	if err := o.print(r, outs, code); err != nil {
		return err
	}
	return exitWith(code)
}

// buildReport checks the flags and runs the diagnosis. It also returns the parsed -o and --fail-on.
func buildReport(ctx context.Context, o *diagnoseOptions) (*finding.Report, []output, finding.Severity, error) {
	failOn, err := parseSeverity(o.FailOn)
	if err != nil {
		return nil, nil, 0, err
	}
	outs, err := parseOutputs(o.Output, diagnoseFormats...)
	if err != nil {
		return nil, nil, 0, err
	}
	if err := checkOutputPaths(o.inputs(cmp.Or(o.Settings, settingsFile)), outs); err != nil {
		return nil, nil, 0, err
	}
	if o.Partitions != "" && !slices.Contains([]string{"all", "problems", "none"}, o.Partitions) {
		return nil, nil, 0, problem.Usagef("--partitions %s: must be one of all, problems, none", o.Partitions)
	}
	if err := o.checkObserve(); err != nil {
		return nil, nil, 0, err
	}
	if o.MaxDuplicates < 0 {
		return nil, nil, 0, problem.Usagef("--max-duplicates %d: must not be negative", o.MaxDuplicates)
	}
	if o.Wait < 0 {
		return nil, nil, 0, problem.Usagef("--wait %s: must not be negative", o.Wait)
	}
	s, err := o.open(ctx)
	if err != nil {
		return nil, nil, 0, err
	}
	defer s.Close()
	o.measureLagFor(outs, s)
	result, err := diagnose.Run(ctx, s, o.liveOptions(failOn))
	if err != nil {
		return nil, nil, 0, err
	}
	return result.Report, outs, failOn, nil
}

// measureLagFor makes the diagnosis include the replication lag of all topics, if one of the formats shows it.
func (o *diagnoseOptions) measureLagFor(outs []output, s *session.Session) {
	o.measuresLag = slices.ContainsFunc(outs, func(out output) bool { return out.format == "prometheus" || out.format == "html" })
	s.Request.AllReplicatedTopics = o.measuresLag
}

func (o *diagnoseOptions) liveOptions(failOn finding.Severity) diagnose.Options {
	opts := diagnose.Options{
		ObserveInterval:  o.Observe,
		ConfirmAfter:     o.confirmAfter,
		WaitTimeout:      o.Wait,
		ValidateSnapshot: o.checkNamesExist,
		Now:              o.now,
		Sleep:            o.sleep,
	}
	opts.IsAcceptable = func(r *finding.Report) bool {
		return exitCode(r, failOn) == exitOK && r.Summary.GroupsAwaitingOffset == 0
	}
	opts.LoadEngineOptions = func() (engine.Options, error) {
		settings := engine.Options{Command: "diagnose", Tool: tool(), MeasureLag: o.measuresLag}
		err := o.applySettings(&settings)
		return settings, err
	}
	if o.Records {
		opts.CompareRecords = func(ctx context.Context, s *session.Session, snap *snapshot.Snapshot, r *finding.Report) error {
			limit, err := parseBudget(o.ReadBudget)
			if err != nil {
				return err
			}
			return operations.AddRecordComparisons(ctx, s, snap, r, limit)
		}
	}
	return opts
}

// open opens the session. For offline input, it also saves the command line stored in the snapshot, which the report must show.
func (o *diagnoseOptions) open(ctx context.Context) (*session.Session, error) {
	s, err := o.connect(ctx)
	if err == nil && !s.IsLive() {
		o.fromFile, o.captureCommand = true, s.StoredSnapshot.RerunCommand
	}
	return s, err
}

func (o *diagnoseOptions) checkObserve() error {
	if o.Observe < 0 {
		return problem.Usagef("--observe %s: must not be negative", o.Observe)
	}
	return nil
}

func exitCode(r *finding.Report, failOn finding.Severity) int {
	switch {
	case failOn > 0 && r.MaxSeverity() >= failOn:
		return exitFinding
	case r.IsInconclusive():
		return exitIncomplete
	}
	return exitOK
}

func parseSeverity(s string) (finding.Severity, error) {
	switch s {
	case "error":
		return finding.Error, nil
	case "warning":
		return finding.Warning, nil
	case "info":
		return finding.Info, nil
	case "never":
		return 0, nil
	}
	return 0, problem.Usagef("--fail-on %s: must be one of error, warning, info, never", s)
}

// reportFormats lists the -o formats. JSON contains the full report; the formats other than text and JSON contain the findings.
var reportFormats = append([]string{"text", "json"}, render.CIFormatNames()...)

// diagnoseFormats lists the -o formats of diagnose. "brief" is a ten-line summary for a chat, ticket or email.
var diagnoseFormats = append(slices.Clone(reportFormats), "brief", "prometheus", "html")

func (o *diagnoseOptions) print(r *finding.Report, outs []output, code int) error {
	return writeOutputs(outs, o.streams, func(w io.Writer, screen term.Screen, format string) error {
		return o.printOne(w, screen, r, format, code)
	})
}

func (o *diagnoseOptions) printOne(w io.Writer, screen term.Screen, r *finding.Report, format string, code int) error {
	view := *r
	if o.Partitions == "none" || o.Partitions == "problems" {
		view.Partitions = filterPartitionResults(r.Partitions, o.Partitions)
	}
	if format == "json" {
		return render.WriteJSON(w, &view)
	}
	if format == "html" {
		return render.WritePage(w, r, render.PageOptions{RerunCommand: o.repeatCommand(), HasComparedRecords: o.Records})
	}
	if format == "prometheus" {
		return render.WriteMetrics(w, r, nil)
	}
	if slices.Contains(render.CIFormatNames(), format) {
		failOn, err := parseSeverity(o.FailOn)
		if err != nil {
			return err
		}
		return render.WriteCIFormat(w, format, render.FindingsFromReport(r, failOn, code), render.Options{Screen: screen})
	}
	opts := render.Options{
		Screen:             screen,
		Verbose:            o.Verbose || o.Partitions == "all",
		ExitCode:           code,
		RerunCommand:       o.repeatCommand(),
		ShowDecisionTree:   o.Tree,
		HasComparedRecords: o.Records,
		ShowGroups:         o.ShowGroups,
	}
	if o.AllowPasted {
		opts.FeedbackHint = feedbackHint
	}
	if format == "brief" {
		return render.WriteBrief(w, &view, opts)
	}
	if o.Quiet {
		return render.WriteVerdictLine(w, &view, opts)
	}
	return render.WriteText(w, &view, opts)
}

// repeatCommand returns the command line that repeats this run or, for a snapshot, the run that captured it. Connect URLs with credentials
// are never included.
func (o *diagnoseOptions) repeatCommand() string {
	secret := func(u string) bool { return strings.Contains(u, "@") }
	if o.fromFile || slices.Contains(o.Files, "-") || slices.ContainsFunc(o.ConnectURL, secret) {
		return o.captureCommand
	}
	args := append([]string{"mm2doctor", "diagnose"}, o.connectionArgs()...)
	if o.Records {
		args = append(args, "--records")
	}
	if o.MaxDuplicates > 0 {
		args = append(args, "--max-duplicates", fmt.Sprint(o.MaxDuplicates))
	}
	return shellLine(append(args, o.selectionArgs()...))
}

func filterPartitionResults(rows []finding.PartitionResult, which string) []finding.PartitionResult {
	out := []finding.PartitionResult{}
	for _, r := range rows {
		if which == "problems" && (r.Disposition == finding.DispositionFaulty || r.Disposition == finding.DispositionUnknown) {
			out = append(out, r)
		}
	}
	return out
}
