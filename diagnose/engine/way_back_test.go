package engine

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestConsoleConsumerIsListedOnlyIfItHasOffsets(t *testing.T) {
	const id = "console-consumer-7"
	for _, offsets := range [][]snapshot.CommittedOffset{nil, {{Topic: "orders", Offset: 12}}} {
		s := newLeftFlow(t)
		flows.EditFact(&s.Clusters[0].Groups, func(groups *[]snapshot.Group) {
			*groups = append(*groups, snapshot.Group{ID: id, State: snapshot.KnownFact(kafka.StateEmpty), Offsets: snapshot.KnownFact(offsets)})
		})
		r, _ := Run(s.Snapshot, Options{})
		isListed := slices.ContainsFunc(r.SkippedGroups, func(g finding.SkippedGroups) bool { return slices.Contains(g.Examples, id) })
		if isListed != (offsets != nil) {
			t.Errorf("with the offsets %v: %+v", offsets, r.SkippedGroups)
		}
	}
}

func TestWorkerThatIsDownAfterARecordedFailoverIsExpected(t *testing.T) {
	for _, isRecorded := range []bool{true, false} {
		s := returnedSource(t)
		f := &s.Flows[0]
		f.Mode, f.LastHeartbeat = mm2.ModeConnect, snapshot.Fact[int64]{}
		f.Tasks = snapshot.KnownFact([]snapshot.TaskStatus{{Connector: flow.SourceConnectorClass, Task: -1, State: "UNASSIGNED"}})
		if !isRecorded {
			f.Moves = nil
		}
		d := residence.DepartureOf(newModel(s, Options{}).Flows[0])
		if d.IsAccountedFor() != isRecorded {
			t.Errorf("recorded %t: %+v", isRecorded, d)
		}
	}
}

func TestReturnFlowThatTheFileHasDisabledIsNoUnseenFlow(t *testing.T) {
	for _, hasFailedBack := range []bool{true, false} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-407/bundle.json")
		keepOnlyFlow(s, 0)
		f := &s.Flows[0]
		f.Mode, f.OppositeSyncs = mm2.ModeDedicated, snapshot.KnownFact(snapshot.OffsetSyncSummary{})
		flows.EditFact(&f.Syncs, func(syncs *snapshot.OffsetSyncSummary) {
			syncs.FirstRecordTime, syncs.LastRecordTime = s.TakenAt-2*flows.Hour, s.TakenAt-1000
		})
		opposite := snapshot.TopicLocation{Cluster: "b", Topic: "mm2-offset-syncs.a.internal", Records: 9, LastRecordTime: s.TakenAt - 1000}
		f.OtherSyncsTopics = snapshot.KnownFact([]snapshot.TopicLocation{opposite})
		if hasFailedBack {
			f.Moves = &snapshot.RecordedMoves{Returned: []string{"billing"}}
		}
		r, _ := Run(s, Options{})
		if found := flows.FindingOf(r, "MM2D-407"); (found == nil) != hasFailedBack {
			t.Errorf("failed back %t: %+v", hasFailedBack, found)
		}
	}
}
