package lint

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
)

// tuningMinimums lists the settings that an automatic fix may put into effect, each with its lowest harmless value.
// They decide how fast, how often and with how many replicas, but not what is replicated or where state is kept. A
// negative interval would turn its task off.
var tuningMinimums = map[string]int64{
	"tasks.max":                           1,
	"offset.lag.max":                      0,
	"replication.factor":                  1, // also of the internal topics
	"refresh.topics.interval.seconds":     1,
	"refresh.groups.interval.seconds":     1,
	"emit.checkpoints.interval.seconds":   1,
	"emit.heartbeats.interval.seconds":    1,
	"sync.group.offsets.interval.seconds": 1,
	"sync.topic.configs.interval.seconds": 1,
	"sync.topic.acls.interval.seconds":    1,
	"offset.flush.interval.ms":            1,
	"offset.flush.timeout.ms":             1,
	"admin.timeout.ms":                    1,
	"consumer.poll.timeout.ms":            1,
	"request.timeout.ms":                  1,
	"batch.size":                          0,
	"linger.ms":                           0,
	"max.poll.records":                    1,
}

// position is where a key is written in its file.
type position struct{ line, column int }

// writtenSetting is an entry of a properties file, or a field of JSON or YAML.
type writtenSetting struct {
	key   string
	value string
	at    position
}

func (w writtenSetting) isTuning() bool {
	number, err := strconv.ParseInt(strings.TrimSpace(w.value), 10, 64)
	for key, minimum := range tuningMinimums {
		if isWrittenAs(w.key, key) {
			return err == nil && number >= minimum
		}
	}
	return false
}

// writtenSettings returns the settings of a file by their path, without those that a duplicate overrides. It returns
// nil if the file cannot be parsed.
func writtenSettings(text []byte) map[string]writtenSetting {
	all := map[string]writtenSetting{}
	if confdoc.DetectFormat(text) == confdoc.FormatProperties {
		p, _ := confdoc.ParseProperties("", text)
		for _, e := range p.EffectiveEntries() {
			all[e.Key] = writtenSetting{e.Key, e.Value, position{e.Line, e.Column}}
		}
		return all
	}
	docs, err := confdoc.ParseJSONOrYAML("", text)
	if err != nil {
		return nil
	}
	for i, d := range docs {
		d.Root.Walk(func(path []string, f confdoc.Field) {
			all[fmt.Sprint(i, path)] = writtenSetting{f.Key, f.Value.ScalarText(), position{f.Line, f.Column}}
		})
	}
	return all
}

// areEditsAccountedFor reports whether each new or changed setting is either tuning, or one whose effective value
// was compared. A setting that nobody has thought of is neither.
func areEditsAccountedFor(before, after map[string]writtenSetting, compared map[position]bool) bool {
	for path, w := range after {
		was, existed := before[path]
		isUnchanged := existed && was.value == w.value
		if !isUnchanged && !w.isTuning() && !compared[w.at] {
			return false
		}
	}
	return after != nil
}
