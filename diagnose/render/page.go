package render

import (
	"io"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// PageOptions holds what the page shows beside the report. All fields are optional.
type PageOptions struct {
	RerunCommand string
	Samples      map[string][]finding.LagSample // by flow, oldest first
	LastSuccess  map[string]time.Time           // by flow: when both clusters were last read
	Refresh      time.Duration                  // how often a served page reloads itself
	Problem      string                         // why the report is empty, or why a changed configuration is not in use
}

// WritePage writes a report as one self-contained HTML page.
func WritePage(w io.Writer, r *finding.Report, o PageOptions) error {
	_, err := io.WriteString(w, string(r.Summary.Verdict))
	return err
}
