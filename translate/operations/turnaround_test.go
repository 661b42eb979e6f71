package operations_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

const threeBrokersToOne = `clusters = a, b
a.bootstrap.servers = 127.0.0.1:1,127.0.0.1:3,127.0.0.1:4
b.bootstrap.servers = 127.0.0.1:2
a->b.enabled = true
a->b.consumer.isolation.level = read_committed
b->a.enabled = false
sync.group.offsets.enabled = true
replication.factor = 1
checkpoints.topic.replication.factor = 1
heartbeats.topic.replication.factor = 1
offset-syncs.topic.replication.factor = 3
b.offset.storage.replication.factor = 1
b.status.storage.replication.factor = 1
b.config.storage.replication.factor = 1
`

func TestTurnaroundSharesRestartsAndPassesCheck(t *testing.T) {
	billing, orders := []string{"billing"}, []string{"orders"}
	for policy, wantStarts := range map[string]int{"": 1, identity: 2} {
		file := threeBrokersToOne + policy
		for _, from := range []string{"b", "a", "b", "a"} {
			q := wave(from, map[string]string{"a": "b", "b": "a"}[from], "orders")
			q.Brokers = map[string]int{"a": 3, "b": 1}
			if policy != identity {
				q.StartOffsets = nil
			}
			topics := must(operations.PlanReturnFlow(t.Context(), open(t, file, "a:b"), q))
			change := repair.Turnaround{Topics: topics, Opposite: topics.Opposite, ExcludedGroups: billing}
			moves := &snapshot.RecordedMoves{OnTarget: billing, ProducedOnTarget: orders}
			if from == "a" {
				change = repair.Turnaround{Topics: topics, Flow: topics.Flow, Opposite: topics.Opposite}
				change.IncludedGroups, change.EndsOpposite = billing, true
				moves = &snapshot.RecordedMoves{Returned: billing, ProducedOnSource: orders}
			}

			starts := 0
			for _, step := range change.Fix().Steps {
				file = withProperties(file, step.Properties)
				if strings.HasSuffix(step.Text, "start MirrorMaker 2") {
					starts++
					assertPassesCheck(t, file, moves, starts == wantStarts)
				}
			}
			if starts != wantStarts || strings.Contains(file, "b->a.enabled = true") != (from == "b") {
				t.Errorf("from %s: %d starts, want %d:\n%s", from, starts, wantStarts, file)
			}
			for _, line := range []string{"replication.factor = 3", "offset-syncs.topic.replication.factor = 1"} {
				assertInOrder(t, file, "b->a."+line)
			}
		}
	}
}

// A dedicated process starts with the tasks in its config topic. Those of MirrorMaker 2 4.1.1 appended 616 old records to
// the standby before their topics were excluded, and the return flow took them back.
func TestTurnaroundLeavesOldTasksNothingToReplicate(t *testing.T) {
	const stored = `["MirrorSourceConnector",{"cluster":"a","partition":0,"topic":"orders"}]|{"offset":866}`
	for name, c := range map[string]struct {
		settings string
		want     bool
	}{
		"same names":                {identity, true},
		"excluded only in the file": {identity + "a->b.topics.exclude = orders\n", true},
		"prefixed names":            {"", false},
	} {
		topics := must(operations.PlanReturnFlow(t.Context(), open(t, threeBrokersToOne+c.settings, "a:b"), wave("b", "a", "orders")))
		ends := map[kafka.TopicPartition]int64{{Topic: "orders"}: 867, {Topic: "still-on-a"}: 5}
		first := repair.Turnaround{Topics: topics, Opposite: topics.Opposite, LeftBehind: ends}.Fix().Steps[0]

		command := ""
		if first.Program != nil {
			command = shell.Inline(first.Program)
		}
		if strings.Contains(command, stored) != c.want || strings.Contains(command, "still-on-a") {
			t.Errorf("%s: the first step is %q:\n%s", name, first.Text, command)
		}
	}
}

func withProperties(file string, properties finding.NamedValues) string {
	for _, p := range properties {
		file = regexp.MustCompile(`(?m)^`+regexp.QuoteMeta(p.Name)+` = .*\n`).ReplaceAllString(file, "")
		file += fmt.Sprintf("%s = %s\n", p.Name, p.Value)
	}
	return file
}

// assertPassesCheck allows no error and, in the last configuration of a change, no warning.
func assertPassesCheck(t *testing.T, file string, moves *snapshot.RecordedMoves, isLast bool) {
	t.Helper()
	options := lint.Options{
		Expect: lint.Expectations{Groups: []string{"billing"}, Topics: []string{"orders"}, ActiveCluster: "a"},
		Moves:  map[string]*snapshot.RecordedMoves{"a->b": moves},
	}
	for _, f := range lint.Run([]loader.File{{Name: "mm2.properties", Bytes: []byte(file)}}, options) {
		if f.Severity == finding.Error || isLast && f.Severity == finding.Warning {
			t.Errorf("%s %s: %s\n%s", f.Severity, f.Slug, f.Cause, strings.TrimPrefix(file, threeBrokersToOne))
		}
	}
}

func TestTurnaroundOnStrimziResumesTheFlowLast(t *testing.T) {
	snap := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/failback/return-flow-has-all-topics.tar.gz")
	snap.Flows[0].FileConfig = snap.Flows[0].RunningConfig // the export was older than the exclusion
	running := flow.NewModel(snap).Flows
	topics := must(operations.PlanReturnFlow(t.Context(), &session.Session{StoredSnapshot: snap}, wave("a", "b", "orders", "payments")))
	fix := repair.Turnaround{
		Topics: topics, Flow: running[0], Opposite: running[1],
		EndsOpposite: true, OppositeConnectors: []string{flow.SourceConnectorClass},
	}.Fix()

	titles := fix.Text + "\n"
	for _, step := range fix.Steps {
		titles += step.Text + "\n"
	}
	assertInOrder(t, titles, "exclude orders, payments from b->a", "let a->b replicate", "start",
		"resume the connector a->b.MirrorCheckpoint", "stop")
	if strings.Count(titles, "resume") != 1 {
		t.Errorf("the source connector is started twice:\n%s", titles)
	}
}
