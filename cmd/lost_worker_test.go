package cmd

import (
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/program"
)

func TestFailoverAfterTheWorkerIsLost(t *testing.T) {
	pair := program.StartDemoClusters(t, "healthy", false)
	t.Chdir(t.TempDir())
	worker := httptest.NewServer(httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: startConnectWorker(t, pair)}))
	defer worker.Close()
	input := " --connect-url http://admin:hunter2@" + worker.Listener.Addr().String()
	expect := func(command string, texts ...string) {
		t.Helper()
		code, out, errs := run(strings.Fields(command)...)
		for _, want := range texts {
			if code != 0 || !strings.Contains(strings.Join(strings.Fields(out+errs), " "), want) {
				t.Errorf("%s: exit %d, want %q in:\n%s%s", command, code, want, out, errs)
			}
		}
	}
	const failover = "cutover run failover --source-lost --state state.json --group app-00 --quiet-period 40ms"
	expect("translate --group app-00 --state-out state.json"+input, "wrote state.json")
	if text, _ := os.ReadFile("state.json"); strings.Contains(string(text), "hunter2") {
		t.Error("the state file has the worker's password")
	}
	expect(failover+" --dry-run"+input, "a failover needs no Connect worker", "unless a group was rewound")

	worker.Close()
	expect(failover+" --yes --no-wait"+input, "no Connect worker answers", "It resumes by itself")
	expect("cutover status --target "+pair.TargetAddrs[0], "app-00", "old records after new ones")
	if _, report, _ := run("cutover", "report", "-o", "markdown"); !strings.Contains(report, "app-00") || strings.Contains(report, "seen to be stopped") {
		t.Errorf("the report keeps a note that is soon out of date, or lacks the group:\n%s", report)
	}
}
