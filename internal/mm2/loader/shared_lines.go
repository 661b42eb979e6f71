package loader

import (
	"bytes"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
)

// withoutSharedLines hides the lines that have other data beside the configuration, as generated JSON has on its only line. No key
// need mark a secret in such data: a variable of Terraform has its password under "default".
func (l *loader) withoutSharedLines(text []byte) []byte {
	content := lineContent{isConfiguration: map[*confdoc.Node]bool{}, hasConfiguration: map[int]bool{}, hasOtherData: map[int]bool{}}
	for _, item := range l.Items {
		switch item := item.(type) {
		case Connector:
			content.isConfiguration[item.Config] = true
		case Strimzi:
			content.isConfiguration[item.Resource] = true
		}
	}
	for _, root := range l.roots {
		content.add(root, false)
	}
	lines := bytes.Split(text, newline)
	for i := range lines {
		if content.hasConfiguration[i+1] && content.hasOtherData[i+1] {
			lines[i] = blank(lines[i])
		}
	}
	return bytes.Join(lines, newline)
}

// lineContent says which kinds of values begin on each line of a file.
type lineContent struct {
	isConfiguration                map[*confdoc.Node]bool
	hasConfiguration, hasOtherData map[int]bool // by line
}

func (c lineContent) add(n *confdoc.Node, isInConfiguration bool) {
	if n == nil {
		return
	}
	isInConfiguration = isInConfiguration || c.isConfiguration[n] || c.wrapsConnector(n)
	switch {
	case !n.IsScalar():
		for _, field := range n.Fields {
			c.add(field.Value, isInConfiguration)
		}
		for _, item := range n.Items {
			c.add(item, isInConfiguration)
		}
	case isInConfiguration, mayHoldMM2([]byte(n.Value)) && LooksLikeMM2([]byte(n.Value)): // a string may be a whole file
		c.hasConfiguration[n.Line] = true
	default:
		c.hasOtherData[n.Line] = true
	}
}

// wrapsConnector reports whether n is an object such as {"name": ..., "config": ...}.
func (c lineContent) wrapsConnector(n *confdoc.Node) bool {
	return slices.ContainsFunc(n.Fields, func(f confdoc.Field) bool {
		return c.isConfiguration[f.Value] && (f.Key == "config" || f.Key == "connectorConfiguration")
	})
}
