// Package wire is the Kafka protocol client for one cluster. It negotiates API versions, routes requests to leaders and coordinators,
// retries them, and decodes record batches.
//
// kafka-go's Transport authenticates and pools the connections; kmsg encodes the requests. The package contains no MirrorMaker 2 logic. A
// failed request yields an error on exactly the affected topics, partitions or groups, never an empty result or a zero value. Clients are
// read-only unless Config.Guard allows writes.
package wire

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

type Config struct {
	Bootstrap      []string    // HOST:PORT, tried in order
	TLS            *tls.Config // nil: no TLS; an empty ServerName is filled in per broker
	SASL           sasl.Mechanism
	Credentials    CredentialsFunc   // default: TLS and SASL are never renewed
	ClientID       string            // default mm2doctor
	AddressMap     map[string]string // advertised HOST:PORT → HOST:PORT to dial instead; TLS still checks the advertised name
	Dial           DialFunc          // opens the connections, after AddressMap is applied; default: plain TCP
	Timeout        time.Duration     // a request fails after this long without progress; default 60s
	SilenceLimit   time.Duration     // if set, the first requests fail once no bootstrap address has sent anything for this long
	Guard          RequestGuard
	Pacer          *Pacer            // default: one of its own, without a rate limit
	OnRequest      func(SentRequest) // called before each request is sent, possibly concurrently
	Progress       func(string)      // receives the progress of long partition reads, possibly concurrently; may be nil
	Alias          string            // cluster name for error messages
	SettingOrigins map[string]string // file:line of each TLS and SASL setting, for error hints; may be nil
	// WrittenKey returns a client setting with the prefix that it needs in MirrorMaker 2's configuration. It is nil if the
	// client's settings come from elsewhere.
	WrittenKey      func(key string) string
	TimeoutHint     string // optional; replaces the default hint for a broker that does not respond, if Dial's route may be the cause
	AuthFailureHint string // optional; replaces the default hint for a rejected password
}

// CredentialsFunc is called before each new connection. config replaces Config.TLS. generation changes whenever the TLS
// configuration or the SASL credentials are renewed. renewalErr is the error of a failed renewal, or nil.
type CredentialsFunc func() (config *tls.Config, generation int, renewalErr error)

// DialFunc opens a connection to a broker's HOST:PORT. It must give up when ctx ends.
type DialFunc func(ctx context.Context, network, addr string) (net.Conn, error)

// SentRequest describes an outgoing request: API key, version, broker id (-1 for a bootstrap address) and address.
type SentRequest struct {
	Key, Version int16
	Broker       int32
	Addr         string
}

const (
	defaultTimeout = 60 * time.Second
	// The controller detects a dead broker after broker.session.timeout.ms (9s by default), so retries last a little longer.
	defaultRetryWindow = 15 * time.Second
	// Metadata of a new topic propagates quickly, so an unknown topic is retried only briefly.
	defaultUnknownTopicWindow = 2 * time.Second
	// Retries of a corrupt response are limited by count, not time: on a slow connection, one attempt could use up a time limit.
	maxCorruptRetries = 3
	maxDial           = 15 * time.Second
	// Connections outlast the 30 s between two diagnoses of a service, which saves their logins, but not the 60 s after which
	// many load balancers drop an idle one.
	idleTimeout = 45 * time.Second
)

// node is one broker: id is -1 while only its bootstrap address is known.
type node struct {
	id   int32
	addr string
}

// Client is a client for one Kafka cluster. It is safe for concurrent use.
type Client struct {
	cfg                Config
	alias              string
	timeout            time.Duration
	retryWindow        time.Duration
	unknownTopicWindow time.Duration
	transport          *kafkago.Transport

	backgroundCtx    context.Context // cancelled by Close
	cancelBackground context.CancelFunc
	background       task.Group
	waits            waitClock
	heldBack         waitClock // waits for the pacer or for a place among the remote reads
	pacer            *Pacer
	tiers            tierCache
	pendingLogins    atomic.Int32 // logins that are waiting for a token, a ticket or AWS credentials
	latestDuration   atomic.Int64 // of the latest successful request, in nanoseconds
	shortestDuration atomic.Int64
	pageCalls        batcher[pageCall]
	offsetsCalls     batcher[offsetsCall]

	hasCheckedBrokers atomic.Bool // see findOtherCluster
	keepsAsking       atomic.Bool
	stalled           stalledReads // only if keepsAsking is set
	isLost            bool

	mu                sync.Mutex
	closed            bool
	activeAddr        string                        // the address that is tried first for requests that any broker can serve
	versions          map[string]map[int16][2]int16 // by broker address: the minimum and maximum version of each API key
	brokers           map[int32]string              // id → advertised address, from the latest metadata
	leaders           map[string]map[int32]int32    // by topic and partition, so that those of a topic are close in memory
	coordinatorIDs    map[string]int32
	initialMetadataAt time.Time
	versionLocks      map[string]chan struct{}           // by broker address; held while its ApiVersions request is in flight
	initialMetadata   *Metadata                          // metadata of all topics, fetched by Client.Connect; reused at most once
	internalTopics    map[string]bool                    // internal topics that are known to exist
	shareEpochs       map[sharePartition]int32           // last read leader epoch of each share partition
	health            map[string]brokerHealth            // by broker address
	connectErrors     map[string]*InitialConnectionError // last error of Client.Connect, by bootstrap address
	firstDials        map[string]*firstDial              // by broker address
	logins            map[string]loginState              // by broker address

	firstCluster      struct{ addr, id string } // see expectClusterID
	offsetsPartitions int                       // partition count of __consumer_offsets
	probeDenied       bool

	silence silenceWatch
}

