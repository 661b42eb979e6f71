package engine

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// leftFlow is a small flow to which a test adds the signs of a move.
type leftFlow struct{ flows.Small }

func newLeftFlow(t *testing.T) leftFlow {
	s := leftFlow{flows.NewSmall(t, mm2.RecommendedRelease)}
	s.Group(0, func(g *snapshot.Group) {
		g.State, g.Members = snapshot.KnownFact(kafka.StateEmpty), snapshot.Fact[[]snapshot.Member]{}
	})
	return s
}

func (s leftFlow) join(cluster int) {
	s.Group(cluster, func(g *snapshot.Group) {
		g.State, g.ProtocolType = snapshot.KnownFact(kafka.StateStable), "consumer"
		g.Members = snapshot.KnownFact([]snapshot.Member{{ID: "m"}})
	})
}

func (s leftFlow) consumeOnTarget() {
	s.join(1)
	s.Commit(1, func(c *snapshot.CommittedOffset) { c.Offset, c.LeaderEpoch = 100, 0 })
}

func (s leftFlow) produceOnTarget() {
	s.Group(1, func(g *snapshot.Group) {
		g.Offsets = snapshot.KnownFact(append(g.Offsets.OrZero(), snapshot.CommittedOffset{Topic: "orders", Offset: 30}))
	})
}

func (s leftFlow) leaveRecords() {
	s.Log(0, func(p *snapshot.Partition) {
		p.End, p.LastStable = snapshot.KnownFact[int64](140), snapshot.KnownFact[int64](140)
	})
}

func (s leftFlow) addAbandonedGroup() {
	flows.EditFact(&s.Clusters[0].Groups, func(groups *[]snapshot.Group) {
		offsets := []snapshot.CommittedOffset{{Topic: "orders", Offset: 12, LeaderEpoch: -1}}
		*groups = append(*groups, snapshot.Group{ID: "old-report", State: snapshot.KnownFact(kafka.StateEmpty), Offsets: snapshot.KnownFact(offsets)})
	})
}

func (s leftFlow) declareTargetAsHome() { s.declareHome("b") }

func (s leftFlow) declareHome(alias string) {
	s.Scope.Homes = snapshot.DeclaredHomes{{Pattern: "*", Matches: func(string) bool { return true }, Clusters: []string{alias}}}
}

func (s leftFlow) silenceFor(ms int64) {
	s.Flows[0].LastHeartbeat = snapshot.KnownFact(s.StartedAt - ms)
}

func (s leftFlow) stopConnectors(classes ...string) {
	s.Flows[0] = flows.Modes[1].Of(s.Snapshot).Flows[0]
	var tasks []snapshot.TaskStatus
	for _, class := range flow.SourceAndCheckpointConnectors {
		if slices.Contains(classes, class) {
			tasks = append(tasks, snapshot.TaskStatus{Connector: class, Task: -1, State: "STOPPED"})
		} else {
			tasks = append(tasks, snapshot.TaskStatus{Connector: class, Task: -1, State: "RUNNING"}, snapshot.TaskStatus{Connector: class, State: "RUNNING"})
		}
	}
	s.Flows[0].Tasks = snapshot.KnownFact(tasks)
}

// commitBetweenSnapshots lets the group advance on the source.
func (s leftFlow) commitBetweenSnapshots() {
	s.AddPrevious(5000).Commit(0, func(c *snapshot.CommittedOffset) { c.Offset = 70 })
}

