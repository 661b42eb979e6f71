package comparecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
)

// exportResult is the outcome of --export. It is printed after the report, so that a failed export does not keep the
// user from seeing the report.
type exportResult struct {
	isWritten bool
	err       error
	warnings  []string

	topics    []compare.TopicResult // those that are in the file
	omissions []string              // what the file lacks, and why
}

func (e exportResult) count(status compare.RecordStatus) int64 {
	return lists.Sum(e.topics, func(t compare.TopicResult) int64 { return t.Counts[status] })
}

func (e exportResult) hasUnreplicatedRecordsOf(report *compare.Report) bool {
	return e.isWritten && e.count(compare.NotYetReplicated) == report.Counts[compare.NotYetReplicated]
}

// writeTopics writes each topic completely or not at all.
func (e *exportResult) writeTopics(ctx context.Context, report *compare.Report, source compare.RecordReader, f *os.File) error {
	for _, why := range report.InconclusiveReasons {
		e.omissions = append(e.omissions, "the comparison is incomplete: "+why)
	}
	for _, t := range report.Topics {
		start, err := f.Seek(0, io.SeekEnd)
		if err != nil {
			return err
		}
		switch err := t.Export(ctx, source, f); {
		case err == nil:
			e.topics = append(e.topics, t)
		case errors.Is(err, context.Canceled):
			return err
		default:
			e.omissions = append(e.omissions, fmt.Sprintf("topic %s: %v", t.Topic, err))
			if err := f.Truncate(start); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkMayReplace protects an older export, which may hold the only copy of the records that this one lacks.
func (e exportResult) checkMayReplace(path string) error {
	switch info, err := os.Stat(path); {
	case len(e.omissions) == 0:
		return nil
	case len(e.topics) == 0:
		return errors.New("no topic can be exported")
	case err == nil && info.Size() > 0:
		return errors.New("an incomplete export does not replace an older file; specify a new file to save the other topics")
	}
	return nil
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
	if err := output.CheckPathsWithExport(o.InputFiles(), outs, o.Export); err != nil {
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
	var out exportResult
	out.err = disk.WriteConfidential(o.Export, func(f *os.File) error {
		if err := out.writeTopics(ctx, report, source, f); err != nil {
			return err
		}
		return out.checkMayReplace(o.Export)
	})
	if out.err != nil {
		return out
	}
	out.isWritten = true
	if n := out.count(compare.Modified); n > 0 {
		out.warnings = append(out.warnings, fmt.Sprintf("changed records (%s) were not exported: the target has a similar record for each",
			finding.FormatCount(n)))
	}
	var topics []string
	for _, t := range out.topics {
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
		} else if kafka.IsCompacted(*policy[0].Value) {
			out.warnings = append(out.warnings, "target topic "+name+" is compacted: "+risk)
		}
	}
	return out
}

// completeExport returns the --export file if it was written with all topics, or else "".
func (o *compareOptions) completeExport() string {
	if o.exported.isWritten && len(o.exported.omissions) == 0 {
		return o.Export
	}
	return ""
}

func (o *compareOptions) printExportResult() error {
	if len(o.purgedTopics) > 0 {
		o.Streams.Notef("purged repartition topics cannot be compared, and are left out: %s. "+
			"Kafka Streams derives their records from its input topics; see mm2doctor explain streams", strings.Join(o.purgedTopics, ", "))
	}
	for _, omission := range o.exported.omissions {
		o.Streams.Messagef("not exported: %s", omission)
	}
	switch {
	case o.Export == "":
		return nil
	case o.exported.err != nil:
		return problem.Errorf(problem.Incomplete, "%s was not written: %w", o.Export, o.exported.err)
	case !o.exported.isWritten:
		return problem.Errorf(problem.Incomplete, "%s was not written, because the comparison failed; the report says why", o.Export)
	}
	o.Streams.Messagef("wrote %s: %s unreplicated and %s missing records", o.Export,
		finding.FormatCount(o.exported.count(compare.NotYetReplicated)), finding.FormatCount(o.exported.count(compare.Missing)))
	o.SayHowToFetch(o.Export)
	for _, warning := range o.exported.warnings {
		o.Streams.Messagef("warning: %s", warning)
	}
	if len(o.exported.omissions) > 0 {
		return problem.Errorf(problem.Incomplete, "%s lacks what is listed as not exported; resolve that, and export it to another file with --topic", o.Export)
	}
	return nil
}

// open accepts for an export a flow that the input lacks, since a failover may have stopped it or lost its worker.
func (o *compareOptions) open(ctx context.Context) (*session.Session, error) {
	if o.Export == "" || len(o.Flows) != 1 || len(o.Source) > 0 {
		return o.Connect(ctx)
	}
	connect := o.Connect
	if lost := o.DeploymentOfLastFailover(); lost != nil {
		connect = func(ctx context.Context) (*session.Session, error) { return o.ConnectAfterDisaster(ctx, lost) }
	}
	o.IsFailback, o.ReadsFormerSource = true, true
	s, err := connect(ctx)
	if err == nil && s.IsLive() {
		name, _ := input.ParseFlowFlag(o.Flows[0]) // without a match, selectFlow says so
		s.Request.Flows = slices.DeleteFunc(s.AllFlows(), func(f snapshot.Flow) bool { return f.Name() != name })
	}
	return s, err
}
