package bugs

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

func TestAssessmentReasonText(t *testing.T) {
	npeLog := "ERROR Scheduler for MirrorCheckpointTask-0: caught exception in scheduled task: sync idle consumer group offset from source to target (x.S:1)\njava.lang.NullPointerException"
	for _, tc := range []struct {
		id, mm2 string
		sets    []factSetter
		rank    Applicability
		because string
	}{
		{"KAFKA-15905", "3.6.2", []factSetter{belowNewestSync}, DamageOnRestart,
			"this MirrorMaker 2 version (3.6.2) has bug KAFKA-15905, which affects 3.4.1 up to but not including 3.7.1. The bug's conditions are met: the group is behind the newest offset sync"},
		{"KAFKA-15905", "3.7.1", []factSetter{belowNewestSync}, DoesNotApply,
			"not affected: MirrorMaker 2 (3.7.1); affected range: 3.4.1 up to but not including 3.7.1"},
		{"KAFKA-15905", "3.6.2", []factSetter{atNewestSync}, DoesNotApply, "condition not met: the group is behind the newest offset sync"},
		{"KAFKA-14666", "", []factSetter{belowNewestSync, checkpointMissing}, MayApply,
			"unknown: the version of MirrorMaker 2 (any version); affected range: 2.4.0 up to but not including 3.4.1. The bug's conditions are met: the group is behind the newest offset sync. Symptoms found: the group has no checkpoint, or its checkpoint no longer advances. Whether the bug applies depends on the version"},
		{"KAFKA-15607", "3.5.1", []factSetter{logged(npeLog)}, MayApply,
			`this MirrorMaker 2 version (3.5.1) has bug KAFKA-15607, which affects 2.7.0 up to but not including 3.5.2, and 3.6.0 up to but not including 3.6.1. Symptoms found: the log contains "caught exception in scheduled task: sync idle consumer group offset from source to target". It is unknown whether all the bug's conditions are met`},
		{"KAFKA-14401", "3.8.0", []factSetter{logged("ERROR Unexpected exception in Thread[KafkaBasedLog Work Thread - mm2-offset-syncs.b.internal,5,main] (x.K:1)")}, DoesDamageNow,
			`this MirrorMaker 2 version (3.8.0) has bug KAFKA-14401, which affects 3.4.1 up to but not including 3.9.0. Symptoms found: the log contains "Unexpected exception in Thread[KafkaBasedLog Work Thread - mm2-offset-syncs…"`},
	} {
		f := FlowFacts{}
		if tc.mm2 != "" {
			f.MM2 = mm2.ExactVersionRange(mustParseVersion(tc.mm2))
		}
		for _, s := range tc.sets {
			s(&f)
		}
		b, _ := Lookup(tc.id)
		a := b.Assess(f)
		if a.Applicability != tc.rank || a.Reason != tc.because {
			t.Errorf("%s on %s: %v\n%s", tc.id, tc.mm2, a.Applicability, a.Reason)
		}
	}
}

