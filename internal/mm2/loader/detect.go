package loader

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// MentionsMM2Config reports whether b is, contains or mentions a MirrorMaker 2 configuration. Other files are skipped when scanning a directory.
func MentionsMM2Config(b []byte) bool {
	if e := ParseScript("", b); e != nil {
		return !e.IsEmpty()
	}
	b, _ = confdoc.StripMarkdownFence(b)
	if confdoc.IsTerraform(b) {
		return terraformMentionsMM2(b)
	}
	switch detectFormat(b) {
	case confdoc.FormatProperties:
		return isMM2Properties(b)
	case confdoc.FormatBinary: // text with stray NUL bytes, which Java silently misreads in properties
		text := bytes.ReplaceAll(b, []byte{0}, nil)
		if len(text) < len(b) && utf8.Valid(text) && (confdoc.StartsAsJSON(text) || confdoc.StartsAsYAML(text)) {
			return MentionsMM2Config(text)
		}
		return len(b) < 1<<20 && bytes.Contains(text, []byte("->")) && !bytes.HasPrefix(text, []byte{0x1f, 0x8b}) &&
			isMM2Properties(text)
	case confdoc.FormatJSON, confdoc.FormatYAML:
		if ownReport.Match(b) {
			return false
		}
		return bytes.Contains(b, []byte("KafkaMirrorMaker2")) || mayDefineMirrorConnector(b) ||
			bytes.Contains(b, []byte("sourceConnector:")) || mentionsDedicatedConfig(b) || LooksLikeMM2(b) ||
			hasEncodedConfiguration(b) || isBrokenConnectorJSON(b)
	}
	return false
}

// isBrokenConnectorJSON needs less evidence than valid JSON does, since the text may be cut off before the name of the class.
func isBrokenConnectorJSON(b []byte) bool {
	hasTrace := bytes.Contains(b, []byte("kafka.connect.mirror")) || sourceCluster.Match(b)
	return hasTrace && confdoc.StartsAsJSON(b) && !json.Valid(b)
}

// mayDefineMirrorConnector is false for valid JSON that names a connector but no class, as a dashboard does in its
// metric names. Connect creates no connector without connector.class.
func mayDefineMirrorConnector(b []byte) bool {
	return mentionsMirrorConnector(b) && (bytes.Contains(bytes.ToLower(b), []byte("class")) || !json.Valid(b))
}

func mentionsMirrorConnector(b []byte) bool {
	for _, c := range []string{"MirrorSource", "MirrorCheckpoint", "MirrorHeartbeat"} {
		if bytes.Contains(b, []byte(c)) {
			return true
		}
	}
	return false
}

// isMM2Properties reports whether b has MirrorMaker 2 keys and consists mostly of settings, which rules out source code.
func isMM2Properties(b []byte) bool {
	if !bytes.Contains(b, []byte("clusters")) && !bytes.Contains(b, []byte("->")) && !bytes.Contains(b, []byte(".")) {
		return false
	}
	b, _ = maskTemplates(b, false)
	p, _ := confdoc.ParseProperties("", b)
	class, connector := p.Lookup("connector.class")
	if connector && FindPlaceholder(class.Value) == "" {
		return mentionsMirrorConnector([]byte(class.Value))
	}
	if _, ok := p.Lookup("clusters"); !ok && !slices.ContainsFunc(p.Entries, isMM2OnlyEntry) {
		return false
	}
	settings := 0
	for _, e := range p.Entries {
		if strings.HasPrefix(strings.TrimSpace(e.Value), "->") {
			settings++
		} else if i := strings.Index(e.Raw, e.Key); i >= 0 && settingKey.MatchString(e.Key) &&
			strings.IndexAny(strings.TrimLeft(e.Raw[i+len(e.Key):], " \t"), "=:") == 0 || IsTemplateEntry(e) ||
			FindPlaceholder(e.Key) != "" {
			settings++
		}
	}
	return 2*settings >= len(p.Entries)
}

func isMM2OnlyEntry(e confdoc.PropertyEntry) bool {
	isSpacedFlow := strings.HasPrefix(strings.TrimSpace(e.Value), "->") && flowKey.MatchString(e.Key+strings.Join(strings.Fields(e.Value), ""))
	return flowKey.MatchString(e.Key) || isSpacedFlow || mm2OnlyKey.MatchString(e.Key) && conf.IsMirrorConnectorKey(e.Key)
}

