package follow

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestStartsOnReturnFlowWithoutTopics(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		const identity = "replication.policy.class=" + mm2.IdentityPolicyClass + "\n"
		for settings, wantsRefusal := range map[string]bool{
			"b->a.enabled=true":  false,
			"b->a.enabled=false": true,
			identity + "b->a.enabled=true\nb->a.topics=later": false,
			identity + "b->a.enabled=true\nb->a.topics=copy":  true, // a->b would fill that topic
		} {
			w := newTestFlow(t, 1)
			w.b = newTestCluster(t, "b", map[bool]string{false: "a.orders", true: "copy"}[strings.HasPrefix(settings, identity)], checkpointsTopic, 1)
			setup, err := conf.ParseMM2Properties("mm2.properties", fmt.Appendf(nil,
				"clusters=a,b\na.bootstrap.servers=%s\nb.bootstrap.servers=%s\na->b.enabled=true\n%s",
				w.a.ListenAddrs()[0], w.b.ListenAddrs()[0], settings), mm2.Version{})
			must(t, err)

			c := w.config(plan.Options{})
			request := collect.Request{Now: c.Now, Clusters: []collect.Cluster{{Alias: "a", Client: c.Source}, {Alias: "b", Client: c.Target}}}
			for _, name := range []string{"a->b", "b->a"} {
				configured, _ := setup.Flow(name)
				request.Flows = append(request.Flows, collect.FlowFromConfig(configured, "mm2.properties"))
			}
			c.InitialSnapshot = collect.TakeSnapshot(t.Context(), request)
			c.Source, c.Target, c.Selection.Flow, c.IsOneOfSeveral = c.Target, c.Source, "b->a", true

			_, err = New(c)
			refusal, isRefused := errors.AsType[*plan.Refusal](err)
			if (err != nil) != wantsRefusal || isRefused && refusal.Code != codes.WrongDirection {
				t.Errorf("%s: got %v", settings, err)
			}
		}
	})
}
