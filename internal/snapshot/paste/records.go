package paste

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var (
	recordStart    = lazy.MustCompile(`^(OffsetSync|Checkpoint|Heartbeat)\\?\{`)
	fieldStart     = lazy.MustCompile(`,\s*(topicPartition|upstreamOffset|downstreamOffset|meta(?:ta)?data|targetClusterAlias|timestamp)=`)
	processedTotal = lazy.MustCompile(`^(?:\^C)?Processed a total of (\d+) messages`)
	// jsonRecordStart matches a record of a Connect internal topic, or JsonConverter output, printed with print.key=true.
	jsonRecordStart = lazy.MustCompile(`^(?:\w+Time:(\d+)\s+)?(?:(?:Partition|Offset):\d+\s+)*` +
		`((?:connector|task|tasks|commit|status|target-state|session|restart)-\S+|\["[^"]+",\{.*?\}\]|\{"schema".*?"\})\s+(\{".*|null)$`)
)

func (r *reader) parseRecord(s string) lineResult {
	if m := processedTotal.FindStringSubmatch(s); m != nil {
		count, _ := strconv.Atoi(m[1])
		return r.checkTotal(count)
	}
	if m := jsonRecordStart.FindStringSubmatch(s); m != nil {
		return r.addJSONRecord(m[1], m[2], m[3])
	}
	m := recordStart.FindStringSubmatch(s)
	if m == nil {
		return r.parseUnformatted(s)
	}
	o, first := r.consumerFor(m[1]), r.pos
	s = r.joinLines(s, "", func(sofar, below string) bool {
		return !strings.HasSuffix(sofar, "}") && below != "" && !startsBlock(below)
	})
	s = strings.Replace(strings.Replace(s, `\{`, "{", 1), `\}`, "}", 1) // Jira escapes braces
	if r.pos > first || strings.Contains(s, "  ") {
		s = fieldStart.ReplaceAllString(s, ", $1=")
	}
	if !o.addRecords(m[1], s) {
		o.NewestMissing, o.IncompleteReason = true, fmt.Sprintf("the record on line %d is truncated", r.lineNumber())
		return lineUnparsed
	}
	return lineUsed
}

// addRecords parses one record, or several that a web page merged into one line.
func (o *CommandOutput) addRecords(kind, s string) bool {
	for one := range strings.SplitSeq(strings.ReplaceAll(s, "} "+kind+"{", "}\n"+kind+"{"), "\n") {
		if sync, err := formatters.ParseOffsetSync(one); err == nil {
			o.Syncs = append(o.Syncs, sync)
		} else if checkpoint, err := formatters.ParseCheckpoint(one); err == nil {
			o.Checkpoints = append(o.Checkpoints, checkpoint)
		} else if beat, err := formatters.ParseHeartbeat(one); err == nil {
			o.Heartbeats = append(o.Heartbeats, beat)
		} else {
			return false
		}
	}
	return true
}

// consumerLookback is how many earlier commands are searched for the kafka-console-consumer that printed a record.
const consumerLookback = 8

// consumerFor returns the kafka-console-consumer command that printed a record of the given kind, such as "Checkpoint" ("" for JSON). That
// need not be the latest command, because lines from several terminals can be interleaved.
func (r *reader) consumerFor(kind string) *CommandOutput {
	all := r.text.Outputs
	for _, o := range slices.Backward(all[max(0, len(all)-consumerLookback):]) {
		if o.Tool == ToolConsoleConsumer && !o.hasTotal && o.printsKind(kind) && (o == r.out || o.HasCommandLine()) {
			r.consumer = o
			return o
		}
	}
	r.openOutput(Command{Tool: ToolConsoleConsumer})
	return r.out
}

func (o *CommandOutput) printsKind(kind string) bool {
	if formatter := o.Option("formatter"); strings.HasSuffix(formatter, "Formatter") {
		return kind != "" && strings.HasSuffix(formatter, kind+"Formatter")
	}
	shown := map[string]int{
		"OffsetSync": len(o.Syncs),
		"Checkpoint": len(o.Checkpoints),
		"Heartbeat":  len(o.Heartbeats),
		"":           len(o.JSONRecords),
	}
	return shown[kind] == o.InternalRecordCount()
}

