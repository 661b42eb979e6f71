package session

import (
	"cmp"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// connectEstate has the clusters a and b, each with a Connect worker. The one on b runs a->b, and the other is down.
type connectEstate struct {
	*testing.T
	brokers  map[string]string
	onA, onB *fakeWorker
	config   Config
}

func newConnectEstate(t *testing.T) *connectEstate {
	e := &connectEstate{T: t, onA: &fakeWorker{kafkaClusterID: "a"}, onB: &fakeWorker{kafkaClusterID: "b"}}
	e.brokers = map[string]string{"a": startCluster(t), "b": startCluster(t)}
	for _, worker := range []*fakeWorker{e.onB, e.onA} {
		server := httptest.NewServer(worker)
		t.Cleanup(server.Close)
		e.config.ConnectURL = append(e.config.ConnectURL, parseURLs(server.URL)...)
	}
	e.onB.run(e.forward()...)
	return e
}

func (f *fakeWorker) run(connectors ...map[string]string) { f.connectors.Store(&connectors) }

func (e *connectEstate) connector(name, class, source, target string) map[string]string {
	return map[string]string{"name": name, "connector.class": class, "topics": "from-" + source,
		"source.cluster.alias": source, "source.cluster.bootstrap.servers": e.brokers[source],
		"target.cluster.alias": target, "target.cluster.bootstrap.servers": e.brokers[target]}
}

func (e *connectEstate) forward() []map[string]string {
	return []map[string]string{
		e.connector("source", flow.SourceConnectorClass, "a", "b"),
		e.connector("checkpoint", flow.CheckpointConnectorClass, "a", "b"),
	}
}

// back sorts before the connectors of a->b.
func (e *connectEstate) back() map[string]string {
	return e.connector("back", flow.SourceConnectorClass, "b", "a")
}

// expectRunningTopics checks the topics setting that each flow's worker reports.
func (e *connectEstate) expectRunningTopics(s *Session, want string) {
	e.Helper()
	snap, err := s.TakeSnapshot(e.Context())
	must(e.T, err)
	var got []string
	for _, f := range snap.AllFlows() {
		topics := "unknown"
		if running, isKnown := f.RunningConfig.Value(); isKnown {
			topics = cmp.Or(flow.FindConfigEntry(running.Source, "topics"), &snapshot.ConfigEntry{Value: "deleted"}).Value
		}
		got = append(got, f.Name()+" "+topics)
	}
	if strings.Join(got, ", ") != want {
		e.Errorf("got %q, want %s", got, want)
	}
}

func (e *connectEstate) expectChange(s *Session, want bool, what string) {
	e.Helper()
	if got := s.HasConfigurationChanged(e.Context()); got != want {
		e.Errorf("%s: is a change: %t", what, got)
	}
}

func TestFlowOnASecondConnectCluster(t *testing.T) {
	e := newConnectEstate(t)
	before := mustOpen(t, e.config)
	e.expectChange(before, false, "a worker that stays down")
	e.onA.run(e.back())
	e.expectChange(before, true, "a return flow")

	after := mustOpen(t, e.config)
	e.expectRunningTopics(after, "a->b from-a, b->a from-b")
	e.expectChange(after, false, "nothing")
	if got := after.FlowsMissingFrom(before); !slices.Equal(got, []string{"b->a"}) {
		t.Errorf("new flows: %v", got)
	}

	e.onB.connectors.Store(nil)
	e.expectRunningTopics(before, "a->b unknown") // the worker on a does not answer for it
	e.expectRunningTopics(after, "a->b unknown, b->a from-b")
	e.expectChange(after, false, "a worker that is down")

	e.expectChange(before, true, "a return flow while the first worker is down")
	e.config.EarlierSurvey = before.Survey()
	e.expectRunningTopics(mustOpen(t, e.config), "a->b unknown, b->a from-b")
}

func TestOnlyAReturnFlowMayDisappearUnreported(t *testing.T) {
	e := newConnectEstate(t)
	e.onB.run(append(e.forward(), e.back())...)
	s := mustOpen(t, e.config)
	e.onB.run(e.back())
	e.expectChange(s, false, "the loss of a->b")
	e.expectRunningTopics(s, "a->b deleted, b->a from-b")
	e.onB.run(e.forward()...)
	e.expectChange(s, true, "the removal of the return flow")
}

func TestWorkersCompleteAnExportedResource(t *testing.T) {
	e := newConnectEstate(t)
	resource := regexp.MustCompile(`.*authentication.*\n`).ReplaceAllString(resourceWithSecret, "")
	e.config.Files = []string{e.file("mm2.yaml", fmt.Sprintf(resource, e.brokers["a"], e.brokers["b"]))}
	var notes string
	e.config.Note = func(text string) { notes += text }
	s := mustOpen(t, e.config)
	e.onA.run(e.back())
	e.expectChange(s, true, "a return flow")
	s = mustOpen(t, e.config)
	e.expectRunningTopics(s, "a->b from-a, b->a from-b")
	if s.CoverWholeDeployment(); len(s.Flows()) != 2 || !strings.Contains(notes, "runs b->a, which") {
		t.Errorf("%d flows; notes: %s", len(s.Flows()), notes)
	}
}

func (e *connectEstate) file(name, text string) string {
	path := filepath.Join(e.TempDir(), name)
	must(e.T, os.WriteFile(path, []byte(text), 0o600))
	return path
}
