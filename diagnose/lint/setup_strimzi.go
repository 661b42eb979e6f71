package lint

import (
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func (l *linter) addStrimzi(r loader.Strimzi) {
	template := l.templateOf(r.File)
	s := &setup{
		Deployment: r.Deployment,
		mode:       mm2.ModeStrimzi,
		file:       r.File,
		version:    r.Deployment.Version,
		resource:   r.Resource,
		partial:    map[string]bool{r.File: template.MayAddSettings()},
	}
	spec := r.Resource.AtPath("spec")
	for _, key := range []string{"image", "version"} {
		if field := spec.Field(key); field != nil && (s.versionAt.file == "" || spec.AtPath("image") == nil) {
			s.versionAt = location{s.file, field.Line, field.Column, key}
		}
	}
	mirrors := spec.AtPath("mirrors").ListItems()
	for _, f := range s.Flows {
		s.flows = append(s.flows, newStrimziFlow(s, f, mirrors[f.StrimziMirror.Index], template))
	}
	l.setups = append(l.setups, s)
	l.checkSchema(s)
	l.checkResourceKeys(s)
}

func newStrimziFlow(s *setup, resolved *conf.Flow, mirror *confdoc.Node, template *loader.Template) *flow {
	f := &flow{Flow: resolved, setup: s, at: map[conf.Component]location{}}
	f.at[wholeMirror] = location{s.file, mirror.Line, mirror.Column, "mirrors"}
	for _, component := range allConnectors {
		section := mirror.Field(sectionOf(component))
		if section == nil {
			continue
		}
		f.at[component] = location{s.file, section.Line, section.Column, sectionOf(component)}
		isPlaceholder := section.Value.IsScalar() || section.Value.AtPath("config").IsScalar()
		if isPlaceholder || template.MayAddChildren(section.Line, section.Column) {
			f.templated |= component
		}
	}
	return f
}

// wholeMirror is the key in flow.at for the flow's entry in spec.mirrors.
const wholeMirror conf.Component = 0
