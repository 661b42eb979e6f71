package bugs

import (
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

type factSetter func(*FlowFacts)

// evidence holds the test facts for a catalogue entry: yes makes its conditions true (nil if no fact can show any), no makes one false, and
// show produces a symptom. bare and withSign are the ranks on an affected version without and with the symptom.
type evidence struct {
	id        string
	yes, no   factSetter
	show      factSetter
	bare      Applicability
	withSign  Applicability
	noteCause string // part of the expected Reason with the symptom
}

func p(up, down int64) Fact[OffsetPair] { return Known(OffsetPair{up, down}) }

func unchangedForMinutes(f *FlowFacts) {
	f.FlushInterval, f.EmitInterval, f.SyncInterval, f.UnchangedFor = Known(time.Minute), Known(time.Minute), Known(time.Minute), Known(4*time.Minute)
}

func belowNewestSync(f *FlowFacts) { f.Committed, f.NewestSync = Known[int64](100), p(500, 500) }
func atNewestSync(f *FlowFacts)    { f.Committed, f.NewestSync = Known[int64](500), p(500, 500) }
func checkpointMissing(f *FlowFacts) {
	f.PassesFilters, f.Checkpoint, f.CheckpointTask = tristate.Yes, Absent[OffsetPair](), Known("RUNNING")
}
func checkpointNotCommitted(f *FlowFacts) {
	unchangedForMinutes(f)
	f.Checkpoint, f.TargetCommitted = p(50, 50), Known[int64](40)
}
func rewoundToCheckpoint(f *FlowFacts) {
	f.TargetRewound, f.TargetCommitted, f.Checkpoint = tristate.Yes, Known[int64](4), p(4, 4)
}
func syncIs(t tristate.Value) factSetter { return func(f *FlowFacts) { f.SyncGroupOffsets = t } }
func partitionWithoutSync(f *FlowFacts) {
	f.Committed, f.NewestSync = Known[int64](10), Absent[OffsetPair]()
}
func keys(k ...string) factSetter { return func(f *FlowFacts) { f.ConfigKeys = Known(k) } }
func allOf(sets ...factSetter) factSetter {
	return func(f *FlowFacts) {
		for _, s := range sets {
			s(f)
		}
	}
}
func logged(text string) factSetter { return func(f *FlowFacts) { f.Logs = MatchLog(text) } }
func dedicatedIs(t tristate.Value) factSetter {
	return func(f *FlowFacts) { f.Dedicated = t }
}
func rewoundSyncs(f *FlowFacts) { f.SyncsRewound = tristate.Yes }
func unassignedTask(f *FlowFacts) {
	f.SourceTask, f.CheckpointTask = Known("RUNNING"), Known("UNASSIGNED")
}

var evidences = []evidence{
	{id: "KAFKA-12635", yes: partitionWithoutSync, no: func(f *FlowFacts) { f.Committed, f.NewestSync = Known[int64](10), p(0, 0) }, show: func(f *FlowFacts) { f.Checkpoint = p(10, 10) }, bare: AppliesWithoutSymptoms, withSign: DoesDamageNow, noteCause: "this MirrorMaker 2 version (2.4.0) has bug KAFKA-12635, which affects 2.4.0 up to but not including 3.3.0. The bug's conditions are met: the partition has a committed offset but no offset sync. Symptoms found: the checkpoint's upstream and downstream offsets are equal"},
	{id: "KAFKA-12468", yes: func(f *FlowFacts) {
		f.Committed, f.NewestSync, f.Compacted = Known[int64](900), p(500, 400), tristate.Yes
	}, no: belowNewestSync, show: func(f *FlowFacts) { f.Checkpoint, f.TargetEnd = p(900, 800), Known[int64](700) }, bare: AppliesWithoutSymptoms, withSign: DoesDamageNow},
	{id: "KAFKA-14666", yes: belowNewestSync, no: atNewestSync, show: checkpointMissing, bare: DamageOnRestart, withSign: DoesDamageNow},
	{id: "KAFKA-15202", yes: allOf(belowNewestSync, func(f *FlowFacts) { f.GreedyTranslation, f.TwoPointerTranslation = Known[int64](1), Known[int64](51) }), no: func(f *FlowFacts) { f.GreedyTranslation, f.TwoPointerTranslation = Known[int64](51), Known[int64](51) }, show: func(f *FlowFacts) { f.Checkpoint = p(100, 1) }, bare: AppliesWithoutSymptoms, withSign: DoesDamageNow},
	{id: "KAFKA-15905", yes: belowNewestSync, no: atNewestSync, bare: DamageOnRestart},
	{id: "KAFKA-10048", yes: func(f *FlowFacts) { f.Committed = Known[int64](0) }, no: atNewestSync, show: checkpointMissing, bare: AppliesWithoutSymptoms, withSign: DoesDamageNow},
	{id: "KAFKA-15906", yes: func(f *FlowFacts) {
		f.NewestSync, f.TargetEnd, f.OffsetLagMax = p(0, 0), Known[int64](60), Known[int64](100)
	}, no: func(f *FlowFacts) {
		f.NewestSync, f.TargetEnd, f.OffsetLagMax = p(0, 0), Known[int64](102), Known[int64](100)
	}, show: allOf(unchangedForMinutes, func(f *FlowFacts) {
		f.Committed, f.SourceEnd, f.TargetCommitted = Known[int64](60), Known[int64](60), Known[int64](1)
	}), bare: AppliesWithoutSymptoms, withSign: DoesDamageNow},
	{id: "KAFKA-15144", yes: func(f *FlowFacts) { f.SyncCount, f.NewestSync = Known[int64](1), p(0, 0) }, no: func(f *FlowFacts) { f.SyncCount, f.NewestSync = Known[int64](2), p(101, 101) }, show: allOf(unchangedForMinutes, func(f *FlowFacts) { f.Checkpoint, f.Committed = p(60, 1), Known[int64](60) }), bare: AppliesWithoutSymptoms, withSign: DoesDamageNow},

	{id: "KAFKA-14079", yes: func(f *FlowFacts) { f.ToleratesErrors = tristate.Yes }, no: func(f *FlowFacts) { f.ToleratesErrors = tristate.No }, show: rewoundSyncs, bare: DamageOnRestart, withSign: DoesDamageNow},

	{id: "KAFKA-14545", yes: func(f *FlowFacts) { f.SourceNullOffset = tristate.Yes }, no: func(f *FlowFacts) { f.SourceNullOffset = tristate.No }, show: checkpointMissing, bare: AppliesWithoutSymptoms, withSign: DoesDamageNow},
	{id: "KAFKA-14401", show: allOf(checkpointMissing, func(f *FlowFacts) { f.BadSyncRecord = tristate.Yes }), bare: MayApply, withSign: MayApply},
	{id: "BEHAVIOUR-store-start-failure", yes: func(f *FlowFacts) { f.BadSyncRecord = tristate.Yes }, no: func(f *FlowFacts) { f.BadSyncRecord = tristate.No }, bare: DamageOnRestart},

	{id: "KAFKA-15607", yes: allOf(syncIs(tristate.Yes), func(f *FlowFacts) { f.TargetNullOffset = tristate.Yes }), no: func(f *FlowFacts) { f.TargetNullOffset = tristate.No }, show: checkpointNotCommitted, bare: AppliesWithoutSymptoms, withSign: DoesDamageNow},
	{id: "KAFKA-19794", yes: allOf(syncIs(tristate.Yes), func(f *FlowFacts) { f.RanOnTarget = tristate.Yes }), no: func(f *FlowFacts) { f.RanOnTarget = tristate.No }, show: rewoundToCheckpoint, bare: AppliesWithoutSymptoms, withSign: DoesDamageNow},
	{id: "KAFKA-13856", show: logged("ERROR caught exception in scheduled task: sync idle consumer group offset from source to target\njava.util.ConcurrentModificationException"), bare: MayApply, withSign: DoesDamageNow, noteCause: "the log contains"},

	{id: "KAFKA-17529", yes: keys("topics.blacklist"), no: keys("groups.exclude"), bare: AppliesWithoutSymptoms},

	{id: "KAFKA-14314", yes: func(f *FlowFacts) {
		f.PolicyClass, f.Topic = Known(mm2.IdentityPolicyClass), Known("device-heartbeats")
	}, no: func(f *FlowFacts) { f.PolicyClass, f.Topic = Known(mm2.DefaultPolicyClass), Known("device-heartbeats") }, bare: AppliesWithoutSymptoms},

	{id: "KAFKA-15053", yes: func(f *FlowFacts) { f.LowerCaseProtocol = tristate.Yes }, no: func(f *FlowFacts) { f.LowerCaseProtocol = tristate.No }, show: logged("ERROR Invalid value sasl_ssl for configuration security.protocol: String must be one of: SSL\norg.apache.kafka.common.config.ConfigException: x"), bare: AppliesWithoutSymptoms, withSign: DoesDamageNow},
	{id: "KAFKA-17192", yes: allOf(dedicatedIs(tristate.Yes), func(f *FlowFacts) { f.ConfigProviders = tristate.Yes }), no: func(f *FlowFacts) { f.ConfigProviders = tristate.No }, bare: AppliesWithoutSymptoms},
	{id: "KAFKA-15086", yes: dedicatedIs(tristate.Yes), no: dedicatedIs(tristate.No), show: checkpointMissing, bare: MayApply, withSign: MayApply},

	{id: "KAFKA-15693", yes: func(f *FlowFacts) { f.NoRebalanceDelay = tristate.Yes }, no: func(f *FlowFacts) { f.NoRebalanceDelay = tristate.No }, show: unassignedTask, bare: AppliesWithoutSymptoms, withSign: DoesDamageNow},
	{id: "KAFKA-15575", show: func(f *FlowFacts) { f.SourceTask, f.SourceTrace = Known("FAILED"), Known("TooManyTasksException: x") }, bare: MayApply, withSign: DoesDamageNow},
}

func TestRankFollowsEvidence(t *testing.T) {
	for _, e := range evidences {
		t.Run(e.id, func(t *testing.T) {
			b, ok := Lookup(e.id)
			if !ok {
				t.Fatal("no such entry")
			}
			in := mm2.ExactVersionRange(b.Affects[0].From)
			want := func(stage string, rank Applicability, sets ...factSetter) Assessment {
				t.Helper()
				f := FlowFacts{MM2: in}
				for _, s := range sets {
					if s != nil {
						s(&f)
					}
				}
				a := b.Assess(f)
				if a.Applicability != rank {
					t.Errorf("%s: %v (%s), want %v", stage, a.Applicability, a.Reason, rank)
				}
				return a
			}
			a := want("conditions unknown", MayApply)
			if !strings.Contains(a.Reason, "no evidence was found") {
				t.Errorf("conditions unknown: because %q", a.Reason)
			}
			want("conditions hold", e.bare, e.yes)
			if e.no != nil {
				a = want("a condition does not hold", DoesNotApply, e.yes, e.no)
				if !strings.HasPrefix(a.Reason, "condition not met: ") {
					t.Errorf("a condition does not hold: because %q", a.Reason)
				}
			}
			if e.show != nil {
				a = want("a sign is seen", e.withSign, e.yes, e.show)
				if !strings.Contains(a.Reason, "Symptoms found: ") || !strings.Contains(a.Reason, e.noteCause) {
					t.Errorf("a sign is seen: because %q", a.Reason)
				}
				f := FlowFacts{MM2: mm2.VersionRange{}}
				if e.yes != nil {
					e.yes(&f)
				}
				e.show(&f)
				if a := b.Assess(f); b.inRange(mm2.VersionRange{}) == tristate.Unknown && (a.Applicability != MayApply || !strings.HasPrefix(a.Reason, "unknown: the version of ")) {
					t.Errorf("version unknown: %v, %q", a.Applicability, a.Reason)
				}
			}
		})
	}
}

// Every condition or symptom that facts can show needs a case in evidences, so no entry can be added untested.
func TestEvidenceIsComplete(t *testing.T) {
	have := map[string]evidence{}
	for _, e := range evidences {
		if _, twice := have[e.id]; twice {
			t.Errorf("%s twice", e.id)
		}
		have[e.id] = e
	}
	for _, b := range All() {
		conditions, signs := 0, 0
		for _, c := range b.Conditions {
			if c.Test != nil {
				conditions++
			}
		}
		for _, s := range b.Symptoms {
			if s.Test != nil {
				signs++
			}
		}
		e := have[b.ID]
		if len(b.Affects) > 0 && ((conditions > 0) != (e.yes != nil) || (conditions > 0) != (e.no != nil)) {
			t.Errorf("%s: %d conditions that facts can show, and evidence yes %v, no %v", b.ID, conditions, e.yes != nil, e.no != nil)
		}
		if signs > 0 && e.show == nil {
			t.Errorf("%s: no evidence of its sign", b.ID)
		}
	}
}
