package plan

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
)

var (
	looseFields = lazy.MustCompile(`^([\w.-]+)\s*[\s,;:|]\s*(\d+)\s*[\s,;:|=@]\s*(\d+)[\s,;]*$`)
	looseInLog  = lazy.MustCompile(`^([\w.-]+)-(\d+)\s*[=@]\s*(\d+)$`)
	separator   = lazy.MustCompile(` *[,;|\t] *`)
	comment     = lazy.MustCompile(`^\s*#.*| #( .*|[^,;\t]*)$`)
	// looksLikeRow tells a row, however wrong, from a title.
	looksLikeRow = lazy.MustCompile(`[,;:|=@\t]\s*-?\d|^\S+\s+-?\d+(\s+\S+)?$|\s\d+\s+-?\d+$`)
)

// ParseLoose reads orders:0=1200; also orders,0,1200 and, as Kafka's logs have it, orders-0@1200.
func ParseLoose(text string) (Loose, error) {
	bare := strings.TrimSpace(strings.ReplaceAll(text, `"`, ""))
	f := looseFields.FindStringSubmatch(bare)
	if f == nil {
		f = looseInLog.FindStringSubmatch(bare)
	}
	if f != nil {
		part, partErr := strconv.ParseInt(f[2], 10, 32)
		offset, offsetErr := strconv.ParseInt(f[3], 10, 64)
		if partErr == nil && offsetErr == nil {
			return Loose{kafka.TopicPartition{Topic: f[1], Partition: int32(part)}, offset}, nil
		}
	}
	return Loose{}, fmt.Errorf("%.80q is no position; write TOPIC:PARTITION=OFFSET, such as orders:0=1200", text)
}

// ErrNoLoose is for a file whose first row is no position: it may be one of offsets for groups.
var ErrNoLoose = errors.New("the file holds no positions")

// ReadLoose reads one position a line, below any titles and with # before comments; or offsets as Spark writes them.
func ReadLoose(text []byte) ([]Loose, error) {
	var out []Loose
	var head looseHead
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "").Replace(string(text)), "\n")
	for n, line := range lines {
		line = strings.TrimSpace(comment.ReplaceAllString(line, ""))
		x, err := head.read(line)
		switch {
		case strings.Trim(line, ",;|-` ") == "":
		case err == nil:
			out = append(out, x)
		case len(out) > 0 || head.columns > 0:
			return nil, fmt.Errorf("line %d: %w", n+1, err)
		case line[0] == '{':
			return readSpark(strings.Join(lines[n:], "\n"))
		case headIn(line).columns > 0:
			head = headIn(line)
		case strings.Count(line, ",") >= 3:
			return nil, ErrNoLoose
		case looksLikeRow.MatchString(line):
			return nil, fmt.Errorf("line %d: %w; or group,topic,partition,offset for a group", n+1, err)
		case namesOffsetFirst(strings.ToLower(line)):
			return nil, fmt.Errorf("line %d: the columns must stand in the order topic, partition, offset", n+1)
		}
	}
	if len(out) == 0 {
		return nil, ErrNoLoose
	}
	return out, nil
}

// looseHead tells in which columns topic, partition and offset stand, and how many there are; the zero value is no head.
type looseHead struct {
	at      [3]int
	columns int
}

func cellsOf(line string) []string {
	if line = strings.ReplaceAll(line, `"`, ""); !separator.MatchString(line) {
		return strings.Fields(line)
	}
	return separator.Split(line, -1)
}

// headIn finds no head in a table with groups, which holds offsets to be written.
func headIn(line string) (h looseHead) {
	cells := cellsOf(strings.ToLower(line))
	for i, name := range []string{"topic", "partition", "offset"} {
		h.at[i] = slices.Index(cells, name)
	}
	if !slices.Contains(h.at[:], -1) && !strings.Contains(strings.ToLower(line), "group") {
		h.columns = len(cells)
	}
	return h
}

func (h looseHead) read(line string) (Loose, error) {
	cells := cellsOf(line)
	switch {
	case h.columns == 0:
		return ParseLoose(line)
	case len(cells) > h.columns || len(cells) <= slices.Max(h.at[:]):
		return Loose{}, fmt.Errorf("%d fields, where the head has %d", len(cells), h.columns)
	}
	return ParseLoose(cells[h.at[0]] + ":" + cells[h.at[1]] + "=" + cells[h.at[2]])
}

func namesOffsetFirst(head string) bool {
	_, rest, _ := strings.Cut(head, "offset")
	return strings.HasPrefix(strings.Trim(head, `"`), "topic") && strings.Contains(rest, "partition")
}

// readSpark reads {"orders":{"0":1200}}. A file of a checkpoint has the batch's settings first, then one such object for each source.
func readSpark(text string) (out []Loose, err error) {
	for values := json.NewDecoder(strings.NewReader(text)); values.More(); {
		var raw json.RawMessage
		var topics map[string]map[int32]json.Number
		if err = values.Decode(&raw); err == nil && !bytes.Contains(raw, []byte(`"batchWatermarkMs"`)) {
			err = json.Unmarshal(raw, &topics)
		}
		if err != nil {
			return nil, errors.New(`this JSON is cut, or is not of the form {"orders":{"0":1200}}`)
		}
		keys := len(topics)
		for _, partitions := range topics {
			keys += len(partitions)
		}
		if topics != nil && bytes.Count(raw, []byte(":")) > keys { // of two equal keys, Unmarshal keeps the last
			return nil, errors.New("this JSON names a topic or a partition twice: keep one of them")
		}
		for _, topic := range slices.Sorted(maps.Keys(topics)) {
			for _, part := range slices.Sorted(maps.Keys(topics[topic])) {
				x, err := ParseLoose(fmt.Sprintf("%s:%d=%s", topic, part, topics[topic][part]))
				if err != nil {
					return nil, err
				}
				out = append(out, x)
			}
		}
	}
	if len(out) == 0 {
		return nil, errors.New(`this JSON holds no position such as {"orders":{"0":1200}}`)
	}
	return out, nil
}
