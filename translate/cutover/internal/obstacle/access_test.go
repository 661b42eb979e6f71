package obstacle

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// securedCluster takes ACLs as "USER OPERATION RESOURCE NAME [HOST]". A name that ends with ~ is a prefix, and !USER makes a DENY.
func securedCluster(alias string, acls ...string) snapshot.Cluster {
	rules := []snapshot.Acl{}
	for _, text := range acls {
		f := strings.Fields(text + " *")
		a := snapshot.Acl{Host: f[4], Operation: f[1], Resource: f[2], Name: f[3], Pattern: "LITERAL", Permission: "ALLOW"}
		user, isDeny := strings.CutPrefix(f[0], "!")
		if a.Principal = "User:" + user; isDeny {
			a.Permission = "DENY"
		}
		if prefix, isPrefix := strings.CutSuffix(a.Name, "~"); isPrefix {
			a.Name, a.Pattern = prefix, "PREFIXED"
		}
		rules = append(rules, a)
	}
	authorizer := snapshot.ConfigEntry{Key: "authorizer.class.name", Value: "org.apache.kafka.metadata.authorizer.StandardAuthorizer"}
	return snapshot.Cluster{Alias: alias, Bootstrap: []string{alias + ":9092"}, Acls: snapshot.KnownFact(rules),
		Settings: snapshot.KnownFact([]snapshot.ConfigEntry{authorizer})}
}

func withSetting(c snapshot.Cluster, e snapshot.ConfigEntry) snapshot.Cluster {
	c.Settings = snapshot.KnownFact(append(slices.Clone(c.Settings.ValueOr(nil)), e))
	return c
}

func checkACLs(apps access.Applications, source, target snapshot.Cluster) *cutover.Readiness {
	model := flow.NewModel(&snapshot.Snapshot{Clusters: []snapshot.Cluster{source, target}})
	var v AccessVerdict
	v.compareACLs(apps, model.Clusters["a"], model.Clusters["b"])
	return &cutover.Readiness{Obstacles: v.Obstacles, Notes: v.Notes, MissingACLs: v.Missing, HasUncheckedACLs: v.HasUnchecked}
}

// billingWave has the group billing, which consumes the first topic.
func billingWave(topics ...history.TopicMove) access.Applications {
	apps := access.Applications{Groups: words("billing"), TopicsOf: map[string][]string{"billing": {topics[0].Topic}},
		TargetNames: map[string]string{}, Tools: words("User:mm2"), AreMoving: true}
	for _, t := range topics {
		apps.TargetNames[t.Topic] = t.TargetTopic
	}
	return apps
}

