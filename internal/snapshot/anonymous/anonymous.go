// Package anonymous replaces the names in a snapshot with hashes, so that it can be shared and still yields the same diagnosis.
//
// Every string is treated as a name unless the name of its field is known to be safe. The keys of maps are not hashed. A test
// lists the fields that stay readable, so that a new one is noticed.
package anonymous

import (
	"bytes"
	"cmp"
	"crypto/rand"
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// plainWords are ordinary words, which count as part of every public text.
//
//go:embed plain_words.txt
var plainWords string

// Anonymize returns a copy of s with hashed names, and a map from each hash to the original word. public is a text without secrets, such
// as the documentation. Its words stay readable in error and log messages, unless they are also part of a name.
func Anonymize(s *snapshot.Snapshot, public string) (*snapshot.Snapshot, map[string]string, error) {
	var tree any
	if err := convertViaJSON(withoutInputs(s), &tree); err != nil {
		return nil, nil, err
	}
	names := map[string]bool{}
	h := newHasher(plainWords + public)
	replaceStrings(tree, "", nil, func(k stringKind, text string) string {
		if k == kindName {
			names[text] = true
		}
		return text
	})
	h.setNamesAndKey(slices.Sorted(maps.Keys(names)), cmp.Or(clusterIDs(s), rand.Text()))
	replaceStrings(tree, "", nil, h.replace)
	var out snapshot.Snapshot
	if err := convertViaJSON(tree, &out); err != nil {
		return nil, nil, err
	}
	out.Anonymous, out.RerunCommand, out.CaptureCommand = true, "", ""
	removeARNs(&out)
	for i := range s.Clusters {
		out.Clusters[i].GroupPartitions = map[string]int32{}
		for group, part := range groupPartitions(s, &s.Clusters[i]) {
			out.Clusters[i].GroupPartitions[h.hashName(group)] = part
		}
	}
	return &out, h.originals, nil
}

// removeARNs removes the connectors' ARNs, which hold the number of the AWS account.
func removeARNs(s *snapshot.Snapshot) {
	for ; s != nil; s = s.Previous {
		for _, flows := range [][]snapshot.Flow{s.Flows, s.UnselectedFlows} {
			for i := range flows {
				flows[i].ConnectorARNs = nil
			}
		}
	}
}

// withoutInputs returns a copy of s that lacks the arguments of the run. With hashed names they would reach nothing.
func withoutInputs(s *snapshot.Snapshot) *snapshot.Snapshot {
	if s == nil {
		return nil
	}
	bare := *s
	bare.Inputs, bare.Previous = nil, withoutInputs(s.Previous)
	return &bare
}

// groupPartitions returns each group's __consumer_offsets partition, which cannot be computed once the group ID is hashed.
func groupPartitions(s *snapshot.Snapshot, on *snapshot.Cluster) map[string]int32 {
	topics := on.Topics.ValueOr(nil)
	i := slices.IndexFunc(topics, func(t snapshot.Topic) bool { return t.Name == "__consumer_offsets" && len(t.Partitions) > 0 })
	if s.Anonymous || i < 0 || !kafka.HashesGroupsLikeKafka(on.ID.ValueOr("")) {
		return on.GroupPartitions
	}
	parts := map[string]int32{}
	for _, c := range s.Clusters {
		for _, g := range c.Groups.ValueOr(nil) {
			parts[g.ID] = kafka.ConsumerOffsetsPartitionFor(g.ID, int32(len(topics[i].Partitions)))
		}
	}
	return parts
}

func convertViaJSON(from, to any) error {
	text, err := json.Marshal(from)
	if err == nil {
		d := json.NewDecoder(bytes.NewReader(text))
		d.UseNumber()
		err = d.Decode(to)
	}
	if err != nil {
		return fmt.Errorf("replacing the names: %w", err)
	}
	return nil
}

// clusterIDs concatenates the cluster IDs. They make a good HMAC key: random, equal across snapshots, and never output unhashed.
func clusterIDs(s *snapshot.Snapshot) (ids string) {
	for i := range s.Clusters {
		ids += s.Clusters[i].ID.ValueOr("")
	}
	return ids
}

// stringKind says what a string in a snapshot contains, which determines how it is anonymized.
type stringKind int

const (
	kindName     stringKind = iota
	kindKeyword             // a Kafka or snapshot keyword, left unchanged
	kindMessage             // a message that may contain names
	kindSetting             // a setting value that usually contains no names
	kindFilter              // a MirrorMaker 2 topic or group filter
	kindSelector            // a --group or --topic argument
	kindOpaque              // replaced by filler of the same length
)

var kindOfField = func() map[string]stringKind {
	kinds := map[string]stringKind{"metadata": kindOpaque, "class": kindSetting, "logger": kindSetting, "protocol": kindKeyword}
	for field := range strings.FieldsSeq(`tool state type protocolType mode history code slug severity kind version workerVersion separator
		internalSeparator resource pattern operation permission epochs sections apiVersion workerPath setting bugs verdict
		evidenceLevel assumptions premises level failureCause stop stopped exception allowed denied owner clientRole replay`) {
		kinds[field] = kindKeyword
	}
	for field := range strings.FieldsSeq(`why because consequence what next fix says api reason rule text trace origin again listener where
		accepted key value mm2Version mm2VersionFrom step protocolKey`) {
		kinds[field] = kindMessage
	}
	return kinds
}()

var (
	settingsFields = []string{"source", "checkpoint", "heartbeat", "worker", "config", "settings"}
	filterKey      = lazy.MustCompile(`^(?:topics|groups)(?:\.exclude|\.blacklist)?$`)
	namingKey      = lazy.MustCompile(`alias$|storage\.topic$|group\.id$|servers$|users$|^transforms`)
)

// streamTimeLength is the length of the commit metadata that Kafka Streams writes when it stores only the stream time.
// Such metadata contains no name that would have to be hashed.
const streamTimeLength = 12

// kindOf classifies a field of a JSON object. in is the name of the parent field.
func kindOf(in, field string, object map[string]any) stringKind {
	key, _ := object["key"].(string)
	switch isSetting := slices.Contains(settingsFields, in); {
	case isSetting && field == "key", in == "collectedSettings":
		return kindKeyword
	case isSetting && field == "value" && kafka.IsSecurityProtocol(key, fmt.Sprint(object[field])):
		return kindKeyword
	case isSetting && field == "value" && filterKey.MatchString(key):
		return kindFilter
	case isSetting && field == "value" && namingKey.MatchString(key):
		return kindName
	case isSetting && field == "value":
		return kindSetting
	case field == "metadata" && kafka.IsStreamsMetadata(fmt.Sprint(object[field])) && len(fmt.Sprint(object[field])) == streamTimeLength:
		return kindKeyword
	case in == "scope" && field != "flows":
		return kindSelector
	case field == "name" && object["value"] != nil:
		return kindMessage
	}
	return kindOfField[field]
}

// replaceStrings replaces every string in a JSON value, then re-sorts the lists that are ordered by name.
func replaceStrings(value any, field string, k *stringKind, replace func(stringKind, string) string) any {
	switch v := value.(type) {
	case string:
		return replace(*k, v)
	case map[string]any:
		for name := range v {
			v[name] = replaceStrings(v[name], name, new(kindOf(field, name, v)), replace)
		}
	case []any:
		for i := range v {
			v[i] = replaceStrings(v[i], field, k, replace)
		}
		slices.SortStableFunc(v, func(a, b any) int { return cmp.Compare(sortKey(field, a), sortKey(field, b)) })
	}
	return value
}

func sortKey(list string, item any) string {
	object, _ := item.(map[string]any)
	text := func(v any) string { s, _ := v.(string); return s }
	switch list {
	case "topics":
		return text(object["name"])
	case "groups", "groupsFirst":
		return text(object["id"]) + text(item)
	case "onTarget", "failedOver", "behind", "mayHaveSkipped", "returned", "producedOnSource", "producedOnTarget":
		return text(item) // the lists of snapshot.RecordedMoves
	case "moved", "committing", "undated", "drilled": // and of snapshot.UnconfirmedMove and snapshot.RecordedDrill
		return text(item)
	}
	return text(object["group"]) + "\x00" + text(object["topic"])
}
