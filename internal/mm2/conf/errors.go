package conf

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Error is a problem in a configuration file, with its position, its reason and a suggested fix.
type Error struct {
	File                 string
	Line                 int // 0 if none
	Summary, Reason, Fix string
	Kind                 ErrorKind
	Key                  string // the offending setting, for errors that have a Kind
}

// ErrorKind identifies the configuration errors that have a finding of their own.
type ErrorKind int

// Kinds of errors in a Strimzi resource.
const (
	OtherError ErrorKind = iota
	UnknownAlias
	DuplicateEntry
	EmptyMirrorList
)

func (e *Error) Error() string {
	s := e.Summary + ": " + e.Reason + "; " + e.Fix
	if e.File == "" {
		return s
	}
	return fileLine(e.File, e.Line) + ": " + s
}

func fileLine(file string, line int) string {
	if line == 0 {
		return file
	}
	return file + ":" + strconv.Itoa(line)
}

func checkIsProperties(name string, b []byte) error {
	fail := func(what, next string) error {
		return &Error{File: name, Summary: what,
			Reason: "connect-mirror-maker reads a Java properties file, with lines such as clusters = a, b", Fix: next}
	}
	switch kind := confdoc.DetectFormat(b); kind {
	case confdoc.FormatEmpty:
		return fail("the file contains no settings", "pass the mm2.properties that MirrorMaker 2 was started with")
	case confdoc.FormatBinary:
		return fail("the file is not a text file", "extract it first, or pass the mm2.properties itself")
	case confdoc.FormatJSON:
		return fail("the file is JSON, not properties",
			"pass it as a connector configuration, or pass the mm2.properties")
	case confdoc.FormatYAML:
		return fail("the file is YAML, not properties", "pass it as a Strimzi resource, or pass the mm2.properties")
	}
	return nil
}

func (r *resolver) clusterAliases() ([]string, error) {
	e, ok := r.props.Lookup("clusters")
	var list []string
	if ok {
		if len(ConfigProviderRefs(e.Value)) > 0 {
			return nil, invalidValueError(EffectiveSetting{Key: e.Key, Value: e.Value, OriginalKey: e.Key, File: r.file, Line: e.Line},
				"a list of aliases", DedicatedLauncher)
		}
		list = mm2.SplitList(e.Value)
	}
	if err := CheckClusterCount(r.props); err != nil {
		return nil, err
	}
	out := sorted.ByFirstOccurrence(lists.Filter(list, func(alias string) bool { return alias != "" }))
	if len(out) > 0 {
		return out, nil
	}
	if len(r.entries) == 0 {
		return nil, &Error{File: r.file, Summary: "the file contains no settings", Reason: "it has no keys",
			Fix: "pass the mm2.properties that MirrorMaker 2 was started with"}
	}
	err := &Error{File: r.file, Line: e.Line, Summary: "no clusters",
		Reason: "the clusters setting is missing, and MirrorMaker 2 does not start without it",
		Fix:    "add the line: clusters = " + strings.Join(r.guessAliases(), ", ")}
	if ok {
		err.Reason = "the clusters setting is empty, so there are no flows"
	} else if _, marked := r.props.Lookup(ByteOrderMarkAsLatin1 + "clusters"); marked {
		err.Line, err.Fix = 1, "save the file without the byte order mark"
		err.Reason = "the file begins with a byte order mark, which Java treats as part of the first key"
	} else if like, found := r.similarEntry("clusters"); found {
		err.Line = like.Line
		err.Reason += fmt.Sprintf(" (the file has %q instead)", like.Key)
	}
	return nil, err
}

// CheckClusterCount returns an error if the file lists more clusters than mm2doctor resolves.
func CheckClusterCount(p *confdoc.Properties) *Error {
	e, _ := p.Lookup("clusters")
	count := len(mm2.SplitList(e.Value))
	if count <= limit.Clusters {
		return nil
	}
	return &Error{File: p.Name, Line: e.Line, Summary: "too many clusters",
		Reason: fmt.Sprintf("the file lists %d clusters, and mm2doctor's limit is %d", count, limit.Clusters),
		Fix:    "pass copies of the file that each list only some of the clusters"}
}

// ByteOrderMarkAsLatin1 is the UTF-8 byte order mark as Java decodes it in a properties file (ISO 8859-1).
const ByteOrderMarkAsLatin1 = "\u00ef\u00bb\u00bf"

