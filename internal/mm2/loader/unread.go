package loader

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// Unread is a place that looks like a MirrorMaker 2 configuration, but from which Load could take none.
type Unread struct {
	Reason UnreadReason
	At     Position
	Limit  limit.Size // only for TooLarge
	Cause  string     // only for CannotOpen
}

type UnreadReason int

const (
	UnknownForm        UnreadReason = iota // such as another operator's resource, or the values of a chart
	UnparsableTemplate                     // it is no JSON or YAML before it is rendered
	TemplatedMirrors                       // a template supplies whole mirrors of a KafkaMirrorMaker2 resource
	VariableClass                          // the connector's class is a placeholder
	VariableClusters                       // the list of aliases is a placeholder
	InvalidScript
	OtherLanguage   // it is in code that is no shell script
	BuiltByCommands // it is in a script, but in no here-document or body of a request
	MoreSettings    // the script adds lines to these properties that it does not spell out
	NotVisiblySent  // see Extract.OnlySent
	Patched         // a request changes a connector that the script has created
	TooLarge
	TooManyConnectors
	CannotOpen
	UnrenderedChart
)

// assigned matches what stands between a key and its value in any format, also with the escapes of a string around it.
const assigned = `[\\\x60"']*\]?[ \t]*(?::|=>?)[ \t]*[\\\x60"']*`

// These match a configuration that is written out, and not a mere mention, as in a filter of jq or the name of a metric.
var (
	mirrorClass = lazy.MustCompile(`(?i:connector[._]?class)` + assigned + `[\w.]*Mirror(?:Source|Checkpoint|Heartbeat)|` +
		`class` + assigned + `org\.apache\.kafka\.connect\.mirror\.Mirror(?:Source|Checkpoint|Heartbeat)Connector`)
	mirrorKind    = lazy.MustCompile(`kind` + assigned + `KafkaMirrorMaker2\b`)
	resourceField = lazy.MustCompile(`(?:apiVersion|spec)` + assigned)
	anyClass      = lazy.MustCompile(`connector\.class` + assigned)
	sourceCluster = lazy.MustCompile(`source\.cluster\.(?:alias|bootstrap\.servers)` + assigned)
	clustersKey   = lazy.MustCompile(`clusters` + assigned)
	clusterServer = lazy.MustCompile(`\.bootstrap\.servers` + assigned)
	flowSwitch    = lazy.MustCompile(`-\\?>[\w${}%. -]+\.enabled` + assigned)
)

// mayHoldMM2 is a quick test that every configuration passes.
func mayHoldMM2(text []byte) bool {
	return bytes.Contains(text, []byte("Mirror")) || bytes.Contains(text, []byte("cluster")) || bytes.Contains(text, []byte(".bootstrap.servers"))
}

// LooksLikeMM2 reports whether a text spells out a MirrorMaker 2 configuration, in whatever format.
func LooksLikeMM2(text []byte) bool { return len(findConfigurations(text)) > 0 }

// findConfigurations returns an offset within each configuration that a text spells out.
func findConfigurations(text []byte) (offsets []int) {
	if !mayHoldMM2(text) {
		return nil
	}
	if bytes.Contains(text, []byte("Mirror")) {
		found := mirrorClass.FindAllIndex(text, -1)
		if resourceField.Match(text) { // the kind alone may be a filter or a message
			found = append(found, mirrorKind.FindAllIndex(text, -1)...)
		}
		for _, at := range found {
			offsets = append(offsets, at[0])
		}
		slices.Sort(offsets)
	}
	if at := anyClass.FindIndex(text); at != nil && len(offsets) == 0 && sourceCluster.Match(text) {
		offsets = append(offsets, at[0])
	}
	if at := clustersKey.FindIndex(text); at != nil && clusterServer.Match(text) && flowSwitch.Match(text) {
		offsets = append(offsets, at[0])
	}
	return offsets
}

// unreadIn is for a text of which nothing was read. The positions lack the name of the file.
func unreadIn(text []byte, reason UnreadReason) (found []Unread) {
	lines := lineStartsOf(text)
	for _, offset := range findConfigurations(text) {
		found = append(found, Unread{Reason: reason, At: lines.position(offset)})
	}
	return found
}

func withoutCommentLines(text []byte) (out []byte) {
	for line := range bytes.Lines(text) {
		if bytes.HasPrefix(bytes.TrimSpace(line), []byte("#")) {
			line = blank(line)
		}
		out = append(out, line...)
	}
	return out
}

// addUnreadFields reports the connectors among the fields of an object from which none was loaded.
func (l *loader) addUnreadFields(file string, n *confdoc.Node) {
	for _, f := range n.EffectiveFields() {
		if reason, ok := whyUnread(n, f); ok {
			l.add(Unread{Reason: reason, At: Position{file, f.Line, f.Column}})
		}
	}
}

// whyUnread reports whether the field f of n marks a connector, and why Load would miss such a one.
func whyUnread(n *confdoc.Node, f confdoc.Field) (reason UnreadReason, isConnector bool) {
	if f.Key == "sourceConnector" || f.Key == "checkpointConnector" {
		config := f.Value.AtPath("config")
		return UnknownForm, config != nil && len(config.Fields) > 0
	}
	if !strings.HasSuffix(strings.ToLower(f.Key), "class") {
		return 0, false
	}
	if FindPlaceholder(f.Value.ScalarText()) != "" && (namesSourceCluster(n) || namesSourceCluster(n.AtPath("config"))) {
		return VariableClass, f.Key == "connector.class" || f.Key == "class"
	}
	// A list of Connect's plugins has classes too, but no settings beside them.
	_, isMirrorClass := conf.ComponentForClass(f.Value.ScalarText())
	holdsSettings := func(other confdoc.Field) bool {
		return len(other.Value.Fields) > 0 || strings.Contains(strings.ToLower(other.Key), "cluster")
	}
	return UnknownForm, isMirrorClass && slices.ContainsFunc(n.Fields, holdsSettings)
}

func namesSourceCluster(config *confdoc.Node) bool {
	return config.Field("source.cluster.alias") != nil || config.Field("source.cluster.bootstrap.servers") != nil
}

// addUnreadMirrors reports a KafkaMirrorMaker2 resource whose flows exist only after rendering.
func (l *loader) addUnreadMirrors(file string, resource *confdoc.Node) {
	isPlaceholder := func(n *confdoc.Node) bool { return FindPlaceholder(n.ScalarText()) != "" }
	spec, mirrors := resource.AtPath("spec"), resource.AtPath("spec", "mirrors")
	isReplaced := isPlaceholder(spec) || isPlaceholder(mirrors) || slices.ContainsFunc(mirrors.ListItems(), isPlaceholder)
	isEmptyList := mirrors.IsKind(confdoc.ListNode) && len(mirrors.Items) == 0
	isSpelledOut := isEmptyList || slices.ContainsFunc(mirrors.ListItems(), func(n *confdoc.Node) bool { return n.IsKind(confdoc.MapNode) })
	if isReplaced || !isSpelledOut && l.Templates[file].MayAddSettings() {
		at := cmp.Or(spec.Field("mirrors"), resource.Field("spec"), resource.Field("kind"))
		l.add(Unread{Reason: TemplatedMirrors, At: Position{file, at.Line, at.Column}})
	}
}
