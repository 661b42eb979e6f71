package commit

import (
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// fileSet is the input files, with the connectors and resources in them.
type fileSet struct {
	files       []*editedFile
	definitions []definition
}

// definition is a connector or a resource in a file.
type definition struct {
	finding.Deployed
	file *editedFile
	node *confdoc.Node // the settings of a connector, or the whole resource
}

func newFileSet(files []File) *fileSet {
	s := &fileSet{}
	for _, file := range files {
		own := &editedFile{File: file, text: file.Bytes}
		s.files = append(s.files, own)
		for _, item := range loader.Load([]loader.File{file.File}, mm2.Version{}).Items {
			switch item := item.(type) {
			case loader.Connector:
				connector := finding.Deployed{Name: item.Name, Flow: conf.FlowNameOfConnector(item.Connector), Class: item.Component.String()}
				s.definitions = append(s.definitions, definition{connector, own, item.Config})
			case loader.Strimzi:
				metadata := item.Resource.AtPath("metadata")
				resource := finding.Deployed{Name: metadata.AtPath("name").ScalarText(), Namespace: metadata.AtPath("namespace").ScalarText()}
				s.definitions = append(s.definitions, definition{resource, own, item.Resource})
			}
		}
	}
	return s
}

// find returns the definitions of a connector or resource.
func (s *fileSet) find(wanted finding.Deployed) []definition {
	named := lists.Filter(s.definitions, func(d definition) bool { return d.Deployed == wanted })
	if len(named) > 0 || wanted.IsResource() {
		return named
	}
	// The body of PUT /connectors/NAME/config has no name, and so only its flow and class can identify it.
	ofClass := lists.Filter(s.definitions, func(d definition) bool { return d.Flow == wanted.Flow && d.Class == wanted.Class })
	if len(ofClass) == 1 && ofClass[0].Name == "" {
		return ofClass
	}
	return nil
}

// edit makes a change in the files, and returns the part that it could not make.
func (s *fileSet) edit(change finding.ConfigChange) (left []finding.ManualSetting) {
	leave := func(file string, field finding.FieldValue) {
		left = append(left, finding.ManualSetting{Of: change.Of.Name, File: file, Setting: field.Path.String(), Value: field.Value})
	}
	definitions := s.find(change.Of)
	for _, field := range change.Fields {
		if len(definitions) == 0 {
			leave("", field)
		}
		for _, d := range definitions {
			if !d.file.set(d.node, field) {
				leave(d.file.Name, field)
			}
		}
	}
	return left
}

func (s *fileSet) diff() (all string) {
	for _, file := range s.files {
		all += file.diff()
	}
	return all
}
