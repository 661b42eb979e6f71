package cmd

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

func TestPanicIsReportedInOneLine(t *testing.T) {
	crashing := task.Run(func() { panic(task.PlantedPanic("index out of range")) })
	text := panicMessage(task.Catch(func() { crashing.Wait() }))
	for _, want := range []string{"index out of range", "at cmd/stumble_test.go:11", "report this line with mm2doctor "} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is not in %q", want, text)
		}
	}
	if strings.Contains(text, "goroutine") || strings.Contains(text, "\n") {
		t.Errorf("%q", text)
	}
}
