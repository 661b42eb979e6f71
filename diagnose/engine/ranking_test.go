package engine

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestWinnerSuppliesCauseAndFix(t *testing.T) {
	const source, checkpoint = "restart the connector mirror-source", "restart the connector mirror-checkpoint"
	for _, tc := range []struct {
		file  string
		code  finding.Code
		cause string
		fix   []string
	}{
		{"password-changed", codes.ReplicationStalled, "The cause was not found", []string{source, checkpoint}},
		{"password-changed-with-log", codes.ReplicationStalled, "credentials are rejected", []string{"sasl.jaas.config", source, checkpoint}},
		{"password-changed-unused-acl", codes.ReplicationStalled, "credentials are rejected", []string{source, checkpoint}},
		{"one-connector-restarted", codes.CheckpointBehind, "mirror-checkpoint has no task", []string{checkpoint}},
		{"refresh-off", codes.TopicNotReplicated, "refresh.topics.enabled is false", []string{"refresh.topics.enabled = true"}},
	} {
		r, _ := Run(flows.ReadSnapshot(t, "fixtures/recorded/snapshots/running/"+tc.file+".tar.gz"), Options{})
		lead := r.Findings[0]
		fix := fmt.Sprint(lead.Fixes[0])
		isMissing := func(words string) bool { return !strings.Contains(fix, words) }
		deniesCause := strings.Contains(lead.Cause, "Ruled out") && tc.cause != "The cause was not found"
		if lead.Code != tc.code || !strings.Contains(lead.Cause, tc.cause) || deniesCause || slices.ContainsFunc(tc.fix, isMissing) {
			t.Errorf("%s: %v: %s\nfix: %s", tc.file, lead.Code, lead.Cause, fix)
		}
	}
}

const stalledFlow = "fixtures/expected/codes/MM2D-110/bundle.json"

// setRecurring gives the flow a log in which each message has recurred until now.
func setRecurring(s *snapshot.Snapshot, messages ...snapshot.LogError) {
	log := snapshot.LogSummary{LastTime: s.TakenAt}
	for _, m := range messages {
		m.Count, m.FirstSeen, m.LastSeen, m.LogEndTime = 9, s.TakenAt-4*flows.Minute, s.TakenAt, s.TakenAt
		if !slices.Contains([]string{"INFO", "DEBUG", "TRACE"}, m.Level) {
			log.Errors = append(log.Errors, m)
			continue
		}
		log.Recurring = append(log.Recurring, snapshot.RecurringMessage{LogError: m, File: "mm2.log", Line: 70, LocalText: "card 4111"})
	}
	s.Flows[0].Log = snapshot.KnownFact(log)
}

func TestRankingOfLoggedMessages(t *testing.T) {
	const task = "MirrorSourceConnector-0"
	var (
		login      = snapshot.LogError{Level: "WARN", Task: task, Cause: "credentials", Text: "refused login"}
		otherLogin = snapshot.LogError{Level: "ERROR", Task: "MirrorCheckpointConnector-0", Cause: "credentials", Text: "other login"}
		otherTopic = snapshot.LogError{Level: "ERROR", Task: task, Topic: "prices", Cause: "no-leader", Text: "other topic"}
		sink       = snapshot.LogError{Level: "ERROR", Task: "s3-sink-0", Cause: "credentials", Text: "login of a sink"}
		flush      = snapshot.LogError{Level: "ERROR", Task: task, Cause: "offset-flush", Text: "flush timeout"}
		fetch      = snapshot.LogError{Level: "INFO", Task: task, Client: mm2.ReplicationConsumer, Cause: "request-timeout", Text: "fetch timeout"}
		unknown    = snapshot.LogError{Level: "ERROR", Task: task, Text: "unknown error"}
	)
	for _, tc := range []struct{ winner, loser snapshot.LogError }{
		{login, flush}, {login, fetch}, {fetch, flush}, {fetch, otherLogin}, {fetch, otherTopic}, {fetch, sink}, {flush, unknown},
	} {
		for _, messages := range [][]snapshot.LogError{{tc.winner, tc.loser}, {tc.loser, tc.winner}} {
			s := flows.ReadSnapshot(t, stalledFlow)
			setRecurring(s, messages...)
			r, _ := Run(s, Options{})
			lead, cause := r.Findings[0], mm2.LookupFailureCause(tc.winner.Cause)
			if !strings.Contains(lead.Log, tc.winner.Text) || !strings.Contains(lead.Cause, cause.Meaning) || !strings.Contains(lead.Fixes[0].Text, cause.Fix) {
				t.Errorf("%s against %s: %s\n%s\n%s", tc.winner.Text, tc.loser.Text, lead.Log, lead.Cause, lead.Fixes[0].Text)
			}
		}
	}

	withoutFinding := stallOnePartition()
	setRecurring(withoutFinding, otherLogin, fetch)
	if r, _ := Run(withoutFinding, Options{}); !strings.HasPrefix(r.Findings[0].Suspect, "for orders-1, the log shows that requests") {
		t.Errorf("another connector's error hides the explanation of a stall: %+v", r.Findings[0])
	}
}

func TestErrorOfForeignConnectorIsNoFindingOfTheFlow(t *testing.T) {
	for task, want := range map[string]bool{"s3-sink-0": false, "MirrorSourceConnector-0": true} {
		s := flows.ReadSnapshot(t, stalledFlow)
		f := &s.Flows[0]
		f.RunningConfig, f.FileConfig = f.FileConfig, snapshot.Fact[snapshot.ConnectorConfigs]{}
		setRecurring(s, snapshot.LogError{Level: "ERROR", Task: task, Cause: "credentials", Text: "refused login"})
		r, _ := Run(s, Options{})
		got := slices.ContainsFunc(r.Findings, func(x finding.Finding) bool { return strings.Contains(x.Log, "refused login") })
		if got != want {
			t.Errorf("a finding quotes the error of %s: %t, want %t", task, got, want)
		}
	}
}

func TestRecurringMessagesExplainASymptomAndMakeNone(t *testing.T) {
	unknown := snapshot.LogError{Level: "INFO", Task: "MirrorSourceConnector-0", Exception: "DisconnectException"}
	healthy := workingFlow(t)
	setRecurring(healthy, unknown, snapshot.LogError{Level: "DEBUG", Cause: "request-timeout", Text: "timeout"})
	if r := wantVerdict(t, "no symptom", healthy, finding.VerdictHealthy); r.Summary.Recurring != nil {
		t.Errorf("a healthy report shows %v", r.Summary.Recurring)
	}

	stalled := flows.ReadSnapshot(t, stalledFlow)
	setRecurring(stalled, unknown)
	r, _ := Run(stalled, Options{})
	want := finding.LogClue{Level: "INFO", Exception: "DisconnectException", Count: 9, File: "mm2.log", Line: 70, Text: "card 4111"}
	if got := r.Findings[0].Recurring; len(got) == 0 || got[0] != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if stored, err := json.Marshal([]any{r, stalled}); err != nil || strings.Contains(string(stored), want.Text) {
		t.Errorf("the report or the snapshot stores the text (%v)", err)
	}
}
