// Package recordscmd implements mm2doctor records.
package recordscmd

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/logs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/snapshotfile"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

type recordsOptions struct {
	cli.CommonOptions
	Kind   formatters.Kind
	Format string
	Topic  string
}

var recordKinds = map[string]formatters.Kind{
	"offset-syncs": formatters.OffsetSync,
	"checkpoints":  formatters.Checkpoint,
	"heartbeats":   formatters.Heartbeat,
}

// IsKind reports whether word is valid as the first argument of records.
func IsKind(word string) bool {
	_, found := recordKinds[word]
	return found
}

func New(s *term.Streams) *cobra.Command {
	o := &recordsOptions{CommonOptions: cli.NewCommonOptions(s)}
	c := &cobra.Command{
		Use:   "records offset-syncs|checkpoints|heartbeats [FILE|CONFIG...]",
		Short: "Decode MirrorMaker 2's binary records to Kafka's exact text format, or JSON",
		Long: `Prints the records of an offset-syncs, checkpoints or heartbeats topic, one per line, in the format of Kafka's own
formatters, or as JSON with -o json. Reads live clusters (an mm2.properties, or --source and --target), or files and
standard input (-) with lines of JSON {"partition","offset","timestamp","key_b64","value_b64"} or Kafka's text format.

A record that cannot be decoded is reported with its offset and the reason, on standard error (text) or as an object with
"error" (json), and the exit code is 1.`,
		Example: `  mm2doctor records offset-syncs mm2.properties
  mm2doctor records checkpoints --source a:9092 --target b:9092 -o json
  kafka-console-consumer.sh ... --formatter ...CheckpointFormatter |
    mm2doctor records checkpoints -`,
		Args: cmdline.MinArgs(1, "specify the record type: mm2doctor records offset-syncs|checkpoints|heartbeats"),
		RunE: func(c *cobra.Command, args []string) error {
			kind, ok := recordKinds[args[0]]
			if !ok {
				return problem.Usagef("records %s: must be one of offset-syncs, checkpoints, heartbeats", args[0])
			}
			o.Kind = kind
			if err := o.LoadDeployment(args[1:]); err != nil {
				return err
			}
			return runRecords(c.Context(), o)
		},
	}
	o.ConnectionFlags.AddConnectionFlags(c)
	c.Flags().StringVarP(&o.Format, "output", "o", "text", "text or json")
	c.Flags().StringVar(&o.Topic, "records-topic", "", "read this topic instead of the flow's")
	return c
}

func runRecords(ctx context.Context, o *recordsOptions) error {
	if o.Format != "text" && o.Format != "json" {
		return problem.Usagef("-o %s: must be text or json", o.Format)
	}
	v, err := input.ParseMM2Version(o.MM2Version)
	if err != nil {
		return err
	}
	if slices.Contains(append(o.Groups, o.Topics...), "") {
		return problem.Usagef("an empty --group or --topic matches nothing; specify a name, a glob, or /java regex/")
	}
	group, err := session.CompileNameFilter("--group", o.Groups)
	if err != nil {
		return err
	}
	topic, err := session.CompileNameFilter("--topic", o.Topics)
	if err != nil {
		return err
	}
	out := &recordPrinter{
		group:   group,
		topic:   topic,
		w:       bufio.NewWriterSize(o.Streams.MachineReadableOut(), 64<<10),
		errs:    o.Streams.Err,
		json:    o.Format == "json",
		version: v,
	}
	files, configs, err := splitRecordAndConfigFiles(o.Files)
	if err != nil {
		return err
	}
	switch {
	case len(files) > 0 && (len(configs) > 0 || len(o.Source)+len(o.Target)+len(o.ConnectURL) > 0):
		return problem.Usagef("records are read from files or from clusters, not both; specify only one")
	case len(files) > 0 && len(o.Flows) > 0:
		return problem.Usagef("--flow applies only to clusters; records from files have no flow")
	case len(files) > 0:
		err = out.printFiles(files, &interruptibleReader{ctx: ctx, r: o.Streams.In}, o.Kind)
	default:
		o.Files = configs
		err = out.printLive(ctx, o)
	}
	if ferr := out.w.Flush(); err == nil && ferr != nil {
		err = problem.Usagef("writing the records: %w", ferr)
	}
	if err == nil {
		o.Streams.EndProgress()
		out.groups.reportUnmatched(out.errs, "group", o.Groups)
		out.topics.reportUnmatched(out.errs, "topic", o.Topics)
	}
	if err == nil && out.undecodableCount > 0 {
		return problem.Errorf(problem.CheckFailed, "%d of %d records could not be decoded", out.undecodableCount, out.undecodableCount+out.decodedCount)
	}
	return err
}

