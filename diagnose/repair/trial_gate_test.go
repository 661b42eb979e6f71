package repair

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func flowAfterFailover() *flow.Flow {
	return estate(mm2.ModeConnect, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		f.Moves = &snapshot.RecordedMoves{FailedOver: []string{"billing"}}
	})
}

func TestFixForAFlowThatIsBeingLeftAsksForProduction(t *testing.T) {
	const asked = "Which side is production? If production is still on a: Do it."
	const otherAnswer = "If production has moved to b, do not start a->b, and leave the consumers on b as they are."
	f, resume := flowAfterFailover(), ResumeStep(flow.CheckpointConnectorClass)
	stopConsumers := ManualStep{Text: "stop them", Effects: OnGroups(gate.Stop, "b", "billing")}
	for _, step := range []Step{resume, stopConsumers} {
		fix := try(f, ManualStep{Text: "look"}, step)
		if fix.Text != asked+" "+otherAnswer || fix.Parts.Alternative != otherAnswer {
			t.Errorf("%v: %s", step, fix.Text)
		}
		if want := (gate.Conditions{gate.ProductionStillOn("a")}); !slices.Equal(fix.Steps[0].OnlyIf, want) {
			t.Errorf("%v: the first step has the conditions %v", step, fix.Steps[0].OnlyIf)
		}
	}

	ifMoved := Fix{If: gate.ProductionMovedTo("b"), Text: "Look.", Steps: []Step{ManualStep{Text: "look"}}}
	both := RenderFixes(f, nil, []Fix{{Text: "Do it.", Steps: []Step{resume}}, ifMoved})
	wantFix(t, both[0], asked, "resume")
	wantFix(t, both[1], "If production has moved to b: Look.", "look")

	ifMoved.Steps = []Step{resume}
	wantFix(t, RenderFixes(f, nil, []Fix{ifMoved})[0], otherAnswer)

	wantFix(t, finding.Fix{Steps: RenderSteps(f, resume)}, "", "only if production is still on a: resume")
	wantFix(t, finding.Fix{Steps: RenderStepsOfMove(f, resume)}, "", "resume")
}

func TestSettingOfAStoppedProcessDoesNotDependOnProduction(t *testing.T) {
	f := estate(mm2.ModeDedicated, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		f.Moves = &snapshot.RecordedMoves{FailedOver: []string{"billing"}}
	})
	fix := try(f, SetConfigStep(f, mm2.KeyGroupsExclude, "billing"))
	if len(fix.Steps) != 2 || len(fix.Steps[0].OnlyIf) > 0 || fix.Steps[1].Text != "only if production is still on a: restart MirrorMaker 2" {
		t.Errorf("%+v", fix)
	}
}

func TestDeletionOfAnOriginalIsWithheld(t *testing.T) {
	f := estate(mm2.ModeConnect, nil)
	wantFix(t, try(f, DeleteUnusedTopicStep{Text: "delete it", Cluster: f.Dst, Topic: "orders"}),
		"This fix is withheld: it would delete orders on b, which may be an original. Find out what writes to it, and keep it until then.")
}

func TestNoStepNamesAMissingConnector(t *testing.T) {
	f := estate(mm2.ModeConnect, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		configs := f.RunningConfig.OrZero()
		configs.Checkpoint = nil
		f.RunningConfig, f.CheckpointSummary = snapshot.KnownFact(configs), snapshot.AbsentFact[snapshot.CheckpointSummary]()
	})
	wantFix(t, try(f, RestartStep(flow.SourceAndCheckpointConnectors)), "Do it.", "restart the connector MirrorSourceConnector")
	wantFix(t, try(f, RestartStep{flow.CheckpointConnectorClass}), "This fix is withheld: a->b has no MirrorCheckpointConnector that "+
		"mm2doctor knows of. If it runs on another worker, give mm2doctor that worker too.")
	fix := try(f, WrapInStopAndStart(flow.SourceAndCheckpointConnectors, DeleteCheckpointsTopicStep())...)
	if len(fix.Steps) != 4 || strings.Contains(fix.Steps[2].Command, flow.CheckpointConnectorClass) {
		t.Errorf("a deletion waits for the missing connector: %+v", fix)
	}
}

