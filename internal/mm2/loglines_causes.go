package mm2

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// CauseFamily groups the causes of logged failures. Its values are slugs of MM2D-613.
type CauseFamily string

const (
	FamilyConnection CauseFamily = "mm2-cannot-connect"
	FamilySetup      CauseFamily = "mm2-setup-rejected"
	FamilyLoad       CauseFamily = "mm2-overloaded"
)

// The values of FailureCause.ID that other code refers to by name.
const (
	CauseAclDenied    = "acl"
	CauseCredentials  = "credentials"
	CausePositionLost = "position-lost"
	CauseMissingTopic = "missing-topic"

	causeRequestTimeout = "request-timeout"
)

// FailureCause is a reason why MirrorMaker 2, the Connect worker or one of their clients fails, as told by a log message or a stack trace.
type FailureCause struct {
	ID     string // stored in snapshots
	Family CauseFamily
	// Blocks is set if the affected client or connector can do nothing until somebody acts. Otherwise it retries, and may be making progress.
	Blocks bool
	// SideTask is set if only the synchronization of topic ACLs or topic configurations fails, so that records and offsets still arrive.
	SideTask bool
	// Vague is set if several kinds of connection failure produce this message. Another message in the log may then
	// name the specific cause (see Refine).
	Vague bool
	// IsTimeout is set if the message says only that something took too long, which many other failures lead to.
	IsTimeout bool
	Meaning   string
	Fix       string
	Settings  []string // suffixes of the names of the settings that are relevant to this cause

	phrases []string // the message or one of its exceptions contains one of these
}

var clientSecurity = []string{"security.protocol", "sasl.mechanism"}

const (
	everyClient = " On Connect, the worker (also producer., consumer., admin.) and each connector (source.cluster., target.cluster., " +
		"and producer.override. if that has an address) need their own."
	moreRoom = "add tasks or workers if there are fewer than partitions, and check the load of the target's brokers."
)

// Stack frames that show where a record failed, whatever the exception.
const (
	transformFrame = "TransformationChain"
	converterFrame = "Converter.fromConnectData"
)

// RecordHandlingFrame returns the stack frame of a trace that shows a failure within a transform or converter, or "".
func RecordHandlingFrame(trace string) string {
	return lists.FindOrZero([]string{transformFrame, converterFrame}, func(frame string) bool {
		return strings.Contains(trace, frame)
	})
}

