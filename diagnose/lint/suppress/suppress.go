// Package suppress removes findings that the user has accepted with a reason, in a comment or in .mm2doctor.yaml. A suppression that is
// unused, expired or malformed becomes a finding itself. File contents and today's date are passed in; the package does no I/O.
package suppress

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
)

// LintedFile is a configuration file, whose comments may suppress findings.
type LintedFile struct {
	Name string // the name by which findings refer to the file (finding.Subject.File)
	Path string // slash-separated, relative to the directory of .mm2doctor.yaml; defaults to Name
	Text []byte
}

type Options struct {
	Sources        []LintedFile
	Settings       *settingsfile.Settings // nil if there is no .mm2doctor.yaml
	Today          string                 // YYYY-MM-DD in UTC; if empty, nothing expires
	MinSeverity    finding.Severity       // findings below this severity are dropped; 0 keeps all
	SortByLocation bool                   // sort findings by file and line instead of by severity
}

// SuppressedFinding is a finding that was suppressed at some or all of its locations.
type SuppressedFinding struct {
	Finding      finding.Finding // its Subject is the first suppressed location
	SuppressedBy finding.Subject // location of the comment or .mm2doctor.yaml entry
	Reason       string
}

type Result struct {
	Findings              []finding.Finding
	Suppressed            []SuppressedFinding
	BelowMinSeverityCount int // number of findings dropped for being below the minimum severity
}

// FilterFindings removes suppressed findings and reports unused, expired and invalid suppressions. It then applies severity overrides, sorts, and
// drops findings below the minimum severity. A finding with several locations is removed only if all are suppressed. found is not modified.
func FilterFindings(found []finding.Finding, o Options) Result {
	rules, broken := o.rules()
	var out Result
	for _, f := range separateMerged(found, rules, o) {
		rest, silenced := splitSuppressed(f, rules, o)
		out.Suppressed = append(out.Suppressed, silenced...)
		if rest != nil {
			out.Findings = append(out.Findings, *rest)
		}
	}
	out.Findings = append(out.Findings, broken...)
	for _, r := range rules {
		out.Findings = append(out.Findings, r.staleFindings(o)...)
	}
	for i := range out.Findings {
		f := &out.Findings[i]
		f.Severity = cmp.Or(o.Settings.SeverityOverride(f), f.Severity)
	}
	slices.SortStableFunc(out.Findings, func(a, b finding.Finding) int {
		if !o.SortByLocation {
			return cmp.Compare(b.Severity, a.Severity)
		}
		return cmp.Or(cmp.Compare(o.fileIndex(a.Subject.File), o.fileIndex(b.Subject.File)),
			cmp.Compare(a.Subject.Line, b.Subject.Line))
	})
	all := len(out.Findings)
	out.Findings = slices.DeleteFunc(out.Findings, func(f finding.Finding) bool { return f.Severity < o.MinSeverity })
	out.BelowMinSeverityCount = all - len(out.Findings)
	return out
}

// rules returns the suppressions from comments and .mm2doctor.yaml, and a finding for each malformed comment.
func (o *Options) rules() (rules []*rule, broken []finding.Finding) {
	for _, s := range o.Sources {
		r, b := parseComments(s)
		rules, broken = append(rules, r...), append(broken, b...)
	}
	if o.Settings != nil {
		for i := range o.Settings.Ignore {
			rules = append(rules, ruleOfEntry(&o.Settings.Ignore[i]))
		}
	}
	return rules, broken
}

// fileIndex returns a file's position in o.Sources, for sorting findings. Any other file, such as .mm2doctor.yaml, sorts last.
func (o *Options) fileIndex(file string) int {
	if i := slices.IndexFunc(o.Sources, func(s LintedFile) bool { return s.Name == file }); i >= 0 {
		return i
	}
	return len(o.Sources)
}

// splitSuppressed splits a finding into the part that remains (nil if none) and the suppressed parts.
func splitSuppressed(f finding.Finding, rules []*rule, o Options) (*finding.Finding, []SuppressedFinding) {
	places := f.Subjects
	if len(places) == 0 {
		places = []finding.Subject{f.Subject}
	}
	var stay []finding.Subject
	var by []*rule
	var out []SuppressedFinding
	for _, p := range places {
		var hit *rule
		for _, r := range rules {
			if r.covers(&f, p, o) && hit == nil {
				hit = r
			}
		}
		switch {
		case hit == nil:
			stay = append(stay, p)
		case !slices.Contains(by, hit):
			part := f
			part.Subject = p
			by, out = append(by, hit), append(out, SuppressedFinding{part, hit.location, hit.reason})
		}
	}
	if len(by) == 0 {
		return &f, nil
	}
	// beyond counts the locations omitted from a truncated f.Subjects. Only an ignore entry with no path or key can suppress them.
	beyond := max(f.SubjectCount-len(places), 0)
	if len(stay) == 0 && len(by) == 1 && by[0].entry != nil && isGlobal(by[0].entry) {
		beyond = 0
	}
	if len(stay) == 0 && beyond == 0 {
		return nil, out
	}
	if len(stay) > 0 {
		f.Subject = stay[0]
	}
	if len(f.Subjects) > 0 {
		f.Subjects = stay
	}
	f.SubjectCount = len(stay) + beyond
	return &f, out
}