// TestPredicateBoundaries covers cases where a single offset changes the result.
func TestPredicateBoundaries(t *testing.T) {
	for _, tc := range []struct {
		name string
		ask  func(*FlowFacts) tristate.Value
		set  factSetter
		want tristate.Value
	}{
		{"copied: nothing at 0", (*FlowFacts).checkpointUntranslated, allOf(partitionWithoutSync, func(f *FlowFacts) { f.Checkpoint = p(0, 0) }), tristate.No},
		{"copied: a sync exists", (*FlowFacts).checkpointUntranslated, func(f *FlowFacts) { f.Committed, f.NewestSync, f.Checkpoint = Known[int64](9), p(0, 0), p(9, 9) }, tristate.No},
		{"overshot: one past the sync is right by both rules", (*FlowFacts).extrapolatedTooFar, func(f *FlowFacts) { f.NewestSync, f.Checkpoint, f.TargetEnd = p(10, 10), p(11, 11), Known[int64](5) }, tristate.No},
		{"overshot: at the end is no overshoot", (*FlowFacts).extrapolatedTooFar, func(f *FlowFacts) {
			f.NewestSync, f.Checkpoint, f.TargetEnd = p(10, 10), p(20, 20), Known[int64](20)
		}, tristate.No},
		{"overshot: past the end", (*FlowFacts).extrapolatedTooFar, func(f *FlowFacts) { f.NewestSync, f.Checkpoint, f.TargetEnd = p(10, 10), p(20, 20), Known[int64](19) }, tristate.Yes},
		{"overshot: end unknown", (*FlowFacts).extrapolatedTooFar, func(f *FlowFacts) { f.NewestSync, f.Checkpoint = p(10, 10), p(20, 20) }, tristate.Unknown},
		{"few: offset.lag.max + 1 are few", (*FlowFacts).fewRecordsSinceSync, func(f *FlowFacts) {
			f.NewestSync, f.TargetEnd, f.OffsetLagMax = p(0, 0), Known[int64](101), Known[int64](100)
		}, tristate.Yes},
		{"few: nothing since", (*FlowFacts).fewRecordsSinceSync, func(f *FlowFacts) {
			f.NewestSync, f.TargetEnd, f.OffsetLagMax = p(0, 5), Known[int64](5), Known[int64](100)
		}, tristate.No},
		{"short of the end: a marker with exactly-once", (*FlowFacts).stuckBeforeEnd, allOf(unchangedForMinutes, func(f *FlowFacts) {
			f.ExactlyOnce, f.Committed, f.SourceEnd, f.TargetCommitted, f.NewestSync, f.TargetEnd = tristate.Yes, Known[int64](9), Known[int64](9), Known[int64](9), p(8, 8), Known[int64](10)
		}), tristate.No},
		{"short of the end: a record without", (*FlowFacts).stuckBeforeEnd, allOf(unchangedForMinutes, func(f *FlowFacts) {
			f.ExactlyOnce, f.Committed, f.SourceEnd, f.TargetCommitted, f.NewestSync, f.TargetEnd = tristate.No, Known[int64](9), Known[int64](9), Known[int64](9), p(8, 8), Known[int64](10)
		}), tristate.Yes},
		{"settled: the three intervals are not over", (*FlowFacts).hasNoPendingUpdate, allOf(unchangedForMinutes, func(f *FlowFacts) { f.UnchangedFor = Known(3 * time.Minute) }), tristate.No},
		{"settled: intervals not known", (*FlowFacts).hasNoPendingUpdate, func(f *FlowFacts) { f.UnchangedFor = Known(time.Hour) }, tristate.Unknown},
		{"null upstream: somebody else's policy", (*FlowFacts).policyReturnsNullUpstream, func(f *FlowFacts) { f.PolicyClass, f.Topic = Known("x.Policy"), Known("t") }, tristate.Unknown},
		{"null upstream: no policy set", (*FlowFacts).policyReturnsNullUpstream, func(f *FlowFacts) { f.PolicyClass = Absent[string]() }, tristate.No},
		{"untranslated: nothing shows that the task works", (*FlowFacts).checkpointMissingOrStuck, func(f *FlowFacts) {
			f.PassesFilters, f.Checkpoint = tristate.Yes, Absent[OffsetPair]()
		}, tristate.Unknown},
		{"untranslated: the checkpoint follows", (*FlowFacts).checkpointMissingOrStuck, allOf(unchangedForMinutes, func(f *FlowFacts) {
			f.PassesFilters, f.Checkpoint, f.Committed = tristate.Yes, p(9, 9), Known[int64](9)
		}), tristate.No},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var f FlowFacts
			tc.set(&f)
			if got := tc.ask(&f); got != tc.want {
				t.Errorf("got %v, want %v", got, tc.want)
			}
		})
	}
}