// failureCauses is ordered from the specific to the general, because a stack trace also contains the exceptions that wrap its cause. The
// phrases are those of Kafka 2.4 to 4.1 and of the JDK.
var failureCauses = []FailureCause{
	// A client reads the first bytes of a TLS alert as the size of a response, and allocates that much (KAFKA-4090).
	{
		ID:       "out-of-memory",
		Family:   FamilyLoad,
		Blocks:   true,
		phrases:  []string{"OutOfMemoryError"},
		Settings: []string{"security.protocol", "buffer.memory"},
		Meaning:  "the JVM ran out of memory",
		Fix: "If this happens right at the start, a client speaks plaintext to a TLS listener (KAFKA-4090): set its security.protocol. Otherwise raise the heap " +
			"(KAFKA_HEAP_OPTS, or jvmOptions on Strimzi), or lower the producer's buffer.memory or tasks.max.",
	},
	{
		ID:       "class-not-found",
		Family:   FamilySetup,
		Blocks:   true,
		Settings: []string{"plugin.path", "policy.class", "handler.class", "interceptor.classes", "metric.reporters"},
		phrases:  []string{"ClassNotFoundException", "NoClassDefFoundError", "Failed to find any class that implements", " could not be found", "No LoginModule found", "unable to find LoginModule"},
		Meaning:  "a class that the configuration names, or that a plugin needs, cannot be loaded",
		Fix: "Correct the class name, or put its jar on every worker's class path (Kafka's libs directory, or CLASSPATH); plugin.path is not enough for a " +
			"replication policy or a login module. IdentityReplicationPolicy needs Kafka 3.0 or later.",
	},
	{
		ID:      "jar-mismatch",
		Family:  FamilySetup,
		Blocks:  true,
		phrases: []string{"NoSuchMethodError", "NoSuchFieldError", "AbstractMethodError", "UnsupportedClassVersionError"},
		Meaning: "a jar was built for another version of Kafka or Java",
		Fix:     "Use Kafka jars of one release only, and plugins built for that release and for the worker's Java version.",
	},

	{
		ID:      "tls-host-name",
		Family:  FamilyConnection,
		Blocks:  true,
		phrases: []string{"No subject alternative", "No name matching"},
		Meaning: "the TLS handshake fails: the broker's certificate does not contain the host name used",
		Fix:     "Use a name from the certificate in bootstrap.servers and the brokers' advertised.listeners, or reissue the certificate with that name.",
	},
	{
		ID:      "tls-expired",
		Family:  FamilyConnection,
		Blocks:  true,
		phrases: []string{"CertificateExpiredException", "CertificateNotYetValid", "certificate_expired", "validity check failed"},
		Meaning: "the TLS handshake fails: a certificate has expired or is not valid yet",
		Fix:     "Renew the certificate of the broker, of its CA or of MirrorMaker 2, whichever is out of date, and update the keystore or truststore.",
	},
	{ID: "tls-untrusted", Family: FamilyConnection, Blocks: true, Settings: []string{"ssl.truststore.location"},
		phrases: []string{"PKIX path", "unable to find valid certification path", "trustAnchors parameter"},
		Meaning: "the TLS handshake fails: the truststore lacks the CA of the broker's certificate",
		Fix:     "Add that cluster's CA certificate to the truststore, and set ssl.truststore.location for that cluster." + everyClient},
	{
		ID:       "tls-client-certificate",
		Family:   FamilyConnection,
		Blocks:   true,
		Settings: []string{"ssl.keystore.location"},
		phrases:  []string{"bad_certificate", "certificate_required", "certificate_unknown", "unknown_ca"},
		Meaning:  "the TLS handshake fails: the broker requires a client certificate, and got none that it trusts",
		Fix:      "Set ssl.keystore.location for that cluster to a keystore with a certificate from a CA that its brokers trust." + everyClient,
	},
	{
		ID:       "tls-store",
		Family:   FamilySetup,
		Blocks:   true,
		Settings: []string{"store.location", "store.type"},
		phrases:  []string{"Failed to load SSL keystore", "Failed to load PEM SSL", "password was incorrect", "UnrecoverableKeyException", "Invalid PEM"},
		Meaning:  "a TLS keystore or truststore cannot be loaded",
		Fix:      "Check that the file exists and is readable on every worker, and that its password and type (JKS, PKCS12, PEM) are correct.",
	},
	{
		ID:       "tls",
		Family:   FamilyConnection,
		Vague:    true,
		Blocks:   true,
		Settings: clientSecurity,
		phrases:  []string{"SSL handshake failed", "SslAuthenticationException", "SSLHandshakeException"},
		Meaning:  "the TLS handshake with a broker fails",
		Fix:      "Check that the port is a TLS listener, that the truststore has the broker's CA, and that the keystore has a client certificate if one is required.",
	},
	{ID: "jaas", Family: FamilySetup, Blocks: true, Settings: clientSecurity, phrases: []string{"JAAS config", "No serviceName defined"},
		Meaning: "a client uses SASL, but its JAAS configuration is missing or malformed",
		Fix:     "Set sasl.mechanism and sasl.jaas.config for that cluster, on one line that ends with a semicolon." + everyClient},
	{
		ID:       "sasl-mechanism",
		Family:   FamilyConnection,
		Blocks:   true,
		Settings: clientSecurity,
		phrases:  []string{"UnsupportedSaslMechanismException", "not enabled in the server", "IllegalSaslStateException", "Unexpected handshake request"},
		Meaning:  "authentication fails: the broker's listener does not offer the SASL mechanism used",
		Fix:      "Set sasl.mechanism for that cluster to one that the message lists as enabled; if it lists none, the listener does not use SASL: correct security.protocol.",
	},
	{
		ID:       CauseCredentials,
		Family:   FamilyConnection,
		Blocks:   true,
		Settings: []string{"sasl.jaas.config", "sasl.mechanism"},
		phrases: []string{"SaslAuthenticationException", "failed authentication due to", "LoginException", "SASL_AUTHENTICATION_FAILED",
			"Error reading field 'auth_bytes'", "field authBytes was serialized as null", "Invalid SASL mechanism response"},
		Meaning: "authentication fails: MirrorMaker 2's credentials are rejected",
		Fix:     "Correct the credentials in sasl.jaas.config for that cluster, and check that the user exists there for this sasl.mechanism." + everyClient,
	},

	{
		ID:       "topic-acl-sync",
		Family:   FamilySetup,
		SideTask: true,
		phrases:  []string{"Could not sync ACL of topic", "task: syncing topic ACLs", "SecurityDisabledException"},
		Meaning:  "topic ACLs cannot be replicated",
		Fix:      "Set sync.topic.acls.enabled=false. If ACLs are to be replicated, both clusters need an authorizer, and MirrorMaker 2 Describe on the source cluster and Alter on the target cluster.",
	},
	{
		ID:       "topic-config-sync",
		Family:   FamilySetup,
		SideTask: true,
		phrases:  []string{"Could not alter configuration of topic", "task: syncing topic configs", "Failed to sync configs for topic"},
		Meaning:  "topic configurations cannot be replicated",
		Fix:      "Grant DescribeConfigs on the source topics and AlterConfigs on the target topics, add a rejected setting to config.properties.exclude, or set sync.topic.configs.enabled=false.",
	},
	{
		ID:      CauseAclDenied,
		phrases: []string{"AuthorizationException", "AUTHORIZATION_FAILED", "Not authorized to ", "Topic authorization failed"},
		Meaning: "MirrorMaker 2's principal lacks an ACL",
		Fix: "Grant MirrorMaker 2's principal access to the denied resources. To list all the ACLs that " +
			"MirrorMaker 2 needs, run mm2doctor acls CONFIG --for mm2.",
	},
	{
		ID:       "replication-factor",
		Family:   FamilySetup,
		Blocks:   true,
		Settings: []string{"replication.factor"},
		phrases:  []string{"InvalidReplicationFactorException", "INVALID_REPLICATION_FACTOR"},
		Meaning:  "a topic cannot be created: its replication factor exceeds the number of available brokers",
		Fix: "Start the missing brokers, or lower all of these to the number of brokers: replication.factor, checkpoints.topic.replication.factor, heartbeats.topic.replication.factor, " +
			"offset-syncs.topic.replication.factor, config.storage.replication.factor, offset.storage.replication.factor, status.storage.replication.factor.",
	},
	{
		ID:       "topic-policy",
		Family:   FamilySetup,
		Settings: []string{"replication.factor"},
		phrases:  []string{"PolicyViolationException", "POLICY_VIOLATION"},
		Meaning:  "a policy of the cluster rejects a topic or its settings",
		Fix:      "Set what the message demands (often replication.factor=3; the default is 2), add a forbidden setting to config.properties.exclude, or create the topic manually.",
	},
	// Connect verifies the cleanup.policy and partition count of its own topics since 2.6.0 (KAFKA-9216).
	{
		ID:       "worker-topic",
		Family:   FamilySetup,
		Blocks:   true,
		Settings: []string{"storage.topic"},
		phrases:  []string{"is required to have 'cleanup.policy=compact'", "is required to have a single partition"},
		Meaning:  "one of the worker's own topics has the wrong cleanup.policy or number of partitions, as when a broker created it automatically",
		Fix:      "Set cleanup.policy=compact on the topic that the message names. The config topic must also have exactly one partition.",
	},
	{ID: "override-policy", Family: FamilySetup, Blocks: true, phrases: []string{"policy does not allow"},
		Meaning: "the worker forbids connectors to override client settings",
		Fix:     "Set connector.client.config.override.policy=All on every worker, or remove the .override. settings from the connector."},
	{
		ID:       "converter",
		Family:   FamilySetup,
		Blocks:   true,
		Settings: []string{"transforms", ".converter"},
		phrases:  []string{"for ByteArrayConverter", "ByteArrayConverter is not compatible"},
		Meaning:  "a transform, such as InsertHeader, produces a header, key or value that is not bytes, and ByteArrayConverter rejects it",
		Fix: "With InsertHeader, and source records without headers, set header.converter to " + SimpleHeaderConverterClass + ". " +
			"Otherwise replace the transform by one that produces bytes, or remove it if nothing relies on it.",
	},
	{
		ID:       "transform",
		Family:   FamilySetup,
		Blocks:   true,
		Settings: []string{"transforms"},
		phrases:  []string{transformFrame, "Unknown magic byte", "Only Struct objects supported", "Only Map objects supported"},
		Meaning:  "a transform fails on a record. MirrorMaker 2 hands it raw bytes, from every topic of the connector, including heartbeats",
		Fix: "Apply the transform only to the topics whose format it understands, with a predicate (TopicNameMatches) or a connector of its own, or remove it. " +
			"Do not set errors.tolerance=all: it drops those records.",
	},
	{
		ID:       "other-converter",
		Family:   FamilySetup,
		Blocks:   true,
		Settings: []string{".converter"},
		phrases:  []string{converterFrame},
		Meaning:  "a converter fails on MirrorMaker 2's records, which are raw bytes",
		Fix:      "Set key.converter and value.converter of each MirrorMaker 2 connector to org.apache.kafka.connect.converters.ByteArrayConverter.",
	},
	{ID: "compression-library", Family: FamilySetup, Blocks: true, phrases: []string{"UnsatisfiedLinkError", "SnappyError"},
		Meaning: "the native library of a compression codec cannot be loaded",
		Fix:     "Give the JVM a writable temporary directory that allows execution (java.io.tmpdir), and run it on a system with glibc."},
	{
		ID:      "setting",
		Family:  FamilySetup,
		Blocks:  true,
		phrases: []string{"Missing required configuration", " for configuration ", "Invalid url in bootstrap.servers", "PatternSyntaxException"},
		Meaning: "a setting is missing or has an invalid value",
		Fix:     "Correct the setting that caused this error. mm2doctor check finds most such mistakes.",
	},
	{
		ID:      "broker-version",
		Family:  FamilySetup,
		phrases: []string{"UnsupportedVersionException", "UNSUPPORTED_VERSION", "UNSUPPORTED_FOR_MESSAGE_FORMAT"},
		Meaning: "a broker does not support a request that MirrorMaker 2 sends",
		Fix:     "Turn off the feature that needs the request (such as sync.topic.configs.enabled or sync.topic.acls.enabled), or upgrade the brokers. Kafka 4 needs brokers of 2.1 or later (KIP-896).",
	},
	{
		ID:       "transaction-timeout",
		Family:   FamilySetup,
		Blocks:   true,
		Settings: []string{"transaction.timeout.ms"},
		phrases:  []string{"transaction timeout is larger than", "INVALID_TRANSACTION_TIMEOUT"},
		Meaning:  "the producer's transaction.timeout.ms is above the target's transaction.max.timeout.ms",
		Fix:      "Lower the producer's transaction.timeout.ms; brokers allow 15 minutes by default.",
	},
	{
		ID:      "fenced",
		Family:  FamilySetup,
		phrases: []string{"ProducerFencedException", "InvalidProducerEpochException", "PRODUCER_FENCED", "INVALID_PRODUCER_EPOCH"},
		Meaning: "a producer was fenced: its transaction timed out, or another instance uses the same transactional ID",
		Fix:     "Check that only one deployment runs this flow, and that the producer's transaction.timeout.ms exceeds offset.flush.interval.ms.",
	},
	{ID: "port-in-use", Family: FamilySetup, Blocks: true, Settings: []string{"listeners"}, phrases: []string{"BindException"},
		Meaning: "the worker cannot open its REST port",
		Fix:     "Set listeners to a free port on an address of this host."},
	{
		ID:       "rest-forwarding",
		Family:   FamilySetup,
		Settings: []string{"listeners", "rest.advertised.host.name"},
		phrases:  []string{"Error trying to forward REST request", "IO error forwarding REST request"},
		Meaning:  "a worker cannot reach the leader's REST address, so new task configurations are not stored",
		Fix:      "Set rest.advertised.host.name and rest.advertised.port on each worker to an address that the other workers can reach.",
	},

	{ID: "dns", Family: FamilyConnection, Blocks: true, phrases: []string{"No resolvable bootstrap urls"},
		Meaning: "no host name in bootstrap.servers can be resolved",
		Fix:     "Correct bootstrap.servers for that cluster, or the DNS of the host or pod that runs MirrorMaker 2."},
	{
		ID:      "unknown-host",
		Family:  FamilyConnection,
		phrases: []string{"UnknownHostException", "DNS resolution failed"},
		Meaning: "a broker's host name cannot be resolved",
		Fix:     "Make the name resolvable (DNS) where MirrorMaker 2 runs. If it is not in bootstrap.servers, it comes from the broker's advertised.listeners.",
	},
	{
		ID:       "unreachable",
		Family:   FamilyConnection,
		Settings: []string{"bootstrap.servers"},
		phrases:  []string{") could not be established"},
		Meaning:  "a broker is unreachable",
		Fix:      "Check that the broker is running, and that the network and firewall let MirrorMaker 2 reach it. An address that is not in bootstrap.servers comes from the broker's advertised.listeners.",
	},
	{
		ID:        causeRequestTimeout,
		Family:    FamilyConnection,
		IsTimeout: true,
		Settings:  []string{"request.timeout.ms"},
		Meaning:   "requests to a broker time out: the link is slow or drops packets, or the broker is overloaded or throttles them",
		Fix: "Check the network and the firewall between MirrorMaker 2 and that broker, in both directions, and its quotas. " +
			"On a slow link, raise that client's request.timeout.ms, or make its requests smaller (fetch.max.bytes, max.request.size).",
	},
	{
		ID:       "disconnected",
		Family:   FamilyConnection,
		Vague:    true,
		Settings: append([]string{"bootstrap.servers"}, clientSecurity...),
		phrases:  []string{"Bootstrap broker ", "terminated during authentication", "InvalidReceiveException", "Cancelled in-flight API_VERSIONS"},
		Meaning:  "a broker closes or refuses the connection before it answers: something on the way cuts it, or security.protocol does not match",
		Fix: "If it worked before, check the broker, and any firewall or proxy on the way. " +
			"Otherwise check the port, and set security.protocol (and the SASL or TLS settings) for that cluster to what its listener expects." + everyClient,
	},
	{
		ID:       "produce-disconnected",
		Family:   FamilyConnection,
		Vague:    true,
		Settings: []string{"max.request.size"},
		phrases:  []string{"NETWORK_EXCEPTION", "NetworkException"},
		Meaning:  "the target closes the connection during a produce request",
		Fix: "If it happens at once, the request may exceed the target's limit (socket.request.max.bytes; about 1 MB on Azure Event Hubs): lower the producer's max.request.size. " +
			"If it happens after idle periods, set connections.max.idle.ms below the timeout of the load balancer. Otherwise check whether brokers restart.",
	},
	{
		ID:       "no-answer",
		Family:   FamilyConnection,
		Vague:    true,
		Settings: clientSecurity,
		phrases:  []string{"Timed out waiting for a node assignment", "Timed out waiting to send the call", "Failed to connect to and describe Kafka cluster", "Timeout expired while fetching topic metadata"},
		Meaning:  "no broker of a cluster answers: it is unreachable, or security.protocol does not match its listener",
		Fix:      "Check bootstrap.servers, the brokers' advertised.listeners, the firewall and security.protocol for both clusters." + everyClient,
	},
	{
		ID:       "commit-for-missing-topic",
		Family:   FamilySetup,
		Settings: []string{"policy.class", "policy.separator"},
		phrases:  []string{"UnknownTopicOrPartitionException: Failed altering"},
		Meaning:  "checkpoints name topics that the target does not have",
		Fix:      "Give the checkpoint connector the same replication.policy.class, separator and aliases as the source connector (MM2D-209). If those topics were deleted, see MM2D-218.",
	},
	{
		ID:      CauseMissingTopic,
		Family:  FamilySetup,
		phrases: []string{"UNKNOWN_TOPIC_OR_PARTITION", "not present in metadata after", "unknown topic or partition error"},
		Meaning: "a client uses a topic or partition that does not exist",
		Fix:     "If it is a target topic, create it with as many partitions as the source topic, or grant Create and Alter on it. A deleted source topic is dropped at the next topic refresh.",
	},

	{
		ID:       CausePositionLost,
		Family:   FamilyLoad,
		Settings: []string{"auto.offset.reset"},
		phrases:  []string{" is out of range for partition "},
		Meaning:  "a consumer's position no longer exists: retention deleted records before they were read, or the topic was truncated or recreated",
		Fix:      "If it is the source task's consumer, those records never reach the target. Compare the topic with mm2doctor compare, and keep the source's retention longer than any outage of MirrorMaker 2.",
	},
	{
		ID:      "no-leader",
		Family:  FamilySetup,
		phrases: []string{"have leader brokers without a matching listener", "LEADER_NOT_AVAILABLE", "LISTENER_NOT_FOUND"},
		Meaning: "some partitions have no leader on the listener that MirrorMaker 2 uses",
		Fix:     "Describe the topic that the message names. Start the brokers that are down, and give every broker that listener. For a topic that was just created, this passes.",
	},
	{
		ID:      "no-coordinator",
		Family:  FamilySetup,
		phrases: []string{"COORDINATOR_NOT_AVAILABLE", "CoordinatorNotAvailableException"},
		Meaning: "a cluster has no group or transaction coordinator",
		Fix:     "Check that __consumer_offsets exists there and has leaders. It is not created while there are fewer brokers than offsets.topic.replication.factor.",
	},
	{
		ID:      "unreadable-batch",
		Family:  FamilySetup,
		Blocks:  true,
		phrases: []string{"when fetching the next record from", "CorruptRecordException", "Encountered corrupt message"},
		Meaning: "a record batch is corrupt, or the consumer cannot decompress it",
		Fix:     "Read that offset with kafka-console-consumer.sh. If that fails too, let another replica lead the partition; as a last resort, move the connector's stored offset past the batch, which loses it.",
	},
	{
		ID:      "sequence",
		Family:  FamilySetup,
		phrases: []string{"OutOfOrderSequenceException", "OUT_OF_ORDER_SEQUENCE_NUMBER", "UnknownProducerIdException", "UNKNOWN_PRODUCER_ID", "InvalidPidMappingException"},
		Meaning: "the target has lost the state of an idempotent producer, as when retention deletes records with old timestamps at once",
		Fix:     "Check the target topic's retention.ms against the age of the replicated records, and the target for unclean leader elections. Then compare the topic with mm2doctor compare.",
	},
	{
		ID:        "produce-timeout",
		IsTimeout: true,
		Family:    FamilyLoad,
		Settings:  []string{"request.timeout.ms"},
		phrases:   []string{"REQUEST_TIMED_OUT", "THROTTLING_QUOTA_EXCEEDED"},
		Meaning:   "the target does not answer produce requests in time",
		Fix: "Check the network to the target, its load, its quotas and its under-replicated partitions. " +
			"On a slow link, raise the producer's request.timeout.ms.",
	},

	// Up to 3.0.0, a task's commit of its source offsets waits until the target has acknowledged every outstanding
	// record (KAFKA-12226).
	{
		ID:        "offset-flush",
		IsTimeout: true,
		Family:    FamilyLoad,
		Settings:  []string{"offset.flush.timeout.ms", "buffer.memory", "tasks.max"},
		phrases: []string{"Failed to flush, timed out", "Timed out waiting to flush offsets",
			"waiting for previous offset flush", "} Failed to commit offsets"},
		Meaning: "a task fails to commit its source offsets, usually because the flush times out; after a restart it replicates records again",
		Fix: "With only a few outstanding records, the target is not answering: check the connection, and keep connections.max.idle.ms of the worker's producer below any load balancer's timeout. " +
			"With thousands, raise offset.flush.timeout.ms or lower the producer's buffer.memory; " + moreRoom + " Before 3.0.1, upgrade (KAFKA-12226).",
	},
	{
		ID:        "buffer-full",
		IsTimeout: true,
		Family:    FamilyLoad,
		Settings:  []string{"buffer.memory", "tasks.max"},
		phrases:   []string{"BufferExhaustedException", "Failed to allocate"},
		Meaning:   "the producer's buffer is full: the target accepts records more slowly than they are read",
		Fix:       "Raise the producer's batch.size and linger.ms; " + moreRoom,
	},
	{
		ID:        "slow-admin-task",
		IsTimeout: true,
		Family:    FamilyLoad,
		Settings:  []string{"admin.timeout.ms"},
		phrases:   []string{"timed out running task: loading initial set of", "timed out running task: creating", " took too long ("},
		Meaning:   "listing or creating topics or groups takes longer than admin.timeout.ms (60 s by default)",
		Fix:       "Check that all brokers of both clusters are reachable. If they are, raise admin.timeout.ms, or select fewer topics and groups.",
	},
	{
		ID:        "config-topic-behind",
		IsTimeout: true,
		Family:    FamilyLoad,
		Settings:  []string{"config.storage.topic", "group.id"},
		phrases:   []string{"Didn't reach end of config log quickly enough", "Join group completed, but assignment failed"},
		Meaning:   "the worker cannot catch up with its config topic, so it gets no tasks",
		Fix: "Check that all workers with this group.id use the same config.storage.topic, and that the topic is available and " +
			"compacted. If it is large, raise worker.sync.timeout.ms.",
	},
}

