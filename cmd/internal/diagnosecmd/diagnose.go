// Package diagnosecmd implements mm2doctor diagnose.
package diagnosecmd

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

var formats = append(slices.Clone(diagnosing.Formats), diagnosing.ScriptFormat)

// New returns the command diagnose. If run is not nil, it is called with the parsed flags in place of Run.
func New(s *term.Streams, run func(context.Context, *diagnosing.Options) error) *cobra.Command {
	o := &diagnosing.Options{CommonOptions: cli.NewCommonOptions(s)}
	o.AllowPasted, o.ReadsConnectTopics, o.KeepsSeveralFlows = true, true, true
	if run == nil {
		run = Run
	}
	c := &cobra.Command{
		Use:   "diagnose [CONFIG...]",
		Short: "Find the first broken stage of offset translation, with evidence and a fix",
		Long: `Reads both clusters (it never writes) and checks every group, topic and partition at each stage:

  source topic -> target topic                stage 0  replication
       \-> offset-syncs                       stage 1  MirrorSourceConnector
  source group + offset-syncs -> checkpoints  stage 2  MirrorCheckpointConnector
  checkpoints -> __consumer_offsets           stage 3  group offset sync
  committed offset -> first record consumed   stage 4  accuracy

CONFIG is one of the following, plus any number of MirrorMaker 2 log files (plain, gzipped, JSON, or from kubectl logs):

  - an mm2.properties file (dedicated mode)
  - kmm2/NAME: a Strimzi KafkaMirrorMaker2 resource in Kubernetes; kubectl reads it with its Secrets and logs, and
    forwards ports to the brokers
  - such a resource as a file (YAML, or kubectl output)
  - connector JSON (files or Connect REST responses), together with the Connect worker's properties file
  - a captured snapshot

--connect-url queries a Connect worker. --source-config and --target-config replace MirrorMaker 2's credentials. With only
--source and --target, flows, aliases and topics are discovered from the clusters, and settings from the worker's topics.

Without a connection, pass --offline and any mix of saved or pasted output from Kafka's command-line tools. Use
source:FILE or target:FILE if the output does not show which cluster it came from. See mm2doctor explain inputs.`,
		Example: `  mm2doctor diagnose mm2.properties
  mm2doctor diagnose mm2.properties --flow a:b --group billing --tree
  mm2doctor diagnose kmm2/to-b -n kafka -o script=fix.sh
  mm2doctor diagnose --offline mm2.properties ticket.txt mm2.log
  mm2doctor diagnose --source kafka-a:9092 --target kafka-b:9092 -o json`,
		RunE: func(c *cobra.Command, args []string) error {
			if c.Flags().Changed("max-duplicates") && o.MaxDuplicates == 0 {
				return problem.Usagef("--max-duplicates 0: must be 1 or more")
			}
			if err := o.SetArguments(args); err != nil {
				return err
			}
			return run(c.Context(), o)
		},
	}
	o.ConnectionFlags.AddConnectionFlags(c)
	f := c.Flags()
	f.StringArrayVarP(&o.Output, "output", "o", nil, "FORMAT or FORMAT=FILE: "+strings.Join(formats, ", ")+"; repeatable")
	f.StringVar(&o.FailOn, "fail-on", "error", "exit 1 at this severity or above: error, warning, info, never")
	f.DurationVar(&o.Observe, "observe", 0, "take two snapshots this far apart, to see what is making progress")
	f.DurationVar(&o.Wait, "wait", 0, "start new checks for this long, until the exit code is 0; --deadline also ends a check that hangs")
	o.AddRecordFlags(c)
	o.AddProbeFlag(c)
	f.Int64Var(&o.MaxDuplicates, "max-duplicates", 0, cli.DuplicatesLimitUsage)
	f.BoolVar(&o.ShowGroups, "show-groups", false, "add a table of groups and their failover outcomes, worst first")
	f.BoolVar(&o.Tree, "tree", false, "print MirrorMaker 2's steps after the report, and the needs of the first that left no trace; with -v of all")
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "show every subject, confirmation command, group and partition")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "print only the verdict line, without progress messages")
	f.StringVar(&o.Partitions, "partitions", "", "partitions to list: all, problems, none (default: all in json, problems in text)")
	f.BoolVar(&o.Offline, "offline", false, "do not connect; use only pasted output and logs")
	cmdline.SetShortHelp(c, "group", "topic", "flow", "records", "show-groups", "output", "verbose")
	cmdline.CompleteFlag(c, "output", formats...)
	return c
}

// Run runs the diagnosis, prints the report, and returns an error that carries the exit code.
func Run(ctx context.Context, o *diagnosing.Options) error {
	r, outs, failOn, err := BuildReport(ctx, o)
	if err != nil {
		return err
	}
	code := diagnosing.ExitCode(r, failOn)
	if err := o.Print(r, outs, code); err != nil {
		return err
	}
	return exit.With(code)
}

// BuildReport checks the flags and runs the diagnosis. It also returns the parsed -o and --fail-on.
func BuildReport(ctx context.Context, o *diagnosing.Options) (*finding.Report, []output.Destination, finding.Severity, error) {
	failOn, err := cmdline.ParseFailOn(o.FailOn)
	if err != nil {
		return nil, nil, 0, err
	}
	outs, err := output.Parse(o.Output, formats...)
	if err != nil {
		return nil, nil, 0, err
	}
	o.AddConfiguredStateFile()
	o.FindJournals()
	o.PlaceScripts(outs)
	if err := diagnosing.CheckOutputs(o.InputFiles(), outs); err != nil {
		return nil, nil, 0, err
	}
	if o.Partitions != "" && !slices.Contains([]string{"all", "problems", "none"}, o.Partitions) {
		return nil, nil, 0, problem.Usagef("--partitions %s: must be one of all, problems, none", o.Partitions)
	}
	if err := o.CheckObserve(); err != nil {
		return nil, nil, 0, err
	}
	if o.MaxDuplicates < 0 {
		return nil, nil, 0, problem.Usagef("--max-duplicates %d: must not be negative", o.MaxDuplicates)
	}
	if o.Wait < 0 {
		return nil, nil, 0, problem.Usagef("--wait %s: must not be negative", o.Wait)
	}
	o.MayLackSource = true
	s, err := o.Open(ctx)
	if err != nil {
		return nil, nil, 0, err
	}
	defer s.Close()
	o.MeasureLagFor(outs, s)
	s.Request.KeepSyncRanges = true // as capture does, so that its snapshot gives the same report
	result, err := diagnose.Run(ctx, s, o.WithStateFile(o.DiagnoseOptions(failOn)))
	if err != nil {
		return nil, nil, 0, err
	}
	return result.Report, outs, failOn, nil
}