// summarizeACLs gives what is needed as principal[groups][others], after a ? if the obstacle is unknown.
func summarizeACLs(ready *cutover.Readiness) string {
	var parts []string
	for _, own := range ready.MissingACLs.Needed().ByPrincipal() {
		names := map[bool][]string{}
		for _, g := range own {
			names[g.Resource == "GROUP"] = append(names[g.Resource == "GROUP"], g.Name)
		}
		text := fmt.Sprint(strings.TrimPrefix(own[0].Principal, "User:"), names[true], "", names[false])
		if ready.Obstacles[0].IsUnknown {
			text = "?" + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, " ")
}

func commandsOf(obstacles []cutover.Obstacle) (commands []string) {
	for _, o := range obstacles {
		for _, step := range o.Fix.Steps {
			commands = append(commands, strings.TrimPrefix(step.Command, "kafka-acls.sh --bootstrap-server b:9092 "))
		}
	}
	return commands
}

func TestApplicationACLs(t *testing.T) {
	a := func(acls ...string) snapshot.Cluster {
		return securedCluster("a", append(acls, "shop ALL TOPIC orders")...)
	}
	b := func(acls ...string) snapshot.Cluster {
		return securedCluster("b", append(acls, "shop WRITE TOPIC orders")...)
	}
	source := a("billing READ GROUP bill~", "billing READ TOPIC orders", "mm2 READ GROUP billing", "admin ALL GROUP *", "admin ALL TOPIC *",
		"audit READ TOPIC orders")
	const readsAll = "billing READ TOPIC *"
	complete := b("billing READ GROUP *", "billing READ TOPIC a.~", "billing READ TOPIC orders")
	hidden, unnamed := b(), securedCluster("b")
	hidden.Acls = snapshot.UnknownFact[[]snapshot.Acl](&snapshot.UnknownReason{Code: "denied", Why: "no Describe"})
	unnamed.Settings = snapshot.KnownFact([]snapshot.ConfigEntry{})
	hiddenDefault := snapshot.ConfigEntry{Key: access.KeyAllowIfNoACL, Hidden: true}
	for name, c := range map[string]struct {
		source, target snapshot.Cluster
		want, note     string
	}{
		"complete": {source, complete, "", ""},
		"as MirrorMaker 2 syncs": {source, securedCluster("b", "billing READ TOPIC a.orders", "shop READ TOPIC a.orders"),
			"billing[billing][orders] shop[][orders]", ""},
		"copied without renaming": {source, b("billing READ GROUP billing", "billing READ TOPIC orders"), "billing[][a.orders]", ""},
		"hidden on the target":    {source, hidden, "", "no Describe"},
		"authorizer not named":    {source, unnamed, "", "do not name their authorizer"},
		"open group": {
			securedCluster("a", "* ALL GROUP billing", "shop WRITE TOPIC orders"),
			b(),
			"",
			`for billing: no ACL on "a"`,
		},
		"open topic": {securedCluster("a", "billing READ GROUP billing", "* ALL TOPIC orders"), complete, "",
			`for the producers of orders: no ACL on "a"`},
		"source without authorizer": {snapshot.Cluster{Alias: "a", Acls: snapshot.AbsentFact[[]snapshot.Acl]()}, complete, "",
			`"a" does not show their principals`},
		"all groups and a named topic": {a("billing READ GROUP *", "billing READ TOPIC orders"), b(readsAll), "billing[billing][]", ""},
		"everyone on the target":       {source, b("* READ GROUP *", "* READ TOPIC *"), "", ""},
		"denied on the target":         {source, b(readsAll, "billing READ GROUP *", "!* ALL GROUP bill~"), "billing[billing][]", ""},
		"denied on the source":         {a("billing READ GROUP bill~", "!billing READ GROUP billing"), b(), "", "for billing: no ACL"},
		"denied one host on the source": {a("billing READ GROUP billing", "!billing READ TOPIC orders 10.0.0.1"),
			b("billing READ GROUP billing"), "", ""},
		"denied one host on the target": {source, b(readsAll, "!billing READ GROUP billing 10.0.0.1"), "billing[billing][]", ""},
		"allowed one host on the target": {source, b(readsAll, "billing READ GROUP billing 10.0.0.1"), "",
			"User:billing READ on group billing (limited to certain hosts: ALLOW from 10.0.0.1)"},
		"super user": {
			source,
			withSetting(b(), snapshot.ConfigEntry{Key: "super.users", Value: "User:billing"}),
			"",
			"",
		},
		"open by default": {
			source,
			withSetting(b(readsAll), snapshot.ConfigEntry{Key: access.KeyAllowIfNoACL, Value: "true"}),
			"",
			"",
		},
		"hidden default":                {source, withSetting(b(readsAll), hiddenDefault), "?billing[billing][]", ""},
		"hidden default and other ACLs": {source, withSetting(b(readsAll, "mm2 READ GROUP *"), hiddenDefault), "billing[billing][]", ""},
	} {
		ready := checkACLs(billingWave(history.TopicMove{Topic: "orders", TargetTopic: "a.orders"}), c.source, c.target)
		got, note := summarizeACLs(ready), strings.Join(ready.Notes, "\n")
		if got != c.want || len(ready.Notes) != min(1, len(c.note)) || !strings.Contains(note, c.note) {
			t.Errorf("%s: %q with notes %q; want %q and %q", name, got, note, c.want, c.note)
		}
	}
}

func TestApplicationACLsAskOnlyForWhatIsUsed(t *testing.T) {
	source := securedCluster(
		"a",
		"billing READ GROUP billing",
		"billing READ TOPIC *",
		"CN=mirror WRITE TOPIC b.~",
		"shop WRITE TOPIC stock",
	)
	wave := billingWave(
		history.TopicMove{Topic: "b.orders", TargetTopic: "orders"},
		history.TopicMove{Topic: "stock", TargetTopic: "a.stock"},
	)
	ready := checkACLs(wave, source, securedCluster("b"))
	got, want := summarizeACLs(ready), "billing[billing][orders] shop[][stock]"
	if got != want || ready.Notes != nil || len(ready.Obstacles) != 1 {
		t.Errorf("%q with notes %q, want %q in one obstacle", got, ready.Notes, want)
	}
}

func TestOnlyTheFixForMM2DoctorRemovesADeny(t *testing.T) {
	source := securedCluster("a", "CN=o'x,O=y READ GROUP billing", "CN=o'x,O=y READ TOPIC orders")
	target := securedCluster("b", "* READ GROUP billing", "!CN=o'x,O=y ALL GROUP bill~")
	want := []string{`--remove --force --deny-principal 'User:CN=o'\''x,O=y' --operation All --group bill --resource-pattern-type prefixed`,
		`--add --allow-principal 'User:CN=o'\''x,O=y' --operation Read --topic orders`}

	obstacles := checkACLs(billingWave(history.TopicMove{Topic: "orders", TargetTopic: "orders"}), source, target).Obstacles
	got := commandsOf(obstacles)
	if !slices.Equal(got, want[1:]) || !strings.Contains(obstacles[0].Fix.Text, "ALL on group bill* on the target") {
		t.Errorf("for an application: %q after %q", got, obstacles[0].Fix.Text)
	}
	target.Principal = "User:CN=o'x,O=y"
	model := flow.NewModel(&snapshot.Snapshot{Clusters: []snapshot.Cluster{target}})
	if got := commandsOf(commitDenied(model.Clusters["b"], words("billing"), words("orders"), false)); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestTransactionalIDsAreCompared(t *testing.T) {
	const own = "billing WRITE TRANSACTIONAL_ID pay~"
	for name, c := range map[string]struct {
		source, target []string
		isPlain        bool
		want           string // gaps, obstacles, commands
	}{
		"missing":        {source: []string{own}, want: "WRITE on transactional_id pay*, 1, 1"},
		"unused":         {source: []string{own}, isPlain: true, want: "WRITE on transactional_id pay*, 0, 0"},
		"a wider prefix": {source: []string{own}, target: []string{"billing ALL TRANSACTIONAL_ID p~"}, want: ", 0, 0"},
		"only a literal": {source: []string{own}, target: []string{"billing WRITE TRANSACTIONAL_ID pay"},
			want: "WRITE on transactional_id pay* (allowed in part), 1, 0"},
		"wildcard": {source: []string{"billing WRITE TRANSACTIONAL_ID *"}, want: "WRITE on transactional_id * (a wildcard), 1, 0"},
		"one host": {
			source: []string{own + " 10.0.0.1"},
			want:   "WRITE on transactional_id pay* (limited to certain hosts: ALLOW from 10.0.0.1), 1, 0",
		},
		"a DENY inside it": {source: []string{own, "!* ALL TRANSACTIONAL_ID payroll"},
			want: "WRITE on transactional_id pay* (a DENY applies: ALL on transactional_id payroll on the source), 1, 0"},
	} {
		both := []string{"billing READ GROUP billing", "billing READ TOPIC orders"}
		wave := billingWave(history.TopicMove{Topic: "orders", TargetTopic: "orders"})
		wave.CommitsInTransactions = map[string]bool{"billing": !c.isPlain}
		ready := checkACLs(wave, securedCluster("a", append(c.source, both...)...), securedCluster("b", append(c.target, both...)...))
		gaps := strings.Join(repair.PermissionTexts(ready.MissingACLs), "; ")
		if got := fmt.Sprintf("%s, %d, %d", gaps, len(ready.Obstacles), len(commandsOf(ready.Obstacles))); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestProducersNeedACLsOnlyIfTheyMove(t *testing.T) {
	source := securedCluster("a", "shop WRITE TOPIC *", "shop WRITE TRANSACTIONAL_ID till")
	orders := map[string]bool{"orders": true}
	for want, c := range map[string]struct {
		stay  []string
		plain map[string]bool
	}{
		"shop[][orders till]": {}, "shop[][orders]": {plain: orders}, "": {stay: words("orders")},
	} {
		wave := billingWave(history.TopicMove{Topic: "orders", TargetTopic: "a.orders"})
		wave.StayingTopics, wave.HasNoTransactions = c.stay, c.plain
		if got := summarizeACLs(checkACLs(wave, source, securedCluster("b"))); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestStreamsMayOnlyReadReplicas(t *testing.T) {
	wave := billingWave(history.TopicMove{Topic: "billing-x-repartition", TargetTopic: "a.billing-x-repartition"},
		history.TopicMove{Topic: "billing-y-changelog", TargetTopic: "a.billing-y-changelog"})
	wave.Rename = func(name string) string { return "a." + name }
	source := securedCluster("a", "billing READ GROUP billing", "billing ALL TOPIC billing-~", "billing READ TOPIC a~")
	ready := checkACLs(wave, source, securedCluster("b", "billing READ GROUP billing"))
	want := []string{
		"READ on topic a.billing-x-repartition", "READ/DELETE/WRITE/CREATE on topic billing-x-repartition",
		"READ on topic a.billing-y-changelog", "READ/WRITE/CREATE on topic billing-y-changelog",
		"READ on topic a.billing-*", "READ/WRITE/CREATE/DELETE/DESCRIBE_CONFIGS on topic billing-*",
		"READ on topic a.a* (a wildcard)", "READ on topic a* (a wildcard)", // it would cover every replica
	}
	got := repair.PermissionTexts(ready.MissingACLs)
	if !slices.Equal(got, want) || !slices.Equal(repair.PermissionTexts(ready.MissingACLs.Needed()), want[:4]) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestCommitDeniedForManyGroups(t *testing.T) {
	target := securedCluster("b")
	target.Principal = "User:on call"
	model := flow.NewModel(&snapshot.Snapshot{Clusters: []snapshot.Cluster{target}})
	for isReverse, want := range map[bool]string{false: "--for apply --principal 'User:on call'", true: "--for failback --principal"} {
		fix := commitDenied(model.Clusters["b"], strings.Split("abcdefghijk", ""), nil, isReverse)[0].Fix
		if !strings.Contains(fix.Text, want) {
			t.Errorf("%q lacks %q", fix.Text, want)
		}
	}
}

// BenchmarkApplicationACLs has 600 groups, each with its own principal and 8 topics, and 10,200 ACLs on each cluster.
func BenchmarkApplicationACLs(b *testing.B) {
	apps := access.Applications{TopicsOf: map[string][]string{}, TargetNames: map[string]string{}, AreMoving: true}
	var acls []string
	for i := range 600 {
		id := fmt.Sprintf("app-%03d", i)
		apps.Groups, acls = append(apps.Groups, id), append(acls, id+" READ GROUP "+id)
		for j := range 8 {
			topic := fmt.Sprintf("%s-%d", id, j)
			apps.TopicsOf[id], apps.TargetNames[topic] = append(apps.TopicsOf[id], topic), topic
			acls = append(acls, id+" READ TOPIC "+topic, id+" WRITE TOPIC "+topic)
		}
	}
	source, target := securedCluster("a", acls...), securedCluster("b", acls[1:]...)
	for b.Loop() {
		if ready := checkACLs(apps, source, target); summarizeACLs(ready) != "app-000[app-000][]" {
			b.Fatal(summarizeACLs(ready))
		}
	}
}

func TestUncheckedAccessIsANote(t *testing.T) {
	target := flow.NewModel(&snapshot.Snapshot{Clusters: []snapshot.Cluster{securedCluster("b")}}).Clusters["b"]
	for name, c := range map[string]struct {
		facts *situation.Access
		want  outcome
		note  string
	}{
		"no authorizer": {},
		"a lost source": {&situation.Access{Target: target}, outcome{}, `no state file has the ACLs of "a"`},
		"no answer":     {&situation.Access{Target: target, OwnAccessError: errors.New("timed out")}, outcome{}, `"b": timed out`},
		"denied": {
			&situation.Access{Target: target, DeniedGroups: words("billing")},
			outcome{"commit-denied[billing][]", "lacks READ"},
			"were not checked",
		},
	} {
		got := OfAccess(aToB(), c.facts, words("billing"), &plan.Plan{}, &situation.SourceView{})
		c.want.check(t, name, got.Obstacles)
		if !strings.Contains(strings.Join(got.Notes, "\n"), c.note) || got.HasUnchecked != (c.note != "") {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
