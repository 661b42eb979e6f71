package lint

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// assignFlows sets the flow of findings that have none, if it can be derived from their location.
func (r *report) assignFlows() {
	for i := range r.drafts {
		if d := &r.drafts[i]; d.flow == "" {
			d.flow = flowAt(d.at.subject(), r.files.flowsByFile[d.at.file])
		}
	}
}

// files returns the files that define the flow. On Connect, each connector may have its own.
func (f *flow) files() (names []string) {
	if !f.setup.isOnConnect() {
		return []string{f.setup.file}
	}
	for _, at := range f.at {
		if !slices.Contains(names, at.file) {
			names = append(names, at.file)
		}
	}
	return names
}

var mirrorPath = lazy.MustCompile(`^spec\.mirrors\[(\d+)\]\.`)

// flowAt returns the name of the flow that a location belongs to, or "" if that is unknown or ambiguous.
func flowAt(at finding.Subject, flows []*flow) string {
	name, isAmbiguous := "", false
	mirror := mirrorPath.FindStringSubmatch(at.Key)
	for _, f := range flows {
		switch f.setup.mode {
		case mm2.ModeDedicated:
			if strings.HasPrefix(at.Key, f.Name()+".") {
				return f.Name()
			}
		case mm2.ModeStrimzi:
			if mirror != nil && f.at[wholeMirror].line <= at.Line && mirror[1] == strconv.Itoa(f.StrimziMirror.Index) {
				name = f.Name() // a file may hold several resources; the last one that starts above the location wins
			}
		default:
			isAmbiguous = isAmbiguous || name != "" && name != f.Name()
			name = f.Name()
		}
	}
	if isAmbiguous {
		return ""
	}
	return name
}
