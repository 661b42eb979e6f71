// Package followcmd implements mm2doctor follow and its subcommands.
package followcmd

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/applying"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/diagnose/watch"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

const (
	// followTimeout is short because one unresponsive broker delays every group.
	followTimeout = 10 * time.Second
	// followInterval keeps target offsets at most 5 seconds old, if a polling round over all groups takes at most 1.5 seconds.
	followInterval  = 3500 * time.Millisecond
	minInterval     = 100 * time.Millisecond
	minJournalBytes = 64 << 10
)

type followOptions struct {
	planning.Options
	applying.Confirmation

	Journal     string
	Once        bool
	Interval    time.Duration
	State       string
	JournalSize string
	Listen      string
	Format      string

	journalBytes int64
	rounds       watch.Rounds
	events       *output.Stream
}

func New(s *term.Streams) *cobra.Command {
	o := &followOptions{}
	o.CommonOptions = cli.NewCommonOptions(s)
	c := &cobra.Command{
		Use:   "follow [CONFIG...]",
		Short: "Continuously sync exact group offsets to the target",
		Long: `Reads the committed offsets on the source and moves each group on the target to the same record, every few seconds, until
it is stopped. It can run alongside MirrorMaker 2's group offset sync, or replace it. It covers all flows; where they lead
both ways, each group is followed away from the cluster on which it lives.

Groups with active consumers on the target are not changed. No group is rewound without --allow-rewind. Every write is
journaled first, and follow rollback restores the offsets of an earlier time. --dry-run shows what would be written.

CONFIG is the same as for translate.`,
		Example: `  mm2doctor follow mm2.properties --dry-run --once
  mm2doctor follow mm2.properties --yes --state-out state.json --listen :9464
  mm2doctor follow rollback mm2doctor-a-b-follow mm2.properties --to 10m`,
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.LoadDeployment(args); err != nil {
				return err
			}
			o.NoteInvalidSettings()
			if o.State == "" && !c.Flags().Changed("state-out") {
				o.State = o.ConfiguredStateFile()
			}
			return runFollow(c.Context(), o)
		},
	}
	o.ConnectionFlags.AddConnectionFlags(c)
	f := c.Flags()
	cmdline.SetDefault(c, "timeout", followTimeout.String())
	f.Lookup("deadline").Hidden = true
	f.BoolVar(&o.DryRun, "dry-run", false, "show what would be written; write nothing to Kafka")
	f.BoolVar(&o.Once, "once", false, "run one round and exit; the exit code shows whether every group is healthy")
	f.BoolVarP(&o.Yes, "yes", "y", false, "do not ask for confirmation")
	f.DurationVar(&o.Interval, "interval", followInterval, "interval between rounds")
	f.StringVar(&o.State, "state-out", "",
		"state file, to remember failovers across restarts and for cutover run --source-lost --state")
	f.StringVar(&o.Journal, "journal", "", "directory that records the previous offsets of each write (default ./mm2doctor-FLOW-follow)")
	f.StringVar(&o.JournalSize, "journal-size", "256MB", "discard the oldest journal entries above this size")
	f.StringVar(&o.Listen, "listen", "", "serve /metrics, /healthz and the page of watch on this [HOST]:PORT; default: no port is opened")
	o.PlanFlags().Only("allow-rewind", "all-groups", "include-streams", "require-proof", "accept", "max-duplicates", "ignore-target-only",
		"group-map", "topic-map", "by-content", "match", "read-budget", "read-rate").AddTo(c)
	cli.DescribeServiceReadRate(c)
	cmdline.SetDefault(c, "read-budget", planning.FollowBudget)
	f.Lookup("read-budget").Usage = "start no new fetch after this many bytes of records in a round, or after this long" + cmdline.AutoBudgetUsage
	f.Lookup("allow-rewind").Usage = "rewind groups that are ahead of their translated offset, unless they were last used on the target"
	f.StringVarP(&o.Format, "output", "o", "text", "log format: text, json (one object per line)")
	f.BoolVarP(&o.Verbose, "verbose", "v", false, "log every write")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "log only group status changes and failures")
	c.AddCommand(newRollback(s))
	cmdline.SetShortHelp(c, "dry-run", "yes", "state-out", "listen", "group", "allow-rewind")
	cmdline.CompleteFlag(c, "output", "text", "json")
	return c
}

func (o *followOptions) validate() (err error) {
	for _, file := range o.Files {
		if operations.IsStateFile(file) {
			return problem.Usagef("%s is a state file, which follow both reads and replaces; pass it with --state-out", file)
		}
	}
	switch o.journalBytes, err = cmdline.ParseSize(o.JournalSize); {
	case err != nil || o.journalBytes < minJournalBytes:
		return problem.Usagef("--journal-size %s: must be a size of at least 64KB, such as 256MB", o.JournalSize)
	case o.Interval < minInterval:
		return problem.Usagef("--interval %s: must be at least %s", o.Interval, minInterval)
	case o.Format != "text" && o.Format != "json":
		return problem.Usagef("-o %s: follow writes its log to standard output, as text or json", o.Format)
	case o.Deadline != 0:
		return problem.Usagef("--deadline: follow runs until it is stopped; use --once to exit after one round, or --timeout to limit the wait for a broker")
	case o.Once && o.PlanOptions.AllowRewind:
		return problem.Usagef("one round is not enough to decide whether a group may be rewound: omit --once, or use mm2doctor translate --allow-rewind")
	case !o.DryRun && o.CheckCanConfirm(o.Streams) != nil:
		return problem.Usagef("follow writes to the target, and cannot ask for confirmation without a terminal: add --yes, or preview with --dry-run")
	}
	if !o.Once {
		if err := o.ReadAsService(o.ReadBudget); err != nil {
			return err
		}
	}
	if err := output.CheckWritable(o.State); err != nil {
		return problem.Usagef("--state-out: %v; specify a writable file", err)
	}
	return output.CheckPaths(o.InputFiles(o.Journal), nil, o.State)
}
