package kube

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"

	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// logLines is how many lines are read from the end of each log. MirrorMaker 2 writes about 1,000 lines of settings at
// each start of its tasks.
const logLines = 20_000

// Pod is the state of MirrorMaker 2's container in one pod.
type Pod struct {
	Name, Container string
	Problem         string // why it is not running, or not ready after a restart; empty if neither
	LastExit        string // why the container last exited, such as OOMKilled; set only together with Problem
	IsWaiting       bool   // the container has not started, so it has no current log
}

// Log identifies the log of one run of a container.
type Log struct {
	Pod        Pod
	IsPrevious bool // the run before the last restart
}

func (l Log) String() string {
	if l.IsPrevious {
		return "pod/" + l.Pod.Name + " (previous run)"
	}
	return "pod/" + l.Pod.Name
}

// Logs returns the container logs to read: that of the previous run if the container has exited before, since it shows
// the reason for a crash, and that of the current run unless the container is waiting to start.
func (p Pod) Logs() (logs []Log) {
	if p.LastExit != "" {
		logs = append(logs, Log{p, true})
	}
	if !p.IsWaiting {
		logs = append(logs, Log{p, false})
	}
	return logs
}

type podObject struct {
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

// Pods lists the resource's pods.
func (r *Resource) Pods(ctx context.Context) ([]Pod, error) {
	action := "listing the pods of " + r.Client.describe(r.Reference)
	text, err := r.Client.output(ctx, action, "get", "pods", "--output=json",
		"--selector=strimzi.io/cluster="+r.Metadata.Name+",strimzi.io/kind=KafkaMirrorMaker2")
	if err != nil {
		return nil, err
	}
	var list struct{ Items []podObject }
	if err := json.Unmarshal(text, &list); err != nil {
		return nil, &Error{Action: action, Message: "kubectl did not print a list of pods", Fix: r.Client.connectionAdvice()}
	}
	pods := lists.Map(list.Items, func(p podObject) Pod { return p.stateOf(r.Metadata.Name + "-mirrormaker2") })
	return pods, nil
}

// stateOf returns the state of the named container, or of the first container if none has that name. The name is needed
// because a service mesh may list its sidecar first.
func (o podObject) stateOf(container string) Pod {
	p := Pod{Name: o.Metadata.Name}
	for i, c := range o.Spec.Containers {
		if i == 0 || c.Name == container {
			p.Container = c.Name
		}
	}
	if o.Status.Phase != "Running" {
		p.Problem, p.IsWaiting = "the pod is "+o.Status.Phase, o.Status.Phase == "Pending"
	}
	for _, s := range o.Status.ContainerStatuses {
		if s.Name != p.Container || s.Ready {
			continue
		}
		if reason := s.State.Waiting.Reason; reason != "" {
			p.Problem, p.IsWaiting = "the container is waiting ("+reason+")", true
		}
		if p.LastExit = s.LastState.Terminated.Reason; p.LastExit != "" {
			p.Problem = fmt.Sprintf("%s, and its previous run ended with %s (restarts: %d)",
				cmp.Or(p.Problem, "the container is not ready"), p.LastExit, s.RestartCount)
		}
	}
	return p
}

// CopyLog writes the end of a log to out.
func (r *Resource) CopyLog(ctx context.Context, l Log, out io.Writer) error {
	action := "reading the log"
	if err := checkName(action, l.Pod.Name); err != nil {
		return err
	}
	return r.Client.run(ctx, action, out, "logs", l.Pod.Name, "--container="+l.Pod.Container, fmt.Sprint("--tail=", logLines),
		fmt.Sprint("--previous=", l.IsPrevious))
}
