// Package paste parses terminal output pasted into tickets, chats and wikis: the output of Kafka's CLI tools, mixed with settings, Connect
// REST responses, logs and prose. It classifies every line and detects truncated output.
//
// Package assemble decides which cluster each command ran against and builds the snapshot.
package paste

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/logs"
)

// ParsedFile holds the command output, configuration and log lines found in one pasted file.
type ParsedFile struct {
	snapshot.InputFile
	Outputs   []*CommandOutput
	Documents []Document
	Log       *logs.FileSummary // nil if the file has no log lines
}

// Document is a block of JSON, YAML or properties within a pasted file.
type Document struct {
	Line, Lines int
	Bytes       []byte
	IsConfig    bool // the document was used as the MirrorMaker 2 configuration
}

type Tool string

const (
	ToolConsumerGroups      Tool = "kafka-consumer-groups"
	ToolConsoleConsumer     Tool = "kafka-console-consumer"
	ToolTopics              Tool = "kafka-topics"
	ToolGetOffsets          Tool = "kafka-get-offsets"
	ToolConfigs             Tool = "kafka-configs"
	ToolOffsetSyncInspector Tool = "offset-sync-inspector"
)

// CommandOutput is what one Kafka CLI command printed, in parsed form.
type CommandOutput struct {
	Line      int
	Command          // only Tool is set if the command line was not pasted
	Heading   string // the line of prose above the output
	PrintedAt int64  // when the output was printed (ms), from a date command or the tool's log lines; 0 if unknown

	IncompleteReason string // why table rows or records may be missing; empty if complete
	NewestMissing    bool   // the output is incomplete and may lack the topic's newest records
	MayBeTruncated   bool   // the file ends within this output, with no sign that the tool had finished
	Failure          string // name of the exception that the tool failed with

	Groups map[string]*Group
	Topics map[string]*Topic

	Syncs         []mm2.OffsetSync
	Checkpoints   []mm2.Checkpoint
	Heartbeats    []mm2.Heartbeat
	JSONRecords   []kafka.Record // JSON records, as in Connect's config, status and offset topics
	InspectorRows []InspectorRow

	hasTotal        bool     // the console consumer printed "Processed a total of N messages"
	sawUnknownTopic bool     // it logged that its topic does not exist
	names           []string // group or topic names in the order printed
}

type Group struct {
	snapshot.Group
	Committed   map[kafka.TopicPartition]int64 // nil if the group appears in no offsets table
	Uncommitted map[kafka.TopicPartition]bool  // partitions whose CURRENT-OFFSET is "-"
}

func (g *Group) setCommittedOffset(tp kafka.TopicPartition, offset snapshot.Fact[int64]) {
	if g.Committed == nil {
		g.Committed = map[kafka.TopicPartition]int64{}
	}
	switch {
	case offset.Known():
		g.Committed[tp] = offset.ValueOr(0)
	case g.Uncommitted == nil:
		g.Uncommitted = map[kafka.TopicPartition]bool{tp: true}
	default:
		g.Uncommitted[tp] = true
	}
}

type Topic struct {
	Absent         bool
	ID             string
	PartitionCount int // 0 if unknown
	Config         map[string]string
	Partitions     map[int32]*snapshot.Partition
}

func (o *CommandOutput) group(id string) *Group {
	if o.Groups[id] == nil {
		o.Groups[id] = &Group{Group: snapshot.Group{ID: id}}
	}
	return o.Groups[id]
}

func (o *CommandOutput) topic(name string) *Topic {
	if o.Topics[name] == nil {
		o.Topics[name] = &Topic{Config: map[string]string{}, Partitions: map[int32]*snapshot.Partition{}}
	}
	return o.Topics[name]
}

func (o *CommandOutput) partition(topic string, id int32) *snapshot.Partition {
	t := o.topic(topic)
	if t.Partitions[id] == nil {
		t.Partitions[id] = &snapshot.Partition{ID: id}
	}
	return t.Partitions[id]
}

func (o *CommandOutput) InternalRecordCount() int {
	return len(o.Syncs) + len(o.Checkpoints) + len(o.Heartbeats) + len(o.JSONRecords)
}

func (o *CommandOutput) isEmpty() bool {
	return len(o.Groups)+len(o.Topics)+len(o.InspectorRows)+o.InternalRecordCount() == 0 && !o.hasTotal && o.Failure == ""
}

// ListsAllGroupsOrTopics reports whether the output lists every group or every topic of its cluster.
func (o *CommandOutput) ListsAllGroupsOrTopics() bool {
	if o.IncompleteReason != "" || o.Failure != "" || o.Option("topic") != "" || o.hasSelector() {
		return false
	}
	return o.HasOption("list") || o.HasOption("describe") && (o.Tool == ToolTopics && !o.truncated && len(o.Topics) > 1 || o.HasOption("all-groups"))
}

func (o *CommandOutput) LastPrintedName() string {
	if len(o.names) == 0 {
		return ""
	}
	return o.names[len(o.names)-1]
}

// LastNameIfSorted returns the last name of a sorted listing, or "" if it is unsorted. A truncated listing is complete up to that name.
func (o *CommandOutput) LastNameIfSorted() string {
	if sorts := o.Tool == ToolTopics && o.HasOption("list") || o.HasOption("all-groups") && o.HasOption("describe"); !sorts || !slices.IsSorted(o.names) {
		return ""
	}
	return o.LastPrintedName()
}

// maxNotes limits the notes to the user about one pasted file. One more is allowed if it reports missing data.
const maxNotes = 20

func (p *ParsedFile) AddNote(line int, says string) {
	if len(p.Notes) < maxNotes {
		p.Notes = append(p.Notes, snapshot.InputNote{Line: line, Message: says})
	}
}

func (p *ParsedFile) AddMissingDataNote(line int, says string) {
	if len(p.Notes) <= maxNotes {
		p.Notes = append(p.Notes, snapshot.InputNote{Line: line, Message: says, MissingData: true})
	}
}