func (r *reader) addJSONRecord(time, key, value string) lineResult {
	o := r.consumerFor("")
	value = r.joinLines(value, " ", func(sofar, below string) bool {
		return !json.Valid([]byte(sofar)) && below != "" && !startsBlock(below)
	})
	if !json.Valid([]byte(value)) {
		o.NewestMissing = true
		return lineUnparsed
	}
	record := kafka.Record{Key: []byte(key), Offset: int64(len(o.JSONRecords))}
	if record.Timestamp, _ = parseNumber(time); value != "null" {
		record.Value = []byte(value)
	}
	o.JSONRecords = append(o.JSONRecords, record)
	return lineUsed
}

// parseUnformatted handles console consumer output printed without a formatter and without keys.
func (r *reader) parseUnformatted(s string) lineResult {
	switch {
	case r.out == nil || r.out.Tool != ToolConsoleConsumer || r.out.hasTotal:
		return noMatch
	case r.out.printsUserRecords() && !isToolLine(s):
		return lineIgnored
	case strings.HasPrefix(s, `{"schema"`):
		return r.addJSONRecord("", s, s)
	case strings.ContainsAny(s, "\x00\uFFFD"):
		if r.out.IncompleteReason == "" {
			r.text.AddMissingDataNote(r.lineNumber(), "these records are binary, and a terminal corrupts them: print them with --formatter")
		}
		return lineUnparsed
	}
	return noMatch
}

// internalTopicName matches topic names that may be internal: those of MirrorMaker 2, the usual names of a Connect
// worker's topics, and names with an unexpanded shell variable.
var internalTopicName = lazy.MustCompile(`(?i)offset|checkpoint|heartbeat|config|status|mm2|connect|\$`)

// printsUserRecords reports whether the command is a console consumer that reads an application's topic rather than an
// internal one. mm2doctor has no use for such records.
func (o *CommandOutput) printsUserRecords() bool {
	topic := o.Option("topic")
	return topic != "" && !internalTopicName.MatchString(topic) && !strings.Contains(o.Option("formatter"), "mirror") && o.InternalRecordCount() == 0
}

// checkTotal compares the number of pasted records with the total that the console consumer prints on exit.
func (r *reader) checkTotal(count int) lineResult {
	o := r.consumer
	if o == nil || o.hasTotal {
		return lineIgnored
	}
	if o.hasTotal = true; o.printsUserRecords() {
		o.IncompleteReason = "it shows an application's records"
		return lineIgnored
	}
	if failsBelow := strings.Contains(r.peekLine(), "Unknown error when running consumer"); count != o.InternalRecordCount() && o.IncompleteReason == "" {
		o.IncompleteReason = fmt.Sprintf("%d of its %d records are shown", o.InternalRecordCount(), count)
		o.NewestMissing = o.HasCommandLine() // without a command line, the paste was cut at the top and lacks only the oldest records
		if !failsBelow {
			r.text.AddMissingDataNote(r.lineNumber(), "the output is truncated: "+o.IncompleteReason)
		}
	}
	return lineUsed
}

// markIncompleteDumps determines whether each kafka-console-consumer dump covers its whole topic.
func (r *reader) markIncompleteDumps() {
	for _, o := range r.text.Outputs {
		if o.Tool != ToolConsoleConsumer {
			continue
		}
		if o.sawUnknownTopic && o.InternalRecordCount() == 0 && !o.printsUserRecords() {
			o.topic(o.Option("topic")).Absent = true
		}
		fromStart := o.HasOption("from-beginning") || o.Option("offset") == "earliest" || o.Option("offset") == "0"
		most, limited := parseNumber(o.Option("max-messages"))
		stopped := limited && (int64(o.InternalRecordCount()) >= most || len(o.filters) > 0) || slices.Contains(o.filters, "head")
		switch {
		case stopped && fromStart:
			o.NewestMissing, o.IncompleteReason = true, "it stops after the first records (--max-messages, head)"
		case slices.Contains(o.filters, "sort"), slices.Contains(o.filters, "tac"):
			o.NewestMissing, o.IncompleteReason = true, "its records are not in topic order"
		case o.Failure != "":
			o.NewestMissing, o.IncompleteReason = true, "the tool failed with "+o.Failure
		case !fromStart || o.HasOption("group"):
			o.IncompleteReason = cmp.Or(o.IncompleteReason, "nothing shows that the topic was read from the beginning")
		case !o.hasTotal:
			o.IncompleteReason = cmp.Or(o.IncompleteReason, `its last line, "Processed a total of", is missing`)
			if o.MayBeTruncated && !slices.Contains(o.filters, "tail") && len(o.Syncs)+len(o.Checkpoints) > 0 {
				r.text.AddMissingDataNote(o.Line, "the pasted output ends within these records, so the newest may be missing: "+
					"paste them together with the shell prompt that follows")
			}
		}
	}
}
