// Package comparecmd implements mm2doctor compare and its subcommands.
package comparecmd

import (
	"cmp"
	"context"
	"io"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/compare/render"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

type compareOptions struct {
	cli.CommonOptions
	TopicMap  []string
	Match     []string
	Allow     []string
	Since     string
	Sample    int
	Shard     string
	TempSpace string
	Wait      time.Duration
	Export    string

	exported          exportResult
	purgedTopics      []string // repartition topics that the export and its report leave out
	leftBehind        int64    // how many of the missing records a failover explains
	usesReadCommitted bool     // of the flow that was compared
}

func New(s *term.Streams) *cobra.Command {
	o := &compareOptions{CommonOptions: cli.NewCommonOptions(s)}
	c := &cobra.Command{
		Use:   "compare [CONFIG...]",
		Short: "Check that every record is on the target, once and in order",
		Long: `Compares source and target topics, whichever replicator was used. Reports replication lag, and missing, duplicate,
target-only, changed and out-of-order records with their offsets on both sides. Differences caused by retention or
compaction are counted separately. Nothing is written to Kafka. No key or value is printed, and only --export
stores any.

CONFIG is a MirrorMaker 2 configuration, as for diagnose. Without one, --source and --target are enough.

Exit code 0: no difference. 1: the target differs. 3: the target is behind, or something could not be read or determined.
With --export, 1 also means that unreplicated records were saved.`,
		Example: `  mm2doctor compare mm2.properties
  mm2doctor compare mm2.properties --topic orders --since 2h
  mm2doctor compare mm2.properties --sample 300 -o json
  mm2doctor compare mm2.properties --shard 0/2 -o json=shard-0.json
  mm2doctor compare mm2.properties --export lost.jsonl
  mm2doctor compare --source kafka-a:9092 --target kafka-b:9092 --topic orders`,
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.LoadDeployment(args); err != nil {
				return err
			}
			if c.Flags().Changed("shard") && o.Shard == "" {
				return problem.Usagef("--shard is empty; specify I/N, such as 0/4")
			}
			if c.Flags().Changed("export") && o.Export == "" {
				return problem.Usagef("--export is empty; specify a file, such as lost.jsonl")
			}
			o.Export = o.WritablePath(o.Export)
			return runCompare(c.Context(), o)
		},
	}
	o.ConnectionFlags.AddConnectionFlags(c, "group")
	f := c.Flags()
	f.Lookup("flow").Usage = cli.SingleFlowUsage
	o.addReportFlags(c)
	o.AddReadRateFlag(c)
	f.StringArrayVar(&o.TopicMap, "topic-map", nil, "SOURCE_TOPIC=TARGET_TOPIC: name of the target topic; repeatable")
	f.StringArrayVar(&o.Match, "match", nil, "record fields that the replicator preserves, comma-separated: key, value, headers, timestamp; default: all")
	f.StringSliceVar(&o.Allow, "accept", nil,
		"differences to report without exit code 1, such as duplicates,target-only")
	f.StringVar(&o.Since, "since", "", "only records since: 2h, 7d, 2026-01-31, 2026-01-31T08:00:00Z, or epoch milliseconds")
	f.IntVar(&o.Sample, "sample", 0, "read only this many random blocks of each topic, such as 300")
	f.DurationVar(&o.Wait, "wait", 5*time.Second, "how long to wait for replication of the records that are on the source at the start")
	f.StringVar(&o.TempSpace, "temp-space", "4GB", "size limit for the temporary files needed for large differences")
	f.StringVar(&o.Shard, "shard", "", "I/N: compare only share I of N of the partitions, with I from 0; join the results with compare merge")
	f.StringVar(&o.Export, "export", "", "write the unreplicated and missing records, with keys and values, to this JSON lines file")
	c.AddCommand(newMerge(s))
	cmdline.SetShortHelp(c, "topic", "since", "sample", "match", "accept", "output")
	return c
}

func (o *compareOptions) addReportFlags(c *cobra.Command) {
	output.AddFlag(c, &o.Output, "text", "json")
	c.Flags().BoolVarP(&o.Verbose, "verbose", "v", false, "show every topic and every listed offset range")
	c.Flags().BoolVarP(&o.Quiet, "quiet", "q", false, "print only the verdict line, without progress")
}

// compareMemoryLimit is Go's soft memory limit for the compare command. Without it, the garbage collector would let the heap grow to twice the
// live data.
const compareMemoryLimit = 104 << 20

func runCompare(ctx context.Context, o *compareOptions) error {
	options, err := o.options()
	if err != nil {
		return err
	}
	outs, err := o.reportOutputs(o.InputFiles())
	if err != nil {
		return err
	}
	if err := o.checkExport(outs); err != nil {
		return err
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(compareMemoryLimit)
	}
	report, err := o.compare(ctx, options)
	if err = cmp.Or(ctx.Err(), err); err != nil {
		return err
	}
	err = o.writeReport(outs, report)
	return cmp.Or(o.printExportResult(), err)
}

func (o *compareOptions) reportOutputs(inputs []string) ([]output.Destination, error) {
	outs, err := output.Parse(o.Output, "text", "json")
	if err != nil {
		return nil, err
	}
	return outs, output.CheckPaths(inputs, outs)
}

