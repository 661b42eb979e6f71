package render

import (
	"io"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// codeClimateIssue is the subset of the Code Climate format that GitLab reads.
type codeClimateIssue struct {
	Type        string   `json:"type"`
	CheckName   string   `json:"check_name"`
	Description string   `json:"description"`
	Categories  []string `json:"categories"`
	Severity    string   `json:"severity"`
	Fingerprint string   `json:"fingerprint"`
	Location    struct {
		Path  string `json:"path"`
		Lines struct {
			Begin int `json:"begin"`
		} `json:"lines"`
	} `json:"location"`
}

// WriteCodeClimate writes a GitLab code quality report with one issue per finding location.
func WriteCodeClimate(w io.Writer, fwf *FindingsWithFiles, _ Options) error {
	out := []codeClimateIssue{}
	seen := map[string]int{}
	for i := range fwf.Findings {
		f := &fwf.Findings[i]
		for _, s := range fwf.locations(f) {
			x := codeClimateIssue{
				Type:        "issue",
				CheckName:   f.ID + "/" + string(f.Slug),
				Description: headline(f) + ": " + message(f, " "),
				Categories:  []string{"Bug Risk"},
				Fingerprint: fingerprint(seen, f, s),
			}
			switch f.Severity {
			case finding.Error:
				x.Severity = "critical"
			case finding.Warning:
				x.Severity = "major"
			default:
				x.Severity = "info"
			}
			x.Location.Path, x.Location.Lines.Begin = s.path, max(s.Line, 1)
			if s.path == "" {
				x.Location.Path = fwf.fallbackPath()
				if who := s.resource(f); who != "" {
					x.Description = who + ": " + x.Description
				}
			}
			out = append(out, x)
		}
	}
	return term.WriteIndentedJSON(w, out)
}
