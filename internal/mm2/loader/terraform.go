package loader

import (
	"bytes"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

const aivenFlowResource = "aiven_mirrormaker_replication_flow"

func terraformMentionsMM2(b []byte) bool {
	return mentionsMirrorConnector(b) || mentionsDedicatedConfig(b) || bytes.Contains(b, []byte("KafkaMirrorMaker2")) ||
		bytes.Contains(b, []byte(aivenFlowResource))
}

// nestingFields are the fields of a KafkaMirrorMaker2 resource that hold further settings.
var nestingFields = []string{"spec", "clusters", "target", "mirrors", "source", "sourceConnector", "checkpointConnector", "config"}

// IsTerraformConfig reports whether b is a Terraform file that mentions a MirrorMaker 2 configuration.
func IsTerraformConfig(b []byte) bool { return confdoc.IsTerraform(b) && terraformMentionsMM2(b) }

// isTerraformJSON goes by the name, since nothing else marks Terraform's JSON syntax in a file that cannot be parsed.
func isTerraformJSON(name string) bool {
	return strings.HasSuffix(name, ".tf.json") || strings.HasSuffix(name, ".tfvars.json") || strings.HasSuffix(name, ".tfstate")
}

func (l *loader) loadTerraform(f File) {
	root, err := confdoc.ParseTerraform(f.Name, f.Bytes)
	if err != nil {
		l.addTerraformFailure(f, err)
		return
	}
	l.roots = append(l.roots, root)
	defer l.addUnreadExpressions(f, len(l.Items))
	template := l.Templates[f.Name]
	template.scan(nil, f.Bytes)
	hasResource := bytes.Contains(f.Bytes, []byte("KafkaMirrorMaker2"))
	root.Walk(func(path []string, x confdoc.Field) {
		for i := range x.Value.Fields {
			if c := &x.Value.Fields[i]; c.Key == "connector_configuration" {
				c.Key = "connectorConfiguration" // the field's name in the MSK Connect API
			}
		}
		holdsSettings := x.Value.Field("connector.class") != nil || hasResource && slices.Contains(nestingFields, x.Key)
		if holdsSettings && (isComputed(x.Value) || path[0] == "locals" && isMergedLocal(f.Bytes, x.Key)) {
			template.inserts = append(template.inserts, insertionPoint{x.Line, math.MaxInt})
		}
		if x.Key == "resource" {
			for _, c := range conf.ConnectorsOfAivenFlow(f.Name, x.Value) {
				l.add(Connector{Connector: c})
			}
		}
	})
	// Each block is loaded by itself: blocks of one type share a key, but do not override each other as fields would.
	for _, block := range root.Fields {
		l.loadObject(f, block.Value)
	}
}

// addUnreadExpressions reports a file whose connectors are all within expressions that only Terraform can evaluate.
func (l *loader) addUnreadExpressions(f File, itemsBefore int) {
	isRead := func(item Item) bool {
		_, isObject := item.(Object)
		_, isPlaceholder := item.(Placeholder)
		return !isObject && !isPlaceholder
	}
	code, _, _ := confdoc.StripJSONComments(f.Bytes) // Terraform has the same kinds of comments
	if slices.ContainsFunc(l.Items[itemsBefore:], isRead) || !sourceCluster.Match(code) {
		return
	}
	for _, u := range unreadIn(code, UnknownForm) {
		u.At.File = f.Name
		l.add(u)
	}
}

// otherTemplateLanguage leaves out ${ and %{, which are Terraform's own.
var otherTemplateLanguage = lazy.MustCompile(`\{\{|\{%|<%`)

// addTerraformFailure records a syntax error, unless the file is a template, which may be valid once it is rendered.
func (l *loader) addTerraformFailure(f File, err error) {
	l.hasUnparsableText, l.isInvalidTerraform = true, true
	e := newParseError(f, err)
	if otherTemplateLanguage.Match(f.Bytes) {
		l.add(Unread{Reason: UnparsableTemplate, At: e.At})
	} else {
		l.add(e)
	}
}

var mergeCall = lazy.MustCompile(`\bmerge\((?:[^()]|\([^()]*\))*`)

// isMergedLocal reports whether a local value is an argument of merge, so that other maps may add settings to it.
func isMergedLocal(text []byte, name string) bool {
	reference := regexp.MustCompile(`\blocal\.` + regexp.QuoteMeta(name) + `[\s,]`)
	return slices.ContainsFunc(mergeCall.FindAll(text, -1), func(call []byte) bool { return reference.MatchString(string(call) + " ") })
}

// isComputed reports whether Terraform computes a value, or may add fields to it.
func isComputed(n *confdoc.Node) bool {
	return strings.HasPrefix(n.ScalarText(), "${") || n.Field(confdoc.TerraformExpression) != nil
}
