package operations

import (
	"cmp"
	"context"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// ReturnFlowQuery names the records that must be replicated before consumers return to a cluster that they have left.
type ReturnFlowQuery struct {
	From, To string   // cluster aliases: records must go From -> To
	Topics   []string // names on From, written by producers there
	// StartOffsets holds, by partition, the first offset to replicate. A partition that is not listed starts at its
	// beginning, or where the flow stopped when it last ran.
	StartOffsets map[kafka.TopicPartition]int64
	// Brokers holds the sizes of the clusters by alias, to which the replication factors of a new flow are fitted.
	Brokers map[string]int
}

// CheckReturnFlow returns nil if an enabled flow From->To replicates all topics, and the opposite flow does not replicate them again.
// Otherwise it returns a finding whose first fix sets that up. It judges the configuration that the session was opened with, not whether
// MirrorMaker 2 is running, and reads the clusters only if the session has no configuration.
func CheckReturnFlow(ctx context.Context, s *session.Session, q ReturnFlowQuery) (*finding.Finding, error) {
	if len(q.Topics) == 0 {
		return nil, nil
	}
	change, err := PlanReturnFlow(ctx, s, q)
	if err != nil {
		return nil, err
	}
	name := change.Flow.Name()
	code, cause := finding.Code(codes.TopicNotReplicated), fmt.Sprintf("no flow replicates %s from %q to %q", flow.JoinTruncated(change.Missing, 3), q.From, q.To)
	if len(change.Missing) == 0 {
		if len(change.Looping) == 0 {
			return nil, nil
		}
		code, cause = codes.FailbackReinjects, fmt.Sprintf("%s and %s replicate %s in a loop", name, change.Opposite.Name(), flow.JoinTruncated(change.Looping, 3))
	}
	entry := finding.LookupCode(code)
	return &finding.Finding{Code: code, ID: code.String(), CodeText: code.String(), Slug: entry.Slug, Severity: entry.Severity,
		Stage: entry.Stage, Flow: name, SubjectCount: 1, Cause: cause, Docs: "docs/codes/" + code.String() + ".md",
		Fixes: []finding.Fix{change.Fix()}}, nil
}

// PlanReturnFlow returns what must change in the configuration for CheckReturnFlow to find nothing.
func PlanReturnFlow(ctx context.Context, s *session.Session, q ReturnFlowQuery) (*repair.ReturnFlow, error) {
	change, err := returnFlowOf(ctx, s, mm2.FlowID{Source: q.From, Target: q.To})
	if err != nil {
		return nil, err
	}
	change.StartOffsets, change.Brokers = q.StartOffsets, q.Brokers
	for _, topic := range sorted.Set(q.Topics) {
		if err := change.AddTopic(topic); err != nil {
			return nil, problem.Wrap(problem.Usage, err)
		}
	}
	return change, nil
}

// ReturnFlowToCreate returns the flow that the fix of CheckReturnFlow deploys as a resource or connector of its own, if
// the session's input would not show it afterwards. A Connect worker lists new connectors by itself, and an
// mm2.properties holds both directions.
func ReturnFlowToCreate(s *session.Session, id mm2.FlowID) (_ snapshot.Flow, ok bool) {
	_, hasBack := s.FindFlow(id)
	opposite, hasOpposite := s.FindFlow(id.Reversed())
	isDeployedApart := opposite.Resource != nil || opposite.SourceConnector != "" && s.Request.Connect == nil
	if hasBack || !hasOpposite || !isDeployedApart {
		return snapshot.Flow{}, false
	}
	return repair.NewReturnFlow(session.InferOppositeFlow(opposite), opposite), true
}

// returnFlowOf returns the flow id together with the flow in the opposite direction. If the input describes only one of
// them, the other is inferred from it and taken to be disabled.
func returnFlowOf(ctx context.Context, s *session.Session, id mm2.FlowID) (*repair.ReturnFlow, error) {
	back, hasBack := s.FindFlow(id)
	opposite, hasOpposite := s.FindFlow(id.Reversed())
	if !hasBack && !hasOpposite {
		return nil, problem.Usagef("the input describes no flow between %q and %q; pass the configuration of MirrorMaker 2", id.Source, id.Target)
	}
	if s.IsLive() && (hasBack && !hasSettings(back) || hasOpposite && !hasSettings(opposite)) {
		fork := s.Fork()
		defer fork.Close()
		fork.Request.GroupFilter = func(string) bool { return false }
		snap, err := fork.TakeSnapshot(ctx)
		if err != nil {
			return nil, err
		}
		return returnFlowOf(ctx, &session.Session{StoredSnapshot: snap}, id)
	}
	if !hasBack {
		back = repair.NewReturnFlow(session.InferOppositeFlow(opposite), opposite)
	}
	if !hasOpposite {
		opposite = session.InferOppositeFlow(back)
		opposite.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{})
	}
	for _, f := range []snapshot.Flow{back, opposite} {
		if !hasSettings(f) {
			return nil, problem.Usagef("the settings of %s could not be read; pass the configuration of MirrorMaker 2", f.Name())
		}
	}
	flows := modelForFix(s, id, back, opposite)
	return &repair.ReturnFlow{Flow: flows[0], Opposite: flows[1]}, nil
}

// modelForFix returns the flows in their order, with what printed commands need to reach the two clusters of id.
func modelForFix(s *session.Session, id mm2.FlowID, flows ...snapshot.Flow) []*flow.Flow {
	snap := &snapshot.Snapshot{Flows: flows}
	stored := cmp.Or(s.StoredSnapshot, &snapshot.Snapshot{MM2Version: s.Request.MM2Version, CollectedSettings: collected.Record()})
	snap.MM2Version, snap.Clusters, snap.CollectedSettings = stored.MM2Version, stored.Clusters, stored.CollectedSettings
	if s.IsLive() {
		for _, alias := range []string{id.Source, id.Target} {
			snap.Clusters = append(snap.Clusters, s.AccessTo(alias))
		}
	}
	return flow.NewModel(snap).Flows
}

func hasSettings(f snapshot.Flow) bool { return f.FileConfig.Known() || f.RunningConfig.Known() }
