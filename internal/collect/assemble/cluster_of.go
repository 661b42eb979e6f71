package assemble

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/paste"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// AmbiguousClusterError means that it is unclear which cluster some pasted CLI output came from. Guessing could swap source and target.
type AmbiguousClusterError struct {
	File            string
	Line            int
	Why             string
	ValidLabels     []string // cluster labels that the user can give the file
	Addresses       []string // bootstrap addresses used by the file's commands
	MultipleOutputs bool     // the file contains the output of several commands
}

func (u *AmbiguousClusterError) Error() string {
	return fmt.Sprintf("%s:%d: %s", u.File, u.Line, u.Why)
}

// clusterResolver determines which cluster each piece of pasted CLI output came from.
type clusterResolver struct {
	*snapshot.Snapshot
	names              map[string]string              // normalised alias or role ("source", "target") → cluster alias
	endpoints          map[*paste.ParsedFile][]string // per pasted terminal session: the broker addresses in its command lines
	clustersByEndpoint map[string][]string            // broker endpoint → aliases of the clusters identified behind it so far
	onTarget           map[string]bool                // has the key group + "\x00" + "orders" if the group has offsets for "a.orders"
}

// assignClusters sets the cluster of each pasted CLI output. A label from the user (CLUSTER:FILE) takes precedence over inference.
func assignClusters(s *snapshot.Snapshot, all []*toolOutput) error {
	a := newClusterResolver(s, all)
	for _, p := range all {
		if tag := p.text.ClusterLabel; tag != "" && a.names[normalizeWords(tag)] == "" {
			return a.ambiguityError(p, fmt.Sprintf("%s does not identify exactly one cluster", tag))
		}
	}
	for _, tell := range []func(*toolOutput) string{a.byLabel, a.byAddress, a.byCommand, a.byFileName, a.byContent, a.byHeading,
		a.byEndpoint, a.byCounterpart, a.byEndpoint} {
		for _, p := range all {
			if p.cluster == "" {
				a.assign(p, tell(p))
			}
		}
	}
	a.assignByRole(all)
	for _, p := range all {
		byAddress, byContent := a.byAddress(p), a.byContent(p)
		switch other := cmp.Or(byAddress, byContent, p.cluster); {
		case p.cluster == "":
			return a.ambiguityError(p, fmt.Sprintf("cannot determine which cluster this %s output is from", p.Tool))
		case other != p.cluster && p.text.ClusterLabel != "":
			p.text.AddMissingDataNote(p.Line, fmt.Sprintf("treated as output from %s as you specified, although it looks like output from %s", p.cluster, other))
		case other != p.cluster && p.Tool != paste.ToolConsoleConsumer: // an internal topic may really be on the wrong cluster
			return a.ambiguityError(p, fmt.Sprintf("this output is labelled as coming from %s, but its topics belong to %s", p.cluster, other))
		}
	}
	return nil
}

func newClusterResolver(s *snapshot.Snapshot, all []*toolOutput) *clusterResolver {
	a := &clusterResolver{s, map[string]string{}, map[*paste.ParsedFile][]string{}, map[string][]string{}, map[string]bool{}}
	var sources, targets []string
	for _, f := range s.Flows {
		sources, targets = append(sources, f.Source), append(targets, f.Target)
	}
	for _, role := range sourceWords {
		a.names[normalizeWords(role)] = soleName(sources)
	}
	for _, role := range targetWords {
		a.names[normalizeWords(role)] = soleName(targets)
	}
	for _, c := range s.Clusters {
		a.names[normalizeWords(c.Alias)] = c.Alias
	}
	for _, p := range all {
		if at := p.endpoint(); at != "" && !slices.Contains(a.endpoints[p.text.ParsedFile], at) {
			a.endpoints[p.text.ParsedFile] = append(a.endpoints[p.text.ParsedFile], at)
		}
	}
	return a
}

func (a *clusterResolver) assign(p *toolOutput, cluster string) {
	if p.cluster = cluster; cluster == "" {
		return
	}
	if at := p.endpoint(); at != "" {
		a.clustersByEndpoint[at] = sorted.Set(append(a.clustersByEndpoint[at], cluster))
	}
	for id, g := range p.Groups {
		for tp := range g.Committed {
			if topic, ok := a.sourceTopic(tp.Topic); ok && cluster == a.Flows[0].Target {
				a.onTarget[id+"\x00"+topic] = true
			}
		}
	}
}