// NewClient validates the configuration and returns a client. It does not connect yet.
func NewClient(cfg Config) (*Client, error) {
	cfg.AddressMap = maps.Clone(cfg.AddressMap) // background dials read the map, and the caller may modify its own copy
	c := &Client{
		cfg:                cfg,
		alias:              cfg.Alias,
		timeout:            cfg.Timeout,
		unknownTopicWindow: defaultUnknownTopicWindow,
		offsetsPartitions:  defaultOffsetsPartitions,
		versions:           map[string]map[int16][2]int16{},
		versionLocks:       map[string]chan struct{}{},
		brokers:            map[int32]string{},
		leaders:            map[string]map[int32]int32{},
		coordinatorIDs:     map[string]int32{},
		internalTopics:     map[string]bool{},
		shareEpochs:        map[sharePartition]int32{},
		firstDials:         map[string]*firstDial{},
		health:             map[string]brokerHealth{},
		connectErrors:      map[string]*InitialConnectionError{},
		logins:             map[string]loginState{},
	}
	c.cfg.ClientID = cmp.Or(c.cfg.ClientID, "mm2doctor")
	if c.pacer = cfg.Pacer; c.pacer == nil {
		c.pacer = new(Pacers).For(cfg.Alias, RateLimit{}, func(string) {})
	}
	if c.cfg.Dial == nil {
		c.cfg.Dial = new(net.Dialer).DialContext
	}
	if c.cfg.Credentials == nil {
		c.cfg.Credentials = func() (*tls.Config, int, error) { return cfg.TLS, 0, nil }
	}
	if c.timeout <= 0 {
		c.timeout = defaultTimeout
	}
	c.retryWindow = min(c.timeout, defaultRetryWindow)
	boots := slices.Clone(cfg.Bootstrap)
	if len(boots) == 0 {
		return nil, &RequestError{
			Alias:  c.alias,
			API:    "bootstrap",
			Broker: -1,
			Err:    errors.New("no bootstrap address"),
			Hint:   "specify one as HOST:PORT",
		}
	}
	for i, b := range boots {
		b = strings.TrimSpace(b)
		if scheme, _, ok := strings.Cut(b, "://"); ok {
			return nil, &RequestError{
				Alias:  c.alias,
				API:    "bootstrap",
				Broker: -1,
				Err:    fmt.Errorf("%q starts with %s://", b, scheme),
				Hint:   "use only HOST:PORT; encryption and authentication are set by security.protocol",
			}
		}
		host, port, err := net.SplitHostPort(b)
		if err != nil || host == "" || port == "" {
			return nil, &RequestError{
				Alias:  c.alias,
				API:    "bootstrap",
				Broker: -1,
				Err:    fmt.Errorf("%q is not HOST:PORT", b),
				Hint:   "specify host and port, for example kafka-1.example.com:9092 or [::1]:9092",
			}
		}
		boots[i] = b
	}
	c.cfg.Bootstrap, c.activeAddr = boots, boots[0]
	c.transport = &kafkago.Transport{
		Dial: c.connect, DialTimeout: min(c.timeout, maxDial), IdleTimeout: idleTimeout, ClientID: c.cfg.ClientID,
		// Client fetches metadata itself. Keep kafka-go's background Metadata requests empty and rare, since each can cause a new login.
		MetadataTopics: []string{}, MetadataTTL: time.Hour,
	}
	if cfg.SASL != nil {
		c.transport.SASL = recordingMechanism{panicSafeMechanism{cfg.SASL}, c}
	}
	c.backgroundCtx, c.cancelBackground = context.WithCancel(context.Background())
	return c, nil
}

func (c *Client) Close() {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.cancelBackground()
	c.background.Wait()
	c.transport.CloseIdleConnections()
}

func (c *Client) mappedAddress(addr string) string {
	if to, ok := c.cfg.AddressMap[addr]; ok {
		return to
	}
	return addr
}

func (c *Client) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, min(c.timeout, maxDial))
	defer cancel()
	return c.cfg.Dial(ctx, network, c.mappedAddress(addr))
}

// anyNode picks a broker for a request that any broker can serve: the bootstrap address in use first, then the others in rotation.
func (c *Client) anyNode(try int) node {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := []node{{-1, c.activeAddr}}
	for _, b := range c.cfg.Bootstrap {
		if b != c.activeAddr {
			all = append(all, node{-1, b})
		}
	}
	for _, id := range slices.Sorted(maps.Keys(c.brokers)) {
		if !slices.ContainsFunc(all, func(n node) bool { return n.addr == c.brokers[id] }) {
			all = append(all, node{id, c.brokers[id]})
		}
	}
	// Prefer healthy brokers. Once a broker has been failing for longer than the retry window, a request to it is not
	// retried, and so would never get to try another broker.
	isFailing := func(n node) bool { return !c.health[n.addr].failingSince.IsZero() }
	if answering := slices.DeleteFunc(slices.Clone(all), isFailing); len(answering) > 0 {
		all = answering
	}
	return all[try%len(all)]
}

func (c *Client) nodeOf(id int32) (node, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	a, ok := c.brokers[id]
	return node{id, a}, ok
}
