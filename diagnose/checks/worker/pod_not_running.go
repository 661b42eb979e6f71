package worker

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// podNotRunning reports what Kubernetes says about the workers. A worker that is killed for its memory logs nothing, and the status topic
// keeps saying RUNNING.
var podNotRunning = check.Check{Code: codes.PodNotRunning, Granularity: finding.PerFlow, OptionalFacts: finding.LogMessages,
	Run: findPodNotRunning, Fixes: fixPodNotRunning}

// podsNotRunning returns the pods with a problem, and the number of all.
func podsNotRunning(f *flow.Flow) (down []snapshot.Pod, total int) {
	live := f.StrimziResource().Live
	if live == nil || f.Mode != mm2.ModeStrimzi {
		return nil, 0
	}
	return slices.DeleteFunc(slices.Clone(live.Pods), func(p snapshot.Pod) bool { return p.Problem == "" }), len(live.Pods)
}

func findPodNotRunning(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	down, total := podsNotRunning(f)
	if len(down) == 0 {
		return nil
	}
	found := &finding.Finding{
		Severity:    finding.Warning,
		Observed:    finding.NamedValues{{Name: "pods", Value: total}, {Name: "not running", Value: len(down)}},
		Cause:       fmt.Sprintf("pod %s: %s", down[0].Name, down[0].Problem),
		Consequence: "Its tasks stand still until another worker takes them over, by default after five minutes.",
		ConfirmCommands: []finding.SuggestedCommand{{Cluster: f.Target, LookFor: "State, Last State and Events",
			Command: "kubectl describe pod " + finding.ShellQuote(down[0].Name) + repair.NamespaceFlag(f)}},
	}
	if len(down) == total {
		found.Severity, found.Consequence = finding.Error, "Neither records nor offsets are replicated."
	}
	for _, e := range f.Log().ValueOr(snapshot.LogSummary{}).Errors {
		if e.Stops == mm2.StoppedWorker {
			found.Cause += "; the log shows " + strings.TrimPrefix(e.Exception+": "+e.Text, ": ")
			break
		}
	}
	return found
}

func fixPodNotRunning(x check.MergedFinding) []repair.Fix {
	down, _ := podsNotRunning(x.Flow)
	pod := finding.ShellQuote(down[0].Name) + repair.NamespaceFlag(x.Flow)
	text, step := "Correct what the pod's events name: its image, volumes or resources. A pod that is only being replaced needs nothing.",
		repair.ManualStep{Text: "show the events", Command: "kubectl describe pod " + pod}
	switch down[0].LastExit {
	case "":
	case "OOMKilled":
		text = "Raise spec.resources.limits.memory in the resource, or lower -Xmx in spec.jvmOptions: the JVM needs memory beside its heap."
	default:
		text, step = "Correct the error at the end of the previous run's log; Kubernetes then restarts the pod.",
			repair.ManualStep{Text: "show that log", Command: "kubectl logs --previous --tail=100 " + pod}
	}
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(x.Flow), step)
}
