package planning

import (
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cli"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// IgnoreListOf returns what the settings file accepts. An invalid file accepts nothing; LoadDeployment has reported it.
func IgnoreListOf(o *cli.CommonOptions) plan.IgnoreList {
	settings, err := cli.ReadSettings(o.Settings)
	if err != nil || settings == nil {
		return nil
	}
	return func(direction mm2.FlowID, s plan.Shortfall) bool {
		fault := settingsfile.Fault{Code: s.Code, Flow: direction.String(), Group: s.Group, Topic: s.Topic, OccurredMs: s.OccurredMs}
		return slices.ContainsFunc(settings.Ignore, func(e settingsfile.IgnoreEntry) bool { return e.Covers(fault, o.Now()) })
	}
}

// optionalGroupsOf returns the groups that an entry without rules covers, and that are not expected.
func optionalGroupsOf(o *cli.CommonOptions) plan.OptionalGroups {
	settings, err := cli.ReadSettings(o.Settings)
	if err != nil || settings == nil {
		return nil
	}
	expected, _ := flow.CompilePatterns(settings.Expect.Groups) // the settings file has refused an invalid one
	return func(direction mm2.FlowID, group string) bool {
		reason := settings.ReasonToIgnoreGroup(direction.String(), group, o.Now().UTC().Format(time.DateOnly))
		return reason != "" && !flow.AnyMatch(expected, group)
	}
}
