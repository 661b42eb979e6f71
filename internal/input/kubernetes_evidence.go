package input

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect/assemble"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/logs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/paste"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// KubernetesEvidence holds the resource status, pod state and logs of MirrorMaker 2's workers, as read from Kubernetes
// at one time.
type KubernetesEvidence struct {
	Files []assemble.LabeledFile    // the status of each resource and the logs of its pods
	pods  map[string][]snapshot.Pod // by the resource's name
}

// ReadKubernetesEvidence reads the status, pods and pod logs of each resource. A failed read becomes a note instead of
// an error, so that a missing permission does not prevent the rest of the diagnosis.
func ReadKubernetesEvidence(ctx context.Context, resources []*kube.Resource) KubernetesEvidence {
	e := KubernetesEvidence{pods: map[string][]snapshot.Pod{}}
	for _, r := range resources {
		var status assemble.LabeledFile
		var reading task.Group
		reading.Go(func() { status = readResourceStatus(ctx, r) })
		pods, err := r.Pods(ctx)
		podLogs := readLogs(ctx, r, pods)
		reading.Wait()
		switch {
		case err != nil:
			status.AddNote(0, "pods and logs not checked: "+err.Error())
		case len(pods) == 0:
			status.AddNote(0, "it has no pod, so there is no log")
		}
		e.Files = slices.Concat(e.Files, []assemble.LabeledFile{status}, podLogs)
		for _, p := range pods {
			e.pods[r.Metadata.Name] = append(e.pods[r.Metadata.Name], snapshot.Pod{Name: p.Name, Problem: p.Problem, LastExit: p.LastExit})
		}
	}
	return e
}

// AddPods adds to each flow the pods of the KafkaMirrorMaker2 resource that runs it.
func (e KubernetesEvidence) AddPods(flows []snapshot.Flow) {
	for i, f := range flows {
		if f.Resource != nil && f.Resource.Live != nil {
			// Modify copies, because earlier snapshots share the structs that f.Resource points to.
			resource, live := *f.Resource, *f.Resource.Live
			live.Pods, resource.Live, flows[i].Resource = e.pods[resource.Name], &live, &resource
		}
	}
}

func readResourceStatus(ctx context.Context, r *kube.Resource) assemble.LabeledFile {
	now, err := r.Client.Resource(ctx, r.Reference)
	if err != nil {
		return fileWithOnlyNote(r.Reference, "status not checked: "+err.Error())
	}
	file := workerStatusFile(r.Reference, now.YAML)
	file.IsLive = true
	if now.Status.ObservedGeneration == 0 && len(now.Status.Conditions) == 0 {
		file.AddNote(0, "it has no status: no operator has processed it")
	}
	return file
}

// maxParallelLogs limits the number of kubectl processes, each of which takes about 50 MB.
const maxParallelLogs = 4

func readLogs(ctx context.Context, r *kube.Resource, pods []kube.Pod) []assemble.LabeledFile {
	list := lists.FlatMap(pods, kube.Pod.Logs)
	files := make([]assemble.LabeledFile, len(list))
	var readers task.ErrGroup
	readers.SetLimit(maxParallelLogs)
	for i, l := range list {
		readers.Go(func() error {
			files[i] = readLog(ctx, r, l)
			return nil
		})
	}
	_ = readers.Wait() // a log that cannot be read becomes a note in the snapshot
	return files
}

func readLog(ctx context.Context, r *kube.Resource, l kube.Log) assemble.LabeledFile {
	text, written := io.Pipe()
	defer text.Close()
	task.Detach(func() { written.CloseWithError(r.CopyLog(ctx, l, written)) }, func(bug *task.Panic) { written.CloseWithError(bug) })
	summary, err := logs.ReadLog(l.String(), text)
	unusable, isUnusable := errors.AsType[*logs.Error](err)
	switch {
	case !isUnusable:
		return labeledFileFromLog(summary)
	case unusable.Err != nil:
		return fileWithOnlyNote(l.String(), "not checked: "+unusable.Err.Error())
	}
	return fileWithOnlyNote(l.String(), "not used: "+unusable.Why)
}

func fileWithOnlyNote(name, note string) assemble.LabeledFile {
	file := &paste.ParsedFile{InputFile: snapshot.InputFile{File: name}}
	file.AddNote(0, note)
	return assemble.LabeledFile{ParsedFile: file}
}
