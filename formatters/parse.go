package formatters

import (
	"fmt"
	"strconv"
	"strings"
)

// TextError reports a line that is not valid output of Kafka's console formatter.
type TextError struct {
	Kind   Kind
	Reason string
}

func (e *TextError) Error() string {
	return fmt.Sprintf("not the text form of a MirrorMaker 2 %s: %s", e.Kind, e.Reason)
}

// ParseOffsetSync parses a line printed by Kafka's OffsetSyncFormatter. Any error is a *TextError.
func ParseOffsetSync(line string) (OffsetSyncRecord, error) {
	t := newTextParser(OffsetSync, "OffsetSync{", line)
	var s OffsetSyncRecord
	s.Downstream = t.lastNumber("downstreamOffset")
	s.Upstream = t.lastNumber("upstreamOffset")
	s.Topic, s.Partition = t.partition(t.firstField("topicPartition"))
	if t.err != nil {
		return OffsetSyncRecord{}, t.err
	}
	return s, nil
}

// ParseCheckpoint parses a line printed by Kafka's CheckpointFormatter, accepting the old misspelling "metatadata". Kafka escapes nothing,
// so if a line can be split into fields in several ways, the split with the longest metadata wins. Any error is a *TextError.
func ParseCheckpoint(line string) (CheckpointRecord, error) {
	t := newTextParser(Checkpoint, "Checkpoint{", line)
	if t.err != nil {
		return CheckpointRecord{}, t.err
	}
	const sep = ", upstreamOffset="
	// The group ID and the metadata may also contain ", upstreamOffset=", so try each occurrence from the left.
	failure := t.fail("there is no field upstreamOffset")
	for at := 0; ; {
		i := strings.Index(t.rest[at:], sep)
		if i < 0 {
			return CheckpointRecord{}, failure
		}
		c, err := parseCheckpointAt(t.rest, at+i, len(sep))
		if err == nil {
			return c, nil
		}
		failure = err
		at += i + 1
	}
}

// parseCheckpointAt parses s, the text between a checkpoint's braces, assuming that the real ", upstreamOffset=" starts at index i.
func parseCheckpointAt(s string, i, sepLen int) (CheckpointRecord, error) {
	t := textParser{kind: Checkpoint}
	var c CheckpointRecord
	head, tail := s[:i], s[i+sepLen:]
	up, tail, ok := strings.Cut(tail, ", downstreamOffset=")
	if !ok {
		return c, t.fail("there is no field downstreamOffset after upstreamOffset")
	}
	down, tail, ok := strings.Cut(tail, ", ")
	if !ok {
		return c, t.fail("there is no field metadata after downstreamOffset")
	}
	word, metadata, ok := strings.Cut(tail, "=")
	if !ok || word != "metadata" && word != misspeltMetadata {
		return c, t.fail("there is no field metadata after downstreamOffset")
	}
	c.Metadata = metadata
	c.Upstream, c.Downstream = t.number("upstreamOffset", up), t.number("downstreamOffset", down)
	group, ok := strings.CutPrefix(head, "consumerGroupId=")
	// The group ID may contain ", topicPartition=" too. A topic name cannot, so the last occurrence is the real field.
	at := strings.LastIndex(group, ", topicPartition=")
	if !ok || at < 0 {
		return c, t.fail("it does not begin with consumerGroupId and topicPartition")
	}
	c.Group = group[:at]
	c.Topic, c.Partition = t.partition(group[at+len(", topicPartition="):])
	if t.err != nil {
		return CheckpointRecord{}, t.err
	}
	return c, nil
}

// ParseHeartbeat parses a line printed by Kafka's HeartbeatFormatter. Any error is a *TextError.
func ParseHeartbeat(line string) (HeartbeatRecord, error) {
	t := newTextParser(Heartbeat, "Heartbeat{", line)
	var h HeartbeatRecord
	h.Timestamp = t.lastNumber("timestamp")
	h.Target = t.lastField("targetClusterAlias")
	h.Source = t.firstField("sourceClusterAlias")
	if t.err != nil {
		return HeartbeatRecord{}, t.err
	}
	return h, nil
}

// textParser consumes the fields between a line's braces from right to left.
type textParser struct {
	kind Kind
	rest string
	err  error
}

func newTextParser(k Kind, head, line string) *textParser {
	t := &textParser{kind: k}
	s := strings.TrimLeft(strings.TrimRight(line, "\r\n"), " \t")
	rest, ok := strings.CutPrefix(s, head)
	if !ok {
		t.fail("it does not begin with " + head)
	}
	if rest, ok = strings.CutSuffix(strings.TrimRight(rest, " \t"), "}"); !ok {
		t.fail("it does not end with }")
	}
	t.rest = rest
	return t
}

func (t *textParser) fail(why string) error {
	if t.err == nil {
		t.err = &TextError{t.kind, why}
	}
	return t.err
}

// lastField removes the trailing ", name=value" and returns the value.
func (t *textParser) lastField(name string) string {
	i := strings.LastIndex(t.rest, ", "+name+"=")
	if i < 0 {
		t.fail("there is no field " + name)
		return ""
	}
	v := t.rest[i+len(name)+3:]
	t.rest = t.rest[:i]
	return v
}

// firstField returns the value of the leading field. All other fields must have been removed.
func (t *textParser) firstField(name string) string {
	v, ok := strings.CutPrefix(t.rest, name+"=")
	if !ok {
		t.fail("it does not begin with " + name)
	}
	return v
}

func (t *textParser) lastNumber(name string) int64 { return t.number(name, t.lastField(name)) }

func (t *textParser) number(name, s string) int64 {
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil {
		t.fail(fmt.Sprintf("field %s is %q, not a number of 64 bits", name, s))
	}
	return n
}

// partition splits "topic-partition" at the last '-', since topic names may contain dashes.
func (t *textParser) partition(s string) (string, int32) {
	i := strings.LastIndexByte(s, '-')
	if i <= 0 {
		t.fail(fmt.Sprintf("topicPartition is %q, not a topic and a partition", s))
		return "", 0
	}
	p, err := strconv.ParseInt(s[i+1:], 10, 32)
	if err != nil || p < 0 {
		t.fail(fmt.Sprintf("topicPartition is %q, whose last part is no partition", s))
		return "", 0
	}
	return s[:i], int32(p)
}