func TestFlowThatIsBeingLeft(t *testing.T) {
	const minute, source, checkpoint = 60_000, flow.SourceConnectorClass, flow.CheckpointConnectorClass
	const unasked = gate.Unconditional
	isWronglyMoved := func(g finding.GroupOutcome) bool { return g.Group == "old-report" && g.Moved }
	for name, tc := range map[string]struct {
		change  func(leftFlow)
		purpose string
		verdict finding.Verdict
		answer  gate.ConditionKind // for which the leading fix is
		says    string             // in the leading finding's consequence
	}{
		"a crash": {func(s leftFlow) { s.silenceFor(10 * minute) }, "standby", finding.VerdictBroken, unasked, ""},
		"a crash beside a test consumer": {
			func(s leftFlow) { s.consumeOnTarget(); s.silenceFor(10 * minute) },
			"standby", finding.VerdictUnknown, unasked, "is stopped, which is right only after a move",
		},
		"a crash beside a test consumer of a group that is declared on the source": {
			func(s leftFlow) { s.consumeOnTarget(); s.silenceFor(10 * minute); s.declareHome("a") },
			"standby", finding.VerdictBroken, gate.ProductionStayed, "no unreplicated record",
		},
		"a crash after the consumers have moved, and records wait": {
			func(s leftFlow) {
				s.consumeOnTarget()
				s.leaveRecords()
				s.silenceFor(10 * minute)
				s.declareTargetAsHome()
			},
			"being-left", finding.VerdictBroken, gate.ProductionStayed, "are missing records",
		},
		"a crash after the consumers have moved, and newer records wait": {
			func(s leftFlow) {
				s.consumeOnTarget()
				s.leaveRecords()
				s.Flows[0].FirstUnreplicated = []snapshot.RecordTime{{Topic: "orders", Offset: 100, Time: s.StartedAt - minute}}
				s.silenceFor(10 * minute)
				s.declareTargetAsHome()
			},
			"records", finding.VerdictBroken, unasked, "Neither records nor offsets are being replicated",
		},
		"a crash while the source is in use": {
			func(s leftFlow) {
				s.join(0)
				s.consumeOnTarget()
				s.produceOnTarget()
				s.silenceFor(10 * minute)
				s.commitBetweenSnapshots()
			},
			"standby", finding.VerdictBroken, unasked, "",
		},
		"the source has just returned, with its dead members": {
			func(s leftFlow) {
				s.join(0)
				s.consumeOnTarget()
				s.produceOnTarget()
				s.leaveRecords()
				s.silenceFor(minute)
			},
			"standby", finding.VerdictUnknown, gate.ProductionMoved, "40 unreplicated records",
		},
		"a failover has left records": {
			func(s leftFlow) {
				s.consumeOnTarget()
				s.produceOnTarget()
				s.leaveRecords()
				s.silenceFor(10 * minute)
			},
			"standby", finding.VerdictBroken, gate.ProductionMoved, "",
		},
		"a finished migration in dedicated mode": {
			func(s leftFlow) { s.consumeOnTarget(); s.produceOnTarget(); s.silenceFor(10 * minute) },
			"standby", finding.VerdictUnknown, unasked, "is stopped, which is right only after a move",
		},
		"a failover has left records, and the homes are declared": {
			func(s leftFlow) {
				s.consumeOnTarget()
				s.produceOnTarget()
				s.leaveRecords()
				s.silenceFor(10 * minute)
				s.declareTargetAsHome()
			},
			"being-left", finding.VerdictBroken, unasked, "never receive these records",
		},
		"a crash beside a test that produces too": {
			func(s leftFlow) { s.join(0); s.consumeOnTarget(); s.produceOnTarget(); s.silenceFor(10 * minute) },
			"standby", finding.VerdictBroken, gate.ProductionMoved, "no unreplicated record",
		},
		"a declared home gives a group no offset": {
			func(s leftFlow) {
				s.consumeOnTarget()
				s.addAbandonedGroup()
				s.silenceFor(10 * minute)
				s.declareTargetAsHome()
			},
			"being-left", finding.VerdictBroken, unasked, "according to auto.offset.reset",
		},
		"a planned stop with an abandoned group": {
			func(s leftFlow) {
				s.consumeOnTarget()
				s.produceOnTarget()
				s.addAbandonedGroup()
				s.stopConnectors(source, checkpoint)
			},
			"standby", finding.VerdictDegraded, unasked, "old-report without a current offset",
		},
		"a stop before the producers have moved": {
			func(s leftFlow) { s.consumeOnTarget(); s.addAbandonedGroup(); s.stopConnectors(source, checkpoint) },
			"standby", finding.VerdictBroken, gate.ProductionStayed, "",
		},
		"a stop that came too early": {
			func(s leftFlow) {
				s.consumeOnTarget()
				s.produceOnTarget()
				s.leaveRecords()
				s.addAbandonedGroup()
				s.stopConnectors(source)
			},
			"standby", finding.VerdictBroken, gate.ProductionMoved, "40 unreplicated records",
		},
		"only the consumers have moved": {
			func(s leftFlow) { s.consumeOnTarget(); s.stopConnectors(checkpoint) }, "standby", finding.VerdictUnknown, unasked, "If it is a test",
		},
		"only the consumers have moved, as declared": {
			func(s leftFlow) { s.consumeOnTarget(); s.stopConnectors(checkpoint); s.declareTargetAsHome() },
			"records", finding.VerdictHealthy, unasked, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newLeftFlow(t)
			tc.change(s)
			r, _ := Run(s.Snapshot, Options{})
			if got := r.Flows[0].Purpose.Kind; got != tc.purpose || r.Summary.Verdict != tc.verdict {
				t.Fatalf("%s and %s, want %s and %s: %s", got, r.Summary.Verdict, tc.purpose, tc.verdict, flows.IndexSeverities(r))
			}
			lead := r.Findings[0]
			answers := lead.Fixes[0].OnlyIf
			if tc.answer == unasked && len(answers) > 0 || tc.answer != unasked && (!answers.Has(tc.answer) || len(lead.Fixes) != 2) {
				t.Errorf("the fixes are %+v", lead.Fixes)
			}
			if flows.FindingOf(r, "MM2D-208") != nil || slices.ContainsFunc(r.Groups, isWronglyMoved) {
				t.Errorf("%s; the groups are %+v", flows.IndexSeverities(r), r.Groups)
			}
			if !strings.Contains(lead.Consequence, tc.says) {
				t.Errorf("%q lacks %q", lead.Consequence, tc.says)
			}
			s.Scope.Groups = []string{"billing"}
			if named, _ := Run(s.Snapshot, Options{}); named.Flows[0].Purpose != r.Flows[0].Purpose {
				t.Errorf("--group changes the purpose to %+v", named.Flows[0].Purpose)
			}
		})
	}
}

