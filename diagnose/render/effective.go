package render

import (
	"fmt"
	"io"
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// WriteEffectiveSettingsJSON writes the effective settings as JSON. Unless defaults is true, it omits default values that do not affect offsets.
func WriteEffectiveSettingsJSON(w io.Writer, flows []lint.FlowSettings, defaults bool) error {
	return term.WriteIndentedJSON(w, struct {
		SchemaVersion int                 `json:"schemaVersion"`
		Command       string              `json:"command"`
		Flows         []lint.FlowSettings `json:"flows"`
	}{1, "check --effective", visibleSettings(flows, defaults)})
}

func visibleSettings(flows []lint.FlowSettings, defaults bool) []lint.FlowSettings {
	if defaults {
		return flows
	}
	var out []lint.FlowSettings
	for _, f := range flows {
		readers := f.Components
		f.Components = nil
		for _, r := range readers {
			list := []lint.EffectiveSetting{}
			for _, s := range r.Settings {
				if !s.Default || offsetRelatedKeys[s.Key] {
					list = append(list, s)
				}
			}
			r.Settings = list
			f.Components = append(f.Components, r)
		}
		out = append(out, f)
	}
	return out
}

// offsetRelatedKeys lists the settings whose defaults affect offset replication and are therefore always shown.
var offsetRelatedKeys = map[string]bool{
	"sync.group.offsets.enabled":            true,
	"sync.group.offsets.interval.seconds":   true,
	"emit.checkpoints.enabled":              true,
	"emit.checkpoints.interval.seconds":     true,
	"groups":                                true,
	"groups.exclude":                        true,
	"topics":                                true,
	"topics.exclude":                        true,
	"offset-syncs.topic.location":           true,
	"offset.lag.max":                        true,
	"replication.policy.class":              true,
	"replication.policy.separator":          true,
	"refresh.groups.interval.seconds":       true,
	"refresh.topics.interval.seconds":       true,
	"offset.flush.interval.ms":              true,
	"checkpoints.topic.replication.factor":  true,
	"offset-syncs.topic.replication.factor": true,
}

// WriteEffectiveSettings writes the effective settings as "key = value", each followed by its origin and the precedence rule that applied.
func WriteEffectiveSettings(w io.Writer, flows []lint.FlowSettings, o Options) error {
	p := &printer{Printer: term.Printer{Screen: o.Screen}, opts: o}
	for _, f := range visibleSettings(flows, o.Verbose) {
		p.Blank()
		state := "enabled"
		if !f.Enabled {
			state = "not enabled"
		}
		p.Line(p.Screen.ApplyStyle(term.StyleBold, p.clean(f.Flow)) + "  " + p.clean(fmt.Sprintf("%s, %s, rules of version %s, %s", state, f.Mode, f.Version, f.File)))
		for _, r := range f.Components {
			p.Line("")
			p.Line("  " + p.clean(r.Component))
			if !r.Known {
				p.Line("    (it uses the Connect worker's configuration, which is not in the given files)")
			}
			for _, s := range r.Settings {
				value := p.clean(s.Value)
				if s.Secret {
					value = "(secret)"
				}
				origin := s.Rule
				if s.File != "" {
					origin = s.File + ":" + strconv.Itoa(s.Line)
					if s.OriginalKey != s.Key {
						origin += " " + s.OriginalKey
					}
					origin += ", " + s.Rule
				}
				p.Line("    " + p.clean(s.Key) + " = " + value + "  " + p.Screen.ApplyStyle(term.StyleFaint, "# "+p.clean(origin)))
			}
		}
	}
	_, err := w.Write(p.Bytes())
	return err
}
