package repair

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// sourcePartition is the key under which MirrorSourceConnector stores its offset for a partition. The fields are in the
// order of the worker's own JSON, since a key in the offset storage topic must match byte for byte.
type sourcePartition struct {
	Cluster   string `json:"cluster"`
	Partition int32  `json:"partition"`
	Topic     string `json:"topic"`
}

// sourceOffset is a stored offset in the format of Connect's REST API (KIP-875).
type sourceOffset struct {
	Partition sourcePartition `json:"partition"`
	Offset    *lastReplicated `json:"offset"` // nil deletes the stored offset
}

type lastReplicated struct {
	Offset int64 `json:"offset"`
}

func offsetsJSON(offsets []sourceOffset) string {
	return finding.JSONText(map[string]any{"offsets": offsets})
}

func offsetsFile(offsets []sourceOffset) shell.File {
	return shell.File{Name: "offsets.json", Lines: []string{offsetsJSON(offsets)}}
}

const (
	storeOffsetsText     = "store the start offsets, so that only new records are replicated"
	storeOffsetsUndo     = "none needed: they have no effect while the topics do not pass the filter"
	offsetsStoredText    = "the start offsets are stored"
	offsetsNotStoredText = "the start offsets are not stored, so old records would be replicated; repeat that step"
)

func deleteSourceOffsetsText(partitions []sourcePartition) string {
	topics := lists.Map(partitions, func(p sourcePartition) string { return p.Topic })
	return "delete the stored source offsets of " + flow.JoinTruncated(slices.Compact(topics), 3)
}

// deleteSourceOffsetsStep makes the source connector replicate partitions from the beginning. Storing 0 would not do:
// the connector would resume at offset 1.
type deleteSourceOffsetsStep struct {
	partitions      []flow.GroupPartition
	withOffsetSyncs bool // the fix goes on to delete the offset-syncs topic
}

func (s deleteSourceOffsetsStep) plan(m *flowModel) action {
	source := []string{flow.SourceConnectorClass}
	keys := make([]sourcePartition, len(s.partitions))
	for i, p := range s.partitions {
		keys[i] = sourcePartition{Cluster: m.Source, Partition: p.Part, Topic: p.Topic}
	}
	instruction := m.deployment.deleteSourceOffsets(keys)
	instruction.Destructive, instruction.Undo = true, "none: the partitions are replicated again"
	instruction.Program = guard(m.deployment.stopped(source), instruction.Program)
	if s.withOffsetSyncs { // a new offset-syncs topic shows that the fix has been run, and a second run would replicate again
		instruction.Program = unlessTopicWasDeleted(m.OffsetSyncsCluster(), m.SyncsTopic, instruction.Program)
	}
	return action{
		objection:    m.checkStopped(source, "its stored offsets"),
		instructions: []finding.FixStep{instruction},
	}
}

func (deleteSourceOffsetsStep) apply(*flowModel) {} // the model holds no offsets

// checkStopped objects to deleting something unless earlier steps have stopped the connectors that use it.
func (m *flowModel) checkStopped(connectors []string, what string) *objection {
	for _, connector := range connectors {
		for _, own := range m.perConnector(connector) {
			if own.states[connector] != snapshot.Stopped && !m.hasNeverHad(connector) {
				text := fmt.Sprintf("This fix is withheld: it would delete %s while %s runs.", what, own.ConnectorName(connector))
				return &objection{text: text, lacksStop: true}
			}
		}
	}
	return nil
}

func deleteSourceOffsetsByTombstone(f *flow.Flow, partitions []sourcePartition) finding.FixStep {
	lines := lists.Map(partitions, func(partition sourcePartition) string { return offsetRecord(f, partition, "NULL") })
	writeTo := func(quotedTopic string) shell.Statement {
		return feed(shell.File{Name: "tombstones.txt", Lines: lines}, produceKeyedRecordsCommand(f.Dst, quotedTopic)+" --property null.marker=NULL")
	}
	topic, hint := offsetStorageTopic(f)
	program := writeTo(topic)
	if own := ownOffsetsTopic(f); own != "" {
		program = chain(writeTo(finding.ShellQuote(own)), program)
	}
	return finding.FixStep{Text: deleteSourceOffsetsText(partitions) + " (requires the tool from Kafka 3.2 or newer)" + hint, Program: program}
}

