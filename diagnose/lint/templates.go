package lint

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func (l *linter) recordPlaceholder(at location) {
	l.placeholders[at.file] = append(l.placeholders[at.file], at)
}

func (l *linter) reportTemplates() {
	for file, marks := range l.placeholders {
		first := 0
		for i, m := range marks {
			if m.line < marks[first].line {
				first = i
			}
		}
		at := marks[first]
		rest := append(append([]location(nil), marks[:first]...), marks[first+1:]...)
		why := "This template placeholder is filled in before MirrorMaker 2 starts, so its value cannot be checked."
		if len(rest) > 0 {
			why = fmt.Sprintf("There are template placeholders here and in %s. They are filled in before MirrorMaker 2 starts, "+
				"so their values cannot be checked.", finding.CountWithNoun(len(rest), "more place"))
		}
		l.add(draft{slug: slugs.PlaceholderUnresolved, severity: finding.Info, at: at, otherLocations: rest, cause: why,
			fixes: []finding.Fix{{Mode: mm2.ModeDedicated,
				Text: fmt.Sprintf("Render %s first (helm template, ansible, terraform, "+
					"envsubst) and check the result.", file)}}})
	}
}

// neverRenderedTogether reports whether two flows are in different branches of one template.
func (l *linter) neverRenderedTogether(f, o *flow) bool {
	a, b := f.at[f.firstConnector()], o.at[o.firstConnector()]
	return f.setup != o.setup && a.file == b.file && l.templateOf(a.file).InExclusiveBranches(a.line, b.line)
}

func (l *linter) restoreAliasPlaceholders() {
	for i := range l.findings {
		f := &l.findings[i]
		fill := l.templateOf(f.Subject.File).AliasPlaceholders
		if len(fill) == 0 {
			continue
		}
		var pairs []string
		for name, text := range fill {
			pairs = append(pairs, name, text)
		}
		again := strings.NewReplacer(pairs...).Replace
		f.Flow, f.Cause, f.Consequence, f.Subject.Key = again(f.Flow), again(f.Cause), again(f.Consequence), again(f.Subject.Key)
		for j := range f.Subjects {
			f.Subjects[j].Key = again(f.Subjects[j].Key)
		}
		for j := range f.Fixes {
			f.Fixes[j].Text = again(f.Fixes[j].Text)
			restoreSteps(f.Fixes[j].Steps, again)
		}
	}
}

func restoreSteps(steps []finding.FixStep, again func(string) string) {
	for i := range steps {
		s := &steps[i]
		s.Text, s.Rename = again(s.Text), again(s.Rename)
		for j := range s.Properties {
			s.Properties[j].Name = again(s.Properties[j].Name)
		}
	}
}

func (l *linter) templateOf(file string) *loader.Template {
	return cmp.Or(l.templates[file], &loader.Template{})
}
