package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// No rule quotes the value of a secret setting. But rules quote, split and correct other values, and one of those may have a secret
// inside, as an address with a login does. This file hides such secrets in whatever a rule has written.

// innerSecrets returns the secrets inside the values of settings that are not secret as a whole.
func (c configuration) innerSecrets() *secret.Passwords {
	secrets := &secret.Passwords{}
	add := func(key, value string) {
		if !secret.IsKey(key) {
			secrets.AddWithin(key, value)
		}
	}
	addProperties := func(p *confdoc.Properties) {
		for _, e := range p.Entries {
			add(e.Key, e.Value)
		}
	}
	addField := func(_ []string, f confdoc.Field) { add(f.Key, f.Value.ScalarText()) }
	for _, item := range c.items {
		switch item := item.(type) {
		case loader.Dedicated:
			addProperties(item.Properties)
		case loader.Strimzi:
			item.Resource.AtPath("spec").Walk(addField)
		case loader.Connector:
			item.Config.Walk(addField)
		}
	}
	for _, w := range c.workers {
		addProperties(w.Properties)
	}
	return secrets
}

// hideSecrets masks the secrets in every part of a finding. A fix that would write one keeps only its words, since nobody may
// paste or apply a masked value.
func hideSecrets(f *finding.Finding, secrets *secret.Passwords) {
	for i := range f.Fixes {
		if fix := &f.Fixes[i]; writesSecret(fix, secrets) {
			fix.Steps, fix.Parts.Paraphrase = nil, ""
			if strings.Contains(secrets.Mask(fix.Text), secret.Mask) {
				fix.AddCaution(secret.Mask + " stands for a secret in your file.")
			}
		}
	}
	rewriteTexts(f, secrets.Mask)
	f.Consequences = slices.Clone(f.Consequences) // the draft shares them
	for i := range f.Consequences {
		f.Consequences[i].Cause = secrets.Mask(f.Consequences[i].Cause)
	}
}

func writesSecret(fix *finding.Fix, secrets *secret.Passwords) bool {
	for _, step := range fix.Steps {
		for _, setting := range step.Properties {
			if value, isText := setting.Value.(string); isText && secrets.Mask(value) != value {
				return true
			}
		}
	}
	return false
}
