package settingsfile

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

const purposeExample = "use purpose: records for all flows, or purpose: {a->b: records} for one"

// parsePurposes reads one word for all flows, or a map of flows. It adds to what other keys and documents have declared.
func (p parser) parsePurposes(s *Settings, f confdoc.Field) error {
	if s.Purposes == nil {
		s.Purposes = mm2.DeclaredPurposes{}
	}
	switch {
	case f.Value.IsKind(confdoc.MapNode):
	case f.Value.ScalarText() != "":
		return p.declarePurpose(s, mm2.AllFlows, f)
	default:
		return p.failAt(f.Line, f.Column, "purpose is neither a word nor a map of flows", purposeExample)
	}
	for _, entry := range f.Value.Fields {
		flow, isFlow := flowNamedBy(entry.Key)
		if !isFlow {
			return p.failAt(entry.Line, entry.Column, fmt.Sprintf("%q is not the name of a flow", entry.Key), purposeExample)
		}
		if err := p.declarePurpose(s, flow, entry); err != nil {
			return err
		}
	}
	return nil
}

// flowNamedBy also takes the spelling of --flow, a:b.
func flowNamedBy(key string) (name string, isFlow bool) {
	if key == mm2.AllFlows {
		return key, true
	}
	source, target, hasArrow := strings.Cut(key, "->")
	if !hasArrow {
		source, target, _ = strings.Cut(key, ":")
	}
	id := mm2.FlowID{Source: strings.TrimSpace(source), Target: strings.TrimSpace(target)}
	return id.String(), id.Source != "" && id.Target != "" && !strings.ContainsAny(key, "*?")
}

func (p parser) declarePurpose(s *Settings, flow string, f confdoc.Field) error {
	word := strings.TrimSpace(f.Value.ScalarText())
	if word == "" {
		return p.failAt(f.Line, f.Column, fmt.Sprintf("%q has no purpose", f.Key), "write a colon, a space and one word, as in {a->b: records}")
	}
	for _, kind := range []mm2.PurposeKind{mm2.RecordsOnly, mm2.Standby} {
		if !strings.EqualFold(word, kind.String()) {
			continue
		}
		if earlier, isDeclared := s.Purposes[flow]; isDeclared && earlier != kind {
			return p.failAt(f.Line, f.Column, fmt.Sprintf("%q has two purposes", f.Key), "keep one")
		}
		s.Purposes[flow] = kind
		return nil
	}
	return p.failAt(f.Line, f.Column, fmt.Sprintf("%q is not a purpose", word),
		"use records if no consumer group will fail over along the flow, and otherwise standby")
}
