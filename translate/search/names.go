package search

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// TopicPairingMethod says how the target topic of a source topic was found: by --topic-map, by the same name, by that
// name with a prefix, or by equal records.
type TopicPairingMethod string

const (
	PairedByTopicMap TopicPairingMethod = "topic-map"
	PairedBySameName TopicPairingMethod = "name"
	PairedByPrefix   TopicPairingMethod = "prefix"
	PairedByContent  TopicPairingMethod = "records"
)

// Candidate is a possible target topic of a source topic. Only comparing the records of the two topics can confirm it.
type Candidate struct {
	Topic    string
	PairedBy TopicPairingMethod
}

// TopicNameIndex finds the possible target topics of a source topic by name: mapped by --topic-map, identical, or with a prefix.
type TopicNameIndex struct {
	// mapped is --topic-map: the target topic's name by the source topic's name.
	mapped   map[string]string
	targets  map[string]bool     // the target's topics that --topic-map does not assign
	prefixed map[string][]string // target topics by unprefixed name: "orders" -> ["a.orders"]
}

// prefixEnds are the separators that replicators put between their prefix and the topic name.
const prefixEnds = "._-"

// NewTopicNameIndex indexes the topic names of the source and the target cluster. mapped is --topic-map, from source
// name to target name.
func NewTopicNameIndex(sources, targets []string, mapped map[string]string) *TopicNameIndex {
	n := &TopicNameIndex{mapped: mapped, targets: lists.Set(targets), prefixed: map[string][]string{}}
	for _, taken := range mapped {
		delete(n.targets, taken)
	}
	isSource := lists.Set(sources)
	for _, target := range slices.Sorted(slices.Values(targets)) {
		if isSource[target] || !n.targets[target] {
			continue
		}
		// The longest name wins: a.back-orders belongs to back-orders, not to orders.
		for i := 1; i < len(target); i++ {
			if rest := target[i+1:]; strings.IndexByte(prefixEnds, target[i]) >= 0 && isSource[rest] {
				n.prefixed[rest] = append(n.prefixed[rest], target)
				break
			}
		}
	}
	return n
}

// TargetCandidates returns the candidate target topics of a source topic: its --topic-map entry alone if it has one, even if that topic does not exist;
// otherwise the topic of the same name, then those with a prefix.
func (n *TopicNameIndex) TargetCandidates(topic string) []Candidate {
	if to, ok := n.mapped[topic]; ok {
		return []Candidate{{to, PairedByTopicMap}}
	}
	var out []Candidate
	if n.targets[topic] {
		out = append(out, Candidate{topic, PairedBySameName})
	}
	for _, name := range n.prefixed[topic] {
		out = append(out, Candidate{name, PairedByPrefix})
	}
	return out
}