func TestDeclaredHomeSettlesASilentFlow(t *testing.T) {
	s := newLeftFlow(t)
	s.consumeOnTarget()
	s.silenceFor(600_000)
	s.declareTargetAsHome()
	if r, _ := Run(s.Snapshot, Options{}); r.Summary.Verdict != finding.VerdictHealthy || r.Summary.MovedGroups != 1 {
		t.Errorf("%s: %s", r.Summary.Verdict, r.Summary.Text)
	}
}

// A crash must be reported at once, although its test consumer makes the members on the source look like dead ones.
func TestStopInQuestionWaitsOnlyForProducers(t *testing.T) {
	s := newLeftFlow(t)
	s.join(0)
	s.consumeOnTarget()
	s.silenceFor(600_000)
	_, rechecks := Run(s.Snapshot, Options{WaitsForCheckpoints: true})
	longest := slices.MaxFunc(rechecks, func(a, b flow.RecheckRequest) int { return cmp.Compare(a.AfterMs, b.AfterMs) })
	if longest.AfterMs != 5000 {
		t.Errorf("the next snapshot is due in %d ms", longest.AfterMs)
	}
}

func withoutTargetOffsets(t *testing.T) flows.Small {
	s := flows.NewSmall(t, mm2.RecommendedRelease)
	s.SyncOff()
	flows.EditFact(&s.Flows[0].FileConfig, func(c *snapshot.ConnectorConfigs) {
		c.Checkpoint[slices.IndexFunc(c.Checkpoint, func(e snapshot.ConfigEntry) bool { return e.Key == mm2.KeySyncGroupOffsetsEnabled })].Default = true
	})
	s.Clusters[1].Groups = snapshot.KnownFact([]snapshot.Group{})
	return s
}

