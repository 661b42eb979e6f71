package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
)

// logLines limits what is read of each log. MirrorMaker 2 writes about 1,000 lines of settings at each start of its tasks.
const logLines = 20_000

// Log identifies the log of one run of a MirrorMaker 2 container.
type Log struct {
	Pod, Container string
	IsPrevious     bool   // the run before the last restart
	Problem        string // why the container does not run now, such as CrashLoopBackOff; empty if it does
}

func (l Log) String() string {
	if l.IsPrevious {
		return "pod/" + l.Pod + " (previous run)"
	}
	return "pod/" + l.Pod
}

type pod struct {
	Metadata struct{ Name string }
	Spec     struct{ Containers []struct{ Name string } }
	Status   struct {
		Phase             string
		ContainerStatuses []struct {
			Name         string
			Ready        bool
			RestartCount int
			State        struct{ Waiting struct{ Reason string } }
			LastState    struct{ Terminated struct{ Reason string } }
		}
	}
}

// Logs lists the logs of the resource's pods.
func (r *Resource) Logs(ctx context.Context) ([]Log, error) {
	action := "listing the pods of " + r.Client.describe(r.Reference)
	text, err := r.Client.output(ctx, action, "get", "pods", "--output=json",
		"--selector=strimzi.io/cluster="+r.Metadata.Name+",strimzi.io/kind=KafkaMirrorMaker2")
	if err != nil {
		return nil, err
	}
	var list struct{ Items []pod }
	if err := json.Unmarshal(text, &list); err != nil {
		return nil, &Error{Action: action, Message: "kubectl did not print a list of pods", Fix: r.Client.connectionAdvice()}
	}
	var logs []Log
	for _, p := range list.Items {
		logs = append(logs, p.logs(r.Metadata.Name+"-mirrormaker2")...)
	}
	return logs, nil
}

// logs returns the log of the named container, which a service mesh may have put behind its own. For a container that restarted and is
// not ready, it adds the previous run, whose end shows the cause.
func (p pod) logs(container string) []Log {
	current := Log{Pod: p.Metadata.Name}
	for i, c := range p.Spec.Containers {
		if i == 0 || c.Name == container {
			current.Container = c.Name
		}
	}
	if p.Status.Phase != "Running" {
		current.Problem = "the pod is " + p.Status.Phase
	}
	for _, s := range p.Status.ContainerStatuses {
		if s.Name != current.Container || s.Ready {
			continue
		}
		if reason := s.State.Waiting.Reason; reason != "" {
			current.Problem = "the container is waiting: " + reason
		}
		if s.RestartCount > 0 {
			previous := Log{Pod: current.Pod, Container: current.Container, IsPrevious: true,
				Problem: fmt.Sprintf("this run ended with %s (restarts: %d)", s.LastState.Terminated.Reason, s.RestartCount)}
			if s.State.Waiting.Reason != "" { // kubectl logs then shows the previous run anyway
				previous.Problem += "; " + current.Problem
				return []Log{previous}
			}
			return []Log{previous, current}
		}
	}
	return []Log{current}
}

// CopyLog writes the end of a log to out.
func (r *Resource) CopyLog(ctx context.Context, l Log, out io.Writer) error {
	action := "reading the log"
	if err := checkName(action, l.Pod); err != nil {
		return err
	}
	return r.Client.run(ctx, action, out, "logs", l.Pod, "--container="+l.Container, fmt.Sprint("--tail=", logLines),
		fmt.Sprint("--previous=", l.IsPrevious))
}
