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

var connectorClasses = []string{conf.SourceConnector.String(), conf.CheckpointConnector.String(), conf.HeartbeatConnector.String()}

// checkConnectorClasses reports misspelled MirrorMaker 2 connector classes. Such connectors are not otherwise recognized.
func (l *linter) checkConnectorClasses(file string, n *confdoc.Node) {
	n.Walk(func(_ []string, x confdoc.Field) {
		if x.Key != "connector.class" && x.Key != "class" || !x.Value.IsKind(confdoc.StringNode) {
			return
		}
		class := strings.TrimSpace(x.Value.Value)
		simple, own := strings.CutPrefix(class, "org.apache.kafka.connect.mirror.")
		if strings.Contains(simple, ".") || !own && x.Key == "class" {
			return
		}
		if meant := suggestName(simple, connectorClasses); meant != "" && meant != simple && meant != class+"Connector" {
			l.add(draft{slug: slugs.MalformedValue, severity: finding.Error, at: location{file, x.Line, x.Column, x.Key},
				cause:       fmt.Sprintf("There is no class %s; did you mean %s?", printable(class), meant),
				consequence: "Connect rejects the connector, and its other settings could not be checked.",
				fixes:       []finding.Fix{{Mode: mm2.ModeConnect, Text: "Use org.apache.kafka.connect.mirror." + meant + "."}}})
		}
	})
}
