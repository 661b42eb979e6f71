package input

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/assemble"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/logs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/paste"
)

// ReadStatusAndLogs reads the current status of each resource and the logs of its pods. What cannot be read becomes a note, so a missing
// permission costs only those facts.
func ReadStatusAndLogs(ctx context.Context, resources []*kube.Resource) (files []assemble.LabeledFile) {
	for _, r := range resources {
		var status assemble.LabeledFile
		var reading sync.WaitGroup
		reading.Go(func() { status = readStatus(ctx, r) })
		podLogs := readLogs(ctx, r)
		reading.Wait()
		files = slices.Concat(files, []assemble.LabeledFile{status}, podLogs)
	}
	return files
}

func readStatus(ctx context.Context, r *kube.Resource) assemble.LabeledFile {
	now, err := r.Client.Resource(ctx, r.Reference)
	if err != nil {
		return noteFile(r.Reference, "status not checked: "+err.Error())
	}
	file := workerStatusFile(r.Reference, now.YAML)
	file.IsLive = true
	for _, p := range now.OperatorProblems() {
		file.AddNote(0, finding.MaskSecrets(mm2.RedactInvalidValue(p)))
	}
	return file
}

// maxParallelLogs limits the number of kubectl processes, each of which takes about 50 MB.
const maxParallelLogs = 4

func readLogs(ctx context.Context, r *kube.Resource) []assemble.LabeledFile {
	list, err := r.Logs(ctx)
	switch {
	case err != nil:
		return []assemble.LabeledFile{noteFile(r.Reference, "logs not checked: "+err.Error())}
	case len(list) == 0:
		return []assemble.LabeledFile{noteFile(r.Reference, "it has no pod, so there is no log")}
	}
	files := make([]assemble.LabeledFile, len(list))
	slots := make(chan struct{}, maxParallelLogs)
	var reading sync.WaitGroup
	for i, l := range list {
		reading.Go(func() {
			slots <- struct{}{}
			defer func() { <-slots }()
			files[i] = readLog(ctx, r, l)
			if l.Problem != "" {
				files[i].AddNote(0, l.Problem)
			}
		})
	}
	reading.Wait()
	return files
}

func readLog(ctx context.Context, r *kube.Resource, l kube.Log) assemble.LabeledFile {
	text, written := io.Pipe()
	defer text.Close()
	go func() { written.CloseWithError(r.CopyLog(ctx, l, written)) }()
	summary, err := logs.ReadLog(l.String(), text)
	if failure, is := errors.AsType[*kube.Error](err); is {
		return noteFile(l.String(), "not checked: "+failure.Error())
	}
	if unusable, is := errors.AsType[*logs.Error](err); is {
		return noteFile(l.String(), "not used: "+unusable.Why)
	}
	return logFile(summary)
}

func noteFile(name, note string) assemble.LabeledFile {
	file := &paste.ParsedFile{InputFile: snapshot.InputFile{File: name}}
	file.AddNote(0, note)
	return assemble.LabeledFile{ParsedFile: file}
}
