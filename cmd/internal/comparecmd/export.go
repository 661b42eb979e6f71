package comparecmd

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
)

// exportResult is the outcome of --export. It is printed after the report, so that a failed export does not keep the
// user from seeing the report.
type exportResult struct {
	isWritten bool
	err       error
	warnings  []string
}

func (o *compareOptions) checkExport(outs []output.Destination) error {
	switch info, err := os.Stat(o.Export); {
	case o.Export == "":
		return nil
	case o.Sample > 0 || o.Shard != "":
		return problem.Usagef("--export needs a comparison of all records; remove --sample and --shard")
	case o.Export == "-", err == nil && !info.Mode().IsRegular():
		return problem.Usagef("--export %s: must be a regular file, so that it is written completely or not at all", o.Export)
	}
	if err := output.CheckPaths(o.InputFiles(), outs, o.Export); err != nil {
		return err
	}
	if err := output.CheckWritable(o.Export); err != nil {
		return problem.Usagef("--export %s: %v; specify a writable file", o.Export, err)
	}
	return nil
}

// export writes the unreplicated and missing records to the --export file. The result warns about changed records,
// which are not exported, and about compacted target topics.
func (o *compareOptions) export(ctx context.Context, report *compare.Report, source, target *fetch.LogReader) exportResult {
	if err := disk.ReplaceAtomically(o.Export, func(f *os.File) error { return report.Export(ctx, source, f) }); err != nil {
		return exportResult{err: err}
	}
	out := exportResult{isWritten: true}
	if n := report.Counts[compare.Modified]; n > 0 {
		out.warnings = append(out.warnings, fmt.Sprintf("changed records (%d) were not exported: the target has a similar record for each", n))
	}
	var topics []string
	for _, t := range report.Topics {
		if t.Counts.Sum(compare.ExportedStatuses...) > 0 {
			topics = append(topics, t.TargetTopic)
		}
	}
	if len(topics) == 0 {
		return out
	}
	const risk = "a replayed record overwrites a newer value of its key"
	configs := target.Client.DescribeTopicConfigs(ctx, topics, "cleanup.policy")
	for _, name := range topics {
		if policy := configs[name].Entries; len(policy) != 1 || policy[0].Value == nil {
			out.warnings = append(out.warnings, "could not read cleanup.policy of target topic "+name+"; if it is compacted, "+risk)
		} else if strings.Contains(*policy[0].Value, "compact") {
			out.warnings = append(out.warnings, "target topic "+name+" is compacted: "+risk)
		}
	}
	return out
}

func (o *compareOptions) printExportResult(report *compare.Report) error {
	switch {
	case o.Export == "":
		return nil
	case o.exported.err != nil:
		return problem.Errorf(problem.Incomplete, "%s was not written: %w", o.Export, o.exported.err)
	case !o.exported.isWritten:
		return problem.Errorf(problem.Incomplete, "%s was not written, because the comparison failed; the report says why", o.Export)
	}
	fmt.Fprintf(o.Streams.Err, "wrote %s: %d unreplicated and %d missing records\n", o.Export,
		report.Counts[compare.NotYetReplicated], report.Counts[compare.Missing])
	for _, warning := range o.exported.warnings {
		fmt.Fprintln(o.Streams.Err, "warning:", warning)
	}
	return nil
}
