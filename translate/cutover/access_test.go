package cutover

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// securedCluster takes ALLOW ACLs as "USER OPERATION RESOURCE NAME". A name that ends with ~ is a prefix.
func securedCluster(alias string, acls ...string) snapshot.Cluster {
	rules := []snapshot.Acl{}
	for _, text := range acls {
		f := strings.Fields(text)
		a := snapshot.Acl{Principal: "User:" + f[0], Host: "*", Operation: f[1], Resource: f[2], Name: f[3], Pattern: "LITERAL", Permission: "ALLOW"}
		if prefix, isPrefix := strings.CutSuffix(a.Name, "~"); isPrefix {
			a.Name, a.Pattern = prefix, "PREFIXED"
		}
		rules = append(rules, a)
	}
	authorizer := snapshot.ConfigEntry{Key: "authorizer.class.name", Value: "org.apache.kafka.metadata.authorizer.StandardAuthorizer"}
	return snapshot.Cluster{Alias: alias, Acls: snapshot.KnownFact(rules), Settings: snapshot.KnownFact([]snapshot.ConfigEntry{authorizer})}
}

func TestApplicationACLs(t *testing.T) {
	source := securedCluster("a", "billing READ GROUP bill~", "billing READ TOPIC orders", "shop ALL TOPIC orders", "mm2 READ GROUP billing",
		"admin ALL GROUP *", "admin ALL TOPIC *", "audit READ TOPIC orders")
	complete := securedCluster("b", "billing READ GROUP *", "billing READ TOPIC a.~", "shop WRITE TOPIC orders")
	hidden := securedCluster("b")
	hidden.Acls = snapshot.UnknownFact[[]snapshot.Acl](&snapshot.UnknownReason{Code: "denied", Why: "no Describe"})
	for name, c := range map[string]struct {
		source, target snapshot.Cluster
		want, note     string
	}{
		"complete":               {source, complete, "", ""},
		"as MirrorMaker 2 syncs": {source, securedCluster("b", "billing READ TOPIC a.orders", "shop READ TOPIC a.orders"), "billing[billing][] shop[][orders] ", ""},
		"copied without renaming": {source, securedCluster("b", "billing READ GROUP billing", "billing READ TOPIC orders", "shop ALL TOPIC orders"),
			"billing[][a.orders] ", ""},
		"hidden on the target": {source, hidden, "", "no Describe"},
		"open source":          {securedCluster("a", "* ALL GROUP billing"), complete, "", `for billing: no ACL on "a" names a principal`},
		"source without authorizer": {snapshot.Cluster{Alias: "a", Acls: snapshot.AbsentFact[[]snapshot.Acl]()}, complete, "",
			`"a" does not show their principals`},
	} {
		model := flow.NewModel(&snapshot.Snapshot{Clusters: []snapshot.Cluster{c.source, c.target}})
		obstacles, note := applicationACLObstacles(model, model.Clusters["a"], model.Clusters["b"], []string{"billing"},
			[]TopicMove{{Topic: "orders", TargetTopic: "a.orders"}}, []string{"User:mm2"})
		got := ""
		for _, o := range obstacles {
			got += fmt.Sprint(strings.TrimPrefix(strings.Fields(o.Cause)[0], "User:"), o.Groups, "", o.Topics, " ")
		}
		if got != c.want || (note == "") != (c.note == "") || !strings.Contains(note, c.note) {
			t.Errorf("%s: %q with note %q; want %q and %q", name, got, note, c.want, c.note)
		}
	}
}
