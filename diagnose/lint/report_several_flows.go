package lint

import (
	"reflect"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// This file makes one finding of a mistake in several flows, and names them all. The two directions between two clusters need no
// such list.

// flowsField names the list of flows among a finding's observed values.
const flowsField = "flows"

const sameForOthers = " Do the same for the other flows."

// addRepeat notes the flows of a finding that is dropped because it has the same line as d.
func (d *draft) addRepeat(repeat draft) {
	if repeat.severity < d.severity || repeat.flow == "" {
		return
	}
	d.furtherFlows = append(append(d.furtherFlows, repeat.flow), repeat.namedFlows...)
	hasOwnWords := len(d.fixes) > 0 && len(repeat.fixes) > 0 && len(d.fixes[0].changes) == 0 && d.fixes[0].text != repeat.fixes[0].text
	d.needsFixForEachFlow = d.needsFixForEachFlow || hasOwnWords
}

// nameAllFlows adds to a finding about one line the other flows that the line harms.
func (r *report) nameAllFlows(d draft, f *finding.Finding) {
	isIdle := func(name string) bool { return !slices.ContainsFunc(r.files.flowsByName[name], (*flow).runs) }
	all := sorted.Set(slices.DeleteFunc(slices.Concat([]string{d.flow}, d.namedFlows, d.furtherFlows), isIdle))
	if !linkThreeClusters(all) {
		return
	}
	f.AddEvidence(flowsField, all)
	further := slices.DeleteFunc(slices.Clone(all), func(name string) bool { return slices.Contains(d.namedFlows, name) })
	switch {
	case len(further) == 0:
		return
	case len(d.namedFlows) > 0:
		f.Cause = strings.TrimSuffix(f.Cause, ".") + ". The same applies to " + joinWithAnd(further) + "."
	default:
		f.Cause = causeForAll(f.Cause, all)
	}
	if d.needsFixForEachFlow && len(f.Fixes) > 0 {
		f.Fixes[0].Text = sentence(f.Fixes[0].Text) + sameForOthers
	}
}

func causeForAll(cause string, flows []string) string {
	return strings.TrimSuffix(cause, ".") + ". This applies to " + joinWithAnd(flows) + "."
}

// JoinFlows makes one finding of those that differ only in their flow, such as a setting that all flows of a file lack. It comes
// after suppressions and --fix, which treat each flow by itself.
func JoinFlows(found []finding.Finding) (joined []finding.Finding) {
	groups := map[mistake][]finding.Finding{}
	for _, f := range found {
		if m, ok := mistakeOf(f); ok {
			groups[m] = append(groups[m], f)
		}
	}
	isJoined := map[mistake]bool{}
	for _, f := range found {
		switch m, ok := mistakeOf(f); {
		case isJoined[m]:
		case ok && linkThreeClusters(flowNamesOf(groups[m])):
			isJoined[m] = true
			joined = append(joined, joinFindings(groups[m]))
		default:
			joined = append(joined, f)
		}
	}
	return joined
}

// mistake is what the findings of one mistake in several flows have in common.
type mistake struct {
	slug                          finding.Slug
	severity                      finding.Severity
	file, key, cause, consequence string
	advice                        string // without the name of the flow
}

// mistakeOf returns false for a finding that has more than another could take over, such as an edit for --fix.
func mistakeOf(f finding.Finding) (m mistake, canJoin bool) {
	if f.Flow == "" || f.Subject.File == "" || f.SubjectCount > 1 || len(f.Observed) > 0 || len(f.Consequences) > 0 {
		return mistake{}, false
	}
	m = mistake{slug: f.Slug, severity: f.Severity, file: f.Subject.File, key: f.Subject.Key, cause: f.Cause, consequence: f.Consequence}
	for _, fix := range f.Fixes {
		if len(fix.Edits) > 0 {
			return mistake{}, false
		}
		m.advice += strings.ReplaceAll(fix.Text, f.Flow, "") + "\n"
	}
	return m, true
}

func flowNamesOf(found []finding.Finding) (names []string) {
	for _, f := range found {
		names = append(names, f.Flow)
	}
	return sorted.ByFirstOccurrence(names)
}

func joinFindings(group []finding.Finding) finding.Finding {
	joined, flows := group[0], flowNamesOf(group)
	joined.Cause = causeForAll(joined.Cause, flows)
	joined.AddEvidence(flowsField, sorted.Set(flows))
	joined.SubjectCount, joined.Subjects, joined.Fixes = len(group), nil, slices.Clone(joined.Fixes)
	for _, f := range group[:min(len(group), 1+maxOtherLocations)] {
		joined.Subjects = append(joined.Subjects, f.Subject)
	}
	for i := range joined.Fixes {
		fix := &joined.Fixes[i]
		fix.Steps = nil
		for _, f := range group {
			for _, step := range f.Fixes[i].Steps {
				isSame := func(other finding.FixStep) bool { return reflect.DeepEqual(other, step) }
				if !slices.ContainsFunc(fix.Steps, isSame) {
					fix.Steps = append(fix.Steps, step)
				}
			}
		}
		extendToFlows(fix, flows)
	}
	return joined
}

// extendToFlows words a fix for the first flow so that it covers all.
func extendToFlows(fix *finding.Fix, flows []string) {
	words, alternative := fix.TextWithout(fix.Parts.Alternative), fix.Parts.Alternative
	if strings.Contains(words, flows[0]) {
		if paraphrase := fix.Parts.Paraphrase; paraphrase != "" {
			fix.Parts.Paraphrase = sentence(paraphrase) + sameForOthers
			words = strings.Replace(words, paraphrase, fix.Parts.Paraphrase, 1)
		} else {
			words = sentence(words) + sameForOthers
		}
	}
	// YAML allows the key "purpose" only once.
	var entries []string
	for _, name := range flows {
		entries = append(entries, finding.YAMLScalar(name)+": records")
	}
	forAll := strings.NewReplacer(finding.RecordsOnlyLine(flows[0]), "`purpose: {"+strings.Join(entries, ", ")+"}`")
	fix.Parts.Alternative = forAll.Replace(alternative)
	fix.Text = strings.TrimSpace(forAll.Replace(words) + " " + fix.Parts.Alternative)
}
