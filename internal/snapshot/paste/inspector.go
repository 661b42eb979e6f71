package paste

import (
	"cmp"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// InspectorRow is a CSV row from Aiven's offset-sync-inspector, which covers both clusters. It has 20 columns, or 11 in early builds that omit
// the log start and end offsets.
type InspectorRow struct {
	Flow, Group string
	kafka.TopicPartition
	source, target inspectedSide
}

type inspectedSide struct {
	committed, start, end snapshot.Fact[int64]
	state                 kafka.GroupState
}

// parseInspectorRow parses one CSV row printed by Aiven's offset-sync-inspector, a tool that lists a group's offsets on
// both the source and the target cluster, and appends it to r.out.InspectorRows. Cells are found by column name. The
// last column is free text with unquoted commas, so a row may have more cells than the header.
func (r *reader) parseInspectorRow(cells []string) lineResult {
	cell := func(column string) string { return r.table.cell(cells, column) }
	side := func(of string) inspectedSide {
		return inspectedSide{committed: parseOffset(cmp.Or(strings.TrimSuffix(cell(of+"-OFFSET"), "null"), "-")),
			start: parseOffset(cell(of + "-START")), end: parseOffset(cell(of + "-END")), state: kafka.GroupState(cell(of + "-STATE"))}
	}
	row := InspectorRow{Flow: cell("CLUSTER-PAIR"), Group: cell("GROUP"), source: side("SOURCE"), target: side("TARGET")}
	partition, numbered := parsePartition(cell("PARTITION"))
	hasOffsets := r.table.has("TARGET-OFFSET") && !row.source.committed.Unknown() && !row.target.committed.Unknown()
	switch {
	case !numbered && separatorOf(r.lines[r.pos].text) == 0:
		return noMatch
	case !numbered || len(cells) < len(r.table.columns) || row.Group == "" || !hasOffsets:
		return lineUnparsed
	}
	row.Topic, row.Partition = cell("TOPIC"), partition
	r.out.InspectorRows = append(r.out.InspectorRows, row)
	return lineUsed
}

// SplitByCluster splits an offset-sync-inspector table into a source and a target CommandOutput. The inspector looks up target offsets
// under the source topic's name, so they are wrong if the target topic is renamed. Such offsets are dropped, and misnamed is true.
func (o *CommandOutput) SplitByCluster(flow string, isOnly bool, copyOf func(topic string) string) (source, target *CommandOutput, misnamed bool) {
	side := func() *CommandOutput {
		return &CommandOutput{
			Line:             o.Line,
			PrintedAt:        o.PrintedAt,
			Command:          Command{Tool: ToolConsumerGroups},
			Groups:           map[string]*Group{},
			Topics:           map[string]*Topic{},
			IncompleteReason: cmp.Or(o.IncompleteReason, "the inspector prints only a subset of groups and partitions"),
		}
	}
	source, target = side(), side()
	for _, row := range o.InspectorRows {
		if isOfFlow := row.Flow == flow || row.Flow == "" && isOnly; !isOfFlow {
			continue
		}
		copied := kafka.TopicPartition{Topic: copyOf(row.Topic), Partition: row.Partition}
		if copied.Topic != row.Topic {
			row.target.committed, misnamed = snapshot.Fact[int64]{}, true
		}
		source.addInspectorSide(row.Group, row.TopicPartition, row.source)
		target.addInspectorSide(row.Group, copied, row.target)
	}
	return source, target, misnamed
}

func (o *CommandOutput) addInspectorSide(group string, tp kafka.TopicPartition, side inspectedSide) {
	if side.start.Known() && side.end.Known() {
		p := o.partition(tp.Topic, tp.Partition)
		p.Start, p.End = side.start, side.end
	}
	if side.state == kafka.StateEmpty || side.state.Active() {
		o.group(group).State = snapshot.KnownFact(side.state)
	}
	if side.committed.ValueOr(0) < 0 {
		side.committed = snapshot.AbsentFact[int64]()
	}
	if !side.committed.Unknown() {
		o.group(group).setCommittedOffset(tp, side.committed)
	}
}
