package commit

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// deletes reports whether a step declares that it deletes a connector: by its class, by its name, or with its whole flow.
func deletes(step finding.FixStep, connector finding.Deployed) bool {
	return !connector.IsResource() && slices.ContainsFunc(step.Effects, func(e gate.Effect) bool {
		isInFlow := e.Object.Kind == gate.KindConnector && e.Object.Flow == connector.Flow
		return e.Action == gate.Delete && isInFlow && slices.Contains([]string{"", connector.Class, connector.Name}, e.Object.Name)
	})
}

// removals returns the connectors in the files that the steps delete.
func (s *fileSet) removals(steps []finding.FixStep) (removed []finding.RemovedConnector) {
	deleted := lists.Filter(s.definitions, func(d definition) bool {
		return slices.ContainsFunc(steps, func(step finding.FixStep) bool { return deletes(step, d.Deployed) })
	})
	for _, d := range deleted {
		inSameFile := lists.Count(deleted, func(other definition) bool { return other.file == d.file })
		isFileNeeded := !d.file.hasOnlyConnectors(inSameFile)
		removed = append(removed, finding.RemovedConnector{Connector: cmp.Or(d.Name, d.Class), File: d.file.Name, IsFileNeeded: isFileNeeded})
	}
	return removed
}

// hasOnlyConnectors reports whether the file is certain to hold that many of MirrorMaker 2's connectors, and nothing else.
func (f *editedFile) hasOnlyConnectors(count int) bool {
	if confdoc.DetectFormat(f.Bytes) == confdoc.FormatProperties {
		return !confdoc.IsTerraform(f.Bytes)
	}
	docs, err := confdoc.ParseJSONOrYAML(f.Name, f.Bytes)
	objects := confdoc.TopLevelObjects(docs)
	isOther := func(object *confdoc.Node) bool {
		// An export of a worker is one object with a field for each connector, which may be of any plugin.
		isExport := object.Field("config") == nil && object.Field("connector.class") == nil && object.Field("spec") == nil
		return isExport || len(conf.FindConnectors([]confdoc.Doc{{Root: object}})) != 1
	}
	return err == nil && len(objects) == count && !slices.ContainsFunc(objects, isOther)
}
