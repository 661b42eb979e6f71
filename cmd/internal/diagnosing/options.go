// Package diagnosing has the flags and the output of a diagnosis. The commands diagnose, capture, watch, follow and
// cutover use it.
package diagnosing

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/suppress"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/follow"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// applySettings reads the settings file, and copies its accepted findings, severity overrides and expectations into
// opts.
func (o *Options) applySettings(opts *engine.Options) error {
	s, err := cli.ReadSettings(o.Settings)
	if err != nil || s == nil {
		return err
	}
	x := suppress.Options{Settings: s, Today: o.Now().UTC().Format(time.DateOnly)}
	for _, name := range o.Files {
		x.Sources = append(x.Sources, suppress.LintedFile{Name: name, Path: output.RelativePath(filepath.Dir(o.SettingsPath()), name)})
	}
	opts.AcceptReason, opts.SeverityOverride = suppress.SuppressionReasonFunc(x), s.SeverityOverride
	opts.ReasonToIgnoreGroup = func(flow, group string) string { return s.ReasonToIgnoreGroup(flow, group, x.Today) }
	opts.Expect = cli.Expectations(s, o.Streams.Err)
	return nil
}

// Options holds the flags of the commands that run a diagnosis.
type Options struct {
	cli.CommonOptions
	FailOn     string
	Observe    time.Duration
	Wait       time.Duration
	Records    bool
	Probe      bool
	ReadBudget string
	Tree       bool
	ShowGroups bool
	Partitions string
	// SettlesDoubts lets a command without --records read as diagnose does by default, so that both give one answer.
	SettlesDoubts bool
	// Followed is set by follow and watch --state-out; see operations.RecordComparer.
	Followed func(ctx context.Context, flow string) *follow.Shared

	captureCommand  string // the diagnose command line stored in the input snapshot, if any
	fromFile        bool   // the input is a snapshot or pasted output, not live clusters
	hasCheckedHomes bool

	proofFiles []*operations.ProofFile
	journals   map[string]*operations.ProofFile // of the waves, by path, so that an unchanged one is parsed only once
	journalDir *operations.JournalDirectory     // nil unless the command looks for journals

	hasNotedUnreadState bool
	journalNotes        []string // those that were printed

	recordsFlag *pflag.Flag // nil if the command has no --records

	isWatching   bool
	measuresLag  bool
	ConfirmAfter time.Duration // delay before a second snapshot confirms the findings; 0 uses the default
}

// SetArguments loads the deployment. Plans, journals and state files are kept apart: they describe no flow, and other
// commands do not take them as arguments.
func (o *Options) SetArguments(args []string) error {
	if err := o.LoadDeployment(args); err != nil {
		return err
	}
	files := o.Files
	o.Files, o.proofFiles = nil, nil
	for _, name := range files {
		if operations.IsProofFile(name) {
			o.proofFiles = append(o.proofFiles, &operations.ProofFile{Path: name, ReportUnused: o.unusedProofsNote(name)})
		} else if o.isConfiguredStateFile(name) {
			o.proofFiles = append(o.proofFiles, &operations.ProofFile{Path: name, Role: operations.ConfiguredState})
		} else {
			if len(files) > 1 { // the only input gets an error instead
				o.noteIfEmpty(name)
			}
			o.Files = append(o.Files, name)
		}
	}
	return nil
}

// unusedProofsNote returns a function that says why a file confirms no offset. Without it, the report would advise
// adding the file that the user has just added.
func (o *Options) unusedProofsNote(name string) func(hasProofs bool) {
	return func(hasProofs bool) {
		why := "its topics are not those that were read, or the target's partitions may have been truncated since"
		if !hasProofs {
			why = "it holds no proved offset"
		}
		o.Streams.Notef("%q confirms nothing: %s", name, why)
	}
}

