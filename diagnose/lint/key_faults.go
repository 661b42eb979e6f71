package lint

// keyFault is a reason why a key has no effect, or not the intended one. keyWordings explains each.
type keyFault int

const (
	noKeyFault keyFault = iota

	// Keys that nothing reads.
	misspeltKey
	misspeltKeyInEffect
	misspeltKeyOfOtherConnector
	misspeltOldName
	unknownKey
	keyOfCustomClass
	foreignKey
	internalConverterKey
	configPartitionsKey
	brokerKey
	brokerTopicDefault
	sinkTopicsRegex
	sinkDeadLetterQueue
	groupMembershipKey
	autoCommitKey

	// Keys of another release.
	removedKey
	renamedKey
	oldNameBesideNew
	jmxReporterSwitch
	keyTooNew
	nameTooNew
	connectionKeyTooNew
	clientKeyNotInRelease
	clientKeyNotPassedOn

	// Keys that a Kafka client receives.
	transactionalProducer
	misspeltTransactionalID
	keyOfOtherClient
	misspeltClientKey
	clientKeyOfCustomClass
	unknownClientKey
	offsetSyncProducerOnly

	// Keys in a connector's configuration.
	classOfAllConnectors
	keyOnWrongConnector
	clustersOnConnector
	flowPrefixOnConnector
	flowPrefixOnValidKey
	connectorKeyWithPrefix
	launcherKeyWithPrefix
	consumerOverride
	sideWithoutCluster
	aliasOnConnector
	connectionKeyWithoutSide
	groupOnConnector
	workerKeyOnConnector
	clientKeyOnConnector

	// Keys under source.cluster. or target.cluster.
	workerKeyUnderSide
	clientKeyUnderSide
	connectorKeyUnderSide
	addressUnderSide
	clusterKeyUnderSide

	// Keys under a cluster alias.
	overrideUnderAlias
	clusterAfterAlias
	mirrorKeyUnderAlias
	connectorKeyUnderAlias
	clientKeyUnderAlias
	misspeltKeyUnderAlias

	// Keys in mm2.properties that need a flow or a cluster alias as their prefix.
	mistypedArrow
	mirrorKeyWithoutFlow
	overrideWithoutFlow
	pluginKeyWithoutFlow
	clientKeyWithoutAlias
	groupKeyWithoutAlias
	clientKeyWithoutPrefix
	clientIDWithoutPrefix
	workerKeyNeedsAlias
	workerKeyWithoutAlias

	// Keys in a KafkaMirrorMaker2 resource.
	setByOperator
	setFromConnectorVersion
	setFromClusterSection
	filterOnConnector
	replacedByField
	forbiddenByOperator
	renamedField
	clientKeyInClusterConfig
	workerKeyOnOtherCluster
)
