package connectivity

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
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
		Code:        code,
		Granularity: finding.PerCluster,
	}.OnSubject(func(_ *flow.Model, s flow.CheckSubject) check.Problem { return findFailedConnection(s.Cluster, code) })
}

func findFailedConnection(c *flow.Cluster, code finding.Code) check.Problem {
	if failure := c.ConnectionFailure; failure == nil || failure.Code != int(code) {
		return nil
	}
	return failedConnection{cluster: c, mayBeLost: code == codes.ClusterUnreachable && !c.ConnectionFailure.IsOtherService}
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
