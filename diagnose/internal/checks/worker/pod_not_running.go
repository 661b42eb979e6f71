package worker

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var podNotRunning = check.Check{
	Code: codes.PodNotRunning,
}.OnFlow(findFailedPods)

// findFailedPods reports worker pods that Kubernetes says are not running. Other checks can miss this: a worker that is
// killed for exceeding its memory limit logs nothing, and the status topic keeps saying RUNNING.
func findFailedPods(f *flow.Flow) check.Problem {
	live := f.StrimziResource().Live
	if live == nil || f.Mode != mm2.ModeStrimzi {
		return nil
	}
	failed := slices.DeleteFunc(slices.Clone(live.Pods), func(p snapshot.Pod) bool { return p.Problem == "" })
	if len(failed) == 0 {
		return nil
	}
	return failedPods{flow: f, pods: failed, total: len(live.Pods)}
}

// failedPods lists the worker pods that are not running.
type failedPods struct {
	flow  *flow.Flow
	pods  []snapshot.Pod
	total int // including those that are running
}

// firstPodArgs returns the kubectl arguments that name the first of the pods.
func (p failedPods) firstPodArgs() string {
	return finding.ShellQuote(p.pods[0].Name) + repair.NamespaceFlag(p.flow)
}

func (p failedPods) Finding() *finding.Finding {
	fd := &finding.Finding{
		Severity:    finding.Warning,
		Cause:       fmt.Sprintf("pod %s: %s", p.pods[0].Name, p.pods[0].Problem),
		Consequence: "The pod's tasks stand still until another worker takes them over, by default after five minutes.",
	}
	if len(p.pods) == p.total {
		fd.Severity, fd.Consequence = finding.Error, "Neither records nor offsets are replicated."
	}
	for _, e := range p.flow.Log.OrZero().Errors {
		if e.Stops == mm2.StoppedWorker {
			fd.Cause += "; the log shows " + strings.TrimPrefix(e.Exception+": "+e.Text, ": ")
			break
		}
	}
	fd.AddEvidence("pods", p.total)
	fd.AddEvidence("not running", len(p.pods))
	fd.Confirm(finding.SuggestedCommand{
		Cluster: p.flow.Target,
		Command: "kubectl describe pod " + p.firstPodArgs(),
		LookFor: "State, Last State and Events",
	})
	return fd
}

func (p failedPods) Fixes(check.MergedFinding) []repair.Fix {
	var text string
	step := repair.ManualStep{Text: "show the pod's events", Command: "kubectl describe pod " + p.firstPodArgs()}
	switch p.pods[0].LastExit {
	case "":
		text = "Correct what the pod's events name: its image, volumes or resources. A pod that is only being " +
			"replaced needs nothing."
	case "OOMKilled":
		text = "In the KafkaMirrorMaker2 resource, raise spec.resources.limits.memory or lower -Xmx in " +
			"spec.jvmOptions. The JVM needs memory in addition to its heap."
	default:
		text = "Correct the error at the end of the previous run's log; Kubernetes then restarts the pod."
		step = repair.ManualStep{
			Text:    "show the log of the pod's previous run",
			Command: "kubectl logs --previous --tail=100 " + p.firstPodArgs(),
		}
	}
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(p.flow), step)
}