// writeReport writes the report, and returns the exit code of its verdict as an error.
func (o *compareOptions) writeReport(outs []output.Destination, report *compare.Report) error {
	err := output.Write(outs, o.Streams, func(w io.Writer, screen term.Screen, format string) error {
		if format == "json" {
			if report.Shard != nil {
				w = limit.Shard.Writer("", w)
			}
			return term.WriteIndentedJSON(w, report)
		}
		return render.WriteText(w, report, render.Options{Screen: screen, Verbose: o.Verbose, Quiet: o.Quiet, Now: o.Now(),
			IsExported: o.exported.hasUnreplicatedRecordsOf(report), CompleteExport: o.completeExport(),
			UsesReadCommitted: o.usesReadCommitted, LeftBehind: o.leftBehind})
	})
	// Replication lag normally gives exit.Incomplete. With --export, however, exit.Incomplete means that the export
	// file is missing or incomplete, so lag gives exit.Finding if the file was written.
	isExportedLag := o.exported.isWritten && report.Verdict == compare.VerdictLagging
	if isExportedLag || report.HasUnreplicatedAfterMove() {
		return cmp.Or(err, exit.With(exit.Finding))
	}
	return cmp.Or(err, verdictExitError(report.Verdict))
}

func verdictExitError(v compare.Verdict) error {
	switch v {
	case compare.VerdictComplete, compare.VerdictDifferencesExplained, compare.VerdictSampleMatches:
		return nil
	case compare.VerdictDifferent:
		return exit.With(exit.Finding)
	}
	return exit.With(exit.Incomplete)
}

const maxSamples = 100_000

// options validates the flags and converts them to the options of package compare.
func (o *compareOptions) options() (out compare.Options, err error) {
	out = compare.Options{SampleBlocks: o.Sample, Seed: rand.Uint64(), Wait: o.Wait}
	if o.Sample < 0 || o.Sample > maxSamples {
		return out, problem.Usagef("--sample %d: must be a number of blocks from 1 to %d, such as 300", o.Sample, maxSamples)
	}
	if o.Wait < 0 {
		return out, problem.Usagef("--wait %s: must not be negative", o.Wait)
	}
	if out.Fields, err = search.ParseFields(o.Match...); err != nil {
		return out, problem.Usagef("--match: %v", err)
	}
	if out.MaxTempBytes, err = cmdline.ParseSize(o.TempSpace); err != nil {
		return out, problem.Usagef("--temp-space %s: must be a size such as 500MB or 20GB", o.TempSpace)
	}
	if out.Allow, err = parseAllowedStatuses(o.Allow); err != nil {
		return out, err
	}
	if out.Since, err = parseSince(strings.TrimSpace(o.Since), o.Now()); err != nil || o.Shard == "" {
		return out, err
	}
	if out.Shard, err = compare.ParseShard(o.Shard); err != nil {
		return out, problem.Usagef("--shard %s: %v", o.Shard, err)
	}
	if _, err := cmdline.ParsePositiveDuration(strings.TrimSpace(o.Since)); err == nil {
		return out, problem.Usagef("--since %s would be a different time for each shard; specify a time, such as %s", o.Since,
			time.UnixMilli(out.Since).UTC().Format(time.RFC3339))
	}
	return out, nil
}

// shardOptions returns the flag values that must be equal in all runs of a comparison that is split with --shard. The
// values are normalized, so that their order and spelling do not matter.
func (o *compareOptions) shardOptions(options compare.Options) map[string]string {
	list := func(values []string) string {
		return strings.Join(sorted.Set(values), " ")
	}
	allowed := lists.Map(options.Allow, compare.RecordStatus.Label)
	return map[string]string{"topic": list(o.Topics), "topic-map": list(o.TopicMap), "allow": list(allowed),
		"match": options.Fields.String(), "since": strconv.FormatInt(options.Since, 10), "sample": strconv.Itoa(o.Sample)}
}

func parseAllowedStatuses(words []string) (kinds []compare.RecordStatus, err error) {
	known := lists.Map(compare.DifferenceStatuses, compare.RecordStatus.Label)
	for _, word := range words {
		word = strings.ToLower(strings.TrimSpace(word))
		i := slices.Index(known, compare.RecordStatus(word).Label()) // also accepts the status names used in the JSON report
		if i < 0 {
			return nil, problem.Usagef("--accept %s: must be one or more of %s", word, strings.Join(known, ", "))
		}
		kinds = append(kinds, compare.DifferenceStatuses[i])
	}
	return kinds, nil
}

// parseSince parses --since into epoch milliseconds, or 0 if it is empty. A time without a zone is UTC.
func parseSince(text string, now time.Time) (int64, error) {
	const leastMs = 1e11 // a date in 1973; a smaller number is probably epoch seconds, or a duration without its unit
	var at time.Time
	if age, err := cmdline.ParsePositiveDuration(text); err == nil {
		at = now.Add(-age)
	}
	if ms, err := strconv.ParseInt(text, 10, 64); err == nil && ms >= leastMs {
		at = time.UnixMilli(ms)
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04Z07:00", "2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly} {
		if t, err := time.Parse(layout, strings.Replace(text, " ", "T", 1)); err == nil {
			at = t
		}
	}
	switch {
	case text == "":
		return 0, nil
	case at.IsZero():
		return 0, problem.Usagef("--since %s: must be an age such as 2h or 7d, a time such as 2026-01-31T08:00:00Z, or epoch milliseconds", text)
	case at.After(now):
		return 0, problem.Usagef("--since %s is in the future; the current time is %s", text, now.UTC().Format(time.RFC3339))
	}
	return max(at.UnixMilli(), 0), nil
}