func (a *clusterResolver) ambiguityError(p *toolOutput, why string) error {
	u := &AmbiguousClusterError{
		File:            p.text.File,
		Line:            p.Line,
		Why:             why,
		ValidLabels:     []string{"source", "target"},
		MultipleOutputs: len(p.text.Outputs) > 1,
	}
	if len(a.Flows) > 1 {
		u.ValidLabels = nil
		for _, c := range a.Clusters {
			u.ValidLabels = append(u.ValidLabels, c.Alias)
		}
	}
	for _, out := range p.text.Outputs {
		if p.BootstrapServer() != "" && out.BootstrapServer() != "" && !slices.Contains(u.Addresses, out.BootstrapServer()) {
			u.Addresses = append(u.Addresses, out.BootstrapServer())
		}
	}
	return u
}

var (
	localAddress = lazy.MustCompile(`^(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])?:`)
	remoteShell  = lazy.MustCompile(`\b(?:exec|ssh|run|rsh)\s.*\s`)
	promptHost   = lazy.MustCompile(`@[\w.-]+`)
	// optionsAndPaths matches flags and directories, which must not be mistaken for cluster names.
	optionsAndPaths = lazy.MustCompile(`\s-+[a-z]+\b|\S*/(?:bin|src)/\S*`)
)

// machine returns where the command ran, based on its kubectl, docker or ssh prefix or its shell prompt.
func (o *toolOutput) machine() string {
	return cmp.Or(optionsAndPaths.ReplaceAllString(remoteShell.FindString(o.ShellPrefix), " "), promptHost.FindString(o.ShellPrefix))
}

// endpoint identifies the command's broker: its bootstrap address, plus the machine name if it used localhost or a remote shell.
func (o *toolOutput) endpoint() string {
	if localAddress.MatchString(o.BootstrapServer()) || remoteShell.MatchString(o.ShellPrefix) {
		return o.machine() + " " + o.BootstrapServer()
	}
	return o.BootstrapServer()
}

func (a *clusterResolver) byLabel(p *toolOutput) string {
	if p.text.ClusterLabel == "" {
		return ""
	}
	if len(a.endpoints[p.text.ParsedFile]) > 1 {
		return cmp.Or(a.byAddress(p), a.byCommand(p), a.byContent(p), a.names[normalizeWords(p.text.ClusterLabel)])
	}
	return a.names[normalizeWords(p.text.ClusterLabel)]
}

func (a *clusterResolver) byAddress(p *toolOutput) string {
	isLocal := localAddress.MatchString(p.BootstrapServer())
	if isLocal && remoteShell.MatchString(p.ShellPrefix) {
		return ""
	}
	var exact, sameHost []string
	for _, c := range a.Clusters {
		for _, known := range c.Bootstrap {
			for address := range strings.SplitSeq(p.BootstrapServer(), ",") {
				host, _, _ := strings.Cut(address, ":")
				if strings.EqualFold(localAddress.ReplaceAllString(address, ":"), localAddress.ReplaceAllString(known, ":")) {
					exact = append(exact, c.Alias)
				} else if !isLocal && host != "" && (strings.HasPrefix(known, host+":") || strings.HasPrefix(known, host+".")) {
					sameHost = append(sameHost, c.Alias)
				}
			}
		}
	}
	return cmp.Or(soleName(exact), soleName(sameHost))
}

// byCommand looks for a cluster name in the command's host name, pod name or shell variable.
func (a *clusterResolver) byCommand(p *toolOutput) string {
	return a.clusterNamedIn(mskBrokerPrefix.ReplaceAllString(p.endpoint(), "$1"))
}

// mskBrokerPrefix matches the "b-1." prefix of Amazon MSK brokers, which must not be mistaken for a cluster named "b".
var mskBrokerPrefix = lazy.MustCompile(`(^|[, ])b-\d+\.`)