func TestFlowForRecordsAlone(t *testing.T) {
	declare := func(s flows.Small, _ *Options) { s.Scope.Purposes = mm2.DeclaredPurposes{"a->b": mm2.RecordsOnly} }
	ignore := func(_ flows.Small, o *Options) {
		o.AcceptReason = func(f *finding.Finding) string {
			return map[bool]string{true: "records-only"}[f.Code == codes.GroupOffsetSyncDisabled]
		}
	}
	const arrive = "the records of 1 partition arrive on b; offsets are not judged, "
	for name, tc := range map[string]struct {
		change   func(flows.Small, *Options)
		verdict  finding.Verdict
		headline string // its beginning
	}{
		"the default is an error": {func(flows.Small, *Options) {}, finding.VerdictBroken, "group billing"},
		"declared":                {declare, finding.VerdictHealthy, arrive + "as declared"},
		"both are switched off": {func(s flows.Small, _ *Options) {
			flows.EditFact(&s.Flows[0].FileConfig, func(c *snapshot.ConnectorConfigs) {
				flows.SetConfig(&c.Checkpoint, mm2.KeySyncGroupOffsetsEnabled, "false")
				flows.SetConfig(&c.Checkpoint, mm2.KeyEmitCheckpointsEnabled, "false")
			})
			s.Flows[0].RunningConfig = s.Flows[0].FileConfig
		}, finding.VerdictHealthy, arrive + "as their sync is off"},
		"declared, and nothing shows that it runs": {func(s flows.Small, o *Options) {
			declare(s, o)
			s.Flows[0].LastHeartbeat = snapshot.AbsentFact[int64]()
		}, finding.VerdictUnknown, "it is unknown whether records arrive on b"},
		"ignored": {ignore, finding.VerdictHealthy, arrive + "as their findings are ignored"},
		"ignored, with an expired commit": {func(s flows.Small, o *Options) {
			ignore(s, o)
			s.Commit(0, func(c *snapshot.CommittedOffset) { c.Offset = 0 })
			s.Log(0, func(p *snapshot.Partition) { p.Start = snapshot.KnownFact[int64](1) })
		}, finding.VerdictHealthy, arrive + "as their findings are ignored"},
		"a named group": {func(s flows.Small, o *Options) { declare(s, o); s.Scope.Groups = []string{"billing"} }, finding.VerdictBroken, "group billing"},
		"an expected group": {func(s flows.Small, o *Options) {
			declare(s, o)
			o.Expect = lint.Expectations{Groups: []string{"bill*"}}
		}, finding.VerdictBroken, "group billing"},
		"a crash": {func(s flows.Small, o *Options) { declare(s, o); leftFlow{s}.silenceFor(600_000) }, finding.VerdictBroken, "replication to b has stopped"},
		"no commit yet": {func(s flows.Small, _ *Options) {
			s.Clusters[0].Groups, s.Clusters[0].GroupsComplete = snapshot.KnownFact([]snapshot.Group{}), snapshot.KnownFact(true)
			flows.EditFact(&s.Flows[0].CheckpointSummary, func(c *snapshot.CheckpointSummary) { c.Newest = nil })
		}, finding.VerdictDegraded, "no group was checked"},
	} {
		s, o := withoutTargetOffsets(t), Options{}
		leftFlow{s}.silenceFor(0)
		tc.change(s, &o)
		if r, _ := Run(s.Snapshot, o); r.Summary.Verdict != tc.verdict || !strings.HasPrefix(r.Summary.Headline, tc.headline) {
			t.Errorf("%s: %s, %q: %s", name, r.Summary.Verdict, r.Summary.Headline, flows.IndexSeverities(r))
		}
	}
}

