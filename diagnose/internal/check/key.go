package check

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// Key identifies the flow, group, topic and partition that a finding is about. An empty group or topic matches all.
type Key struct {
	Flow, Group, Topic string
	Part               int32 // -1 for all partitions
}

func KeyOf(flowName string, s finding.Subject) Key {
	k := Key{flowName, s.Group, s.Topic, -1}
	if s.Partition != nil {
		k.Part = *s.Partition
	}
	return k
}

func KeyOfRow(row flow.GroupPartition) Key {
	return Key{row.Flow.Name(), row.Group, row.Topic, row.Part}
}

// Covering returns the values stored under k and under every key that includes k, such as the key of its whole topic, group or flow.
func Covering[T any](at map[Key][]T, k Key) (out []T) {
	if len(at) == 0 {
		return nil
	}
	for _, g := range nameAndAll(k.Group) {
		for _, t := range nameAndAll(k.Topic) {
			out = append(out, at[Key{k.Flow, g, t, -1}]...)
			if k.Part >= 0 {
				out = append(out, at[Key{k.Flow, g, t, k.Part}]...)
			}
		}
	}
	return out
}

func nameAndAll(name string) []string {
	if name == "" {
		return []string{""}
	}
	return []string{name, ""}
}
