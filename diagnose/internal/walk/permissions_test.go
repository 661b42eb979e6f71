package walk

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// shortfallOnTarget is that of a dedicated MirrorMaker 2 that has never run, and replicates all topics and groups.
func shortfallOnTarget(acls snapshot.Fact[[]snapshot.Acl]) Shortfall {
	f := ordersRow(1, topicWith("other", 0), func(s *snapshot.Snapshot) {
		f := &s.Flows[0]
		f.Mode, f.Principal.Target, f.CheckpointsTopic = mm2.ModeDedicated, "User:mm2", "a.checkpoints.internal"
		all := slices.Concat(settings("topics", ".*"), settings("topics.exclude", ""), settings("groups", ".*"),
			settings("sync.group.offsets.enabled", "true"), settings("sync.topic.acls.enabled", "true"))
		f.FileConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{
			Enabled: true, Source: all, Checkpoint: all, Worker: settings("offset.storage.topic", "offsets"),
		})
		s.Clusters[0].Acls, s.Clusters[1].Acls = acls, acls
		s.Clusters[1].Settings = snapshot.KnownFact(settings("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer"))
	}).Flow
	return ShortfallOf(f, f.Dst, "User:mm2")
}

func wantOperations(t *testing.T, got []access.Operation, want map[string]bool) {
	t.Helper()
	for text, isWanted := range want {
		if slices.ContainsFunc(got, func(op access.Operation) bool { return op.String() == text }) != isWanted {
			t.Errorf("%s: want %t in %v", text, isWanted, got)
		}
	}
}

func TestShortfallCoversStepsThatWereNeverReached(t *testing.T) {
	want := map[string]bool{
		"CREATE on topic offsets": true, "CREATE on topic a.*": true, "WRITE on topic a.*": true,
		"READ on topic a.checkpoints.internal": true, "READ on group *": true, "ALTER on the cluster": false,
	}
	wantOperations(t, shortfallOnTarget(snapshot.KnownFact([]snapshot.Acl{})).Denied, want)
	wantOperations(t, shortfallOnTarget(snapshot.Fact[[]snapshot.Acl]{}).Untested, want)
}

func TestShortfallKeepsToGrantsByName(t *testing.T) {
	write := snapshot.Acl{Principal: "User:mm2", Resource: "TOPIC", Name: "a.orders", Operation: "WRITE", Permission: "ALLOW"}
	wantOperations(t, shortfallOnTarget(snapshot.KnownFact([]snapshot.Acl{write})).Denied, map[string]bool{
		"WRITE on topic a.orders": false, "READ on topic a.orders": true, "READ on topic a.*": false,
	})
}
