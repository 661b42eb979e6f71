package cli

import (
	"errors"
	"os"
	"slices"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
)

// FailoverAdvice says how to fail over along a flow, such as "a->b", whose source is unreachable. flowName is empty if
// no flow was found.
func (o *CommonOptions) FailoverAdvice(flowName string) string {
	if flowName == "" && len(o.Flows) == 1 {
		flowName = o.Flows[0]
	}
	given := o.Along(flowName)
	if len(given.Files)+len(given.ConnectURL) == 0 { // without a configuration, a failover takes only the target
		given.Source, given.SourceConfig = nil, ""
	}
	failover := repair.Failover{
		Source:    "the source",
		InputArgs: cmdline.ShellLine(slices.Concat(given.typed().Files, given.argsForFixes())),
		FlowFlag:  repair.UnknownFlowFlag,
	}
	if HasContent(o.KnownStateFile) { // a first run has yet to write it
		failover.StateFile = o.KnownStateFile
	}
	if flowName != "" {
		id := mm2.ParseFlowID(flowName)
		failover.Source, failover.FlowFlag = id.Source, id.FlagValue()
	}
	return failover.Condition() + " Run: " + o.Pod.Launcher() + failover.Command()
}

// OnlyFlowName returns the name of the session's flow, or "" unless it has exactly one.
func OnlyFlowName(s *session.Session) string {
	if flows := s.Flows(); len(flows) == 1 {
		return flows[0].Name()
	}
	return ""
}

// OfferFailover names the command of a failover in a planning error about an unreachable source, and returns the error.
// The planner cannot name it, because it does not know the command line.
func (o *CommonOptions) OfferFailover(s *session.Session, err error) error {
	if e, ok := errors.AsType[*problem.Error](err); ok && e.Alternative != "" {
		e.Alternative = o.FailoverAdvice(OnlyFlowName(s))
	}
	return err
}

// HasContent reports whether a file exists, and is not empty.
func HasContent(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Size() > 0
}
