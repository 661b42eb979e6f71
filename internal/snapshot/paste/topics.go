package paste

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

var (
	topicLine         = lazy.MustCompile(`^Topic: ?([\w.-]+)\s+(?:TopicId|PartitionCount|Partition):`)
	topicHeader       = lazy.MustCompile(`(?:TopicId:\s*(\S+)\s+)?PartitionCount:\s*(\d+)\s+ReplicationFactor:\s*\d+\s+Configs:\s*(\S*)`)
	topicRow          = lazy.MustCompile(`Partition:\s*(\d+)\s+Leader:\s*(none|-?\d+)\s+Replicas:\s*([\d,]+)\s+Isr: ?([\d,]*)`)
	topicContinuation = lazy.MustCompile(`^(?:[\d,]+(?:\s|$)|(?:PartitionCount|ReplicationFactor|Configs|Leader|Replicas|Isr|Elr|LastKnownElr):|[a-z.]+=\S*$|N/A)`)
	topicConfig       = lazy.MustCompile(`([a-z.]+)=((?:compact,delete|delete,compact)|[^,]*)`)
	offsetLine        = lazy.MustCompile(`^([\w.-]*[A-Za-z_][\w.-]*):(\d+):(\d*)$`)
	configsHeader     = lazy.MustCompile(`^(?:Dynamic c|All c|Default c|C)onfigs for (\S+) '?([^' ]+)'? .*?are:?\s*(.*)$`)
	configLine        = lazy.MustCompile(`^([a-z][\w.]+)=(.*?)\s+sensitive=(?:true|false)`)
)

// parseTopicLine parses a line printed by kafka-topics, kafka-get-offsets or kafka-configs.
func (r *reader) parseTopicLine(s string) lineResult {
	if m := topicLine.FindStringSubmatch(s); m != nil {
		return r.parseTopicDescription(m[1], r.joinLines(s, " ", func(_, below string) bool { return topicContinuation.MatchString(below) }))
	}
	if m := offsetLine.FindStringSubmatch(s); m != nil {
		return r.addLogOffset(m[1], m[2], m[3])
	}
	if m := configsHeader.FindStringSubmatch(s); m != nil {
		r.outputFor(ToolConfigs)
		if r.currentName = m[2]; m[1] != "topic" {
			r.currentName = ""
			return lineIgnored
		}
		r.out.topic(r.currentName).addConfigs(m[3])
		return lineUsed
	}
	if m := configLine.FindStringSubmatch(s); m != nil {
		r.joinLines(s, " ", func(sofar, below string) bool {
			return !strings.HasSuffix(sofar, "}") && strings.Contains(below, "=") && !startsBlock(below)
		})
		return r.addTopicConfig(m[1], m[2])
	}
	return noMatch
}

func (r *reader) parseTopicDescription(name, s string) lineResult {
	o := r.outputFor(ToolTopics)
	if m := topicHeader.FindStringSubmatch(s); m != nil && !r.mayBeTruncated() {
		t := o.topic(name)
		t.ID = m[1]
		t.PartitionCount, _ = strconv.Atoi(m[2])
		if isWhole := m[3] == "" || strings.LastIndex(m[3], "=") > strings.LastIndex(m[3], ","); isWhole {
			t.Config["cleanup.policy"] = "delete" // the default: kafka-topics would print any other value, even one set on the broker
		}
		t.addConfigs(m[3])
		return lineUsed
	}
	m := topicRow.FindStringSubmatch(s)
	if m == nil || r.mayBeTruncated() && len(m[4]) < len(m[3]) {
		return lineUnparsed
	}
	id, _ := parsePartition(m[1])
	count := func(list string) int { return len(strings.FieldsFunc(list, func(c rune) bool { return c == ',' })) }
	p := o.partition(name, id)
	p.Leader, p.Replicas, p.ISR = -1, count(m[3]), count(m[4])
	if leader, ok := parsePartition(m[2]); ok {
		p.Leader = leader
	}
	return lineUsed
}

func (t *Topic) addConfigs(list string) {
	for _, m := range topicConfig.FindAllStringSubmatch(list, -1) {
		if collected.IsTakenFromPaste(m[1]) {
			t.Config[m[1]] = m[2]
		}
	}
}

func (r *reader) addTopicConfig(key, value string) lineResult {
	o := r.outputFor(ToolConfigs)
	name := cmp.Or(r.currentName, o.Option("topic"))
	if o.Option("entity-type") == "topics" {
		name = cmp.Or(name, o.Option("entity-name"))
	}
	if name == "" || !collected.IsTakenFromPaste(key) {
		return lineIgnored
	}
	o.topic(name).Config[key] = value
	return lineUsed
}

func (r *reader) addLogOffset(topic, partition, offset string) lineResult {
	o := r.outputFor(ToolGetOffsets)
	id, numbered := parsePartition(partition)
	n, ok := parseNumber(offset)
	switch time := o.Option("time"); {
	case !o.HasCommandLine(), o.truncated && time == "":
		if o.IncompleteReason == "" {
			o.IncompleteReason = "its command line is incomplete"
			r.text.AddNote(o.Line, "not used: without the complete command line and --time, "+
				"it is unknown whether these are log start or log end offsets")
		}
		return lineIgnored
	case !slices.Contains([]string{"", "-1", "latest", "-2", "earliest"}, time):
		return lineIgnored
	case !numbered || !ok || r.mayBeTruncated():
		return lineUnparsed
	case time == "-2" || time == "earliest":
		o.partition(topic, id).Start = snapshot.KnownFact(n)
	default:
		o.partition(topic, id).End = snapshot.KnownFact(n)
	}
	return lineUsed
}
