package loader

import "testing"

func TestOnlyPossibleConfigurationsAreParsed(t *testing.T) {
	for text, want := range map[string]bool{
		"a.bootstrap.servers = a:9092\n":                      true,
		"# a part\na->b.topics = orders\n":                    true,
		"a -> b.topics = orders\n":                            true,
		"sync.group.offsets.enabled = true\n":                 true,
		"a\x00-\x00>\x00b\x00.\x00t\x00=\x00\xe9\x00\n\x00":   true, // UTF-16 without a byte order mark
		"config.storage.topic = configs\n":                    true,
		"#!/bin/sh\necho \"clusters = $ALIASES\" >f\n":        true,
		"kind: ClusterRole\nclusters: [one]\n":                false,
		"The groups. Then a->b, and sync.\n":                  false,
		"\xff\xd8\xff\xe0\x00\x10JFIF\x00\na->b.topics = x\n": false,
	} {
		if got := !IsBinary([]byte(text)) && HasTrace("f", []byte(text)); got != want {
			t.Errorf("%q: %t, want %t", text, got, want)
		}
	}
}
