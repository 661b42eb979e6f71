package lint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// draft is an incomplete finding: the parts that a problem supplies. report.findingOf adds the code, the stage and the
// subjects.
type draft struct {
	slug           finding.Slug // needs a row in internal/finding/lint_rule_table.go
	severity       finding.Severity
	at             location
	otherLocations []location // other locations of the same problem
	flow           string
	// namedFlows are those that cause names, if it is about several. furtherFlows have the same finding on the same line.
	namedFlows, furtherFlows []string
	needsFixForEachFlow      bool // the words of the fix cover none of furtherFlows
	// about is the setting that the cause is about, or "". If it is set, cause goes on after that name, as in " is empty."
	about, cause string
	consequence  string
	observed     finding.NamedValues
	bugs         []string
	fixes        []remedy
	// repeats is the slug of an error that makes this finding needless, if it is on the same line and advises the same change.
	repeats finding.Slug
	// effects are the findings that follow from this one, and were merged into it.
	effects []finding.RelatedFinding
	// parts are this finding and its effects as they were before the merge.
	parts []draft
	// harmsOnlyOffsets is true if the problem does not affect the replication of records.
	harmsOnlyOffsets bool
	isIdleKey        bool // see finding.Finding
}

// report collects the findings for all files that are linted together.
type report struct {
	files  *fileSet
	trial  trial
	drafts []draft
	seen   map[findingKey]int // index into drafts
	// Placeholders and secrets are collected by file, which gets one finding for each kind.
	placeholders, secrets map[string][]location
	// ineffectiveKeys are described once all flows are loaded, because their harm depends on the effective settings.
	ineffectiveKeys []ineffectiveKey
}

// findingKey identifies a finding, so that duplicates are dropped. A line that applies to several flows is thus
// reported once, for the flow that it harms most.
type findingKey struct {
	slug      finding.Slug
	file, key string
	line      int
}

func newReport(all *fileSet) *report {
	return &report{
		files:        all,
		trial:        trial{excerpts: excerptIndex{files: all}},
		seen:         map[findingKey]int{},
		placeholders: map[string][]location{},
		secrets:      map[string][]location{},
	}
}

func (r *report) add(found ...problem) {
	for _, p := range found {
		switch p := p.(type) {
		case placeholder:
			r.placeholders[p.at.file] = append(r.placeholders[p.at.file], p.at)
		case inlineSecret:
			r.secrets[p.at.file] = append(r.secrets[p.at.file], p.at)
		case ineffectiveKey:
			r.ineffectiveKeys = append(r.ineffectiveKeys, p)
		default:
			r.addDraft(p.describe())
		}
	}
}

// addSummaries adds, for each file, one finding about its placeholders and one about its secrets.
func (r *report) addSummaries() {
	for _, all := range r.placeholders {
		first := slices.Index(all, slices.MinFunc(all, compareLines))
		r.addDraft(placeholder{at: all[first], others: slices.Concat(all[:first], all[first+1:])}.describe())
	}
	for _, all := range r.secrets {
		slices.SortFunc(all, compareLines)
		r.addDraft(inlineSecret{at: all[0], others: all[1:]}.describe())
	}
}

// maxOtherLocations limits how many further locations a finding lists.
const maxOtherLocations = 99

func (d draft) fullCause() string { return d.about + d.cause }

// isNameOfKey reports whether a name is the key of a finding's line, with or without its prefixes. A key with spaces is a phrase.
func isNameOfKey(name, key string) bool {
	return strings.HasSuffix("."+key, "."+name) && !strings.Contains(name, " ")
}

func (d draft) key() findingKey {
	return findingKey{slug: d.slug, file: d.at.file, key: d.at.key, line: d.at.line}
}

func (r *report) addDraft(d draft) {
	if r.files.isUnwanted(d) {
		return
	}
	d.severity = r.files.severityOf(d)
	index, isRepeated := r.seen[d.key()]
	if !isRepeated {
		r.seen[d.key()] = len(r.drafts)
		r.drafts = append(r.drafts, d)
		return
	}
	kept := &r.drafts[index]
	if d.severity > kept.severity {
		*kept, d = d, *kept
	}
	kept.addRepeat(d)
	if kept.flow != d.flow && len(kept.fixes) > 0 && len(d.fixes) > 0 {
		kept.fixes[0].forOneFlow().join(d.fixes[0].forOneFlow())
	}
}

func (r *report) findingOf(d draft, secrets *secret.Passwords) finding.Finding {
	f := finding.Finding{
		Slug:         d.slug,
		Severity:     d.severity,
		Stage:        finding.StageNone,
		Flow:         d.flow,
		Subject:      d.at.subject(),
		SubjectCount: 1 + len(d.otherLocations),
		Observed:     d.observed,
		Cause:        d.fullCause(),
		CauseSetting: d.about,
		Consequence:  d.consequence,
		Bugs:         d.bugs,
		Consequences: d.effects,
		IsIdleKey:    d.isIdleKey && len(d.effects) == 0,
	}
	for _, advice := range d.fixes {
		f.Fixes = append(f.Fixes, r.trial.fixOf(advice))
	}
	if entry := finding.LookupSlug(d.slug); entry != nil {
		f.Code, f.Stage = entry.Code, entry.Stage
	}
	f.ID, f.CodeText = f.Code.String(), f.Code.String()
	if len(d.otherLocations) > 0 {
		f.Subjects = []finding.Subject{f.Subject}
		for _, other := range d.otherLocations[:min(len(d.otherLocations), maxOtherLocations)] {
			f.Subjects = append(f.Subjects, other.subject())
		}
	}
	r.nameAllFlows(d, &f)
	restoreAliasPlaceholders(&f, r.files.templateOf(d.at.file).AliasPlaceholders)
	hideSecrets(&f, secrets)
	if !isNameOfKey(f.CauseSetting, f.Subject.Key) {
		f.CauseSetting = ""
	}
	f.Parts = r.partsOf(d, f.Fixes, secrets)
	return f
}

func (r *report) sortedFindings() (found []finding.Finding) {
	secrets := r.trial.excerpts.whole.innerSecrets()
	for _, d := range r.drafts {
		found = append(found, r.findingOf(d, secrets))
	}
	slices.SortStableFunc(found, func(a, b finding.Finding) int {
		return cmp.Or(
			cmp.Compare(r.files.order[a.Subject.File], r.files.order[b.Subject.File]),
			cmp.Compare(a.Subject.Line, b.Subject.Line),
			cmp.Compare(b.Severity, a.Severity),
			cmp.Compare(a.Code, b.Code),
			cmp.Compare(a.Subject.Column, b.Subject.Column),
			cmp.Compare(a.Slug, b.Slug),
			cmp.Compare(a.Subject.Key, b.Subject.Key),
		)
	})
	return found
}

// warningIf returns finding.Warning if isLessened is true, and otherwise finding.Error.
func warningIf(isLessened bool) finding.Severity {
	if isLessened {
		return finding.Warning
	}
	return finding.Error
}