// MatchFailureCause returns the cause that a log message or stack trace names, or nil. text must not contain record data.
func MatchFailureCause(text string) *FailureCause {
	return findCause(func(c FailureCause) bool { return ContainsAny(text, c.phrases) })
}

var requestTimeout = lazy.MustCompile(`Disconnecting from node -?\d+ due to (?:request|socket connection setup) timeout`)

// MatchFailureBelowWarn returns the cause that a message below WARN names, or nil, and the words that name it. A healthy
// client logs such a message now and then, so it is no fault by itself.
func MatchFailureBelowWarn(message string) (cause *FailureCause, words string) {
	if match := requestTimeout.FindStringSubmatch(message); match != nil {
		return LookupFailureCause(causeRequestTimeout), strings.Clone(match[0])
	}
	return nil, ""
}

// LookupFailureCause returns the cause with the given ID, or nil.
func LookupFailureCause(id string) *FailureCause {
	return findCause(func(c FailureCause) bool { return c.ID == id })
}

// Refine replaces a Vague cause by the most specific connection failure that the log also shows. isLogged reports
// whether the log shows the cause with a given ID. If there is no such failure, or c is nil or not Vague, Refine
// returns c.
func (c *FailureCause) Refine(isLogged func(id string) bool) *FailureCause {
	if c == nil || !c.Vague {
		return c
	}
	return findCause(func(o FailureCause) bool { return o.ID == c.ID || o.Family == FamilyConnection && isLogged(o.ID) })
}

func findCause(fits func(FailureCause) bool) *FailureCause {
	if i := slices.IndexFunc(failureCauses, fits); i >= 0 {
		return &failureCauses[i]
	}
	return nil
}
