package cmd

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

func TestLoginIsJudgedForEachConnector(t *testing.T) {
	const (
		right     = `org.apache.kafka.common.security.plain.PlainLoginModule required username="mm2" password="s3cr3t-right";`
		wrong     = `org.apache.kafka.common.security.plain.PlainLoginModule required username="mm2" password="s3cr3t-wrong";`
		malformed = `org.apache.kafka.common.security.plain.PlainLoginModule required username="mm2" password="s3cr3t-right"`
	)
	source := startBroker(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "mm2", "s3cr3t-right"), kfake.SeedTopics(1, "orders"))
	target := startBroker(t, kfake.ClusterID("target"))
	t.Chdir(t.TempDir())
	writeLogOfRefusedLogin(t, "mm2.log", source)
	for _, c := range []struct {
		name, ofSource, ofCheckpoint string
		args                         []string
		wantExitCode                 int
		want                         string
	}{
		{"both are wrong", wrong, wrong, nil, 3, "in each of the connectors east-source, east-checkpoint"},
		{"the log shows it too", wrong, wrong, []string{"mm2.log"}, 1, "BROKEN a->b: MirrorMaker 2 cannot log in to a"},
		{"one is wrong", wrong, right, nil, 1, "as the same user, but with different passwords"},
		{"the one that was tried has worked", right, wrong, []string{"mm2.log", "-v"}, 1, "have just worked"},
		{"both are malformed", malformed, malformed, nil, 1, "The login is malformed"},
		{"one is malformed", right, malformed, nil, 1, "semicolon"},
	} {
		url := serveConnectors(t, source, target, c.ofSource, c.ofCheckpoint)
		exitCode, out, errs := run(append([]string{"diagnose", "--connect-url", url}, c.args...)...)
		text := strings.Join(strings.Fields(out+errs), " ")
		if exitCode != c.wantExitCode || !strings.Contains(text, c.want) || strings.Contains(text, "s3cr3t") {
			t.Errorf("%s: exit code %d, want %q and no password:\n%s", c.name, exitCode, c.want, out+errs)
		}
	}
}

// The addresses of the flow are those of the source connector, whichever connector the worker lists first.
func TestCheckpointConnectorWithTheTargetAsItsSource(t *testing.T) {
	source, target := startBroker(t, kfake.SeedTopics(1, "orders")), startBroker(t, kfake.ClusterID("target"))
	t.Chdir(t.TempDir())
	url := serveConfigs(t, connectorConfig("MirrorSourceConnector", source, target), connectorConfig("MirrorCheckpointConnector", target, target))
	exitCode, out, errs := run("diagnose", "--connect-url", url)
	text := strings.Join(strings.Fields(out+errs), " ")
	if exitCode == 0 || !strings.Contains(text, "checkpoint connector has the target's address") || strings.Contains(text, "Stop east-source") {
		t.Errorf("exit code %d:\n%s", exitCode, out+errs)
	}
}

func startBroker(t *testing.T, options ...kfake.Opt) (address string) {
	return fakekafka.Start(t, append(options, kfake.NumBrokers(1))...).ListenAddrs()[0]
}

func writeLogOfRefusedLogin(t *testing.T, file, broker string) {
	line := fmt.Sprintf("[%s] ERROR [AdminClient clientId=a->b|east-source|replication-source-admin] Connection to node -1 (localhost/%s) failed "+
		"authentication due to: Authentication failed: Invalid username or password (org.apache.kafka.clients.NetworkClient:839)\n",
		time.Now().UTC().Format("2006-01-02 15:04:05,000"), broker)
	if err := os.WriteFile(file, []byte(strings.Repeat(line, 5)), 0o600); err != nil {
		t.Fatal(err)
	}
}

func connectorConfig(class, source, target string) map[string]string {
	const converter = "org.apache.kafka.connect.converters.ByteArrayConverter"
	return map[string]string{"connector.class": class, "source.cluster.alias": "a", "target.cluster.alias": "b",
		"source.cluster.bootstrap.servers": source, "target.cluster.bootstrap.servers": target, "sync.group.offsets.enabled": "true",
		"key.converter": converter, "value.converter": converter}
}

func serveConnectors(t *testing.T, source, target, loginOfSource, loginOfCheckpoint string) string {
	withLogin := func(class, login string) map[string]string {
		config := connectorConfig(class, source, target)
		config["source.cluster.security.protocol"], config["source.cluster.sasl.mechanism"] = "SASL_PLAINTEXT", "PLAIN"
		config["source.cluster.sasl.jaas.config"] = login
		return config
	}
	return serveConfigs(t, withLogin("MirrorSourceConnector", loginOfSource), withLogin("MirrorCheckpointConnector", loginOfCheckpoint))
}

// serveConfigs returns the URL of a worker whose connectors run, but have no tasks.
func serveConfigs(t *testing.T, ofSource, ofCheckpoint map[string]string) string {
	connector := func(config map[string]string) any {
		return map[string]any{"info": map[string]any{"config": config}, "status": json.RawMessage(`{"connector": {"state": "RUNNING"}, "tasks": []}`)}
	}
	worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/":
			fmt.Fprint(w, `{"version": "3.9.1"}`)
		case r.URL.Path == "/connectors" && r.URL.RawQuery == "":
			fmt.Fprint(w, `["east-source", "east-checkpoint"]`)
		case r.URL.Path == "/connectors":
			_ = json.NewEncoder(w).Encode(map[string]any{
				"east-source":     connector(ofSource),
				"east-checkpoint": connector(ofCheckpoint),
			})
		default:
			w.WriteHeader(http.StatusNotImplemented)
		}
	}))
	t.Cleanup(worker.Close)
	return worker.URL
}
