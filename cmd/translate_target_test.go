package cmd

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// startPairWithGroup returns the target, and the flags for two clusters with the same record and a group that has read it on the source.
func startPairWithGroup(t *testing.T, group string) (target *kfake.Cluster, flags []string) {
	t.Helper()
	produced := time.Now().Add(-time.Hour)
	for _, role := range []string{"source", "target"} {
		c := fakekafka.Start(t, kfake.ClusterID(role), kfake.SeedTopics(1, "orders", "__consumer_offsets"))
		client := fakekafka.Client(t, c.ListenAddrs())
		defer client.Close()
		fakekafka.Produce(t, client, &kgo.Record{Topic: "orders", Value: []byte("x"), Timestamp: produced})
		if role == "source" {
			fakekafka.Commit(t, kadm.NewClient(client), group, fakekafka.Offset("orders", 0, 1))
		}
		target, flags = c, append(flags, "--"+role, c.ListenAddrs()[0])
	}
	return target, flags
}

func TestKeepIsRefusedWithoutAnOldOffsetCommitVersion(t *testing.T) {
	t.Chdir(t.TempDir())
	target, clusters := startPairWithGroup(t, "billing")
	translate := append([]string{"translate", "--by-content"}, clusters...)
	if exitCode, out, errs := run(append(translate, "--keep", "30d", "--plan-out", "plan.json")...); exitCode != exit.OK {
		t.Fatalf("with all versions: exit %d, %s%s", exitCode, out, errs)
	}
	client := fakekafka.Client(t, target.ListenAddrs())
	defer client.Close()
	versions, err := kmsg.NewPtrApiVersionsRequest().RequestWith(t.Context(), client)
	if err != nil {
		t.Fatal(err)
	}
	for i, api := range versions.ApiKeys {
		if api.ApiKey == kmsg.OffsetCommit.Int16() {
			versions.ApiKeys[i].MinVersion = 6 // as MSK Serverless
		}
	}
	target.ControlKey(kmsg.ApiVersions.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		target.KeepControl()
		resp := *versions
		resp.Version = req.GetVersion()
		return &resp, nil, true
	})
	for _, args := range [][]string{{"translate", "apply", "plan.json", "--yes"}, append(translate, "--keep", "30d")} {
		if exitCode, _, errs := run(args...); exitCode != exit.Refused || !strings.Contains(errs, "plan again without --keep") {
			t.Errorf("%v: exit %d, %s", args, exitCode, errs)
		}
	}
	if files, _ := filepath.Glob("*"); len(files) != 1 {
		t.Errorf("a journal was begun: %v", files)
	}
	if exitCode, out, errs := run(translate...); exitCode != exit.OK {
		t.Errorf("without --keep: exit %d, %s%s", exitCode, out, errs)
	}
}

func TestGroupNameIsNoWorkflowCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	_, clusters := startPairWithGroup(t, "::error::x")
	lines := []string{"translate", "translate -v", "translate -o csv", "translate --apply --yes -v --quiet-period 50ms"}
	for _, line := range lines {
		_, out, errs := run(append(strings.Fields(line+" --by-content"), clusters...)...)
		if !strings.Contains(out, "error::x") {
			t.Errorf("%s does not name the group: %s%s", line, out, errs)
		}
		for printed := range strings.Lines(out) {
			if strings.HasPrefix(strings.TrimSpace(printed), "::") {
				t.Errorf("%s prints %q", line, printed)
			}
		}
	}
}
