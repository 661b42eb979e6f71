package lint

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// keyWording is what a finding says about a keyFault. ineffectiveKey.fillIn replaces the names in braces with facts.
type keyWording struct {
	slug        finding.Slug
	severity    finding.Severity // the default; a rule may override it
	cause       string
	advice      string // empty if the fix is to replace or remove the key
	consequence string // empty if the only consequence is that the default applies
}

var keyWordings = map[keyFault]keyWording{
	misspeltKey: {
		slug:     slugs.MisspeltKey,
		severity: finding.Warning,
		cause: `Unknown setting "{key}"; did you mean "{similar}"? MirrorMaker 2 silently ignores unknown ` +
			"settings, so the default applies.",
	},
	misspeltKeyInEffect: {
		slug:     slugs.MisspeltKey,
		severity: finding.Info,
		cause:    `Unknown setting "{key}"; did you mean "{similar}"? The line is ignored, but {similar} already has this value.`,
	},
	misspeltKeyOfOtherConnector: {
		slug:     slugs.MisspeltKey,
		severity: finding.Warning,
		cause:    `Unknown setting "{key}". It looks like {similar}, which is read by the {readers}.`,
	},
	misspeltOldName: {
		slug:     slugs.MisspeltKey,
		severity: finding.Warning,
		cause:    "Unknown setting {key}; it looks like the old name of {similar}. It is silently ignored.",
	},
	unknownKey: {
		slug:     slugs.UnknownKey,
		severity: finding.Warning,
		cause:    "{key} is not a setting of MirrorMaker 2, Connect or the Kafka clients. It is silently ignored.",
	},
	keyOfCustomClass: {
		slug:     slugs.UnknownKey,
		severity: finding.Info,
		cause:    "Kafka has no setting {key}; only the custom class configured here can read it.",
	},
	foreignKey: {
		slug:     slugs.UnknownKey,
		severity: finding.Info,
		cause:    "Kafka has no setting {key}. Its name suggests that a plug-in or a vendor's build reads it.",
	},
	internalConverterKey: {
		slug:     slugs.UnknownKey,
		severity: finding.Info,
		cause:    "{key} is obsolete: Connect removed the settings of its internal converters in 3.0 (KIP-738).",
		advice:   "Remove the line; it has no effect.",
	},
	configPartitionsKey: {
		slug:     slugs.UnknownKey,
		severity: finding.Info,
		cause:    "Connect has no setting {key}; its config topic always has one partition.",
		advice:   "Remove the line; it has no effect.",
	},
	brokerKey: {
		slug:     slugs.UnknownKey,
		severity: finding.Info,
		cause:    "{key} is a broker setting; MirrorMaker 2 does not read it.",
		advice:   "Remove the line; it has no effect.",
	},
	brokerTopicDefault: {
		slug:     slugs.UnknownKey,
		severity: finding.Warning,
		cause:    "{key} is a broker setting; MirrorMaker 2 does not read it.",
	},
	sinkTopicsRegex: {
		slug:     slugs.NoEffectKey,
		severity: finding.Warning,
		cause:    "Only sink connectors have topics.regex; MirrorMaker 2 accepts regular expressions in topics.",
	},
	sinkDeadLetterQueue: {
		slug:     slugs.NoEffectKey,
		severity: finding.Info,
		cause:    "Only sink connectors have a dead letter queue; MirrorMaker 2 uses source connectors.",
	},
	groupMembershipKey: {
		slug:     slugs.NoEffectKey,
		severity: finding.Info,
		cause: "MirrorMaker 2 assigns partitions to its consumers directly: they do not join a group or " +
			"subscribe, so {key} has no effect.",
	},
	autoCommitKey: {
		slug:     slugs.NoEffectKey,
		severity: finding.Info,
		cause: "MirrorMaker 2 always sets enable.auto.commit to false for its consumers, so {key} has no effect with any prefix. " +
			"It stores its progress in Connect's offsets topic.",
	},
	removedKey: {
		slug:     slugs.RemovedKey,
		severity: finding.Info,
		cause:    "{key} is deprecated since {deprecated} and ignored from {removed} on.",
	},
	renamedKey: {
		slug:     slugs.RemovedKey,
		severity: finding.Warning,
		cause: "{key} is deprecated since {deprecated} and ignored from {removed} on, where the default of " +
			"{similar} applies instead.",
	},
	oldNameBesideNew: {
		slug:     slugs.RemovedKey,
		severity: finding.Warning,
		cause: "{key} is the old name of {similar}, which is also set and takes precedence, so this line has no " +
			"effect.",
		advice: "Copy any values that you still need from this line to {prefix}{similar}, then remove this line.",
	},
	jmxReporterSwitch: {
		slug:     slugs.RemovedKey,
		severity: finding.Info,
		cause: "{key} is read only by MirrorMaker 2 3.4 to 3.9; from 4.0 on, metric.reporters includes " +
			"JmxReporter by default.",
	},
	keyTooNew: {
		slug:     slugs.VersionTooOldForKey,
		severity: finding.Warning,
		cause:    "{key} was added in {since}. MirrorMaker 2 {version} ignores it.",
	},
	nameTooNew: {
		slug:     slugs.VersionTooOldForKey,
		severity: finding.Warning,
		cause: "{key} was added in {since}; it was previously called {similar}. MirrorMaker 2 {version} ignores " +
			"it.",
	},
	connectionKeyTooNew: {
		slug:     slugs.VersionTooOldForKey,
		severity: finding.Warning,
		cause:    "MirrorMaker 2 {version} does not pass {key} on to its clients yet.",
	},
	clientKeyNotInRelease: {
		slug:     slugs.VersionTooOldForKey,
		severity: finding.Warning,
		cause:    "The clients of MirrorMaker 2 {version} have no setting {key}.",
	},
	clientKeyNotPassedOn: {
		slug:     slugs.NoEffectKey,
		severity: finding.Warning,
		cause:    "MirrorMaker 2 {version} does not pass {key} on to its connectors; from 2.8 on it does.",
	},
	transactionalProducer: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause: "With a transactional.id, every write of this MirrorMaker 2 producer fails. Such a producer needs " +
			"an open transaction, and MirrorMaker 2 never opens one. Exactly-once is configured on the " +
			"worker (exactly.once.source.support).",
		advice:      "Remove the line.",
		consequence: "Records are not written, and without offset syncs no offsets are translated.",
	},
	misspeltTransactionalID: {
		slug:     slugs.UnknownKey,
		severity: finding.Warning,
		cause: "The Kafka {client} has no setting {key}. Do not set transactional.id either, because this " +
			"{client} must not use its own transactions. Exactly-once is configured on the worker " +
			"(exactly.once.source.support).",
	},
	keyOfOtherClient: {
		slug:     slugs.UnknownKey,
		severity: finding.Info,
		cause:    "The Kafka {client} has no setting {key}.",
	},
	misspeltClientKey: {
		slug:     slugs.MisspeltKey,
		severity: finding.Warning,
		cause:    "The Kafka {client} has no setting {key}; did you mean {similar}?",
	},
	clientKeyOfCustomClass: {
		slug:     slugs.UnknownKey,
		severity: finding.Info,
		cause:    "The {client} has no built-in setting {key}; a custom class configured for it could read it.",
	},
	unknownClientKey: {
		slug:     slugs.UnknownKey,
		severity: finding.Warning,
		cause:    "The Kafka {client} has no setting {key}. It is silently ignored.",
	},
	offsetSyncProducerOnly: {
		slug:     slugs.NoEffectKey,
		severity: finding.Info,
		cause: "{prefix}{key} applies only to the producer that writes offset syncs. Replicated records are " +
			"written by the Connect worker's producer.",
	},
	classOfAllConnectors: {
		slug:     slugs.CheckpointConnectorMissing,
		severity: finding.Error,
		cause: "This line sets the same class for the source, checkpoint and heartbeat connectors. As a result, " +
			"either nothing is replicated or no checkpoints are emitted. Without the line, each connector gets its " +
			"correct class.",
		advice:      "Remove the line.",
		consequence: "Either no group offsets are replicated, or nothing is replicated at all.",
	},
	keyOnWrongConnector: {
		slug:     slugs.KeyOnWrongConnector,
		severity: finding.Info,
		cause:    "{key} is read by the {readers}; the {connector} ignores it.",
	},
	clustersOnConnector: {
		slug:     slugs.NoEffectKey,
		severity: finding.Info,
		cause:    "Only connect-mirror-maker reads the clusters setting; connectors do not.",
	},
	flowPrefixOnConnector: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause: "Flow prefixes work only in the mm2.properties of dedicated mode; a connector does not recognize " +
			"{key}.",
	},
	flowPrefixOnValidKey: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause: "Flow prefixes work only in the mm2.properties of dedicated mode; a connector does not recognize " +
			"{key}.",
		advice: "If the line is for this connector's flow, use {similar} instead of {key}; otherwise remove it.",
	},
	connectorKeyWithPrefix: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "A connector reads {key} without a prefix; with the prefix {prefix}. it has no effect.",
	},
	launcherKeyWithPrefix: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "connect-mirror-maker reads {key} itself, and only without a prefix; it has no effect here.",
	},
	consumerOverride: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause: "{key} has no effect: Connect passes it only to the consumers of sink connectors. MirrorMaker 2's" +
			" consumers use the prefix consumer. or source.consumer. instead.",
	},
	connectionKeyWithoutSide: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause: "A connector's clients read {key} only with the prefix source.cluster. or target.cluster.; " +
			"without a prefix it has no effect.",
	},
	sideWithoutCluster: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "{key} has no effect: address and security settings need the prefix source.cluster. or target.cluster.",
	},
	aliasOnConnector: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "A cluster alias works as a prefix only in the mm2.properties of dedicated mode; a connector does not recognize {key}.",
	},
	groupOnConnector: {
		slug:     slugs.NoEffectKey,
		severity: finding.Warning,
		cause: "The connector has no consumer group: it assigns partitions itself and stores its offsets in " +
			"Connect's offsets topic. group.id is a worker setting.",
	},
	workerKeyOnConnector: {
		slug:     slugs.NoEffectKey,
		severity: finding.Info,
		cause:    "{key} is a Connect worker setting; it has no effect in a connector's configuration.",
	},
	clientKeyOnConnector: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause: "{key} is a Kafka client setting; without a client prefix ({client prefix}{key}) it has no " +
			"effect.",
	},
	workerKeyUnderSide: {
		slug:     slugs.NoEffectKey,
		severity: finding.Info,
		cause: "{key} is a Connect worker setting and belongs in the worker's properties file; connectors do not" +
			" read it.",
	},
	clientKeyUnderSide: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    `The prefix "{prefix}" works only for address and security settings, so {key} has no effect.`,
	},
	connectorKeyUnderSide: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "{key} is a connector setting; it has no effect under the prefix {prefix}.",
	},
	addressUnderSide: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "{key} has no effect in mm2.properties: addresses are set with the cluster alias as the prefix.",
	},
	clusterKeyUnderSide: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "{key} has no effect in mm2.properties: cluster settings use the cluster alias as the prefix.",
	},
	overrideUnderAlias: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause: "{key} is read only with a flow prefix; with a cluster prefix the client receives " +
			"override.{similar}, which is not a setting.",
	},
	clusterAfterAlias: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "Do not put cluster. after a cluster alias: {key} has no effect.",
	},
	mirrorKeyUnderAlias: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "{key} is a MirrorMaker 2 connector setting; it has no effect with a cluster prefix.",
	},
	connectorKeyUnderAlias: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "{key} is a connector setting; it has no effect with a cluster prefix.",
	},
	clientKeyUnderAlias: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "{key} is a Kafka client setting; after a cluster prefix it is read only as {client prefix}{key}.",
	},
	misspeltKeyUnderAlias: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause: "Unknown setting {key}. It looks like {similar}, which is a MirrorMaker 2 connector setting and " +
			"has no effect with a cluster prefix.",
	},
	mistypedArrow: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "The prefix of a flow needs -> between the two aliases, so {key} is ignored.",
	},
	mirrorKeyWithoutFlow: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "Without a prefix, {key} is not passed to any connector.",
	},
	overrideWithoutFlow: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "Without a flow prefix, {key} is not passed to any connector.",
	},
	pluginKeyWithoutFlow: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause: "connect-mirror-maker passes on a setting without a prefix only if a connector defines it by " +
			"name, so {key} is dropped.",
	},
	clientKeyWithoutAlias: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause: "connect-mirror-maker reads client settings only with a cluster alias or flow prefix; without " +
			"one, {key} has no effect.",
	},
	groupKeyWithoutAlias: {
		slug:     slugs.WrongPrefix,
		severity: finding.Info,
		cause: "connect-mirror-maker reads client settings only with a cluster alias or flow prefix; without " +
			"one, {key} has no effect.",
		advice: "Remove the line: MirrorMaker 2's consumers do not join a group, so it has no effect with an " +
			"alias prefix either.",
	},
	clientKeyWithoutPrefix: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause:    "{key} is a Kafka client setting; without a prefix it has no effect.",
	},
	clientIDWithoutPrefix: {
		slug:     slugs.NoEffectKey,
		severity: finding.Info,
		cause:    "Without a prefix, client.id is not passed to any client.",
	},
	workerKeyNeedsAlias: {
		slug:     slugs.NoEffectKey,
		severity: finding.Info,
		cause:    "{key} is a worker setting; the worker reads it with the prefix of the cluster it writes to.",
	},
	workerKeyWithoutAlias: {
		slug:     slugs.NoEffectKey,
		severity: finding.Info,
		cause: "{key} is a worker setting; the worker reads it with the prefix of the cluster it writes to. " +
			"Without a prefix it has no effect.",
	},
	setByOperator: {
		slug:     slugs.OperatorManagedKey,
		severity: finding.Info,
		cause:    "The operator sets {key} itself and ignores this value.",
	},
	setFromConnectorVersion: {
		slug:     slugs.OperatorManagedKey,
		severity: finding.Info,
		cause:    "The operator sets {key} from the connector's version.",
	},
	setFromClusterSection: {
		slug:     slugs.OperatorManagedKey,
		severity: finding.Info,
		cause: "The operator sets {key} from the cluster's own section. Up to Strimzi 0.48 that value takes " +
			"precedence; from 0.49 on, this one does.",
	},
	filterOnConnector: {
		slug:     slugs.OperatorManagedKey,
		severity: finding.Info,
		cause: "This belongs in {similar} of the mirror, which applies to both connectors and, if set, overrides" +
			" this setting.",
	},
	replacedByField: {
		slug:     slugs.OperatorManagedKey,
		severity: finding.Info,
		cause:    "v1 of the resource has a dedicated field for {key}, {similar}, which takes precedence.",
	},
	forbiddenByOperator: {
		slug:     slugs.OperatorManagedKey,
		severity: finding.Info,
		cause: "The operator does not pass {key} to the worker: it sets the address and security settings " +
			"itself, from tls and authentication.",
	},
	renamedField: {
		slug:     slugs.RemovedKey,
		severity: finding.Warning,
		cause:    "{key} is deprecated, and removed in v1 of the resource; its new name is {similar}.",
	},
	clientKeyInClusterConfig: {
		slug:     slugs.WrongPrefix,
		severity: finding.Warning,
		cause: "MirrorMaker 2's clients take only address and security settings from a cluster's config, so " +
			"{key} has no effect there.",
	},
	workerKeyOnOtherCluster: {
		slug:     slugs.NoEffectKey,
		severity: finding.Info,
		cause: "{key} is a worker setting, and the worker is connected to another cluster, so it has no effect " +
			"here.",
	},
}
