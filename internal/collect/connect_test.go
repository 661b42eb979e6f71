package collect

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// workerWith fakes a Connect worker whose checkpoint connector has a short class name and no status record. The first requests for its
// tasks fail with the given status codes.
func workerWith(t *testing.T, refusals ...int) *httptest.Server {
	const aliases = `"source.cluster.alias":"a","target.cluster.alias":"b"`
	answers := map[string]string{
		"/connectors": `["src","cp"]`,
		"/connectors?expand=info&expand=status": `{"src":{"info":{"config":{"connector.class":"MirrorSourceConnector",` + aliases +
			`}},"status":{"connector":{"state":"RUNNING"}}}}`,
		"/connectors/cp/config": `{"connector.class":"MirrorCheckpoint",` + aliases + `}`,
		"/connectors/cp/tasks":  `[{"config":{"task.assigned.groups":"search,billing"}}]`,
	}
	var asked atomic.Int32
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/tasks") {
			if n := int(asked.Add(1)); n <= len(refusals) {
				http.Error(w, `{"message":"Cannot complete request momentarily"}`, refusals[n-1])
				return
			}
		}
		fmt.Fprint(w, answers[r.URL.RequestURI()])
	}))
	t.Cleanup(srv.Close)
	return srv
}

func TestConnectorWithShortClassNameAndNoStatus(t *testing.T) {
	t.Parallel()
	c := &ConnectClient{URLs: parseURLs(workerWith(t, 409, 404, 500).URL)}
	all, err := c.ListMirrorConnectors(t.Context())
	f := FlowFromConnectors("a", "b", all, mm2.Version{})
	if groups := f.AssignedGroups.ValueOr(snapshot.AssignedGroups{}).Groups; err != nil || f.CheckpointConnector != "cp" || fmt.Sprint(groups) != "[billing search]" {
		t.Errorf("connector %q with groups %v, %v", f.CheckpointConnector, groups, err)
	}
	if !f.Tasks.Unknown() || !strings.Contains(f.Tasks.Reason().Why, "cp exists but has no status") {
		t.Errorf("states without a status record: %+v", f.Tasks)
	}
}

// TestConnectClientSharedByFlows needs the race detector to find unguarded state.
func TestConnectClientSharedByFlows(t *testing.T) {
	t.Parallel()
	c := &ConnectClient{URLs: parseURLs(workerWith(t).URL, workerWith(t).URL)}
	var flows sync.WaitGroup
	for range 8 {
		flows.Go(func() {
			if all, err := c.ListMirrorConnectors(t.Context()); err != nil || len(all) != 2 {
				t.Errorf("%+v, %v", all, err)
			}
		})
	}
	flows.Wait()
}

func TestWorkerKeepsRejectingRequests(t *testing.T) {
	srv := workerWith(t, 409)
	all, err := (&ConnectClient{URLs: parseURLs(srv.URL), HTTP: srv.Client()}).ListMirrorConnectors(t.Context()) // no timeout, so no retries
	f := FlowFromConnectors("a", "b", all, mm2.Version{})
	if err != nil || !f.RunningConfig.Known() || !f.AssignedGroups.Unknown() || !strings.Contains(f.AssignedGroups.Reason().Why, "409") {
		t.Errorf("%+v, %v", f.AssignedGroups, err)
	}
}

func TestConnectorDeletedMeanwhile(t *testing.T) {
	var deleted atomic.Bool
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.RawQuery != "":
			fmt.Fprint(w, "{}")
		case r.URL.Path == "/connectors/src/config":
			fmt.Fprint(w, `{"connector.class":"MirrorSourceConnector"}`)
		case r.URL.Path != "/connectors":
			http.NotFound(w, r)
		case deleted.Swap(true):
			fmt.Fprint(w, `["src"]`)
		default:
			fmt.Fprint(w, `["other","src"]`)
		}
	}))
	defer srv.Close()
	if all, err := (&ConnectClient{URLs: parseURLs(srv.URL), HTTP: srv.Client()}).ListMirrorConnectors(t.Context()); err != nil || len(all) != 1 {
		t.Errorf("%+v, %v", all, err)
	}
}

func parseURLs(texts ...string) (urls []secret.URL) {
	for _, text := range texts {
		urls = append(urls, secret.ParseURL(text))
	}
	return urls
}
