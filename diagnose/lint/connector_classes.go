package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

const mirrorPackage = "org.apache.kafka.connect.mirror."

var connectorClasses = []string{
	conf.SourceConnector.String(), conf.CheckpointConnector.String(), conf.HeartbeatConnector.String(),
}

// findMisspeltConnectorClasses reports misspelled MirrorMaker 2 connector classes. Such connectors are not otherwise
// recognized. Connect also accepts a class without its package, and without the word Connector.
func findMisspeltConnectorClasses(file string, n *confdoc.Node) (found problems) {
	n.Walk(func(_ []string, field confdoc.Field) {
		class := strings.TrimSpace(field.Value.ScalarText())
		simple, isInMirrorPackage := strings.CutPrefix(class, mirrorPackage)
		namesConnector := field.Key == "connector.class" || field.Key == "class" && isInMirrorPackage
		if !namesConnector || !field.Value.IsKind(confdoc.StringNode) || strings.Contains(simple, ".") {
			return
		}
		if meant := suggestName(simple, connectorClasses); meant != "" && meant != simple && meant != class+"Connector" {
			found = append(found, misspeltClass{location{file, field.Line, field.Column, field.Key}, class, meant})
		}
	})
	return found
}

type misspeltClass struct {
	at           location
	class, meant string
}

func (p misspeltClass) describe() draft {
	class := mirrorPackage + p.meant
	return draft{
		slug:        slugs.MalformedValue,
		severity:    finding.Error,
		at:          p.at,
		cause:       fmt.Sprintf("There is no class %s; did you mean %s?", printable(p.class), p.meant),
		consequence: "Connect rejects the connector, and its other settings could not be checked.",
		fixes:       []remedy{{mode: mm2.ModeConnect, text: "Use " + class + ".", changes: []change{newValue(p.at, class)}}},
	}
}
