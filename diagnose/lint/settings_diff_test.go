package lint

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func TestDiffSettingsComparesEffectiveValues(t *testing.T) {
	text := func(s string) []loader.File { return []loader.File{{Name: "f", Bytes: []byte(head + s)}} }
	for _, c := range []struct {
		name, before, after string
		want                []string
	}{
		{name: "a comment", after: "# c\n"},
		{name: "what nobody reads", before: "topics.include = x\n"},
		{"an old name", "topics.blacklist = x\n", "topics.exclude = x\n",
			[]string{`east->west: topics.exclude = x, was mm2.*\.internal, .*\.replica, __.* by default`}},
		{"a secret", "west.ssl.key.password = a\n", "", []string{"east->west: target.admin.ssl.key.password = not set, was (secret)",
			"east->west: target.cluster.ssl.key.password = not set, was (secret)",
			"east->west: target.consumer.ssl.key.password = not set, was (secret)",
			"east->west: target.producer.ssl.key.password = not set, was (secret)",
			"east->west: admin.ssl.key.password = not set, was (secret)",
			"east->west: consumer.ssl.key.password = not set, was (secret)",
			"east->west: producer.ssl.key.password = not set, was (secret)",
			"east->west: ssl.key.password = not set, was (secret)"}},
		{"a flow that was off", "west->east.enabled = no\n", "west->east.enabled = true\n",
			[]string{"west->east now runs", "west->east: enabled = true, was no"}},
	} {
		if got := DiffEffectiveSettings(text(c.before), text(c.after), Options{}); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q", c.name, got)
		}
	}
}
