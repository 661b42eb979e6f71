// Package capturecmd implements mm2doctor capture.
package capturecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/manual"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/anonymous"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

type captureOptions struct {
	diagnosing.Options
	Anonymize bool
	Names     string
}

func New(s *term.Streams) *cobra.Command {
	o := &captureOptions{Options: diagnosing.Options{CommonOptions: cli.NewCommonOptions(s), FailOn: "error"}}
	o.AllowPasted, o.ReadsConnectTopics, o.KeepsSeveralFlows = true, true, true
	c := &cobra.Command{
		Use:   "capture SNAPSHOT [CONFIG...]",
		Short: "Save a snapshot of everything diagnose would read, without secrets",
		Long: `Reads both clusters, or pasted output, as diagnose does and writes one file: tar.gz if it has that extension, otherwise JSON.
Diagnose it anywhere, without the clusters: mm2doctor diagnose SNAPSHOT. It never contains client settings, passwords or
record payloads. --anonymize also replaces topic, group, host, user and file names with hashes; with it, CONFIG may be
an existing snapshot.`,
		Example: `  mm2doctor capture snapshot.json mm2.properties
  mm2doctor capture snapshot.tar.gz mm2.properties mm2.log --anonymize
  mm2doctor capture public.tar.gz snapshot.json --anonymize --names names.txt`,
		Args: cmdline.MinArgs(1, "specify the output file: mm2doctor capture snapshot.json mm2.properties"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.SetArguments(args[1:]); err != nil {
				return err
			}
			return runCapture(c.Context(), o, o.WritablePath(args[0]))
		},
	}
	o.ConnectionFlags.AddConnectionFlags(c)
	o.AddRecordFlags(c)
	o.AddProbeFlag(c)
	f := c.Flags()
	f.DurationVar(&o.Observe, "observe", 0, "take two snapshots this far apart")
	f.BoolVarP(&o.Quiet, "quiet", "q", false, "do not show progress")
	f.BoolVar(&o.Offline, "offline", false, "do not connect; save only pasted output and logs")
	f.BoolVar(&o.Anonymize, "anonymize", false, "replace names with hashes; the same name gets the same hash")
	f.StringVar(&o.Names, "names", "", "with --anonymize: write the original name for each hash to this file, which you keep private")
	f.StringArrayVarP(&o.Output, "output", "o", nil, "also print the diagnose report for this run: FORMAT or FORMAT=FILE; repeatable")
	cmdline.CompleteFlag(c, "output", diagnosing.Formats...)
	return c
}

// checkOverwritable refuses to overwrite a file that is not a snapshot. If the user forgets the SNAPSHOT argument, the first argument is
// their configuration file.
func checkOverwritable(file string) error {
	fi, err := os.Stat(file)
	if err != nil || fi.Size() == 0 && fi.Mode().IsRegular() {
		return nil // nothing to overwrite; a bad path fails later, on writing
	}
	if !fi.Mode().IsRegular() {
		return problem.Usagef("%s is not a regular file; specify an output file: mm2doctor capture snapshot.json mm2.properties", file)
	}
	if head, err := output.ReadHead(file); err != nil || snapshotfile.IsSnapshotFile(head) {
		return nil
	}
	return problem.Usagef("%s exists and is not a snapshot, and would be overwritten; specify the output file first: mm2doctor capture snapshot.json mm2.properties", file)
}

// outputs validates the flags and the name of the snapshot file, and returns the parsed -o flags.
func (o *captureOptions) outputs(file string) (outs []output.Destination, err error) {
	if kube.IsReference(file) {
		return nil, problem.Usagef("specify the output file first, then the resource: mm2doctor capture snapshot.json %s", file)
	}
	if o.Names != "" && !o.Anonymize {
		return nil, problem.Usagef("--names requires --anonymize")
	}
	hasNoInputArgument := o.HasInputsFromSettings() || len(o.Files)+len(o.Source)+len(o.ConnectURL) == 0
	if o.Anonymize && hasNoInputArgument && output.FileHasFormat(file, snapshotfile.IsSnapshotFile) {
		return nil, problem.Usagef("specify the output file first, then the snapshot: %s", cmdline.ShellLine([]string{"mm2doctor", "capture", "public.tar.gz", file, "--anonymize"}))
	}
	if o.Anonymize && len(o.Output) > 0 {
		return nil, problem.Usagef("-o would print the report with the real names; omit it, and run mm2doctor diagnose %s for an anonymized report", file)
	}
	if len(o.Output) > 0 {
		outs, err = output.Parse(o.Output, diagnosing.Formats...)
	}
	return outs, cmp.Or(err, o.CheckObserve(), checkOverwritable(file), output.CheckPaths(o.InputFiles(), outs, file, o.Names))
}

