package estates

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/facade"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

// requiredRequests are the survivor's metadata, groups and offsets, and the checkpoints. A group's id may be in use by a group of
// any type, so only all four describe requests show that it has no members.
var requiredRequests = []string{"ApiVersions", "Metadata", "ListOffsets", "FindCoordinator", "ListGroups", "DescribeGroups", "OffsetFetch",
	"ConsumerGroupDescribe", "ShareGroupDescribe", "StreamsGroupDescribe", "OffsetCommit", "Fetch", "Fetch a.checkpoints.internal"}

// guardingRequests can lower or refuse an offset, so the screen must name their failure.
var guardingRequests = []string{"Fetch mm2-offset-syncs.a.internal", "Fetch mm2-status.a.internal", "Fetch connect-status", "DescribeProducers"}

// isKnownUnnamed has the failed reads of a worker's status topic that the screen does not name.
func isKnownUnnamed(e ending) bool {
	isOfSavedFlow := e.brokenRequest == "Fetch connect-status" && e.stateAge > 0
	return isOfSavedFlow || e.brokenRequest == "Fetch mm2-status.a.internal" && e.fault == facade.IsUnsupported
}

// commandsAllowed has the known exceptions to one command. Without the offset syncs, nothing may show the release of a lost
// worker. And cutover sometimes stops, to be run again, if the target keeps closing connections.
func commandsAllowed(e ending) int {
	lacksRelease := e.workerDies && e.stateAge == 0
	mayPause := e.stateAge > 0 && e.fault == facade.HangsUp
	if e.brokenRequest == "Fetch mm2-offset-syncs.a.internal" && (lacksRelease || mayPause) {
		return 2
	}
	return 1
}

// idleEnding is a healthy estate whose offset syncs on the target are minutes ahead of its checkpoints.
func idleEnding(onConnect, hasState bool) ending {
	s := flows.DrawWith(nil, 1)
	for s.OnConnect != onConnect {
		s = flows.DrawWith(nil, s.Seed+1)
	}
	s.KeepsSyncsOnTarget = true
	e := ending{scenario: s, input: s.OwnInput(), at: s.WarmUp + 20*time.Minute, idle: 5 * time.Minute, workerDies: onConnect}
	if hasState {
		e.stateAge = 20 * time.Second
	}
	return e
}

func TestEachKindOfRequestFailsInTurn(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes minutes under the race detector")
	}
	t.Parallel()
	intact := []ending{idleEnding(false, false)}
	faults := []facade.Fault{facade.StaysSilent, facade.Denies}
	if pace.IsLongRun() {
		intact, faults = append(intact, idleEnding(true, true), idleEnding(true, false), idleEnding(false, true)), facade.Faults
	}
	var broken []ending
	for _, m := range endAll(t, intact) {
		if !m.wasPromised || len(m.flaws()) > 0 {
			t.Fatalf("without a fault: %s", m)
		}
		for _, kind := range m.requests {
			for _, fault := range faults {
				if isQuick := fault == facade.Denies || !slices.Contains(requiredRequests, kind); isQuick || pace.IsLongRun() {
					m.brokenRequest, m.fault = kind, fault
					broken = append(broken, m.ending)
				}
			}
		}
	}
	for _, m := range endAll(t, broken) {
		t.Logf("%s: the target %s: exit code %d after %s", m.brokenRequest, m.fault, m.exitCode, m.took.Round(time.Second))
		isDelivered := m.exitCode == 0 && len(m.commands) <= commandsAllowed(m.ending)
		topic, _ := strings.CutPrefix(m.brokenRequest, "Fetch ")
		switch {
		case len(m.flaws()) > 0:
			t.Error(m)
		case !isDelivered && !slices.Contains(requiredRequests, m.brokenRequest):
			t.Errorf("an optional read has stopped the failover: %s", m)
		case slices.Contains(guardingRequests, m.brokenRequest) && strings.Contains(m.screen, topic) == isKnownUnnamed(m.ending):
			t.Errorf("the failed read is not named, or is no longer a known exception: %s", m)
		}
	}
}
