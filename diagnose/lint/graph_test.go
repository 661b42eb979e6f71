package lint

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

const identityPolicy = "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"

// link is a flow for the files of these tests. An end is ALIAS, at ALIAS.example.com, or ALIAS=HOST.
type link struct {
	from, to, topics string
	keepsNames       bool
}

func kept(from, to, topics string) link     { return link{from, to, topics, true} }
func prefixed(from, to, topics string) link { return link{from, to, topics, false} }

func aliasAndServer(end string) (alias, server string) {
	alias, host, hasHost := strings.Cut(end, "=")
	if !hasHost {
		host = alias + ".example.com"
	}
	return alias, host + ":9092"
}

func (l link) policy() string {
	if l.keepsNames {
		return identityPolicy
	}
	return "org.apache.kafka.connect.mirror.DefaultReplicationPolicy"
}

// asProperties lists the clusters in the order of ends, if that is given.
func asProperties(links []link, ends ...string) string {
	var flows, addresses string
	for _, l := range links {
		from, _ := aliasAndServer(l.from)
		to, _ := aliasAndServer(l.to)
		flows += fmt.Sprintf("%s.enabled = true\n%[1]s.topics = %s\n%[1]s.replication.policy.class = %[3]s\n", from+"->"+to, l.topics, l.policy())
		ends = append(ends, l.from, l.to)
	}
	servers, aliases := map[string]string{}, []string{}
	for _, end := range ends {
		if alias, server := aliasAndServer(end); servers[alias] == "" {
			servers[alias], aliases = server, append(aliases, alias)
		}
	}
	for _, alias := range slices.Sorted(maps.Keys(servers)) {
		addresses += alias + ".bootstrap.servers = " + servers[alias] + "\n"
	}
	return "clusters = " + strings.Join(aliases, ", ") + "\n" + addresses + "sync.group.offsets.enabled = true\n" + flows
}

func dedicated(links ...link) string { return asProperties(links) }

func (l link) asResource() string {
	from, source := aliasAndServer(l.from)
	to, target := aliasAndServer(l.to)
	return fmt.Sprintf(`apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata: {name: %[1]s-%[3]s}
spec:
  replicas: 1
  target: {alias: %[3]s, bootstrapServers: "%[4]s", groupId: %[1]s-%[3]s, configStorageTopic: %[1]s-c, offsetStorageTopic: %[1]s-o,
    statusStorageTopic: %[1]s-s}
  mirrors:
    - source: {alias: %[1]s, bootstrapServers: "%[2]s"}
      topicsPattern: '%[5]s'
      sourceConnector: {config: {replication.policy.class: %[6]s}}
      checkpointConnector: {config: {replication.policy.class: %[6]s, sync.group.offsets.enabled: true}}
`, from, source, to, target, l.topics, l.policy())
}

func (l link) asConnector() string {
	from, source := aliasAndServer(l.from)
	to, target := aliasAndServer(l.to)
	return fmt.Sprintf(`{"connector.class": "MirrorSourceConnector", "source.cluster.alias": %q, "source.cluster.bootstrap.servers": %q,
"target.cluster.alias": %q, "target.cluster.bootstrap.servers": %q, "topics": %q, "replication.policy.class": %q}`,
		from, source, to, target, l.topics, l.policy())
}

var graphSlugs = []finding.Slug{
	slugs.IdentityLoop, slugs.AliasLoop, slugs.IdentityFanIn, slugs.RecordsArriveTwice, slugs.OffsetSyncsShared, slugs.WorkerGroupCollision,
}

