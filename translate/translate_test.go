package translate_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate"
)

const password = "for the example"

var (
	sourceBrokers, targetBrokers, securedBrokers []string
	authorities                                  = x509.NewCertPool()
	began                                        = time.Now().Add(-time.Hour)
)

func TestMain(m *testing.M) {
	certified := httptest.NewTLSServer(nil) // only for its certificate
	certified.Close()
	authorities.AddCert(certified.Certificate())
	sourceBrokers = broker("orders", 0, 2000, []kfake.Opt{kfake.SeedTopics(1, "uncopied")})
	targetBrokers = broker("a.orders", 1000, 1900, nil)
	securedBrokers = broker("restored", 500, 2000,
		[]kfake.Opt{kfake.TLS(&tls.Config{Certificates: certified.TLS.Certificates}), kfake.EnableSASL(), kfake.Superuser("PLAIN", "reader", password)},
		kgo.DialTLSConfig(&tls.Config{RootCAs: authorities}), kgo.SASL(plain.Auth{User: "reader", Pass: password}.AsMechanism()))
	m.Run()
}

// broker starts a broker with the records [from, to) in one topic.
func broker(topic string, from, to int, settings []kfake.Opt, login ...kgo.Opt) []string {
	cluster, err := fakekafka.New(append(settings, kfake.ClusterID(topic), kfake.SeedTopics(1, topic))...)
	if err != nil {
		log.Fatal(err)
	}
	addrs := cluster.ListenAddrs()
	client, err := kgo.NewClient(append(login, kgo.SeedBrokers(addrs...))...)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	var records []*kgo.Record
	for n := from; n < to; n++ {
		records = append(records, &kgo.Record{Topic: topic, Value: []byte(strconv.Itoa(n)), Timestamp: began.Add(time.Duration(n) * time.Second)})
	}
	if err := client.ProduceSync(context.Background(), records...).FirstErr(); err != nil {
		log.Fatal(err)
	}
	return addrs
}

func mirror() translate.Mirror {
	return translate.Mirror{Source: translate.Cluster{Brokers: sourceBrokers}, Target: translate.Cluster{Brokers: targetBrokers}}
}

func orders(offset int64) translate.Position {
	return translate.Position{Topic: "orders", Offset: offset}
}

func TestOffsetsOutsideReplicatedRangeAreNotExact(t *testing.T) {
	for offset, want := range map[int64][3]int64{1950: {900, 50, 0}, 990: {0, 0, 10}} {
		result, err := mirror().Translate(t.Context(), orders(offset))
		if err != nil {
			t.Fatal(err)
		}
		if got := result.Translations[0]; got.Exact || [3]int64{got.Target.Offset, got.NotCopied, got.Gone} != want {
			t.Errorf("%+v, want offset, not copied and gone %v", got, want)
		}
	}
}

func TestNoResultWithAnError(t *testing.T) {
	itself, mismatched := mirror(), mirror()
	itself.Target, mismatched.Match = itself.Source, []string{"offset"}
	for _, c := range []struct {
		mirror    translate.Mirror
		second    translate.Position
		says      string
		isReached bool
	}{
		{mirror(), translate.Position{Topic: "uncopied"}, "uncopied:0=0 is not translated", true},
		{mirror(), translate.Position{Topic: "orders", Partition: 7}, "orders-7 does not exist", true},
		{mirror(), orders(1300), "two offsets", true},
		{itself, orders(1200), "cluster", true},
		{mirror(), orders(-1), "invalid offset", false},
		{mismatched, orders(1200), "Mirror.Match", false},
		{translate.Mirror{}, orders(1200), "address", false},
	} {
		result, err := c.mirror.Translate(t.Context(), orders(1200), c.second)
		if err == nil || !strings.Contains(err.Error(), c.says) || errors.Is(err, translate.ErrNotTranslated) != c.isReached || result.Translations != nil {
			t.Errorf("%+v, %v; want an error with %q", result, err, c.says)
		}
	}
	ended, end := context.WithCancel(t.Context())
	end()
	if _, err := mirror().Translate(ended, orders(1200)); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: %v", err)
	}
}

func TestStateFileOfOtherTopicsChangesNothing(t *testing.T) {
	m := translate.Mirror{Source: translate.Cluster{Brokers: sourceBrokers}, Target: translate.Cluster{Brokers: targetBrokers}}
	m.StateFile = "../fixtures/recorded/formats/4/state.json"
	next := translate.Position{Topic: "orders", Offset: 1200}
	if r, err := m.Translate(t.Context(), next); err != nil || r.Translations[0].Target.Offset != 200 {
		t.Errorf("%+v, %v", r, err)
	}
	m.StateFile = "../fixtures/recorded/formats/1/plan.json"
	if _, err := m.Translate(t.Context(), next); err == nil || err.Error() != "Mirror.StateFile: not an mm2doctor state file but a plan" {
		t.Error(err)
	}
}