func runCapture(ctx context.Context, o *captureOptions, file string) error {
	outs, err := o.outputs(file)
	if err != nil {
		return err
	}
	o.FindJournals()
	s, err := o.Open(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	if !s.IsLive() && !s.StoredSnapshot.PastedInputs.IsOffline() && !o.Anonymize {
		return problem.Usagef("the input is already a snapshot; use --anonymize to create an anonymized version of it")
	}
	if s.IsLive() { // a stored snapshot keeps its own evidence
		o.AddConfiguredStateFile()
	}
	s.Request.KeepSyncRanges = true
	o.MeasureLagFor(outs, s)
	result, err := diagnose.Run(ctx, s, o.WithStateFile(o.DiagnoseOptions(finding.Error)))
	if err != nil {
		return err
	}
	r, snap := result.Report, result.Snapshot
	snap.RerunCommand = o.RepeatCommand()
	if o.Anonymize {
		if snap, err = o.anonymize(snap); err != nil {
			return err
		}
	}
	if err := writePrivate(file, func(w io.Writer) error { return snapshotfile.WriteByExtension(file, w, snap) }); err != nil {
		return err
	}
	fmt.Fprintf(o.Streams.Err, "wrote %s; read it with: mm2doctor diagnose %s\n", file, finding.ShellQuote(file))
	o.SayHowToFetch(file)
	if err := o.Print(r, outs, diagnosing.ExitCode(r, finding.Error)); err != nil || !s.IsLive() {
		return err
	}
	for _, c := range result.Snapshot.Clusters {
		if c.ConnectionFailure != nil {
			return problem.Errorf(problem.Incomplete, "%s could not be read: %s%s",
				c.Alias, c.ConnectionFailure.Why, failoverAdvice(r, c.Alias))
		}
	}
	if r.IsInconclusive() {
		return problem.Errorf(problem.Incomplete, "some data could not be read, or %s leaves a question open; "+
			"mm2doctor diagnose %s shows which and why", file, finding.ShellQuote(file))
	}
	return nil
}

// failoverAdvice returns the failover that the report offers for an unreachable cluster as further sentences, or "".
func failoverAdvice(r *finding.Report, cluster string) string {
	for i := range r.Findings {
		if advice := render.FailoverAdviceIn(&r.Findings[i]); advice != "" && r.Findings[i].Subject.Cluster == cluster {
			return ". " + advice
		}
	}
	return ""
}

// anonymize replaces the names in the snapshot with hashes, and warns if that changes the diagnosis.
func (o *captureOptions) anonymize(snap *snapshot.Snapshot) (*snapshot.Snapshot, error) {
	if snap.Anonymous {
		return snap, nil
	}
	// The guides are left out, because an example name in one could match a real topic or group.
	hashed, behind, err := anonymous.Anonymize(snap, manual.FindingPagesText())
	if err != nil {
		return nil, problem.Wrap(problem.Usage, err)
	}
	if before, after := verdictAndCodes(snap), verdictAndCodes(hashed); before != after {
		fmt.Fprintf(o.Streams.Err, "warning: the diagnosis is %s with the real names, but %s after anonymizing; mention this when you send the snapshot\n", before, after)
	}
	if o.Names == "" {
		return hashed, nil
	}
	return hashed, writePrivate(o.Names, func(w io.Writer) (err error) {
		for _, hash := range slices.Sorted(maps.Keys(behind)) {
			if _, err = fmt.Fprintln(w, hash, behind[hash]); err != nil {
				break
			}
		}
		return err
	})
}

// verdictAndCodes diagnoses a snapshot and returns the verdict and finding codes as one comparable string.
func verdictAndCodes(snap *snapshot.Snapshot) string {
	r, _ := engine.Run(snap, engine.Options{})
	codes := lists.Map(r.Findings, func(f finding.Finding) string { return f.ID })
	slices.Sort(codes)
	return fmt.Sprint(r.Summary.Verdict, " ", slices.Compact(codes))
}

// writePrivate writes a file. If it creates the file, only the owner may read it.
func writePrivate(file string, write func(io.Writer) error) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return problem.Usagef("%v; specify a writable file", err)
	}
	if err := errors.Join(write(f), f.Close()); err != nil {
		return problem.Usagef("%s: %v", file, err)
	}
	return nil
}
