package connectivity

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var unreachable = connectionCheck(codes.ClusterUnreachable)

var authenticationFailed = connectionCheck(codes.AuthenticationFailed)

// connectionCheck returns a check that reports mm2doctor's own failure to connect to a cluster, if that failure has the
// given finding code.
func connectionCheck(code finding.Code) check.Check {
	return check.Check{
		Code:        code,
		Granularity: finding.PerCluster,
	}.OnSubject(func(_ *flow.Model, s flow.CheckSubject) check.Problem { return findFailedConnection(s.Cluster, code) })
}

func findFailedConnection(c *flow.Cluster, code finding.Code) check.Problem {
	if failure := c.ConnectionFailure; failure == nil || failure.Code != int(code) {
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
	c, failure := p.cluster, p.cluster.ConnectionFailure
	fd := &finding.Finding{
		Cause:       failure.Summary + ": " + failure.Why,
		Consequence: "Nothing on " + c.Alias + " could be read; checks that need it were skipped.",
	}
	if failure.Code == int(codes.APIUnsupported) {
		fd.Severity, fd.Title = finding.Error, "The brokers are too old for mm2doctor"
	}
	fd.AddEvidence("bootstrap", strings.Join(c.Bootstrap, ","))
	if failure.Listener != "" {
		fd.AddEvidence("listener", failure.Listener)
	}
	fd.Confirm(apiVersionsCommand(c, "whether Kafka's own client can connect"))
	return fd
}

func (p failedConnection) Fixes(m check.MergedFinding) []repair.Fix {
	if fixes := p.protocolFix(m.Model); fixes != nil {
		return fixes
	}
	fixes := repair.KafkaFix(p.cluster.ConnectionFailure.Advice+p.otherConnectorsText(m.Model), 0)
	if !p.mayBeLost {
		return fixes
	}
	return append(fixes, lostSourceFixes(m.Model, p.cluster)...)
}

// otherConnectorsText names all that have their own copy of the refused settings. mm2doctor has tried those of only one.
func (p failedConnection) otherConnectorsText(model *flow.Model) string {
	if p.cluster.CommandConfig != "" || p.cluster.ConnectionFailure.Code != int(codes.AuthenticationFailed) {
		return ""
	}
	var names []string
	for _, f := range model.Flows {
		hasOwnSettings := (f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeMSKConnect) && f.SourceConnector != "" && f.CheckpointConnector != ""
		if hasOwnSettings && (f.Source == p.cluster.Alias || f.Target == p.cluster.Alias) {
			names = append(names, f.SourceConnector, f.CheckpointConnector)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return " (do so in each of the connectors " + flow.JoinTruncated(names, 4) + ")"
}

// lostSourceFixes offers the failover from a cluster or, if that has taken place, the next step.
func lostSourceFixes(model *flow.Model, lost *flow.Cluster) []repair.Fix {
	fixes := failoverFix(failoversFrom(model, lost))
	for _, f := range flowsFrom(model, lost) {
		switch sign := signOfFailover(f); {
		case sign == "":
		case f.Moves == nil: // without a history, cutover status knows no step
			text := fmt.Sprintf("%s If that was the failover, it is complete. Keep MirrorMaker 2 stopped for %s, also when %s returns.",
				sign, f.Name(), f.Source)
			fixes = append(fixes, repair.KafkaFix(text, 0)...)
		default:
			fixes = append(fixes, repair.KafkaFix(sign+" Check which failover steps remain.", 0, repair.CutoverStatusStep(f))...)
		}
	}
	return fixes
}

// protocolFix sets the security.protocol that the listener needs in MirrorMaker 2's configuration. It is nil if that is
// not the fault.
func (p failedConnection) protocolFix(model *flow.Model) []repair.Fix {
	failure := p.cluster.ConnectionFailure
	if failure.Protocol == "" {
		return nil
	}
	var steps []finding.FixStep
	for _, f := range model.Flows {
		if f.Source != p.cluster.Alias && f.Target != p.cluster.Alias {
			continue
		}
		if f.Mode == mm2.ModeDedicated { // one line serves all flows
			return repair.KafkaFix(failure.Advice, 0, repair.ManualStep{
				Text:       "set the listener's security protocol in " + f.File + ", and restart MirrorMaker 2",
				File:       f.File,
				Properties: finding.NamedValues{{Name: failure.ProtocolKey, Value: failure.Protocol}},
			})
		}
		key := "target.cluster.security.protocol"
		if f.Source == p.cluster.Alias {
			key = "source.cluster.security.protocol"
		}
		steps = append(steps, repair.RenderSteps(f, repair.ConfigStep{
			Connectors: flow.SourceAndCheckpointConnectors,
			Values:     finding.NamedValues{{Name: key, Value: failure.Protocol}},
		})...)
	}
	var planned []repair.Step
	for _, step := range steps {
		if len(step.Properties) > 0 { // a snapshot has no client settings, so the model takes this one for unset
			step.Undo, step.UndoCommand, step.UndoProgram = "set it back to its previous value", "", nil
		}
		planned = append(planned, repair.ManualStep(step))
	}
	return repair.KafkaFix(failure.Advice, 0, planned...)
}

func failoverFix(failovers []repair.Failover) []repair.Fix {
	if len(failovers) == 0 {
		return nil
	}
	var steps []repair.Step
	for _, failover := range failovers {
		steps = append(steps, repair.ManualStep{
			Text:    "move the groups; the command shows the plan and asks before it writes",
			Command: failover.Command(),
		})
	}
	return repair.KafkaFix(failovers[0].Condition(), 0, steps...)
}

// signOfFailover returns a sentence about what shows that groups have left the flow's source, or "" if nothing does.
func signOfFailover(f *flow.Flow) string {
	switch {
	case residence.HasRecordedFailover(f):
		return "The history has a failover from " + f.Source + " to " + f.Target + "."
	case residence.AllKnownGroupsRunOnTarget(f):
		return "Every known group of " + f.Source + " has members on " + f.Target + "."
	}
	return ""
}

// flowsFrom returns the flows that lead from the lost cluster to a working one.
func flowsFrom(model *flow.Model, lost *flow.Cluster) (flows []*flow.Flow) {
	for _, f := range model.Flows {
		if f.Source == lost.Alias && f.Dst.ConnectionFailure == nil && model.OutageOf(f.Dst) == nil {
			flows = append(flows, f)
		}
	}
	return flows
}

// failoversFrom returns a failover for each flow whose source is the lost cluster, unless it has already taken place.
func failoversFrom(model *flow.Model, lost *flow.Cluster) (failovers []repair.Failover) {
	if len(model.Flows) == 0 && len(model.Snap.Clusters) == 2 {
		return failoverWithoutFlow(model, lost)
	}
	for _, f := range flowsFrom(model, lost) {
		if signOfFailover(f) == "" {
			failovers = append(failovers, repair.Failover{
				Source:        f.Source,
				InputArgs:     repair.MM2DoctorInputArgs(f),
				FlowFlag:      f.Source + ":" + f.Target,
				StateFile:     f.StateFile(),
				StateSummary:  describeSavedGroups(f),
				IsPartlyUp:    lost.ConnectionFailure == nil,
				UsesTranslate: isUnprepared(f),
				Groups:        model.Snap.Scope.Groups,
				Topics:        model.Snap.Scope.Topics,
				NeedsRelease:  f.StateFile() == "" && f.NeedsReleaseForCheckpoints(),
			})
		}
	}
	return failovers
}

// isUnprepared reports whether only the checkpoints are left of a one-way flow. cutover is needed where a state file or
// a history says more, and where groups may live on either cluster.
func isUnprepared(f *flow.Flow) bool {
	return f.Src.ConnectionFailure != nil && f.StateFile() == "" && f.Moves == nil && !residence.IsTwoWay(f)
}

// failoverWithoutFlow returns the failover for a user who specified only the bootstrap servers of two clusters. No flow
// is known then, unless the target's topics show one.
func failoverWithoutFlow(model *flow.Model, lost *flow.Cluster) []repair.Failover {
	sourceAlias, flowFlag := "source", repair.UnknownFlowFlag
	if len(model.Snap.Scope.Flows) == 1 {
		id := mm2.ParseFlowID(model.Snap.Scope.Flows[0])
		sourceAlias, flowFlag = id.Source, id.FlagValue()
	}
	other := model.Clusters[model.Snap.Clusters[0].Alias]
	if other == lost {
		other = model.Clusters[model.Snap.Clusters[1].Alias]
	}
	if other.ConnectionFailure != nil || lost.Alias != sourceAlias {
		return nil
	}
	return []repair.Failover{{
		Source:        sourceAlias,
		InputArgs:     repair.SurvivingClusterArgs(model, other),
		FlowFlag:      flowFlag,
		StateFile:     model.StateFile,
		UsesTranslate: model.StateFile == "",
	}}
}