// InputFiles returns the files that no output may overwrite.
func (o *Options) InputFiles(more ...string) []string {
	files := o.CommonOptions.InputFiles(more...)
	for _, arg := range o.Files {
		_, name := input.SplitClusterPrefix(arg)
		files = append(files, name)
	}
	for _, file := range o.proofFiles {
		files = append(files, file.Path)
	}
	return files
}

// AddRecordFlags adds --records, --read-budget and --read-rate, which control the reading of source and target records.
func (o *Options) AddRecordFlags(c *cobra.Command) {
	c.Flags().BoolVar(&o.Records, "records", false, "compare the records for all offsets, to count skipped records and duplicates exactly; "+
		"needs Read on the topics. By default, up to 64 MB are read where the offsets leave a doubt; --records=false forbids that too")
	o.recordsFlag = c.Flags().Lookup("records")
	c.Flags().StringVar(&o.ReadBudget, "read-budget", cmdline.DefaultBudget, "with --records: start no more fetches after this many bytes of records per flow, or after this long"+cmdline.AutoBudgetUsage)
	o.AddReadRateFlag(c)
}

// AddProbeFlag adds --probe.
func (o *Options) AddProbeFlag(c *cobra.Command) {
	c.Flags().BoolVar(&o.Probe, "probe", false, "ask the brokers whether they would create the missing topics; creates nothing (validateOnly)")
}

// MeasureLagFor makes the diagnosis measure the replication lag of all replicated topics if outs includes the format
// prometheus or html, which show that lag.
func (o *Options) MeasureLagFor(outs []output.Destination, s *session.Session) {
	o.measuresLag = slices.ContainsFunc(outs, func(out output.Destination) bool { return out.Format == "prometheus" || out.Format == "html" })
	s.Request.AllReplicatedTopics = o.measuresLag
}

// DiagnoseOptions converts the flags to the options of diagnose.Run. failOn is the lowest severity that keeps --wait
// waiting.
func (o *Options) DiagnoseOptions(failOn finding.Severity) diagnose.Options {
	opts := diagnose.Options{
		ObserveInterval:  o.Observe,
		ConfirmAfter:     o.ConfirmAfter,
		Probe:            o.Probe,
		WaitTimeout:      o.Wait,
		ValidateSnapshot: o.validateSnapshot,
		Now:              o.Now,
		Sleep:            o.Sleep,
	}
	opts.IsAcceptable = func(r *finding.Report) bool {
		return ExitCode(r, failOn) == exit.OK
	}
	opts.LoadEngineOptions = func() (engine.Options, error) {
		settings := engine.Options{Command: "diagnose", Tool: cli.Tool(), MeasureLag: o.measuresLag, WaitsForCheckpoints: true}
		settings.Launcher = o.Pod.Launcher()
		err := o.applySettings(&settings)
		return settings, err
	}
	opts.AddStoredProofs = o.addStoredProofs
	o.addRecordReaders(&opts)
	return opts
}

// Open opens the session. If the input is a snapshot and not live clusters, Open also remembers the command line that
// is stored in the snapshot, so that the report can show it.
func (o *Options) Open(ctx context.Context) (*session.Session, error) {
	s, err := o.Connect(ctx)
	if err == nil && !s.IsLive() {
		o.fromFile, o.captureCommand = true, s.StoredSnapshot.RerunCommand
	}
	return s, err
}

// CheckObserve rejects a negative --observe.
func (o *Options) CheckObserve() error {
	if o.Observe < 0 {
		return problem.Usagef("--observe %s: must not be negative", o.Observe)
	}
	return nil
}

// ExitCode returns the exit code for a report. failOn is the lowest severity that gives exit.Finding; 0 means that none
// does.
func ExitCode(r *finding.Report, failOn finding.Severity) int {
	switch {
	case failOn > 0 && r.MaxSeverity() >= failOn:
		return exit.Finding
	case r.IsInconclusive():
		return exit.Incomplete
	}
	return exit.OK
}