func TestGraphAcrossFiles(t *testing.T) {
	type files = map[string]string
	resources := func(links ...link) files {
		all := files{}
		for i, l := range links {
			all[fmt.Sprint(i, ".yaml")] = l.asResource()
		}
		return all
	}
	const fanIn, ring, workers = "warning identity-fan-in", "error identity-loop", "warning worker-group-collision"
	siteA, siteB := dedicated(prefixed("b", "a", "x")), dedicated(prefixed("a", "b", "y"))
	for name, c := range map[string]struct {
		files files
		want  string
	}{
		"a ring of resources":          {resources(kept("a", "b", ".*"), kept("b", "c", "ord.*"), kept("c", "a", "orders")), ring},
		"a ring under other aliases":   {resources(kept("a", "b", ".*"), kept("x=b.example.com", "c", ".*"), kept("c", "y=a.example.com", ".*")), ring},
		"a ring that no topic passes":  {resources(kept("a", "b", "x,y"), kept("b", "c", "y,z"), kept("c", "a", "z,x")), ""},
		"a ring with prefixes":         {resources(prefixed("a", "b", ".*"), prefixed("b", "c", ".*"), prefixed("c", "a", ".*")), ""},
		"opposite under other aliases": {resources(kept("a", "b", "x"), kept("c=b.example.com", "d=a.example.com", "x")), ring},
		"opposite with short names":    {resources(kept("a=a", "b=b", "x"), kept("b=b", "a=a", "x")), ring},
		"prefixes that nobody knows": {resources(prefixed("a", "b", ".*"), prefixed("c=b.example.com", "d=a.example.com", ".*")),
			"error alias-loop"},

		"a ring of sources and targets": {files{"a": dedicated(prefixed("s=a.example.com", "t=b.example.com", ".*")),
			"b": dedicated(prefixed("s=b.example.com", "t=c.example.com", ".*")),
			"c": dedicated(prefixed("s=c.example.com", "t=a.example.com", ".*"))}, "error alias-loop"},
		"a ring with one prefix":   {resources(prefixed("a", "b", ".*"), kept("b", "c", ".*"), kept("c", "a", ".*")), ring},
		"a ring with two prefixes": {resources(prefixed("a", "b", ".*"), prefixed("b", "c", ".*"), kept("c", "a", ".*")), ""},

		"a suffix for each region":    {resources(kept("a", "hub", ".*-eu"), kept("b", "hub", ".*-us")), ""},
		"a suffix and a prefix":       {resources(kept("a", "hub", ".*-eu"), kept("b", "hub", "orders.*")), fanIn},
		"a class is no suffix":        {resources(kept("a", "hub", ".*-1"), kept("b", "hub", `.*-\d`)), fanIn},
		"alternatives of each region": {resources(kept("a", "hub", "(eu|uk)-.*"), kept("b", "hub", "(us|ca)-.*")), ""},
		"optional alternatives":       {resources(kept("a", "hub", "(eu|uk)?-.*"), kept("b", "hub", "(us|ca)?-.*")), fanIn},
		"three sources with one alias": {files{"a": dedicated(prefixed("s=a.example.com", "t", "x")),
			"b": dedicated(prefixed("s=b.example.com", "t", "x")), "c": dedicated(prefixed("s=c.example.com", "t", "x"))}, workers},
		"a fan-in of the later flows":     {files{"f": dedicated(kept("a", "hub", "x"), kept("b", "hub", "y"), kept("c", "hub", "y"))}, fanIn},
		"a fan-in of three resources":     {resources(kept("a", "hub", "x"), kept("b", "hub", "x"), kept("c", "hub", ".*")), fanIn},
		"a prefix for each region":        {resources(kept("a", "hub", `site\.a\..*`), kept("b", "hub", `site\.b\..*`)), ""},
		"a service of each environment":   {resources(kept("a", "hub=kafka.ns.svc", "x"), kept("b", "hub=kafka.ns.svc", "x")), ""},
		"a variable of each environment":  {resources(kept("a", "hub=${HUB}", "x"), kept("b", "hub=${HUB}", "x")), ""},
		"two versions of one resource":    {resources(kept("a", "hub", "x"), kept("a=a2.example.com", "hub", "x")), ""},
		"a fan-in in a subdirectory":      {files{"p/a": kept("a", "hub", "x").asResource(), "p/b": kept("b", "hub", "x").asResource()}, fanIn},
		"resources in two subdirectories": {files{"p/a": kept("a", "hub", "x").asResource(), "q/b": kept("b", "hub", "x").asResource()}, ""},
		"connectors with one target alias": {files{"a": kept("a", "t=x.example.com", "x").asConnector(),
			"b": kept("b", "t=y.example.com", "x").asConnector()}, ""},
		"connectors with one short name": {files{"a": kept("a", "t=t", "x").asConnector(), "b": kept("b", "t=t", "x").asConnector()}, fanIn},

		"two paths": {resources(kept("old", "dr", ".*"), kept("old", "new", ".*"), kept("new", "dr", "orders")), "warning records-arrive-twice"},
		"two paths of two flows each": {resources(kept("a", "b", "x"), kept("a", "c", "x"), kept("b", "d", "x"), kept("c", "d", "x")),
			"warning records-arrive-twice"},
		"two paths for different topics": {resources(kept("old", "dr", "x"), kept("old", "new", "y"), kept("new", "dr", "y")), ""},
		"two paths with prefixes": {resources(prefixed("old", "dr", ".*"), prefixed("old", "new", ".*"), prefixed("new", "dr", ".*")),
			"info records-arrive-twice"},

		"two standbys with one alias": {files{"e": dedicated(prefixed("a", "t=e.example.com", "x")),
			"w": dedicated(prefixed("a", "t=w.example.com", "x"))}, "warning offset-syncs-shared"},
		"two standbys for different topics": {files{"e": dedicated(prefixed("a", "t=e.example.com", "x")),
			"w": dedicated(prefixed("a", "t=w.example.com", "y"))}, ""},
		"two environments on localhost": {files{"e": dedicated(prefixed("a=localhost", "t=e.example.com", "x")),
			"w": dedicated(prefixed("a=localhost", "t=w.example.com", "x"))}, ""},

		"a file for each site": {files{"a": siteA, "b": siteB}, workers + "; " + workers},
		"and their advice followed": {files{"a": siteA + "a->b.emit.heartbeats.enabled = false",
			"b": siteB + "b->a.emit.heartbeats.enabled = false"}, ""},
		"a pair that the file does not mention": {files{"a": asProperties([]link{prefixed("a", "hub", "x")}, "p", "q", "r", "b"),
			"b": dedicated(prefixed("b", "hub", "x"))}, workers},
		"two sources with one alias": {files{"a": dedicated(prefixed("s=a.example.com", "t", "x")),
			"b": dedicated(prefixed("s=b.example.com", "t", "x"))}, workers},
		"a file for each team": {files{"a": dedicated(prefixed("a", "b", "x")), "b": dedicated(prefixed("a", "b", "y"))}, workers},
		"a file for each node": {files{"a": siteA, "b": siteA + "tasks.max = 4"}, ""},
		"variables in each environment": {files{"a": dedicated(prefixed("a=${env:A}", "b=${env:B}", "x")),
			"b": dedicated(prefixed("a=${env:A}", "b=${env:B}", "y"))}, ""},
	} {
		var given []loader.File
		o := Options{NestedFiles: map[string]bool{}}
		for file, text := range c.files {
			given, o.NestedFiles[file] = append(given, loader.File{Name: file, Bytes: []byte(text)}), strings.Contains(file, "/")
		}
		var got []string
		for _, f := range Run(given, o) {
			if slices.Contains(graphSlugs, f.Slug) {
				got = append(got, fmt.Sprint(f.Severity, " ", f.Slug))
			}
		}
		if strings.Join(got, "; ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestTwoPathsAfterAChangeOfFeed(t *testing.T) {
	paths := dedicated(kept("old", "dr", ".*"), kept("old", "new", ".*"), kept("new", "dr", ".*"))
	for lines, want := range map[string]string{
		"old->dr.topics.exclude = __.*, orders":                            "Keep those exclusions. Let the topic filter of old->dr pass only",
		"old->dr.topics.exclude = orders\nnew->dr.topics.exclude = orders": "Replicate each topic through only one of old->dr and new->dr",
	} {
		found := Run([]loader.File{{Name: "mm2.properties", Bytes: []byte(paths + lines)}}, Options{})
		at := slices.IndexFunc(found, func(f finding.Finding) bool { return f.Slug == "records-arrive-twice" })
		if at < 0 || !strings.HasPrefix(found[at].Fixes[0].Text, want) {
			t.Errorf("with %s, want the fix %q in %+v", lines, want, found)
		}
	}
}

func TestClosedFlowLeavesOnePath(t *testing.T) {
	paths := dedicated(kept("old", "dr", ".*"), kept("old", "new", ".*"), kept("new", "dr", ".*")) + "old->new.topics.exclude = legacy\n"
	for keptTopic, wantsFinding := range map[string]bool{"": false, "connect-configs": false, "legacy": false, "orders": true} {
		entry := mm2.ClosingEntry("new", strings.Fields(keptTopic))
		found := Run([]loader.File{{Name: "mm2.properties", Bytes: []byte(paths + "old->dr.topics.exclude = __.*, " + entry)}}, Options{})
		isAboutPaths := func(f finding.Finding) bool {
			return f.Slug == slugs.RecordsArriveTwice || f.Slug == slugs.IdentityFanIn
		}
		if got := slices.ContainsFunc(found, isAboutPaths); got != wantsFinding {
			t.Errorf("with %s, a finding about two paths: %v, want %v", entry, got, wantsFinding)
		}
	}
}

func TestGlobalAddresses(t *testing.T) {
	for want, servers := range map[bool][]string{
		true: {"kafka.example.com:9092", "SSL://Kafka.Example.com:9093", "kafka.internal:9092", "10.1.2.3:9092", "[fd00::1]:9092"},
		false: {"", "localhost:9092", "127.0.0.2:9092", "[::1]:9092", "kafka:9092", "kafka.prod:9092", "kafka.prod.svc:9092",
			"kafka.prod.svc.cluster.local:9092", "host.docker.internal:9092", "${env:HOST}.example.com:9092", "{{ host }}.example.com:9092",
			"pkc-1.eu-west-1.aws.confluent.cloud:9092"},
	} {
		for _, server := range servers {
			if newAddress(server, "").isGlobal() != want {
				t.Errorf("%q: want global to be %t", server, want)
			}
		}
	}
}

func shuffled[T any](r *rand.Rand, list []T) []T {
	list = slices.Clone(list)
	r.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
	return list
}

// randomDeployment has up to two properties files, and a resource or a connector for each of its other flows.
type randomDeployment struct {
	clusters              []string
	properties            [2][]link
	resources, connectors []link
}

func newRandomDeployment(r *rand.Rand) (d randomDeployment) {
	d.clusters = []string{"a", "b", "c", "d", "e"}[:3+r.IntN(3)]
	keepsNames := r.IntN(3) > 0
	for _, from := range d.clusters {
		for _, to := range d.clusters {
			if from != to && r.IntN(5) < 2 {
				list := []*[]link{&d.properties[0], &d.properties[0], &d.properties[1], &d.resources, &d.connectors}[r.IntN(5)]
				*list = append(*list, link{from, to, []string{".*", "x", "y", "x,y", "x.*"}[r.IntN(5)], keepsNames})
			}
		}
	}
	return d
}

// findings shuffles the files and "clusters", and if movesFlows is set, the lines of the flows too.
func (d randomDeployment) findings(r *rand.Rand, movesFlows bool) []finding.Finding {
	var files []loader.File
	add := func(name, text string) { files = append(files, loader.File{Name: name, Bytes: []byte(text)}) }
	for i, links := range d.properties {
		if movesFlows {
			links = shuffled(r, links)
		}
		if len(links) > 0 {
			add(fmt.Sprint(i, ".properties"), asProperties(links, shuffled(r, d.clusters)...))
		}
	}
	for _, l := range d.resources {
		add(l.from+l.to+".yaml", l.asResource())
	}
	for _, l := range d.connectors {
		add(l.from+l.to+".json", l.asConnector())
	}
	found := JoinFlows(Run(shuffled(r, files), Options{}))
	slices.SortStableFunc(found, func(a, b finding.Finding) int { return strings.Compare(a.Subject.File, b.Subject.File) })
	return found
}

// Moving a flow's lines moves its findings, and changes which flow they name first. They must still concern the same flows.
func TestNoOrderChangesTheFindings(t *testing.T) {
	concerned := func(found []finding.Finding) (all []string) {
		for _, f := range found {
			words := strings.FieldsFunc(f.Cause, func(c rune) bool { return strings.ContainsRune(" ,.;:", c) })
			for _, word := range append(words, f.Flow) {
				if strings.Contains(word, "->") {
					all = append(all, fmt.Sprint(f.Severity, " ", f.Slug, " ", word))
				}
			}
		}
		slices.Sort(all)
		return slices.Compact(all)
	}
	seen := map[finding.Slug]bool{}
	for seed := range uint64(150) {
		r := rand.New(rand.NewPCG(seed, 0))
		d := newRandomDeployment(r)
		want := d.findings(r, false)
		for _, f := range want {
			seen[f.Slug] = true
		}
		got := d.findings(r, false)
		if len(got) != len(want) {
			t.Fatalf("seed %d: another order of the files and clusters gives %q instead of %q", seed, summarize(got), summarize(want))
		}
		for i := range want {
			if !reflect.DeepEqual(got[i], want[i]) {
				t.Fatalf("seed %d: another order of the files and clusters gives\n%+v\ninstead of\n%+v", seed, got[i], want[i])
			}
		}
		if got := d.findings(r, true); !slices.Equal(concerned(got), concerned(want)) {
			t.Fatalf("seed %d: another order of the flows gives\n%q\ninstead of\n%q", seed, concerned(got), concerned(want))
		}
	}
	for _, slug := range []finding.Slug{slugs.IdentityLoop, slugs.IdentityFanIn, slugs.RecordsArriveTwice, slugs.WorkerGroupCollision} {
		if !seen[slug] {
			t.Errorf("no deployment has %s", slug)
		}
	}
}

func regionsIntoHub(regions int, topics string) (links []link) {
	for i := range regions {
		region := fmt.Sprint("r", i)
		links = append(links, kept(region, "hub", strings.ReplaceAll(topics, "§", region)))
	}
	return links
}

func TestWorkOnAHubGrowsLinearly(t *testing.T) {
	for _, topics := range []string{"orders", `§-.*`} {
		for format, filesOf := range map[string]func([]link) []loader.File{
			"one file": func(links []link) []loader.File {
				return []loader.File{{Name: "f", Bytes: []byte(dedicated(links...))}}
			},
			"a file for each flow": func(links []link) (files []loader.File) {
				for _, l := range links {
					files = append(files, loader.File{Name: l.from, Bytes: []byte(dedicated(l))})
				}
				return files
			},
		} {
			allocations := func(regions int) float64 {
				files := filesOf(append(regionsIntoHub(regions, topics), kept("hub", "standby", ".*")))
				return testing.AllocsPerRun(1, func() { Run(files, Options{}) })
			}
			if few, many := allocations(20), allocations(200); many > 12*few {
				t.Errorf("%s, %s: %.0f allocations for 20 regions, but %.0f for 200", format, topics, few, many)
			}
		}
	}
}

func TestOneMistakeInSeveralFlowsIsOneFinding(t *testing.T) {
	links := regionsIntoHub(20, "§-x")
	for name, text := range map[string]string{
		"a missing setting": strings.Replace(dedicated(links...), "sync.group.offsets.enabled = true\n", "", 1),
		"a shared line":     dedicated(links...) + "refresh.topics.enabled = false\n",
	} {
		found := JoinFlows(Run([]loader.File{{Name: "f", Bytes: []byte(text)}}, Options{}))
		if found = slices.DeleteFunc(found, func(f finding.Finding) bool { return f.Severity == finding.Info }); len(found) != 1 {
			t.Fatalf("%s: got %q, want one finding", name, summarize(found))
		}
		for _, l := range links {
			f, flow := found[0], l.from+"->hub"
			if !strings.Contains(f.Cause, flow) || !strings.Contains(fmt.Sprint(f.Observed), flow) {
				t.Errorf("%s: %s is not named in %+v", name, flow, f)
			}
			if fix := f.Fixes[0]; f.SubjectCount > 1 && !(strings.Contains(fmt.Sprint(fix.Steps), flow) && strings.Contains(fix.Parts.Alternative, flow)) {
				t.Errorf("%s: the fix leaves out %s: %+v", name, flow, fix)
			}
		}
	}
}

func TestLongRingIsFoundQuickly(t *testing.T) {
	const clusters = 200
	var links []link
	for i := range clusters {
		links = append(links, kept(fmt.Sprint("c", i), fmt.Sprint("c", (i+1)%clusters), "orders"))
	}
	start := time.Now()
	found := Run([]loader.File{{Name: "f", Bytes: []byte(dedicated(links...))}}, Options{})
	if !slices.ContainsFunc(found, func(f finding.Finding) bool { return f.Slug == slugs.IdentityLoop }) {
		t.Errorf("got %q, want the ring", summarize(found))
	}
	// It takes under a second. Comparing the flows of every route with each other takes far longer than the limit.
	if took := time.Since(start); took > 20*time.Second {
		t.Errorf("a ring of %d clusters took %s", clusters, took)
	}
}

func TestOwnerOfAFindingDoesNotDependOnWhereFlowsAreWritten(t *testing.T) {
	for slug, links := range map[finding.Slug][]link{
		slugs.IdentityFanIn: {kept("a", "hub", "x"), kept("b", "hub", "x"), kept("c", "hub", "x")},
		slugs.IdentityLoop:  {kept("a", "b", "x"), kept("b", "c", "x"), kept("c", "a", "x")},
	} {
		owners := map[string]bool{}
		for seed := range uint64(12) {
			links := shuffled(rand.New(rand.NewPCG(seed, 0)), links)
			var separate []loader.File
			for i, l := range links {
				separate = append(separate, loader.File{Name: fmt.Sprint(i, ".yaml"), Bytes: []byte(l.asResource())})
			}
			for _, files := range [][]loader.File{separate, {{Name: "f", Bytes: []byte(dedicated(links...))}}} {
				for _, f := range Run(files, Options{}) {
					if f.Slug == slug {
						owners[f.Flow] = true
					}
				}
			}
		}
		if len(owners) != 1 {
			t.Errorf("%s: got the owners %v, want one", slug, owners)
		}
	}
}

// A value of "clusters" that check cannot use must not hide the flows without a word.
func TestStrayCharacterInClustersIsAnError(t *testing.T) {
	_, rest, _ := strings.Cut(dedicated(prefixed("a", "b", "x"), prefixed("b", "c", "x")), "\n")
	for _, value := range []string{`a, b, c"`, `a, b, 'c'`, `a, "b, c`, `"a,b,c"`, "a,b,c#three", "a,b,c # three", "a,b,c=d", "=a,b,c"} {
		found := Run([]loader.File{{Name: "f", Bytes: []byte("clusters = " + value + "\n" + rest)}}, Options{})
		if !slices.ContainsFunc(found, func(f finding.Finding) bool { return f.Severity == finding.Error }) {
			t.Errorf("clusters = %s: got %q, want an error", value, summarize(found))
		}
	}
}

func TestOneAddressUnderTwoAliases(t *testing.T) {
	const copied, shared = "c=B.example.com", "=pkc-1.eu-west-1.aws.confluent.cloud"
	for name, c := range map[string]struct {
		links []link
		want  int
	}{
		"the ends of a flow":   {[]link{prefixed("a", "b", "x"), prefixed("b", copied, "x")}, 1},
		"two targets":          {[]link{prefixed("a", "b", "x"), prefixed("a", copied, "x")}, 1},
		"two sources":          {[]link{prefixed("b", "hub", "x"), prefixed(copied, "hub", ".*")}, 1},
		"for different topics": {[]link{prefixed("a", "b", "x"), prefixed("a", copied, "y")}, 0},
		"for another policy":   {[]link{prefixed("a", "b", "x"), kept("a", copied, "x")}, 0},
		"at a shared endpoint": {[]link{prefixed("a", "b"+shared, "x"), prefixed("a", "c"+shared, "x")}, 0},
	} {
		found := Run([]loader.File{{Name: "f", Bytes: []byte(dedicated(c.links...))}}, Options{})
		found = slices.DeleteFunc(found, func(f finding.Finding) bool { return !strings.Contains(f.Cause, "b and c have the same address") })
		if len(found) != c.want {
			t.Errorf("%s: got %q, want %d", name, summarize(found), c.want)
		}
	}
}
