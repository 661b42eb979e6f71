package cmd

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func TestUnknownLogTextReachesNoFile(t *testing.T) {
	const secret = "hunter2"
	clues := []finding.LogClue{{Level: "INFO", Logger: "com.example.Login", Count: 3, File: "mm2.log", Line: 7, Text: "retrying with " + secret}}
	report := &finding.Report{
		Summary:  finding.Summary{Verdict: finding.VerdictBroken, Recurring: clues},
		Findings: []finding.Finding{{Code: codes.TroubleInLog, Severity: finding.Error, Recurring: clues}},
	}
	var screen strings.Builder
	o := &diagnosing.Options{FailOn: "error"}
	o.Streams = &term.Streams{Out: &screen, Err: io.Discard, Env: func(string) string { return "" }}
	for _, format := range diagnosing.Formats {
		file := filepath.Join(t.TempDir(), "report")
		if err := o.Print(report, []output.Destination{{Format: format, File: file}}, 1); err != nil {
			t.Fatal(err)
		}
		if stored, err := os.ReadFile(file); err != nil || strings.Contains(string(stored), secret) {
			t.Errorf("-o %s=FILE: error %v, content:\n%s", format, err, stored)
		}
	}
	if err := o.Print(report, []output.Destination{{Format: "text"}}, 1); err != nil || !strings.Contains(screen.String(), secret) {
		t.Errorf("the screen should quote the message: error %v, screen:\n%s", err, &screen)
	}
}
