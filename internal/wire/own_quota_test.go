package wire

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// quotaFor takes "" for a type of entity that is not mentioned, and "*" for the default.
func quotaFor(user, clientID string, rate float64) ClientQuota {
	q := ClientQuota{Entity: map[string]*string{}, Values: map[string]float64{consumerByteRate: rate}}
	for entityType, name := range map[string]string{"user": user, "client-id": clientID} {
		if name == "*" {
			q.Entity[entityType] = nil
		} else if name != "" {
			q.Entity[entityType] = &name
		}
	}
	return q
}

func TestQuotaIsOwnOnlyIfTheOneThatAppliesNamesTheClientID(t *testing.T) {
	const own, shared = 100, 900
	advised := []ClientQuota{quotaFor("mm2", "", shared), quotaFor("mm2", "mm2doctor", own)}
	withOtherUser := append([]ClientQuota{quotaFor("alice", "", shared)}, advised...)
	for name, c := range map[string]struct {
		quotas    []ClientQuota
		principal string
		want      int64
	}{
		"none":                           {nil, "User:mm2", 0},
		"user and client ID":             {advised, "User:mm2", own},
		"the same, for whoever logs in":  {advised, "", own},
		"beside another user's":          {withOtherUser, "User:mm2", own},
		"the same, as that user":         {withOtherUser, "User:alice", 0},
		"the same, as an unknown user":   {withOtherUser, "", 0},
		"another user's":                 {advised, "User:bob", 0},
		"client ID alone":                {[]ClientQuota{quotaFor("", "mm2doctor", own)}, "", own},
		"outranked by the user's":        {[]ClientQuota{quotaFor("", "mm2doctor", own), quotaFor("mm2", "", shared)}, "User:mm2", 0},
		"outranked by the default user":  {[]ClientQuota{quotaFor("", "mm2doctor", own), quotaFor("*", "", shared)}, "User:mm2", 0},
		"default user and client ID":     {[]ClientQuota{quotaFor("*", "mm2doctor", own), quotaFor("*", "", shared)}, "", own},
		"another client ID":              {[]ClientQuota{quotaFor("mm2", "other", own)}, "User:mm2", 0},
		"it has no rate for consumers":   {[]ClientQuota{quotaFor("mm2", "mm2doctor", 0), quotaFor("mm2", "", shared)}, "User:mm2", 0},
		"the lowest of those that could": {[]ClientQuota{quotaFor("x", "mm2doctor", 2*own), quotaFor("y", "mm2doctor", own)}, "", own},
	} {
		if got := ownByteRate(c.quotas, c.principal, "mm2doctor"); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

func TestWholeQuotaIsUsedOnlyIfItIsOwn(t *testing.T) {
	const duration, wholeQuota = 100 * time.Second, 100.0
	user := kmsg.DescribeClientQuotasResponseEntryEntity{Type: "user", Name: new("ANONYMOUS")}
	client := kmsg.DescribeClientQuotasResponseEntryEntity{Type: "client-id", Name: new("mm2doctor")}
	for name, c := range map[string]struct {
		entity   []kmsg.DescribeClientQuotasResponseEntryEntity
		code     int16
		isOwn    bool
		requests int
	}{
		"own":    {entity: []kmsg.DescribeClientQuotasResponseEntryEntity{user, client}, isOwn: true, requests: 2},
		"shared": {entity: []kmsg.DescribeClientQuotasResponseEntryEntity{user}, requests: 2},
		"denied": {code: kerr.ClusterAuthorizationFailed.Code, requests: 1},
	} {
		fakekafka.Bubble(t, func(t *testing.T) {
			k, requests := fake(t, kfake.NumBrokers(1)), 0
			k.ControlKey(kmsg.DescribeClientQuotas.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
				k.KeepControl()
				requests++
				rate := []kmsg.DescribeClientQuotasResponseEntryValue{{Key: consumerByteRate, Value: mb}}
				entries := []kmsg.DescribeClientQuotasResponseEntry{{Entity: c.entity, Values: rate}}
				return &kmsg.DescribeClientQuotasResponse{Version: r.GetVersion(), ErrorCode: c.code, Entries: entries}, nil, true
			})
			reader := open(t, k.ListenAddrs(), nil)
			var quota sharedQuota
			var megabytes float64
			for begun := time.Now(); time.Since(begun) < duration; time.Sleep(10 * time.Millisecond) {
				reader.reviewQuotaIfThrottled(t.Context(), 0)
				permit, _ := reader.pacer.awaitPermit(t.Context(), 0, userFetch, 4*mb) // it fails only if the context ends
				cost := quota.fetch(permit.bytes)
				reader.pacer.settle(permit, cost)
				megabytes += float64(cost.bytes) / mb
			}
			if isWhole := megabytes >= 0.95*wholeQuota; isWhole != c.isOwn || requests < 1 || requests > c.requests {
				t.Errorf("%s: read %.0f MB, and asked for the quotas %d times", name, megabytes, requests)
			}
		})
	}
}