// CheckQuotesAndComments returns an error if a value is quoted or has a trailing comment, both of which Java treats as part of the value.
func CheckQuotesAndComments(e EffectiveSetting) *Error {
	key, value := cmp.Or(e.OriginalKey, e.Key), trim(e.Value)
	err := &Error{File: e.File, Line: e.Line, Summary: key + " = " + value}
	switch {
	case strings.Index(value, "#") > 0:
		err.Reason, err.Fix = "a # after a value is part of the value", "move the comment to its own line"
	case strings.IndexAny(value, `"'`) == 0:
		err.Reason, err.Fix = "the quotes are part of the value", "set "+key+" = "+strings.ReplaceAll(value, value[:1], "")
	default:
		return nil
	}
	return err
}

// similarEntry finds a key that differs from name only in case or by a missing final "s".
func (r *resolver) similarEntry(name string) (confdoc.PropertyEntry, bool) {
	return lists.Find(r.entries, func(e confdoc.PropertyEntry) bool {
		return strings.EqualFold(e.Key, name) || e.Key == strings.TrimSuffix(name, "s")
	})
}

// guessAliases returns the aliases that have a bootstrap.servers key, to suggest a "clusters" line.
func (r *resolver) guessAliases() []string {
	var out []string
	for _, e := range r.entries {
		if a, ok := strings.CutSuffix(e.Key, ".bootstrap.servers"); ok && !strings.Contains(a, "->") {
			out = append(out, a)
		}
	}
	if len(out) == 0 {
		return []string{"A", "B"}
	}
	return out
}

// findProblems returns the errors that prevent replication, such as missing bootstrap servers or no enabled flow.
func (r *resolver) findProblems(d *Deployment) []*Error {
	var out []*Error
	listed, _ := r.props.Lookup("clusters")
	line := listed.Line
	if err := CheckQuotesAndComments(EffectiveSetting{Key: listed.Key, Value: listed.Value, File: r.file, Line: line}); err != nil && len(d.EnabledFlows()) == 0 {
		return []*Error{err}
	}
	for _, c := range d.Clusters {
		if c.Bootstrap.Value != "" && trim(c.Bootstrap.Value) != "" {
			continue
		}
		e := &Error{File: r.file, Line: line, Summary: "cluster " + c.Alias + " has no bootstrap servers",
			Reason: "there is no " + c.Alias + ".bootstrap.servers, so MirrorMaker 2 cannot connect to it",
			Fix:    "add the line: " + c.Alias + ".bootstrap.servers = host:9092"}
		if c.Bootstrap.Line > 0 {
			e.Line, e.Reason = c.Bootstrap.Line, c.Bootstrap.OriginalKey+" is empty"
		}
		out = append(out, e)
	}
	if len(d.EnabledFlows()) > 0 {
		return out
	}
	if len(d.Clusters) == 1 {
		return append(out, &Error{File: r.file, Line: line, Summary: "no flow",
			Reason: "clusters lists only " + d.Clusters[0].Alias + "; a flow needs two",
			Fix:    "add the other cluster to clusters"})
	}
	e := &Error{File: r.file, Line: line, Summary: "no flow is enabled",
		Reason: "flows are disabled by default, and each must be enabled separately; possible flows: " + flowNames(d.Flows),
		Fix:    "add the line: " + r.likeliestFlow(d) + ".enabled = true"}
	for _, f := range d.Flows {
		on, v, err := f.BoolSetting(SourceConnector, "enabled")
		if bad, ok := errors.AsType[*Error](err); ok {
			return append(out, bad)
		}
		if !v.IsDefault() && !on {
			e.Line = v.Line
			e.Reason += fmt.Sprintf("; %s sets %s = %s", v.Origin(), v.OriginalKey, v.Value)
			break
		}
	}
	return append(out, e)
}

func flowNames(flows []*Flow) string {
	return strings.Join(lists.Map(flows, (*Flow).Name), ", ")
}

// likeliestFlow returns the name of the flow that the user most likely meant to enable: the one with the most keys.
func (r *resolver) likeliestFlow(d *Deployment) string {
	best, most := d.Flows[0].Name(), 0
	for _, f := range d.Flows {
		if n := len(r.props.EntriesWithPrefix(f.Name() + ".")); n > most {
			best, most = f.Name(), n
		}
	}
	return best
}