func (a *clusterResolver) byFileName(p *toolOutput) string {
	if len(a.endpoints[p.text.ParsedFile]) > 1 {
		return ""
	}
	name := strings.ReplaceAll(p.text.File, `\`, "/")
	folder := a.names[normalizeWords(path.Base(path.Dir(name)))]
	if p.Tool == paste.ToolConsoleConsumer && strings.Contains(name, "internal") {
		return folder // the file name would mislead: a.checkpoints.internal is not on cluster a
	}
	return cmp.Or(a.clusterNamedIn(path.Base(name)), folder)
}

// maxHeadingWords is the maximum length of a heading such as "On the target:" above pasted output. Longer lines count as prose.
const maxHeadingWords = 6

var (
	article  = lazy.MustCompile(`(?:^|\s)[aA] [a-z]{3,}`)
	negation = lazy.MustCompile(`(?i)\b(?:not|no|missing|never|nothing)\b`)
)

func (a *clusterResolver) byHeading(p *toolOutput) string {
	heading := strings.TrimRight(p.Heading, ".:* ")
	if at := max(strings.LastIndex(heading, ". "), strings.LastIndex(heading, ", ")); at >= 0 && len(strings.Fields(heading)) > maxHeadingWords {
		heading = heading[at:]
	}
	if len(strings.Fields(normalizeWords(heading))) > maxHeadingWords || negation.MatchString(heading) {
		return ""
	}
	return a.clusterNamedIn(article.ReplaceAllString(heading, " "))
}

// clusterNamedIn returns the only cluster named in text, or "". The longest match wins, so "prod-dr" does not also count as "prod".
func (a *clusterResolver) clusterNamedIn(text string) string {
	text = normalizeWords(text)
	var found, aliases []string
	for name, alias := range a.names {
		if alias != "" && strings.Contains(text, name) {
			found = append(found, name)
		}
	}
	for _, name := range found {
		if !slices.ContainsFunc(found, func(longer string) bool { return longer != name && strings.Contains(longer, name) }) {
			aliases = append(aliases, a.names[name])
		}
	}
	return soleName(aliases)
}

// normalizeWords returns text in lower case with a single space before and after each word.
func normalizeWords(text string) string {
	parts := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	return " " + strings.Join(strings.FieldsFunc(strings.ToLower(text), parts), " ") + " "
}

// byContent identifies the cluster by topics that exist on only one side: remote topics and MirrorMaker 2's internal topics.
func (a *clusterResolver) byContent(p *toolOutput) string {
	if foundNothing := p.Tool == paste.ToolConsoleConsumer && p.InternalRecordCount() == 0 && p.IncompleteReason != ""; foundNothing && len(a.Flows) > 1 {
		return "" // the user may have asked for the topic of the opposite flow
	}
	var found []string
	names := p.topicNames()
	for _, f := range a.Flows {
		isCopy := func(name string) bool {
			return f.Policy.Separator != "" && strings.HasPrefix(name, f.Source+f.Policy.Separator)
		}
		single := len(a.Flows) == 1
		switch {
		case len(p.Syncs) > 0 && single && !p.HasCommandLine(), slices.Contains(names, f.SyncsTopic) && p.Tool == paste.ToolConsoleConsumer:
			found = append(found, f.SyncsCluster)
		case single && len(p.Checkpoints)+len(p.Heartbeats)+len(p.JSONRecords) > 0, slices.ContainsFunc(names, isCopy):
			found = append(found, f.Target)
		}
	}
	return soleName(found)
}

func (a *clusterResolver) byEndpoint(p *toolOutput) string {
	return soleName(a.clustersByEndpoint[p.endpoint()])
}

// byCounterpart recognizes output of the source cluster by comparing it with output already assigned to the target. It
// returns the source alias if p shows a group's offsets for a topic such as "orders", and the target's output shows the
// same group on the remote topic "a.orders". Otherwise it returns "".
func (a *clusterResolver) byCounterpart(p *toolOutput) string {
	for id, g := range p.Groups {
		for tp := range g.Committed {
			if a.onTarget[id+"\x00"+tp.Topic] {
				return a.Flows[0].Source
			}
		}
	}
	return ""
}

// sourceTopic strips the source alias prefix from a remote topic name. It fails unless there is exactly one flow.
func (a *clusterResolver) sourceTopic(topic string) (string, bool) {
	name, ok := strings.CutPrefix(topic, a.Flows[0].Source+a.Flows[0].Policy.Separator)
	return name, ok && len(a.Flows) == 1
}
