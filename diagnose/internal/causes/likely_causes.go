package causes

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/signs"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// addLikelyCauses reports the signs in pasted output that no finding accounts for.
func (e *explainer) addLikelyCauses() {
	if !e.model.IsFromPaste() || !e.isWhole {
		return
	}
	_, topics, _ := flow.SelectedPatterns(e.model)
	for _, f := range e.model.Flows {
		for _, sign := range signs.Find(f) {
			isAccountedFor := slices.ContainsFunc(e.candidates, func(c *candidate) bool { return c.finding.Flow == f.Name() && accountsFor(c.finding, sign) })
			if isAccountedFor || !isInScope(f, sign.Subject, topics) {
				continue
			}
			c := &check.Check{Code: sign.Code, Granularity: finding.PerFlow}
			if sign.Subject.Group != "" || sign.Subject.Topic != "" {
				c.Granularity = finding.PerTopic // so that the signs of one code become one finding
			}
			e.add(c, flow.CheckSubject{Flow: f, Group: sign.Subject.Group, Topic: sign.Subject.Topic}, sign)
		}
	}
}

func isInScope(f *flow.Flow, s finding.Subject, topics []flow.NamePattern) bool {
	switch {
	case s.Topic == "":
		return true
	case len(topics) > 0:
		return slices.ContainsFunc(topics, func(p flow.NamePattern) bool { return p.Matches(s.Topic) })
	case s.Group == "" && f.SelectedByFlag.Groups:
		return slices.ContainsFunc(f.GroupPartitions, func(row flow.GroupPartition) bool { return row.Topic == s.Topic })
	}
	return true
}

// accountsFor reports whether a finding says what the sign would, or explains why something is missing.
func accountsFor(fd *finding.Finding, sign signs.Sign) bool {
	overlap := func(a, b string) bool { return a == "" || b == "" || a == b }
	if fd.Severity == finding.Info || !overlap(fd.Subject.Group, sign.Subject.Group) || !overlap(fd.Subject.Topic, sign.Subject.Topic) {
		return false
	}
	isEarlierFault := !isBackgroundFinding(fd) && fd.Stage <= finding.LookupCode(sign.Code).Stage
	changesTopicNames := fd.Code == codes.BlankAlias
	return fd.Code == sign.Code || sign.IsAbsence && (isEarlierFault || changesTopicNames)
}