// ownOffsetsTopic returns the topic on the target in which the source connector stores its own offsets, or "". An offset there
// outranks the worker's, which counts wherever that topic has none (KIP-618, Kafka 3.3).
func ownOffsetsTopic(f *flow.Flow) string {
	if workerAtLeast(f, 3, 3, 0) == tristate.No {
		return ""
	}
	return f.Setting(flow.SourceConnectorClass, mm2.KeyOwnOffsetsTopic).OrZero().Value
}

// offsetRecord returns a record of the offset storage topic, as a line KEY|VALUE for the console producer.
func offsetRecord(f *flow.Flow, partition sourcePartition, value string) string {
	return finding.JSONText([]any{f.ConnectorName(flow.SourceConnectorClass), partition}) + "|" + value
}

func offsetRecords(f *flow.Flow, offsets []sourceOffset) shell.File {
	lines := lists.Map(offsets, func(o sourceOffset) string { return offsetRecord(f, o.Partition, finding.JSONText(o.Offset)) })
	return shell.File{Name: "offsets.txt", Lines: lines}
}

// offsetStorageTopic returns the worker's offset storage topic, quoted for the shell. If it is unknown, the command takes
// it from a variable, and hint says so.
func offsetStorageTopic(f *flow.Flow) (quoted, hint string) {
	hasNoDefault := f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeMSKConnect
	if hasNoDefault && !f.Setting(flow.WorkerComponent, "offset.storage.topic").Known() {
		return `"${OFFSETS_TOPIC:?}"`, "; set OFFSETS_TOPIC to the worker's offset.storage.topic first"
	}
	return finding.ShellQuote(f.WorkerName(mm2.OffsetStorageTopic)), ""
}

// storeSourceOffsetsStep tells a source connector on Connect where to begin. Once the connector has the topics, the same
// offsets would rewind it and replicate records twice, so the command then does nothing.
type storeSourceOffsetsStep struct {
	offsets   []sourceOffset
	inclusion snapshot.NameValue // the setting with which a later step lets the topics pass
}

func (s storeSourceOffsetsStep) plan(m *flowModel) action {
	var instructions []finding.FixStep
	if api, hasAPI := offsetsAPIOf(m.deployment); hasAPI {
		instructions = api.alterOffsets(s.offsets)
	} else {
		cluster := m.workerCluster()
		topic, hint := offsetStorageTopic(m.Flow)
		if own := ownOffsetsTopic(m.Flow); own != "" && !m.isCreated { // a new connector's own topic is still empty
			cluster, topic, hint = m.Dst, finding.ShellQuote(own), ""
		}
		instructions = []finding.FixStep{{
			Text:    storeOffsetsText + hint,
			Program: feed(offsetRecords(m.Flow, s.offsets), produceKeyedRecordsCommand(cluster, topic)),
		}}
	}
	store := &instructions[len(instructions)-1]
	store.Program = unlessDone(m.deployment.(connectorHost).readFilter(s.inclusion.Name), nowIsNot(s.inclusion.Value),
		m.Name()+" already replicates these topics", store.Program)
	store.Undo = cmp.Or(store.Undo, storeOffsetsUndo)
	return action{instructions: instructions}
}

func (storeSourceOffsetsStep) apply(*flowModel) {} // the model holds no offsets

// workerCluster returns the cluster that holds the worker's storage topics. On plain Connect, a return flow shares the
// workers of the opposite flow, which are attached to its source.
func (m *flowModel) workerCluster() *flow.Cluster {
	overridesProducer := m.Setting(flow.SourceConnectorClass, mm2.KeyProducerOverrideBootstrap).Known()
	if m.Mode == mm2.ModeConnect && (m.isCreated || overridesProducer) && !m.isOnWorkersOfTarget {
		return m.Src
	}
	return m.Dst
}

