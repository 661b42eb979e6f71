package translatecmd

import (
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/cmd/internal/planning"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// offerSourceLost adds to an error about an unreachable source the same command with --source-lost. Where that could not
// work, it offers the failover that other commands offer.
func (o *translateOptions) offerSourceLost(m *planning.Result, err error) error {
	e, isCoded := errors.AsType[*problem.Error](err)
	needsRecords := o.MatchesByContent() || m.LacksMirrorMaker
	if !isCoded || e.Alternative == "" || m.FlowName == "" || needsRecords {
		return o.OfferFailover(m.Session, err)
	}

	again := o.Options
	again.SourceLost = true
	if again.StateIn == "" && cli.HasContent(o.StateOut) {
		again.StateIn = o.StateOut
	}
	args := slices.Concat([]string{"mm2doctor", "translate"}, again.RepeatArgs(m.FlowName), o.applyArgs())
	failover := repair.Failover{
		Source:        mm2.ParseFlowID(m.FlowName).Source,
		StateFile:     again.StateIn,
		UsesTranslate: true,
		NeedsRelease:  m.NeedsRelease && again.StateIn == "",
	}
	e.Alternative = failover.Condition() + " Run: " + o.Pod.Launcher() + cmdline.ShellLine(args)
	return err
}

// applyArgs returns the given flags that decide whether, and how, the plan is applied. --yes was meant for a plan with the
// source, so it is repeated only where nobody can be asked.
func (o *translateOptions) applyArgs() (args []string) {
	for _, flag := range []struct {
		isSet bool
		name  string
	}{{o.Apply, "--apply"}, {o.Yes && !o.Streams.CanPrompt(), "--yes"}, {o.DryRun, "--dry-run"}} {
		if flag.isSet {
			args = append(args, flag.name)
		}
	}
	for _, file := range [][2]string{{"--journal", o.Journal}, {"--plan-out", o.PlanOut}} {
		if file[1] != "" {
			args = cmdline.AppendFlag(args, file[0], file[1])
		}
	}
	return args
}
