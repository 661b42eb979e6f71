package offsetsfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

var (
	positionPattern    = lazy.MustCompile(`^([\w.-]+)\s*[\s,;:|]\s*(\d+)\s*[\s,;:|=@]\s*(\d+)[\s,;]*$`)
	logPositionPattern = lazy.MustCompile(`^([\w.-]+)-(\d+)\s*[=@]\s*(\d+)$`)
)

// ParseGrouplessOffset parses an offset written as orders:0=1200, orders,0,1200 or, as in Kafka's logs, orders-0@1200.
func ParseGrouplessOffset(text string) (plan.GrouplessOffset, error) {
	unquoted := strings.TrimSpace(strings.ReplaceAll(text, `"`, ""))
	f := positionPattern.FindStringSubmatch(unquoted)
	if f == nil {
		f = logPositionPattern.FindStringSubmatch(unquoted)
	}
	if f != nil {
		part, partErr := strconv.ParseInt(f[2], 10, 32)
		offset, offsetErr := strconv.ParseInt(f[3], 10, 64)
		if partErr == nil && offsetErr == nil {
			partition := kafka.TopicPartition{Topic: f[1], Partition: int32(part)}
			return plan.GrouplessOffset{TopicPartition: partition, Offset: offset}, nil
		}
	}
	return plan.GrouplessOffset{}, fmt.Errorf("invalid offset %.80q; expected TOPIC:PARTITION=OFFSET, such as orders:0=1200", text)
}

// ErrNoGrouplessOffsets means that a file has no TOPIC:PARTITION=OFFSET entries. Perhaps it lists consumer group offsets instead.
var ErrNoGrouplessOffsets = errors.New("the file contains no offsets")

// ReadGrouplessOffsets parses source offsets that belong to no consumer group. The text has one TOPIC:PARTITION=OFFSET or table row per
// line, or is in Spark's JSON format. Titles and # comments are skipped.
func ReadGrouplessOffsets(text []byte) ([]plan.GrouplessOffset, error) {
	lines := linesOf(string(text))
	var out []plan.GrouplessOffset
	var table *offsetTable
	for n, whole := range lines {
		line := cleanLine(whole)
		x, err := readPositionRow(table, whole)
		switch {
		case isFiller(line):
		case err == nil:
			out = append(out, x)
		case len(out) > 0 || table != nil:
			return nil, fmt.Errorf("line %d: %w", n+1, err)
		case isGroupTable(line):
			return nil, ErrNoGrouplessOffsets
		case line[0] == '{':
			return readSpark(strings.Join(slices.DeleteFunc(lines[n:], isEmptySparkSource), "\n"))
		default:
			if table, err = readAboveRows(line, err); err != nil {
				return nil, fmt.Errorf("line %d: %w", n+1, err)
			}
		}
	}
	if len(out) == 0 {
		return nil, ErrNoGrouplessOffsets
	}
	return out, nil
}

// readAboveRows handles a line of an offsets file that precedes the data. It returns the columns if the line is a header, and nil if it is
// a title. asRow is the error from parsing the line as data.
func readAboveRows(line string, asRow error) (*offsetTable, error) {
	if table := tableFromHeader(line); table != nil {
		return table, nil
	}
	if looksLikeRow(line) {
		return nil, fmt.Errorf("%w; or group,topic,partition,offset for a group", asRow)
	}
	return nil, checkTitle(line)
}

func readPositionRow(table *offsetTable, line string) (plan.GrouplessOffset, error) {
	if table == nil {
		return ParseGrouplessOffset(cleanLine(line))
	}
	w, err := table.read(line)
	if isInUsualOrder := table.topic == 0 && table.partition == 1 && table.offset == 2; err != nil && isInUsualOrder {
		if x, err := ParseGrouplessOffset(cleanLine(line)); err == nil { // the row may use a different separator than the header
			return x, nil
		}
	}
	if err != nil {
		return plan.GrouplessOffset{}, err
	}
	return ParseGrouplessOffset(fmt.Sprintf("%s:%d=%d", w.Topic, w.Partition, w.Offset))
}

func isGroupTable(line string) bool {
	if line = strings.ToLower(line); tableFromHeader(line) != nil || usualHeader.MatchString(line) && strings.ContainsAny(line, ",;|\t") {
		return strings.Contains(line, "group")
	}
	table, err := tableFromRow(line)
	return table != nil && table.hasGroups() && (err == nil || table.separator != ' ' && line[0] != '{' && looksLikeRow(line))
}

func isEmptySparkSource(line string) bool { return line == "-" }

// readSpark parses Spark offsets such as {"orders":{"0":1200}}, one object per source. It skips a checkpoint file's batch settings.
func readSpark(text string) (out []plan.GrouplessOffset, err error) {
	for values := json.NewDecoder(strings.NewReader(text)); strings.TrimSpace(text[values.InputOffset():]) != ""; {
		var raw json.RawMessage
		var topics map[string]map[int32]json.Number
		if err = values.Decode(&raw); err == nil && !bytes.Contains(raw, []byte(`"batchWatermarkMs"`)) {
			err = json.Unmarshal(raw, &topics)
		}
		if err != nil {
			return nil, errors.New(`the JSON is truncated, or is not of the form {"orders":{"0":1200}}`)
		}
		keys := len(topics)
		for _, partitions := range topics {
			keys += len(partitions)
		}
		if topics != nil && bytes.Count(raw, []byte(":")) > keys { // Unmarshal silently keeps the last of duplicate keys
			return nil, errors.New("the JSON lists a topic or a partition twice: keep only one")
		}
		for _, topic := range slices.Sorted(maps.Keys(topics)) {
			if len(topics[topic]) == 0 {
				return nil, fmt.Errorf("the JSON has no offsets for topic %.80q: add its partitions, or remove it", topic)
			}
			for _, part := range slices.Sorted(maps.Keys(topics[topic])) {
				x, err := ParseGrouplessOffset(fmt.Sprintf("%s:%d=%s", topic, part, topics[topic][part]))
				if err != nil {
					return nil, err
				}
				out = append(out, x)
			}
		}
	}
	if len(out) == 0 {
		return nil, errors.New(`the JSON contains no offsets; expected the form {"orders":{"0":1200}}`)
	}
	return out, nil
}
