package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestDenialsToMM2Credentials(t *testing.T) {
	denied := &snapshot.UnknownReason{Code: "denied", Why: "no ACL"}
	type edit = func(*snapshot.Snapshot)
	// deny marks a topic, on clusters whose ACLs cannot be read, and then makes further changes.
	deny := func(cluster int, topic string, mark func(*snapshot.Topic), then ...edit) edit {
		return func(s *snapshot.Snapshot) {
			for i := range s.Clusters {
				s.Clusters[i].UsesMM2Credentials, s.Clusters[i].Acls = true, snapshot.UnknownFact[[]snapshot.Acl](denied)
			}
			changeTopic(&s.Clusters[cluster], topic, mark)
			for _, change := range then {
				change(s)
			}
		}
	}
	read := func(t *snapshot.Topic) { t.IsReadDenied = true }
	write := func(t *snapshot.Topic) { t.IsWriteDenied = true }
	recordsWait := func(s *snapshot.Snapshot) {
		changeTopic(&s.Clusters[0], "orders", func(t *snapshot.Topic) {
			t.Partitions[0].End = snapshot.KnownFact[int64](2000)
		})
		s.Flows[0].FirstUnreplicated = []snapshot.RecordTime{
			{Topic: "orders", Offset: 1100, Time: s.TakenAt - flows.Minute},
		}
	}
	justReplicated := func(s *snapshot.Snapshot) {
		s.Flows[0].ConnectorOffsets = snapshot.KnownFact([]snapshot.ConnectorOffset{
			{Topic: "orders", Offset: 1099, Time: s.TakenAt},
		})
	}
	ownCredentials := func(s *snapshot.Snapshot) {
		s.Clusters[0].UsesMM2Credentials, s.Clusters[0].Principal = false, "User:ops"
	}
	onConnect := func(s *snapshot.Snapshot) { s.Flows[0].Mode = mm2.ModeConnect }
	const readDenied = "the brokers of a deny READ on topic orders to the credentials in MirrorMaker 2's configuration"
	runCheckCases(t, 602, []checkCase{
		{name: "an idle topic", change: deny(0, "orders", read), want: finding.Warning, inCause: readDenied},
		{name: "records wait", change: deny(0, "orders", read, recordsWait), want: finding.Error, inCause: readDenied},
		{name: "it reads all the same", change: deny(0, "orders", read, justReplicated), notChecked: true},
		{name: "other credentials", change: deny(0, "orders", read, ownCredentials), notChecked: true},
		{name: "it need not write the source topic", change: deny(0, "orders", write), notChecked: true},
		{name: "the target topic", change: deny(1, "a.orders", write), want: finding.Warning, inCause: "deny WRITE"},
		{name: "Connect's worker writes it", change: deny(1, "a.orders", write, onConnect), notChecked: true},
		{
			name:    "a denied request",
			change:  deny(1, "a.orders", func(t *snapshot.Topic) { t.UnknownReason, t.Partitions = denied, nil }),
			want:    finding.Warning,
			inCause: "WRITE on topic a.orders",
		},
	})
}

func TestQuotaThatMayExplainLag(t *testing.T) {
	own := snapshot.ClientQuota{Principal: "User:mm2", ProducerByteRate: 2048}
	anyUser := snapshot.ClientQuota{IsDefaultUser: true, ProducerByteRate: 1024}
	task := snapshot.ClientQuota{ClientID: "connector-producer-MirrorSourceConnector-0", ProducerByteRate: 512}
	for want, onTarget := range map[string][]snapshot.ClientQuota{
		"producer_byte_rate is 2048 for User:mm2":                  {anyUser, own, task},
		"producer_byte_rate is 1024 for the default user":          {anyUser, task},
		"producer_byte_rate is 512 for client ID " + task.ClientID: {task},
		"": {
			{Principal: "User:shop", ProducerByteRate: 1},
			{ClientID: "shop", ProducerByteRate: 1},
			{Principal: "User:mm2", ConsumerByteRate: 1},
		},
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-114/bundle.json")
		s.Flows[0].Principal.Target, s.Clusters[1].Quotas = "User:mm2", snapshot.KnownFact(onTarget)
		r, _ := Run(s, Options{})
		f := flows.FindingOf(r, "MM2D-114")
		_, got, _ := strings.Cut(f.Cause, "A quota on b may be the cause: ")
		got, _, _ = strings.Cut(got, ";")
		if got != want || strings.HasPrefix(f.Fixes[0].Text, "Raise the quota") != (want != "") {
			t.Errorf("%s; %s; want %q", f.Cause, f.Fixes[0].Text, want)
		}
	}
}

func TestProcessesMayHaveDifferentFiles(t *testing.T) {
	for nodes, want := range map[int]bool{1: false, 2: true} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-608/bundle.json")
		flows.EditFact(&s.Clusters[1].Groups, func(groups *[]snapshot.Group) {
			*groups = append(*groups, snapshot.Group{
				ID:           "a-mm2",
				State:        snapshot.KnownFact(kafka.StateStable),
				ProtocolType: "connect",
				Members:      snapshot.KnownFact(make([]snapshot.Member, nodes)),
			})
		})
		r, _ := Run(s, Options{})
		f := flows.FindingOf(r, "MM2D-608")
		namesThem := strings.Contains(f.Cause, "2 processes share this flow (group a-mm2)")
		mergesFirst := strings.Contains(f.Fixes[0].Steps[0].Text, "merge them")
		if namesThem != want || mergesFirst != want {
			t.Errorf("%d nodes: %s; %+v", nodes, f.Cause, f.Fixes[0])
		}
	}
}

func TestMissingPartitionWithoutTopicRefresh(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-604/bundle.json")
	turnOff := func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Source, "refresh.topics.enabled", "false") }
	flows.EditFact(&s.Flows[0].FileConfig, turnOff)
	flows.EditFact(&s.Flows[0].RunningConfig, turnOff)
	r, _ := Run(s, Options{})
	f := flows.FindingOf(r, "MM2D-604")
	setting := f.Fixes[0].Steps[0].Properties[0]
	if !strings.HasSuffix(f.Cause, "because refresh.topics.enabled is false") || setting.Name != "a->b.refresh.topics.enabled" {
		t.Errorf("%s; %+v", f.Cause, f.Fixes[0])
	}
}
