package connectivity

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var unreachable = connectionCheck(codes.ClusterUnreachable)

var authenticationFailed = connectionCheck(codes.AuthenticationFailed)

// connectionCheck returns a check that reports mm2doctor's own failure to connect to a cluster, if that failure has the
// given finding code.
func connectionCheck(code finding.Code) check.Check {
	return check.Check{
		Code:          code,
		Granularity:   finding.PerCluster,
		RequiredFacts: finding.InitialConnection,
	}.OnSubject(func(_ *flow.Model, s flow.CheckSubject) check.Problem { return findFailedConnection(s.Cluster, code) })
}

func findFailedConnection(c *flow.Cluster, code finding.Code) check.Problem {
	if failure := c.InitialConnectionFailure(); failure == nil || failure.Code != int(code) {
		return nil
	}
	return failedConnection{cluster: c, mayBeLost: code == codes.ClusterUnreachable}
}

// failedConnection is a cluster that mm2doctor could not use at all.
type failedConnection struct {
	cluster   *flow.Cluster
	mayBeLost bool // no broker was reachable, so the whole cluster may be lost
}

func (p failedConnection) Finding() *finding.Finding {
	c, failure := p.cluster, p.cluster.InitialConnectionFailure()
	fd := &finding.Finding{
		Cause:       failure.Summary + ": " + failure.Why,
		Consequence: "Nothing on " + c.Alias + " could be read; checks that need it were skipped.",
	}
	fd.AddEvidence("bootstrap", strings.Join(c.Bootstrap, ","))
	if failure.Listener != "" {
		fd.AddEvidence("listener", failure.Listener)
	}
	fd.Confirm(apiVersionsCommand(c, "whether Kafka's own client can connect"))
	return fd
}

func (p failedConnection) Fixes(m check.MergedFinding) []repair.Fix {
	fixes := repair.KafkaFix(p.cluster.InitialConnectionFailure().Advice, 0)
	if steps := sourceLostSteps(m.Model, p.cluster); p.mayBeLost && len(steps) > 0 {
		text := "If " + p.cluster.Alias + " is permanently lost, consumers resume on the other cluster from what " +
			"remains there. To see the plan (nothing is written):"
		fixes = append(fixes, repair.KafkaFix(text, 0, steps...)...)
	}
	return fixes
}

// sourceLostSteps returns a translate --source-lost step for each flow whose source is the lost cluster.
func sourceLostSteps(model *flow.Model, lost *flow.Cluster) []repair.Step {
	if len(model.Flows) == 0 && len(model.Snap.Clusters) == 2 {
		return sourceLostStepsWithoutFlow(model, lost)
	}
	var steps []repair.Step
	for _, f := range model.Flows {
		if f.Source == lost.Alias && f.Dst.InitialConnectionFailure() == nil {
			steps = append(steps, repair.ManualStep{
				Text:    "show where the groups of " + f.Name() + " would resume on " + f.Target,
				Command: repair.TranslateCommand(f, "--source-lost", ""),
			})
		}
	}
	return steps
}

// sourceLostStepsWithoutFlow returns a translate --source-lost step for a user who specified only the bootstrap servers
// of two clusters. No flow is known then, because discovering one needs both clusters to be reachable.
func sourceLostStepsWithoutFlow(model *flow.Model, lost *flow.Cluster) []repair.Step {
	sourceAlias, flowFlag := "source", "SOURCE:TARGET"
	hint := "; SOURCE and TARGET are the aliases that MirrorMaker 2 uses for the two clusters"
	if len(model.Snap.Scope.Flows) == 1 {
		id := mm2.ParseFlowID(model.Snap.Scope.Flows[0])
		sourceAlias, flowFlag, hint = id.Source, id.FlagValue(), ""
	}
	other := model.Clusters[model.Snap.Clusters[0].Alias]
	if other == lost {
		other = model.Clusters[model.Snap.Clusters[1].Alias]
	}
	if other.InitialConnectionFailure() != nil || lost.Alias != sourceAlias {
		return nil
	}
	return []repair.Step{repair.ManualStep{
		Text: "show where its groups would resume" + hint,
		Command: "mm2doctor translate " + repair.SurvivingClusterArgs(model, other) +
			" --flow " + finding.ShellQuote(flowFlag) + " --source-lost",
	}}
}
