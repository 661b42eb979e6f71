// Package watchcmd implements mm2doctor watch.
package watchcmd

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

const (
	// watchTimeout is short, so that a diagnosis ends within about one interval even if a cluster does not respond.
	watchTimeout     = 15 * time.Second
	minWatchInterval = time.Second
)

type watchOptions struct {
	diagnosing.Options
	Interval time.Duration
	Listen   string
	State    string
	Format   string

	isVerdictOnly bool // -q; Options.Quiet is always set
}

func New(s *term.Streams) *cobra.Command {
	o := &watchOptions{}
	o.CommonOptions = cli.NewCommonOptions(s)
	c := &cobra.Command{
		Use:   "watch [CONFIG...]",
		Short: "Diagnose continuously, with metrics for alerts and a page to look at",
		Long: `Diagnoses all flows at every interval until it is stopped, and logs what changes. It never writes to Kafka. It measures
replication lag in records and seconds, survives the absence of either cluster, and notices changed and new flows.

With --listen it serves a page at /, Prometheus metrics at /metrics, and /healthz. See mm2doctor explain watch.

CONFIG is the same as for diagnose, except for snapshots and pasted output.`,
		Example: `  mm2doctor watch mm2.properties --listen 127.0.0.1:9464
  mm2doctor watch kmm2/to-b -n kafka -o json
  mm2doctor watch mm2.properties --listen :9464 --records --state-out state.json`,
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.SetArguments(args); err != nil {
				return err
			}
			if o.State == "" && !c.Flags().Changed("state-out") {
				o.State = o.ConfiguredStateFile()
			}
			return runWatch(c.Context(), o)
		},
	}
	o.ConnectionFlags.AddConnectionFlags(c)
	o.AddRecordFlags(c)
	cli.DescribeServiceReadRate(c)
	f := c.Flags()
	cmdline.SetDefault(c, "timeout", watchTimeout.String())
	f.Lookup("read-budget").Usage = "with --records or --state-out: start no new fetch after this many bytes of records in a round, " +
		"or after this long" + cmdline.AutoBudgetUsage
	f.Lookup("deadline").Hidden = true
	f.DurationVar(&o.Interval, "interval", watch.DefaultInterval, "interval between diagnoses")
	f.StringVar(&o.Listen, "listen", "", "serve the page, /metrics and /healthz on this [HOST]:PORT; default: no port is opened")
	f.StringVar(&o.State, "state-out", "",
		"keep translated offsets and the last known lag in this file, "+
			"for cutover run --source-lost --state; needs Read on the topics")
	f.Int64Var(&o.MaxDuplicates, "max-duplicates", 0, cli.DuplicatesLimitUsage)
	f.StringVarP(&o.Format, "output", "o", "text", "log format: text, json (one object per line)")
	f.BoolVarP(&o.isVerdictOnly, "quiet", "q", false, "log only changes of the verdict, and failures")
	cmdline.SetShortHelp(c, "listen", "interval", "records", "state-out", "flow", "output")
	cmdline.CompleteFlag(c, "output", "text", "json")
	return c
}

func (o *watchOptions) validate() error {
	switch {
	case o.Interval < minWatchInterval:
		return problem.Usagef("--interval %s: must be at least %s", o.Interval, minWatchInterval)
	case o.Format != "text" && o.Format != "json":
		return problem.Usagef("-o %s: watch writes its log to standard output, as text or json; for a report in a file, use diagnose -o html=FILE", o.Format)
	case o.Deadline != 0:
		return problem.Usagef("--deadline: watch runs until it is stopped; use diagnose for one run, or --timeout to limit the wait for a broker")
	case o.MaxDuplicates < 0:
		return problem.Usagef("--max-duplicates %d: must not be negative", o.MaxDuplicates)
	}
	if err := o.ReadAsService(o.ReadBudget); err != nil {
		return err
	}
	if err := output.CheckWritable(o.State); err != nil {
		return problem.Usagef("--state-out: %v; specify a writable file", err)
	}
	return output.CheckPaths(o.InputFiles(), nil, o.State)
}

func runWatch(ctx context.Context, o *watchOptions) error {
	events := output.OpenStream(ctx, term.NewEscapingWriter(term.NewWorkflowCommandGuard(o.Streams.Out)), o.Format == "json")
	if err := o.validate(); err != nil {
		return err
	}
	unlock, err := cli.LockState("--state-out", o.State)
	if err != nil {
		return err
	}
	defer unlock()
	o.KnownStateFile, o.ReadsConnectTopics, o.KeepsSeveralFlows = o.State, true, true
	o.Quiet = true // progress lines would come between the lines of the log
	cli.IgnoreClosedPipe()
	log := &watch.Log{
		Writer:        events,
		JSON:          o.Format == "json",
		IsVerdictOnly: o.isVerdictOnly,
	}
	config := watch.Config{Interval: o.Interval, Log: log, Now: o.Now, Sleep: o.Sleep, Open: o.Reopener()}
	config.HeldBack = o.Pacers.Waited
	server := &watch.Server{Pacers: o.Pacers}
	if o.State != "" {
		keeper, err := newStateKeeper(o, log)
		if err != nil {
			return err
		}
		unregister, _ := o.RegisterService("watch", o.State)
		defer unregister()
		config.RunAlongside, server.WriteOwnMetrics = keeper.run, keeper.writeMetrics
		o.Followed = keeper.translationsOf
		config.Diagnose = keeper.withFailures(diagnosing.AwaitingState(o.WatchedOptions(), &keeper.rounds))
	} else {
		config.Diagnose = o.WatchedOptions()
	}
	server.Watcher = watch.New(config)
	stop, err := diagnosing.Serve(o.Listen, server, func(addr net.Addr) { fmt.Fprintln(o.Streams.Err, diagnosing.DescribePaths(server, addr)) })
	if err != nil {
		return err
	}
	defer stop()
	return server.Watcher.Run(ctx)
}
