package conf

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// KafkaComponentSet is a bit set of the Kafka clients and Connect components that read a setting.
type KafkaComponentSet uint8

const (
	ForProducer KafkaComponentSet = 1 << iota
	ForConsumer
	ForAdmin
	ForWorker
	ForConnector // read by the Connect framework from a source connector's configuration
)

type KafkaKey struct {
	Type   Type
	ReadBy KafkaComponentSet
}

// LookupKafkaKey looks up a Kafka client or Connect setting by name. The table is the union of the ConfigDefs of 2.8.2, 3.3.1, 3.9.1 and
// 4.3.1, extracted by reflection, and of the settings that the source of 4.4 adds.
func LookupKafkaKey(name string) (KafkaKey, bool) {
	k, ok := kafkaKeys()[name]
	return k, ok
}

// KafkaKeyNames returns the names of all known Kafka client and Connect settings, in no particular order.
func KafkaKeyNames() []string { return slices.Collect(maps.Keys(kafkaKeys())) }

// IsKeySupported reports whether release v supports a Kafka client, Connect or MirrorMaker 2 setting. It is always true for the zero version.
func IsKeySupported(name string, v mm2.Version) bool {
	if v.IsZero() {
		return true
	}
	if k, ok := LookupMM2Key(name); ok && k.ReadBy&(SourceConnector|CheckpointConnector|HeartbeatConnector) != 0 {
		return k.IsSupportedIn(v)
	}
	last, ok := lastReleaseWithout()[name]
	return !(ok && v.Compare(last) <= 0) && !(name == "auto.include.jmx.reporter" && v.AtLeast(4, 0, 0))
}

// lastReleaseWithout maps a setting to the newest release known to lack it. Only 2.8.2, 3.4.0, 3.6.2, 3.9.1, 4.1.1 and 4.3 were examined.
var lastReleaseWithout = sync.OnceValue(func() map[string]mm2.Version {
	out := map[string]mm2.Version{}
	for _, row := range []struct {
		last  mm2.Version
		names string
	}{
		{mm2.V(2, 8, 2), `auto.include.jmx.reporter partitioner.adaptive.partitioning.enable partitioner.availability.timeout.ms
			partitioner.ignore.keys sasl.login.connect.timeout.ms sasl.login.read.timeout.ms sasl.login.retry.backoff.max.ms
			sasl.login.retry.backoff.ms sasl.oauthbearer.clock.skew.seconds sasl.oauthbearer.expected.audience
			sasl.oauthbearer.expected.issuer sasl.oauthbearer.jwks.endpoint.refresh.ms
			sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms sasl.oauthbearer.jwks.endpoint.retry.backoff.ms
			sasl.oauthbearer.jwks.endpoint.url sasl.oauthbearer.scope.claim.name sasl.oauthbearer.sub.claim.name
			sasl.oauthbearer.token.endpoint.url`},
		{mm2.V(3, 6, 2), `bootstrap.controllers compression.gzip.level compression.lz4.level compression.zstd.level enable.metrics.push
			group.protocol group.remote.assignor metadata.recovery.strategy retry.backoff.max.ms sasl.oauthbearer.header.urlencode
			tasks.max.enforce`},
		{mm2.V(3, 9, 1), `connector.plugin.version header.converter.plugin.version key.converter.plugin.version
			metadata.recovery.rebootstrap.trigger.ms sasl.oauthbearer.assertion.algorithm sasl.oauthbearer.assertion.claim.aud
			sasl.oauthbearer.assertion.claim.exp.seconds sasl.oauthbearer.assertion.claim.iss
			sasl.oauthbearer.assertion.claim.jti.include sasl.oauthbearer.assertion.claim.nbf.seconds
			sasl.oauthbearer.assertion.claim.sub sasl.oauthbearer.assertion.file sasl.oauthbearer.assertion.private.key.file
			sasl.oauthbearer.assertion.private.key.passphrase sasl.oauthbearer.assertion.template.file
			sasl.oauthbearer.client.credentials.client.id sasl.oauthbearer.client.credentials.client.secret
			sasl.oauthbearer.jwt.retriever.class sasl.oauthbearer.jwt.validator.class sasl.oauthbearer.scope share.acknowledgement.mode
			transaction.two.phase.commit.enable value.converter.plugin.version`},
		{mm2.V(4, 1, 1), `share.acquire.mode`},
		{mm2.V(4, 3, 2), `bootstrap.resolve.timeout.ms buffer.memory.allocation.strategy internal.topics.automatic.creation.enable
			metadata.cluster.check.enable partitioner.rack.aware sasl.oauthbearer.allow.unverified.audience
			sasl.oauthbearer.allow.unverified.issuer`},
	} {
		for name := range strings.FieldsSeq(row.names) {
			out[name] = row.last
		}
	}
	return out
})