func TestFirstACLOfAnOpenResourceIsNotAdded(t *testing.T) {
	for _, tc := range []struct {
		setting     snapshot.ConfigEntry
		topic, want string
		steps       int
	}{
		{snapshot.ConfigEntry{Value: "false"}, "*", "Grant.", 1},
		{snapshot.ConfigEntry{Value: "true"}, "orders", "Grant.", 1},
		{snapshot.ConfigEntry{Value: "true"}, "*", "This fix is withheld: b lets everyone use a resource without ACLs", 0},
		{snapshot.ConfigEntry{Hidden: true}, "payments", "First check that allow.everyone.if.no.acl.found is false on b", 1},
	} {
		tc.setting.Key = access.KeyAllowIfNoACL
		f := estate(mm2.ModeConnect, func(s *snapshot.Snapshot, _ *snapshot.Flow) {
			for i := range s.Clusters {
				authorizer := snapshot.ConfigEntry{Key: "authorizer.class.name", Value: "org.apache.kafka.metadata.authorizer.StandardAuthorizer"}
				s.Clusters[i].Settings = snapshot.KnownFact([]snapshot.ConfigEntry{tc.setting, authorizer})
				s.Clusters[i].Acls = snapshot.KnownFact([]snapshot.Acl{
					{Principal: "User:app", Host: "*", Resource: "TOPIC", Name: "orders", Pattern: "LITERAL", Operation: "READ", Permission: "ALLOW"},
				})
			}
		})
		grant := GrantACLsFixes(f.Dst, "User:mm2", "Grant.", []access.Operation{access.TopicOperation("READ", tc.topic)})
		if fix := RenderFixes(nil, nil, grant)[0]; !strings.HasPrefix(fix.Text, tc.want) || len(fix.Steps) != tc.steps {
			t.Errorf("%+v: %q with %d steps", tc, fix.Text, len(fix.Steps))
		}
	}
}

// oppositeOfFailedOverFlow returns b->a, beside an a->b that has failed over.
func oppositeOfFailedOverFlow(mode mm2.DeploymentMode, file string) *flow.Flow {
	return estate(mode, func(s *snapshot.Snapshot, f *snapshot.Flow) {
		f.Moves = &snapshot.RecordedMoves{FailedOver: []string{"billing"}}
		s.Flows = append(s.Flows, snapshot.Flow{Source: "b", Target: "a", Mode: mode, File: file, Policy: f.Policy, RunningConfig: configs("topics=audit")})
	}).ReverseFlow()
}

func TestStartOfAProcessIsJudgedForEachOfItsFlows(t *testing.T) {
	const note = "The process also starts a->b, unless the file sets a->b.enabled and a->b.emit.heartbeats.enabled to false."
	const asked = "Which side is production? If production is still on a: Do it. " + note +
		" If production has moved to b, do not start a->b, and leave the consumers on b as they are."
	f, start := oppositeOfFailedOverFlow(mm2.ModeDedicated, ""), StartStep(flow.SourceAndCheckpointConnectors)
	wantFix(t, try(f, start), asked, "start MirrorMaker 2")
	wantFix(t, RenderFixes(f, nil, []Fix{{Text: "Do it.", Effects: OnFlow(gate.Start, f)}})[0], asked)
	wantFix(t, try(f, DisableFlowStep()), "Do it. "+note, "disable b->a", "only if production is still on a: restart MirrorMaker 2")

	if fix := try(f, stepOnFlow{f.ReverseFlow(), DisableFlowStep()}, start); len(fix.OnlyIf) > 0 {
		t.Errorf("a disabled flow is taken to start: %s", fix.Text)
	}
	wantFix(t, try(f, ResumeStep(flow.SourceConnectorClass)), "Do it.", "resume")
	wantFix(t, try(oppositeOfFailedOverFlow(mm2.ModeDedicated, "back.properties"), start), "Do it.", "start MirrorMaker 2")
	wantFix(t, try(oppositeOfFailedOverFlow(mm2.ModeConnect, ""), RestartStep{flow.SourceConnectorClass}), "Do it.", "restart")
}

func TestDisabledFlowGetsNoWarningOfItsRestart(t *testing.T) {
	wantFix(t, try(oppositeOfFailedOverFlow(mm2.ModeDedicated, "").ReverseFlow(), DisableFlowStep()),
		"This fix stops a->b from replicating orders, payments. Do it.", "disable a->b", "restart MirrorMaker 2")
}