// The declaration ends every finding about group offsets, and no error about the flow's connection or its source connector.
func TestDeclarationEndsOnlyFindingsAboutOffsets(t *testing.T) {
	lasting := []finding.Code{codes.ClusterUnreachable, codes.AuthenticationFailed, codes.SourceConnectorNotWorking, codes.SameCluster, codes.FailbackReinjects}
	for _, fixture := range flows.AllFixtures(t) {
		s := *fixture.Snap
		s.Scope.Groups = nil
		before, _ := Run(&s, Options{})
		s.Scope.Purposes = mm2.DeclaredPurposes{mm2.AllFlows: mm2.RecordsOnly}
		after, _ := Run(&s, Options{})
		for _, f := range after.Findings {
			if f.Flow != "" && (finding.IsAboutGroupOffsets(f.Code) || finding.IsOnlyForFailover(f.Code)) && f.Subject.File == "" {
				t.Errorf("%s: %s is left: %s", fixture.Name, f.ID, f.Cause)
			}
		}
		for _, f := range before.Findings {
			if f.Severity == finding.Error && slices.Contains(lasting, f.Code) && flows.FindingOf(after, f.CodeText) == nil {
				t.Errorf("%s: %s is gone: %s", fixture.Name, f.ID, f.Cause)
			}
		}
	}
}

func TestIgnoredOffsetSyncDoesNotExcuseACheckpointThatSkips(t *testing.T) {
	ignoresSync := func(f *finding.Finding) string {
		return map[bool]string{true: "fails over by checkpoints"}[f.Code == codes.GroupOffsetSyncDisabled]
	}
	for excess, want := range map[int64]string{0: "", 200: "MM2D-404"} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-301/bundle.json")
		s.Flows[0].CheckpointSummary.OrZero().Newest[0].Downstream += excess
		if r, _ := Run(s, Options{AcceptReason: ignoresSync}); alarmsOf(r) != want {
			t.Errorf("%d too high: [%s] %s", excess, alarmsOf(r), r.Summary.Text)
		}
	}
}

// The source connector replicates nothing until it has created the offset-syncs topic.
func TestFlowForRecordsKeepsTheCauseOfAMissingSyncsTopic(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-101/bundle.json")
	s.Scope.Purposes = mm2.DeclaredPurposes{mm2.AllFlows: mm2.RecordsOnly}
	flows.EditFact(&s.Flows[0].FileConfig, func(c *snapshot.ConnectorConfigs) {
		flows.SetConfig(&c.Source, "offset-syncs.topic.replication.factor", "3")
	})
	for i := range s.Clusters {
		s.Clusters[i].Brokers = snapshot.KnownFact([]snapshot.Broker{{ID: 1, Host: "127.0.0.1", Port: 9092}})
	}
	flows.EditFact(&s.Clusters[1].Topics, func(topics *[]snapshot.Topic) {
		*topics = slices.DeleteFunc(*topics, func(t snapshot.Topic) bool { return t.Name == "a.orders" })
	})
	flows.EditFact(&s.Flows[0].Tasks, func(tasks *[]snapshot.TaskStatus) {
		*tasks = slices.DeleteFunc(*tasks, func(t snapshot.TaskStatus) bool { return t.Connector == flow.SourceConnectorClass && t.Task >= 0 })
		for i := range *tasks {
			(*tasks)[i].Time -= 60 * flows.Minute
		}
	})
	r, _ := Run(s, Options{})
	if lead := r.Findings[0]; lead.Code != codes.OffsetSyncsMissing || !strings.Contains(lead.Cause, "1 broker") {
		t.Errorf("%s: %s", lead.Code, lead.Cause)
	}
}
