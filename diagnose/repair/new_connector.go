package repair

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// sourceClientKeys matches the settings with which a connector reaches its source. jq and Go read it alike.
const sourceClientKeys = `^source[.](cluster[.]|(admin|consumer|producer)[.](bootstrap|security|ssl|sasl))`

// connectorOf is the connector of one class in a flow.
type connectorOf struct {
	flow  *flow.Flow
	class string
}

// newConnector says how a connector on Connect is made from one or two that exist. A snapshot lacks their connection
// settings, which may hold secrets, so it has only the rules by which those are copied.
type newConnector struct {
	connectorOf
	copies []copiedSettings // a later one overrides an earlier one
	own    map[string]any   // overrides the copies
}

// copiedSettings are the client settings that have a prefix, under a new prefix. Without a prefix, they are all settings
// but those of sourceClientKeys.
type copiedSettings struct {
	from              connectorOf
	prefix, newPrefix string
}

// command reads the existing connectors when it runs, and creates the new one.
func (c newConnector) command() shell.Pipeline {
	definitions := swapClustersProgram
	var reads, terms []string
	for _, copied := range c.copies {
		term := fmt.Sprintf("moved(%q; %q)", copied.prefix, copied.newPrefix)
		if copied.prefix == "" {
			definitions, term = swapClustersProgram+clientSettingsProgram, "with_entries(select(isOfSource | not))"
		}
		reads, terms = append(reads, CurlCommand(copied.from.flow, "", copied.from.class, "/config")), append(terms, term)
	}
	read := reads[0]
	if distinct := slices.Compact(slices.Clone(reads)); len(distinct) > 1 {
		read = readBoth(distinct[0], distinct[1])
		for i := range terms {
			terms[i] = fmt.Sprintf("(.[%d] | %s)", slices.Index(distinct, reads[i]), terms[i])
		}
	}
	program := definitions + fmt.Sprintf("{name: %s, config: (%s + %s)}",
		finding.JSONText(c.flow.ConnectorName(c.class)), strings.Join(terms, " + "), finding.JSONText(c.own))
	return pipeThroughJQ(read, program, CurlWorkerCommand(c.flow, SendJSONOptions("POST", "@-"), "/connectors"))
}
