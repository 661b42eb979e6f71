package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The snapshots are of Kafka 3.9.1 with the identity policy, after the steps that cutover run --reverse prints. Flow b->a starts at offset
// 300 of orders and 40 of audit. Group idle is at the end of audit, and about 20 records below the start in orders-0. In start-too-high,
// b->a starts at 50 of audit, and a lacks 40 to 49.
func TestReturnFlow(t *testing.T) {
	type change func(s *snapshot.Snapshot, back *snapshot.Flow)
	notCompared := func(_ *snapshot.Snapshot, back *snapshot.Flow) { back.RecordComparisons = nil }
	idleAt := func(cluster int, offset int64) change { // in orders-0; a negative offset deletes the commit
		return func(s *snapshot.Snapshot, _ *snapshot.Flow) {
			c := &s.Clusters[cluster]
			for _, groups := range [][]snapshot.Group{c.Groups.ValueOr(nil), c.GroupsBeforeCheckpoints.ValueOr(nil)} {
				idle := &groups[slices.IndexFunc(groups, func(g snapshot.Group) bool { return g.ID == "idle" })]
				flows.EditFact(&idle.Offsets, func(offsets *[]snapshot.CommittedOffset) {
					i := slices.IndexFunc(*offsets, func(c snapshot.CommittedOffset) bool { return c.Topic == "orders" && c.Partition == 0 })
					if (*offsets)[i].Offset = offset; offset < 0 {
						*offsets = slices.Delete(*offsets, i, i+1)
					}
				})
			}
		}
	}
	noOverride := func(_ *snapshot.Snapshot, back *snapshot.Flow) {
		for _, configs := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&back.RunningConfig, &back.FileConfig} {
			flows.EditFact(configs, func(c *snapshot.ConnectorConfigs) {
				c.Source = slices.DeleteFunc(c.Source, func(e snapshot.ConfigEntry) bool { return e.Key == mm2.KeyProducerOverrideBootstrap })
			})
		}
	}
	neverRestarted := func(s *snapshot.Snapshot, back *snapshot.Flow) {
		for i, tasks := 0, back.Tasks.ValueOr(nil); i < len(tasks); i++ {
			tasks[i].State, tasks[i].Time = "RUNNING", s.TakenAt-10*flows.Minute
		}
	}
	hasTransactions := func(s *snapshot.Snapshot, _ *snapshot.Flow) {
		flows.EditFact(&s.Clusters[1].Topics, func(topics *[]snapshot.Topic) {
			*topics = slices.Insert(*topics, 1, snapshot.Topic{Name: "__transaction_state"})
		})
	}
	ranOnA := func(s *snapshot.Snapshot, _ *snapshot.Flow) {
		for _, groups := range [][]snapshot.Group{s.Clusters[0].Groups.ValueOr(nil), s.Clusters[0].GroupsBeforeCheckpoints.ValueOr(nil)} {
			groups[slices.IndexFunc(groups, func(g snapshot.Group) bool { return g.ID == "idle" })].ProtocolType = "consumer"
		}
	}
	isStandby := func(_ *snapshot.Snapshot, back *snapshot.Flow) { // not set up for a failback, so its offsets are judged
		back.Moves = nil
		editConfigs(back, func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Source, mm2.KeySyncTopicConfigs, "true") })
	}
	const noOffsets = "b->a replicates only records and syncs no offsets"
	const a, b, undecided = 0, 1, "a may have these records already, or lack them"
	for _, tc := range []struct {
		name, file string
		changes    []change
		verdict    finding.Verdict
		faults     string // codes of the warnings and errors
		says       string
	}{
		{"records compared", "connect", nil, finding.VerdictHealthy, "", noOffsets},
		{"records compared", "dedicated", nil, finding.VerdictHealthy, "", noOffsets},
		{"standby, records compared", "dedicated", []change{isStandby},
			finding.VerdictBroken, "MM2D-301", "0 skipped, 40 duplicates"},
		{"idle at the start", "connect", []change{notCompared, idleAt(b, 300), idleAt(a, 301)},
			finding.VerdictHealthy, "", noOffsets},
		{"idle at the start", "dedicated", []change{isStandby, notCompared, idleAt(b, 300), idleAt(a, 301)},
			finding.VerdictBroken, "MM2D-301", "0 skipped"},
		{"idle below the start", "connect", []change{notCompared}, finding.VerdictUnknown, "", undecided},
		{"idle below the start", "dedicated", []change{notCompared}, finding.VerdictUnknown, "", undecided},
		{"idle would resume at offset 0", "dedicated", []change{notCompared, idleAt(a, 0)},
			finding.VerdictUnknown, "", undecided},
		{"idle is too far on a", "dedicated", []change{isStandby, notCompared, idleAt(a, 320)},
			finding.VerdictBroken, "MM2D-301 MM2D-303", "idle would skip"},
		{"idle has gone on to consume on a", "dedicated", []change{isStandby, notCompared, idleAt(a, 320), ranOnA},
			finding.VerdictBroken, "MM2D-301",
			"is correct if the group has moved"},
		{"idle has no offset to return to", "connect", []change{notCompared, idleAt(a, -1)},
			finding.VerdictUnknown, "", undecided},
		{"the worker's producer is used", "connect", []change{noOverride}, finding.VerdictBroken, "MM2D-211", ""},
		{"as captured", "dedicated-restarting", nil, finding.VerdictUnknown, "", ""},
		{"never restarted", "dedicated-restarting", []change{isStandby, neverRestarted},
			finding.VerdictBroken, "MM2D-101 MM2D-201 MM2D-608", ""},
		{"records compared", "start-too-high", nil, finding.VerdictBroken, "MM2D-113", "idle would miss 10"},
		{"records not compared", "start-too-high", []change{notCompared},
			finding.VerdictUnknown, "", "offsets 40 to 49 of audit-0"},
		{"the offsets may be aborted records", "start-too-high", []change{hasTransactions},
			finding.VerdictUnknown, "", "no record for 10"},
	} {
		t.Run(tc.file+", "+tc.name, func(t *testing.T) {
			s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/failback/"+tc.file+".json")
			recordsReturnFlow(s)
			for _, change := range tc.changes {
				change(s, &s.Flows[1])
			}
			r, _ := Run(s, Options{})
			var faults []string
			for _, f := range r.Findings {
				if f.Severity >= finding.Warning {
					faults = append(faults, f.CodeText)
				}
			}
			slices.Sort(faults)
			if r.Summary.Verdict != tc.verdict || strings.Join(faults, " ") != tc.faults || !strings.Contains(r.Summary.Text, tc.says) {
				t.Errorf("%s %v: %s; want %s [%s]: %s", r.Summary.Verdict, faults, r.Summary.Text, tc.verdict, tc.faults, tc.says)
			}
		})
	}
}

