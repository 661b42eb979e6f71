package lint

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

func TestAdviceNeedsNoMoreBrokersThanAreListed(t *testing.T) {
	addresses := []string{"h1:9092", "h2:9092", "h3:9092", "h4:9092"}
	for listed := 1; listed <= len(addresses); listed++ {
		for _, other := range []int{1, 2, 3, 5} {
			servers := strings.Join(addresses[:listed], ",")
			text := fmt.Sprintf("clusters = a, b\na.bootstrap.servers = %s\nb.bootstrap.servers = %s\na->b.enabled = true\n"+
				"replication.factor = 1\ncheckpoints.topic.replication.factor = %d\n", strings.ReplaceAll(servers, "h", "a"), servers, other)
			for _, f := range Run([]loader.File{{Name: "f", Bytes: []byte(text)}}, Options{}) {
				for _, step := range f.Fixes[0].Steps {
					for _, set := range step.Properties {
						if replicas, _ := strconv.Atoi(fmt.Sprint(set.Value)); set.Name == "replication.factor" && replicas > listed {
							t.Errorf("%d brokers, another factor of %d: %s sets %d replicas", listed, other, f.Slug, replicas)
						}
					}
				}
			}
		}
	}
}

func TestSingleReplicaOnOneListedBrokerAsksForTheBrokers(t *testing.T) {
	slugCase{
		name: "one address", file: oneFlow + "replication.factor = 1\ncheckpoints.topic.replication.factor = 3",
		slug: "replication-factor-low", want: "5:warning", text: "How many brokers does b have? With one, keep this line",
	}.run(t)
}
