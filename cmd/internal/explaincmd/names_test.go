package explaincmd

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func TestExplainLooksUpNamesExactly(t *testing.T) {
	for words, want := range map[string]string{
		"offset.lag.max":                         "Default 100 Read by MirrorSourceConnector Kafka since 2.4.0 MM2D-402",
		"a->b.sync.group.offsets.enabled = true": "Default false Read by MirrorCheckpointConnector Kafka since 2.7.0 MM2D-301",
		"b.offset.flush.interval.ms":             "Default 60000 Read by the worker",
		"topics.exclude":                         `__.* (before 4.0.0) Default mm2.*\.internal`,
		"groups.blacklist":                       "removed in 4.0.0; now called groups.exclude MM2D-203",
		"producer.override.max.request.size":     "Read by producers MM2D-119",
		"PREPARING_REBALANCE":                    "PreparingRebalance group state, see MM2D-302",
		"kafka-15905":                            "from 3.4.1, until fixed in 3.7.1",
		"shared-topics":                          "if you accept it: They get no more of those records",
		"origins-deleted":                        "the offset skips nothing if: records that the source no longer has",
		"on the wrong cluster":                   "It runs only on the cluster that it has left",
		"Empty":                                  "normal for a standby",
		"InvalidReplicationFactorException":      "MM2D-520 replication-factor-too-high",
		"GROUP_AUTHORIZATION_FAILED":             "MM2D-602 acl-missing",
		"java.lang.OutOfMemoryError":             "the JVM ran out of memory",
		"tasks: []":                              "MM2D-208 checkpoint-connector-not-working",
	} {
		var out strings.Builder
		err := explain(&term.Streams{Out: &out, Env: func(string) string { return "" }}, words, false)
		if err != nil || !strings.Contains(strings.Join(strings.Fields(out.String()), " "), want) {
			t.Errorf("%q: %v\n%s", words, err, &out)
		}
	}
}

func TestMisspeltSettingIsNotTakenForAnother(t *testing.T) {
	for _, name := range []string{"sync.group.offset.enabled", "checkpoint.topic.replication.factor", "refresh.topics"} {
		if d, isFound := define(name); isFound {
			t.Errorf("%s is explained as %s", name, d.Name)
		}
	}
}

func TestEverySettingHasAMeaning(t *testing.T) {
	for _, key := range conf.MM2Keys() {
		if d, _ := define(key.Name); d.Meaning == "" {
			t.Errorf("add %s to internal/manual/names.txt", key.Name)
		}
	}
}