func TestIsolationLevelOfTheFileIsNotInEffect(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/failback/dedicated.json")
	if !flow.NewModel(s).Flows[1].UsesReadCommitted() {
		t.Fatal("b->a was started with read_committed")
	}
	flows.EditFact(&s.Flows[1].RunningConfig, func(c *snapshot.ConnectorConfigs) {
		c.Source = slices.DeleteFunc(c.Source, func(e snapshot.ConfigEntry) bool { return strings.HasSuffix(e.Key, mm2.KeyIsolation) })
	})
	if flow.NewModel(s).Flows[1].UsesReadCommitted() {
		t.Error("only the file has read_committed")
	}
}

// Without the override, the new connector would write its checkpoints to the worker's cluster (MM2D-211).
func TestCheckpointConnectorInheritsProducerOverride(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/recorded/snapshots/failback/connect.json")
	s.Flows[1].Moves = &snapshot.RecordedMoves{} // not a return flow, so it needs the connector
	r, _ := Run(s, Options{})
	settings := flows.FindingOf(r, "MM2D-208").Fixes[0].Steps[0].Properties
	if !slices.ContainsFunc(settings, func(v snapshot.NameValue) bool { return v.Name == mm2.KeyProducerOverrideBootstrap }) {
		t.Errorf("the connector's settings are %v", settings)
	}
}