func mentionsDedicatedConfig(b []byte) bool {
	return bytes.Contains(b, []byte("->")) && bytes.Contains(b, []byte("clusters")) &&
		(bytes.Contains(b, []byte(".enabled")) || bytes.Contains(b, []byte(".bootstrap.servers")))
}

// detectFormat detects the format of b, ignoring template placeholders.
func detectFormat(b []byte) confdoc.Format {
	k := confdoc.DetectFormat(b)
	if k == confdoc.FormatJSON || k == confdoc.FormatBinary {
		return k
	}
	if confdoc.StartsAsJSON(b) {
		return confdoc.FormatJSON
	}
	if resourceHead.Match(b) && resourceKind.Match(b) || confdoc.HasSecret(b) {
		return confdoc.FormatYAML // a Kubernetes resource, even if it mostly holds embedded properties
	}
	if text, marks := maskTemplates(b, false); len(marks) > 0 {
		if j := bytes.TrimSpace(text); len(j) > 0 && (j[0] == '{' || j[0] == '[') {
			return confdoc.FormatJSON
		}
		return confdoc.DetectFormat(text)
	}
	return k
}

// ownReport matches mm2doctor's own JSON reports, which quote configurations but must not be linted. It looks for a finding code such
// as "MM2D-302", which a JSON configuration does not contain.
var ownReport = lazy.MustCompile(`^\s*[\[{](?s:.*)"MM2D-\d{3}"`)

var (
	flowKey    = lazy.MustCompile(`^[\w.{}$%¤Â-]+(?:->|→|=>)[\w.{}$%¤Â-]+`) // ¤ masks template placeholders; in ISO 8859-1 it reads as Â¤
	settingKey = lazy.MustCompile(`^["']?[\w¤Â][\w.¤Â-]*(?:->[\w.¤Â-]+)?["']?$`)
	mm2OnlyKey = lazy.MustCompile(`^(?:sync|refresh|emit)\.|^(?:offset-syncs|checkpoints|heartbeats)\.|^replication\.policy|^(?:topics|groups)\.|^offset\.lag\.max$`)
)

var (
	resourceHead = lazy.MustCompile(`(?m)^apiVersion:[ \t]+\S`)
	resourceKind = lazy.MustCompile(`(?m)^kind:[ \t]+\S`)
)

// IsConnectWorkerConfig reports whether b is a connect-distributed worker properties file. Such a file is checked only together with connectors.
func IsConnectWorkerConfig(b []byte) bool {
	if !bytes.Contains(b, []byte("config.storage.topic")) || detectFormat(b) != confdoc.FormatProperties || MentionsMM2Config(b) {
		return false
	}
	p, _ := confdoc.ParseProperties("", b)
	return p.Value("group.id") != "" && p.Value("config.storage.topic") != "" && p.Value("bootstrap.servers") != ""
}

// IsStructured reports whether b is JSON, YAML or Terraform, possibly with template placeholders.
func IsStructured(b []byte) bool {
	format := detectFormat(b)
	return format == confdoc.FormatJSON || format == confdoc.FormatYAML || confdoc.IsTerraform(b)
}

// IsParsable reports whether b is properties, or valid JSON or YAML.
func IsParsable(b []byte) bool {
	switch detectFormat(b) {
	case confdoc.FormatEmpty, confdoc.FormatBinary:
		return false
	case confdoc.FormatProperties:
		return true
	}
	_, err := confdoc.ParseJSONOrYAML("", b)
	return err == nil
}

// IsBareConfiguration tells a configuration from notes that quote one.
func IsBareConfiguration(b []byte) bool {
	if !LooksLikeMM2(b) || IsScript("", b) {
		return false
	}
	if IsStructured(b) {
		return confdoc.StartsAsJSON(b) || IsParsable(b)
	}
	return isMM2Properties(b)
}

// HasOnlyClustersKey reports whether "clusters" is all that properties have of MirrorMaker 2. Other applications have that key too.
func HasOnlyClustersKey(b []byte) bool {
	if detectFormat(b) != confdoc.FormatProperties || confdoc.IsTerraform(b) || LooksLikeMM2(b) {
		return false
	}
	p, _ := confdoc.ParseProperties("", b)
	_, hasClusters := p.Lookup("clusters")
	return hasClusters && !mentionsMirrorConnector(b) && !slices.ContainsFunc(p.Entries, func(e confdoc.PropertyEntry) bool {
		return isMM2OnlyEntry(e) || strings.HasSuffix(e.Key, ".bootstrap.servers")
	})
}
