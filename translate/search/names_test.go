package search

import (
	"fmt"
	"testing"
)

func TestNamesPairTopics(t *testing.T) {
	n := NewTopicNameIndex([]string{"orders", "back-orders", "eu.orders", "old", "taken", "alone"},
		[]string{"orders", "b_orders", "a.orders", "a.back-orders", "eu.orders", "preorders", "taken"}, map[string]string{"old": "taken"})
	for topic, want := range map[string]string{
		"orders":      "[{orders name} {a.orders prefix} {b_orders prefix}]",
		"back-orders": "[{a.back-orders prefix}]",
		"eu.orders":   "[{eu.orders name}]",
		"old":         "[{taken topic-map}]",
		"taken":       "[]",
		"alone":       "[]",
	} {
		if got := fmt.Sprint(n.TargetCandidates(topic)); got != want {
			t.Errorf("%s: %s, want %s", topic, got, want)
		}
	}
}

func TestParseFields(t *testing.T) {
	for text, want := range map[string]string{"key": "key", "Timestamp, keys": "key,timestamp", "header+value": "value,headers", "": "", "key,offset": ""} {
		if f, err := ParseFields(text); f.String() != want || (err != nil) != (want == "") {
			t.Errorf("%q: %q, %v; want %q", text, f, err, want)
		}
	}
}
