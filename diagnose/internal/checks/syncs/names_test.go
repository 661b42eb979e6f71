package syncs

import "testing"

func TestIsSyncsTopicFor(t *testing.T) {
	for _, tc := range []struct {
		topic, alias, sep string
		ok                bool
	}{
		{"mm2-offset-syncs.b.internal", "b", ".", true}, {"mm2-offset-syncs_b_internal", "b", "_", true}, {"mm2-offset-syncsbinternal", "b", "", true},
		{"mm2-offset-syncs.b.internal", "a", "", false}, {"mm2-offset-syncs.b_internal", "b", "", false}, {"orders", "b", "", false},
		{"mm2-offset-syncs.us.east.internal", "us.east", ".", true},
	} {
		if sep, ok := isSyncsTopicFor(tc.topic, tc.alias); ok != tc.ok || ok && sep != tc.sep {
			t.Errorf("%s for %s: %q %v", tc.topic, tc.alias, sep, ok)
		}
	}
}