// splitRecordAndConfigFiles separates record files from configuration files by content. Standard input and pipes can be read only once, so they are
// assumed to contain records.
func splitRecordAndConfigFiles(names []string) (records, configs []string, err error) {
	for _, n := range names {
		if kube.IsReference(n) {
			configs = append(configs, n)
			continue
		}
		if info, err := os.Stat(n); n == "-" || err == nil && info.Mode()&os.ModeNamedPipe != 0 {
			records = append(records, n)
			continue
		}
		f, err := os.Open(n)
		if err != nil {
			return nil, nil, problem.Usagef("%v; specify a file of records or an mm2.properties", err)
		}
		head, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), limit.HeadBytes))
		f.Close()
		if err != nil {
			return nil, nil, problem.Usagef("%s: %v", n, err)
		}
		if snapshotfile.IsSnapshotJSON(head) || isEvidence(head) && !holdsRecords(head) {
			configs = append(configs, n)
		} else {
			records = append(records, n)
		}
	}
	return records, configs, nil
}

// isEvidence reports whether a file begins like one that the other commands take: a configuration or a log.
func isEvidence(head []byte) bool {
	return confdoc.DetectFormat(head) == confdoc.FormatProperties || loader.MentionsMM2Config(head) || logs.IsLog(head)
}

// holdsRecords reports whether the start of a file contains a MirrorMaker 2 record, in Kafka's text format or as JSON.
func holdsRecords(head []byte) bool {
	for line := range strings.Lines(string(head)) {
		if formatters.IsText(line) || strings.Contains(line, `"key_b64"`) {
			return true
		}
	}
	return false
}

// flushingReader flushes the output before each read, because the read may block indefinitely.
type flushingReader struct {
	out *bufio.Writer
	in  io.Reader
}

func (f flushingReader) Read(b []byte) (int, error) {
	f.out.Flush() // bufio keeps the error, and the final Flush reports it
	return f.in.Read(b)
}

type recordPrinter struct {
	group, topic                   func(string) bool // --group and --topic filters; nil matches everything
	groups, topics                 seenNames
	w                              *bufio.Writer
	text                           []byte
	errs                           io.Writer
	json                           bool
	version                        mm2.Version
	decodedCount, undecodableCount int64
}

// matchesFilters reports whether a record passes --group and --topic. The topic is matched as it is named in the record.
func (p *recordPrinter) matchesFilters(e *formatters.Entry) bool {
	switch e.Kind {
	case formatters.Heartbeat:
		return true
	case formatters.Checkpoint:
		hasGroup := p.groups.match(p.group, e.Checkpoint.Group)
		hasTopic := p.topics.match(p.topic, e.Checkpoint.Topic)
		return hasGroup && hasTopic
	}
	return p.topics.match(p.topic, e.OffsetSync.Topic)
}

func (p *recordPrinter) print(e *formatters.Entry, where func() string) {
	if e.Err == nil && !p.matchesFilters(e) {
		return
	}
	if e.Err != nil {
		p.undecodableCount++
	} else {
		p.decodedCount++
	}
	switch {
	case p.json:
		p.w.Write(e.JSON())
		p.w.WriteByte('\n')
	case e.Err != nil:
		fmt.Fprintf(p.errs, "mm2doctor: %s: %v\n", where(), e.Err)
	default:
		p.w.WriteString(e.Text(p.version))
		p.w.WriteByte('\n')
		for _, n := range e.Notes {
			fmt.Fprintf(p.errs, "mm2doctor: %s: note: %s\n", where(), n)
		}
	}
}

func (p *recordPrinter) printFiles(names []string, stdin io.Reader, kind formatters.Kind) error {
	for _, n := range names {
		r := stdin
		if n != "-" {
			f, err := os.Open(n)
			if err != nil {
				return problem.Usagef("%v", err)
			}
			defer f.Close()
			r = f
		} else {
			n = "standard input"
		}
		for e, err := range formatters.Read(flushingReader{p.w, r}, kind) {
			if err != nil {
				return problem.Usagef("%s: %v", n, err)
			}
			p.print(&e, func() string { return fmt.Sprintf("%s:%d", n, e.Line) })
		}
	}
	return nil
}

func (p *recordPrinter) printLive(ctx context.Context, o *recordsOptions) error {
	s, err := o.Connect(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	topic, err := s.FindInternalTopic(ctx, o.Kind, o.Topic)
	if err != nil {
		return err
	}
	t := &topicPrinter{recordPrinter: p, kind: o.Kind, name: topic.Name, lines: formatters.NewLines(o.Kind, p.json, p.version)}
	defer t.flush()
	if err := topic.Read(ctx, t.add); err != nil {
		return problem.Wrap(problem.Incomplete, t.wrapReadError(err))
	}
	return nil
}
