package fix

import (
	"fmt"
	"strings"
	"testing"
)

// perFlow repeats text for the sources c1 to cN, whose alias replaces each §.
func perFlow(flows int, text string) (all string) {
	for i := range flows {
		all += strings.ReplaceAll(text, "§", fmt.Sprint("c", i+1))
	}
	return all
}

func TestWorkGrowsLinearlyWithFlows(t *testing.T) {
	for name, hub := range map[string]func(flows int) string{
		"mm2.properties": func(n int) string {
			return "clusters = hub" + perFlow(n, ",§") + "\nhub.bootstrap.servers = hub:9092\n" + perFlow(n,
				"§.bootstrap.servers = §:9092\n§.offset.storage.topc = x\n§->hub.enabled = true\n§->hub.topics.blacklist = t\n"+
					"§->hub.sync.group.offset.enabled = true\n§->hub.tasks.max = 2 # two\n")
		},
		"resource.yaml": func(n int) string {
			return "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaMirrorMaker2\nmetadata: {name: m}\nspec:\n  connectCluster: hub\n" +
				"  clusters:\n  - {alias: hub, bootstrapServers: 'hub:9092'}\n" + perFlow(n, "  - {alias: §, bootstrapServers: '§:9092'}\n") +
				"  mirrors:\n" + perFlow(n, "  - {sourceCluster: §, targetCluster: hub, sourceConnector: {}, topicPattern: t}\n")
		},
		"connectors.json": func(n int) string {
			return perFlow(n, `{"name": "§", "connector.class": "MirrorSourceConnector", "source.cluster.alias": "§", "topics.blacklist": "t"}`+"\n")
		},
	} {
		allocations := func(flows int) float64 {
			texts, warnings := []File{{name, []byte(hub(flows))}}, 0
			count := testing.AllocsPerRun(1, func() {
				warnings = 0
				for _, f := range lintWithEdits(texts) {
					if len(f.Fixes) > 0 && strings.Contains(f.Fixes[0].Text, "can change which topics are replicated") {
						warnings++
					}
				}
			})
			if warnings != flows {
				t.Errorf("%s: %d of %d fixes warn of their effect", name, warnings, flows)
			}
			return count
		}
		if few, many := allocations(8), allocations(32); many > 5*few {
			t.Errorf("%s: %.0f allocations for 8 flows, but %.0f for 32", name, few, many)
		}
	}
}
