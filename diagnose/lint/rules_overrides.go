package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

const keyOverrideAllowlist = "connector.client.config.override.allowlist" // KIP-1188, 4.2

// principalOverrides are those that the policy Principal allows (KIP-458, 2.3).
var principalOverrides = []string{"security.protocol", "sasl.mechanism", "sasl.jaas.config"}

// findForbiddenOverrides reports producer overrides that the worker's policy does not allow. None is the default before 3.0
// (KIP-722). connect-mirror-maker allows all, whatever the file says.
func findForbiddenOverrides(f *flow) problems {
	value, policy := f.stringSetting(conf.Worker, "connector.client.config.override.policy")
	if f.setup.mode == mm2.ModeDedicated || !f.setup.isWorkerKnown() || policy.mayBeSetLater() {
		return nil
	}
	var allowed []string
	switch value {
	case "None":
	case "Principal":
		allowed = principalOverrides
	case "Allowlist":
		list, isSet := f.ExplicitSetting(conf.Worker, keyOverrideAllowlist)
		if isUnresolved(list.Value) || !isSet && !f.isComplete(conf.Worker) {
			return nil
		}
		allowed = mm2.SplitList(list.Value)
	default:
		return nil
	}
	p := forbiddenOverride{policy: policy, name: value}
	for _, e := range f.ExplicitSettings(conf.SourceConnector) {
		if name, isOverride := strings.CutPrefix(e.Key, producerOverride); isOverride && !slices.Contains(allowed, name) {
			if len(p.settings) == 0 {
				p.at = settingLocation(e)
			}
			p.settings = append(p.settings, printable(name))
		}
	}
	if len(p.settings) == 0 {
		return nil
	}
	return problems{p}
}

type forbiddenOverride struct {
	policy   setting
	name     string   // of the policy
	settings []string // that it forbids, without their prefix
	at       location
}

func (p forbiddenOverride) describe() draft {
	f, settings := p.policy.flow, strings.Join(p.settings, ", ")
	d := draft{
		slug:        slugs.MalformedValue,
		severity:    warningIf(p.policy.IsDefault()),
		at:          p.at,
		flow:        f.Name(),
		cause:       fmt.Sprintf("The worker's %s is %s, which allows no override of %s.", p.policy.key, p.name, settings),
		consequence: "Connect rejects the source connector.",
		fixes:       f.setup.fixBy(f.newWorkerSetting(p.policy.key, "All"), "Set %s = All on the worker.", p.policy.key),
	}
	switch p.name {
	case "None":
		d.cause = "The worker's " + p.policy.key + " is None (the default before 3.0), so it allows no overrides."
	case "Allowlist":
		d.fixes = f.setup.textOnlyFix("Add %s to %s on the worker.", settings, keyOverrideAllowlist)
	}
	return d
}
