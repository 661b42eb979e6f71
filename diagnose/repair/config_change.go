package repair

import (
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// A command changes what runs, and no file. These functions describe its change as values, from which the files to commit are made.

func (c connectorOf) deployed() finding.Deployed {
	return finding.Deployed{Name: c.flow.ConnectorName(c.class), Flow: c.flow.Name(), Class: c.class}
}

// configChange takes changes of this connector only.
func (c connectorOf) configChange(changes []settingChange) *finding.ConfigChange {
	change := &finding.ConfigChange{Of: c.deployed()}
	for _, setting := range changes {
		change.Fields = append(change.Fields, finding.FieldValue{Path: finding.FieldPath{setting.name}, Value: setting.value})
	}
	return change
}

func (c newConnector) creation() *finding.ConfigChange {
	change := &finding.ConfigChange{Of: c.deployed()}
	for _, copied := range c.copies {
		except := sourceClientKeys
		if copied.prefix != "" {
			except = "^" + regexp.QuoteMeta(copied.prefix) + "alias$" // as in swapClustersProgram
		}
		change.Copies = append(change.Copies,
			finding.SettingsCopy{From: copied.from.deployed(), Prefix: copied.prefix, NewPrefix: copied.newPrefix, Except: except})
	}
	for _, key := range slices.Sorted(maps.Keys(c.own)) {
		change.Fields = append(change.Fields, finding.FieldValue{Path: finding.FieldPath{key}, Value: fmt.Sprint(c.own[key])})
	}
	return change
}

func (d strimzi) configChange(changes []fieldChange) *finding.ConfigChange {
	resource := d.StrimziResource()
	change := &finding.ConfigChange{Of: finding.Deployed{Name: resource.Name, Namespace: resource.Namespace}}
	for _, field := range changes {
		change.Fields = append(change.Fields, finding.FieldValue{Path: pathOfPointer(field.path), Value: field.value})
	}
	return change
}