// keepHigherOffsetsProgram is an awk program. It reads the stored records, a line "new", and the new records. It prints
// those new ones that are higher than the stored offset, so that a second run does not rewind the connector.
const keepHigherOffsetsProgram = `$0 == "new" { new = 1; next } { n = $2; gsub(/[^0-9]/, "", n) } ` +
	`!new { stored[$1] = n; next } stored[$1] == "" || n + 0 > stored[$1] + 0`

// storeOffsetsInStoppedProcess returns the steps that tell a dedicated MirrorMaker 2 where to begin. They first create
// the topic, in case the flow's worker has never run: it refuses an auto-created one, which is not compacted.
func storeOffsetsInStoppedProcess(f *flow.Flow, offsets []sourceOffset) []Step {
	if len(offsets) == 0 {
		return nil
	}
	topic := finding.ShellQuote(decidingOffsetsTopic(f))
	return []Step{
		ManualStep{
			Text:    "create the worker's offset storage topic on " + f.Target + ", unless it exists",
			Program: shell.Run(TopicsCommand(AsAdmin(f.Dst), "--create --if-not-exists --config cleanup.policy=compact --topic "+topic)),
			Undo:    finding.UndoNotNeeded,
		},
		ManualStep{Text: storeOffsetsText, Program: raiseStoredOffsets(f, offsetRecords(f, offsets)), Undo: storeOffsetsUndo},
	}
}

// decidingOffsetsTopic returns the topic whose offsets the source connector of a dedicated MirrorMaker 2 reads first.
func decidingOffsetsTopic(f *flow.Flow) string {
	return cmp.Or(ownOffsetsTopic(f), f.WorkerName(mm2.OffsetStorageTopic))
}

// raiseStoredOffsets returns the commands that write records to the offset storage topic of a dedicated MirrorMaker 2,
// except where it has a higher offset.
func raiseStoredOffsets(f *flow.Flow, records shell.File) shell.Statement {
	name := decidingOffsetsTopic(f)
	topic := finding.ShellQuote(name)
	readStored := ConsumeTopicCommand(AsAdmin(f.Dst), name, 0, "", "").Command + " --property 'key.separator=|' 2>/dev/null"
	notRead := name + " could not be read; check the permission to read it, and repeat this step"
	read := "{ stored=$(" + readStored + ") || " + shell.FailWith(notRead) + "; }"
	// The console consumer exits with 0 after any error or timeout, which would look as if no offset were stored.
	wasRead := condition{
		Test:    `printf %s "$stored" | grep -qF '|' || ` + outputIs(sumOfEndOffsets(f.Dst, name), "0"),
		Failure: notRead,
	}
	store := fmt.Sprintf("{ printf '%%s\\n' \"$stored\" new; %s; } |\n  awk -F'|' %s |\n  %s",
		records.Print(), finding.ShellQuote(keepHigherOffsetsProgram),
		produceKeyedRecordsCommand(f.Dst, topic))
	inSubshell := "(" + shell.Inline(chain(shell.Pipeline(read), shell.Require(wasRead), shell.Pipeline(store))) + ")"
	return chain(records, shell.Pipeline(inSubshell))
}

// offsetsToResumeAt returns what to store so that f continues the topics at the given offsets. MirrorMaker 2 stores the
// last replicated offset, and resumes after it.
func offsetsToResumeAt(f *flow.Flow, topics []string, starts map[kafka.TopicPartition]int64) (offsets []sourceOffset) {
	for _, p := range slices.SortedFunc(maps.Keys(starts), kafka.TopicPartition.Compare) {
		if start := starts[p]; start > 0 && slices.Contains(topics, p.Topic) {
			offsets = append(offsets, sourceOffset{
				Partition: sourcePartition{Cluster: f.Source, Partition: p.Partition, Topic: p.Topic},
				Offset:    &lastReplicated{Offset: start - 1},
			})
		}
	}
	return offsets
}
