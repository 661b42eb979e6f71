package cmd

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

const (
	// watchTimeout lets a round with a silent cluster end within about one interval.
	watchTimeout     = 15 * time.Second
	minWatchInterval = time.Second
)

type watchOptions struct {
	diagnoseOptions
	Interval time.Duration
	Listen   string
	State    string
	Format   string

	printed sync.Map // the messages that opening a session has printed
}

func newWatch(s *term.Streams) *cobra.Command {
	o := &watchOptions{}
	o.commonOptions = newCommonOptions(s)
	c := &cobra.Command{
		Use:   "watch [EVIDENCE...]",
		Short: "Diagnose continuously, with metrics for alerts and a page to look at",
		Long: `Diagnoses all flows at every interval until it is stopped, and logs what changes. It never writes to Kafka. It measures
replication lag in records and seconds, survives the absence of either cluster, and reads a changed configuration again.

With --listen it serves a page at /, Prometheus metrics at /metrics, and /healthz. See mm2doctor explain watch.

EVIDENCE is the same as for diagnose, except for snapshots and pasted output.`,
		Example: `  mm2doctor watch mm2.properties --listen 127.0.0.1:9464
  mm2doctor watch kmm2/to-b -n kafka -o json
  mm2doctor watch mm2.properties --listen :9464 --records --state state.json`,
		RunE: func(c *cobra.Command, args []string) error {
			o.Files = args
			return runWatch(c.Context(), o)
		},
	}
	o.connectionFlags.flags(c)
	o.recordFlags(c)
	f := c.Flags()
	setDefault(c, "timeout", watchTimeout.String())
	f.Lookup("deadline").Hidden = true
	f.DurationVar(&o.Interval, "interval", watch.DefaultInterval, "interval between diagnoses")
	f.StringVar(&o.Listen, "listen", "", "serve the page, /metrics and /healthz on this [HOST]:PORT; default: no port is opened")
	f.StringVar(&o.State, "state", "", "keep translated offsets and the last known lag in this file, for translate --source-lost --state; needs Read on the topics")
	f.Int64Var(&o.MaxDuplicates, "max-duplicates", 0, "duplicates allowed per partition after a failover (default 1000)")
	f.StringVar(&o.Settings, "settings", "", "file of accepted findings and severity overrides (default: "+settingsFile+" if it exists)")
	f.StringVarP(&o.Format, "output", "o", "text", "log format: text, json (one object per line)")
	setShortHelp(c, "listen", "interval", "records", "state", "flow", "output")
	completeFlag(c, "output", "text", "json")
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
	if _, err := parseBudget(o.ReadBudget); err != nil {
		return err
	}
	if err := checkWritable(o.State); err != nil {
		return problem.Usagef("--state: %v; specify a writable file", err)
	}
	return checkOutputPaths(o.inputs(), nil, o.State)
}

func runWatch(ctx context.Context, o *watchOptions) error {
	if err := o.validate(); err != nil {
		return err
	}
	unlock, err := lockState("--state", o.State)
	if err != nil {
		return err
	}
	defer unlock()
	o.Quiet = true // progress lines would come between the lines of the log
	ignoreClosedPipe()
	log := &watch.Log{Writer: term.NewEscapingWriter(term.NewWorkflowCommandGuard(o.streams.Out)), JSON: o.Format == "json"}
	config := watch.Config{Interval: o.Interval, Diagnose: o.watchedOptions(), Log: log, Now: o.now, Sleep: o.sleep, Open: o.open}
	server := &watch.Server{}
	if o.State != "" {
		keeper, err := newStateKeeper(o, log)
		if err != nil {
			return err
		}
		config.Open, config.Beside, server.WriteOwnMetrics = keeper.open, keeper.run, keeper.writeMetrics
	}
	server.Watcher = watch.New(config)
	stop, err := serve(o.Listen, server, func(addr net.Addr) { fmt.Fprintln(o.streams.Err, describePaths(server, addr)) })
	if err != nil {
		return err
	}
	defer stop()
	return server.Watcher.Run(ctx)
}

// watchedOptions returns the options of a diagnosis that is repeated for a long time.
func (o *diagnoseOptions) watchedOptions() diagnose.Options {
	o.measuresLag = true
	opts := o.liveOptions(finding.Error)
	opts.ValidateSnapshot = nil // a group that --group names may come and go
	opts.LoadEngineOptions = o.keepLastGood(opts.LoadEngineOptions)
	if compare := opts.CompareRecords; compare != nil {
		opts.CompareRecords = func(ctx context.Context, s *session.Session, snap *snapshot.Snapshot, r *finding.Report) error {
			isUnsettled := func(g finding.GroupOutcome) bool {
				return g.Outcome == finding.OutcomeUnknown || g.Outcome == finding.OutcomeSkipsRecords ||
					g.Outcome == finding.OutcomeDuplicates || g.AssumesRepeats
			}
			if !r.Summary.NeedsRecords && !slices.ContainsFunc(r.Groups, isUnsettled) {
				return nil
			}
			return compare(ctx, s, snap, r)
		}
	}
	return opts
}

// keepLastGood calls load only if the settings file or the date has changed, so that its warnings are not repeated. A mistake in the file
// is an error only at first; later, the previous settings stay in use.
func (o *diagnoseOptions) keepLastGood(load func() (engine.Options, error)) func() (engine.Options, error) {
	var good *engine.Options
	var loadedFrom string
	return func() (engine.Options, error) {
		text, err := limit.Configuration.ReadFile(cmp.Or(o.Settings, settingsFile))
		from := fmt.Sprint(o.now().UTC().Format(time.DateOnly), err, string(text)) // acceptances expire by date
		if good != nil && from == loadedFrom {
			return *good, nil
		}
		loadedFrom = from
		switch loaded, err := load(); {
		case err == nil:
			good = &loaded
		case good == nil:
			return loaded, err
		default:
			fmt.Fprintf(term.NewEscapingWriter(o.streams.Err), "the previous settings stay in use: %v\n", err)
		}
		return *good, nil
	}
}

// serve starts the server if --listen names an address.
func serve(listen string, server *watch.Server, announce func(net.Addr)) (stop func(), err error) {
	if listen == "" {
		return func() {}, nil
	}
	l, err := net.Listen("tcp", listen)
	if err != nil {
		return nil, problem.Usagef("--listen %s: %v; specify a free [HOST]:PORT, such as 127.0.0.1:9464", listen, err)
	}
	announce(l.Addr())
	return server.Start(l), nil
}

// describePaths says what the server offers. Without a diagnosis it has no page.
func describePaths(server *watch.Server, addr net.Addr) string {
	if server.Watcher == nil {
		return fmt.Sprintf("metrics at http://%s/metrics, health at /healthz", addr)
	}
	return fmt.Sprintf("page at http://%s/, metrics at /metrics, health at /healthz", addr)
}