var kafkaKeys = sync.OnceValue(func() map[string]KafkaKey {
	m := map[string]KafkaKey{}
	for _, row := range kafkaKeyRows {
		for n := range strings.FieldsSeq(row.names) {
			m[n] = KafkaKey{row.typ, row.of}
		}
	}
	return m
})

var kafkaKeyRows = []struct {
	typ   Type
	of    KafkaComponentSet
	names string
}{
	{Boolean, ForConnector, `errors.log.enable errors.log.include.messages tasks.max.enforce`},
	{Boolean, ForConsumer, `allow.auto.create.topics check.crcs enable.auto.commit exclude.internal.topics`},
	{Boolean, ForProducer, `enable.idempotence partitioner.adaptive.partitioning.enable partitioner.ignore.keys transaction.two.phase.commit.enable`},
	{Boolean, ForProducer | ForConsumer | ForAdmin,
		`auto.include.jmx.reporter enable.metrics.push sasl.oauthbearer.assertion.claim.jti.include sasl.oauthbearer.header.urlencode`},
	{Boolean, ForWorker, `topic.creation.enable topic.tracking.allow.reset topic.tracking.enable`},
	{Class, ForConsumer, `key.deserializer value.deserializer`},
	{Class, ForProducer, `key.serializer partitioner.class value.serializer`},
	{Class, ForProducer | ForConsumer | ForAdmin,
		`sasl.oauthbearer.jwt.retriever.class sasl.oauthbearer.jwt.validator.class`},
	{Class, ForProducer | ForConsumer | ForAdmin | ForWorker,
		`sasl.client.callback.handler.class sasl.login.callback.handler.class sasl.login.class ssl.engine.factory.class`},
	{Class, ForWorker | ForConnector, `header.converter key.converter value.converter`},
	{Double, ForProducer | ForConsumer | ForAdmin | ForWorker,
		`sasl.kerberos.ticket.renew.jitter sasl.kerberos.ticket.renew.window.factor sasl.login.refresh.window.factor sasl.login.refresh.window.jitter`},
	{Int, ForConnector, `tasks.max`},
	{Int, ForConsumer, `auto.commit.interval.ms fetch.max.bytes fetch.max.wait.ms fetch.min.bytes max.partition.fetch.bytes max.poll.interval.ms max.poll.records`},
	{Int, ForConsumer | ForAdmin, `default.api.timeout.ms`},
	{Int, ForConsumer | ForWorker, `heartbeat.interval.ms session.timeout.ms`},
	{Int, ForProducer, `batch.size compression.gzip.level compression.lz4.level compression.zstd.level delivery.timeout.ms max.in.flight.requests.per.connection max.request.size transaction.timeout.ms`},
	{Int, ForProducer | ForAdmin, `retries`},
	{Int, ForProducer | ForConsumer | ForAdmin,
		`sasl.oauthbearer.assertion.claim.exp.seconds sasl.oauthbearer.assertion.claim.nbf.seconds`},
	{Int, ForProducer | ForConsumer | ForAdmin | ForWorker,
		`metrics.num.samples receive.buffer.bytes request.timeout.ms sasl.login.connect.timeout.ms sasl.login.read.timeout.ms sasl.oauthbearer.clock.skew.seconds send.buffer.bytes`},
	{Int, ForWorker, `inter.worker.key.size inter.worker.key.ttl.ms offset.storage.partitions rebalance.timeout.ms rest.advertised.port rest.port scheduled.rebalance.max.delay.ms status.storage.partitions worker.sync.timeout.ms worker.unsync.backoff.ms`},
	{List, ForAdmin, `bootstrap.controllers`},
	{List, ForConnector, `predicates topic.creation.groups transforms`},
	{List, ForConsumer, `partition.assignment.strategy`},
	{List, ForProducer | ForConsumer, `interceptor.classes`},
	{List, ForProducer | ForConsumer | ForAdmin | ForWorker,
		`bootstrap.servers config.providers metric.reporters sasl.oauthbearer.expected.audience ssl.cipher.suites ssl.enabled.protocols`},
	{List, ForWorker, `admin.listeners connector.client.config.override.allowlist inter.worker.verification.algorithms listeners plugin.path rest.extension.classes`},
	{Long, ForConnector, `errors.retry.delay.max.ms errors.retry.timeout transaction.boundary.interval.ms`},
	{Long, ForProducer, `buffer.memory linger.ms max.block.ms metadata.max.idle.ms partitioner.availability.timeout.ms`},
	{Long, ForProducer | ForConsumer | ForAdmin, `metadata.recovery.rebootstrap.trigger.ms retry.backoff.max.ms`},
	{Long, ForProducer | ForConsumer | ForAdmin | ForWorker,
		`connections.max.idle.ms metadata.max.age.ms metrics.sample.window.ms reconnect.backoff.max.ms reconnect.backoff.ms retry.backoff.ms sasl.kerberos.min.time.before.relogin sasl.login.retry.backoff.max.ms sasl.login.retry.backoff.ms sasl.oauthbearer.jwks.endpoint.refresh.ms sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms sasl.oauthbearer.jwks.endpoint.retry.backoff.ms socket.connection.setup.timeout.max.ms socket.connection.setup.timeout.ms`},
	{Long, ForWorker, `offset.flush.interval.ms offset.flush.timeout.ms task.shutdown.graceful.timeout.ms`},
	{Password, ForProducer | ForConsumer | ForAdmin,
		`sasl.oauthbearer.assertion.private.key.passphrase sasl.oauthbearer.client.credentials.client.secret`},
	{Password, ForProducer | ForConsumer | ForAdmin | ForWorker,
		`sasl.jaas.config ssl.key.password ssl.keystore.certificate.chain ssl.keystore.key ssl.keystore.password ssl.truststore.certificates ssl.truststore.password`},
	{Short, ForProducer | ForConsumer | ForAdmin | ForWorker,
		`sasl.login.refresh.buffer.seconds sasl.login.refresh.min.period.seconds`},
	{Short, ForWorker, `config.storage.replication.factor offset.storage.replication.factor status.storage.replication.factor`},
	{String, ForConnector, `config.action.reload connector.class connector.plugin.version errors.deadletterqueue.topic.name errors.tolerance exactly.once.support header.converter.plugin.version key.converter.plugin.version name offsets.storage.topic transaction.boundary value.converter.plugin.version`},
	{String, ForConsumer, `auto.offset.reset group.instance.id group.protocol group.remote.assignor isolation.level share.acknowledgement.mode share.acquire.mode`},
	{String, ForConsumer | ForWorker, `group.id`},
	{String, ForProducer, `acks compression.type transactional.id`},
	{String, ForProducer | ForConsumer | ForAdmin,
		`metadata.recovery.strategy sasl.oauthbearer.assertion.algorithm sasl.oauthbearer.assertion.claim.aud sasl.oauthbearer.assertion.claim.iss sasl.oauthbearer.assertion.claim.sub sasl.oauthbearer.assertion.file sasl.oauthbearer.assertion.private.key.file sasl.oauthbearer.assertion.template.file sasl.oauthbearer.client.credentials.client.id sasl.oauthbearer.scope security.providers`},
	{String, ForProducer | ForConsumer | ForAdmin | ForWorker,
		`client.dns.lookup client.id metrics.recording.level sasl.kerberos.kinit.cmd sasl.kerberos.service.name sasl.mechanism sasl.oauthbearer.expected.issuer sasl.oauthbearer.jwks.endpoint.url sasl.oauthbearer.scope.claim.name sasl.oauthbearer.sub.claim.name sasl.oauthbearer.token.endpoint.url security.protocol ssl.endpoint.identification.algorithm ssl.keymanager.algorithm ssl.keystore.location ssl.keystore.type ssl.protocol ssl.provider ssl.secure.random.implementation ssl.trustmanager.algorithm ssl.truststore.location ssl.truststore.type`},
	{String, ForWorker, `access.control.allow.methods access.control.allow.origin config.storage.topic connect.protocol connector.client.config.override.policy exactly.once.source.support inter.worker.key.generation.algorithm inter.worker.signature.algorithm offset.storage.file.filename offset.storage.topic plugin.discovery response.http.headers.config rest.advertised.host.name rest.advertised.listener rest.host.name ssl.client.auth status.storage.topic worker.id`},

	// Added in 4.4.
	{Boolean, ForProducer, `partitioner.rack.aware`},
	{Boolean, ForProducer | ForConsumer | ForAdmin | ForWorker, `metadata.cluster.check.enable`}, // KIP-1242
	{Boolean, ForProducer | ForConsumer | ForAdmin | ForWorker,
		`sasl.oauthbearer.allow.unverified.audience sasl.oauthbearer.allow.unverified.issuer`},
	{Boolean, ForWorker, `internal.topics.automatic.creation.enable`},                        // KIP-1209
	{Long, ForProducer | ForConsumer | ForAdmin | ForWorker, `bootstrap.resolve.timeout.ms`}, // KIP-909
	{String, ForProducer, `buffer.memory.allocation.strategy`},
	{String, ForProducer | ForConsumer, `client.rack`}, // older releases have it only for the consumer
}
