package mm2

// DeploymentMode is a way of running MirrorMaker 2. It decides where settings are written, and how the connectors are restarted.
type DeploymentMode string

const (
	ModeDedicated  DeploymentMode = "dedicated"   // connect-mirror-maker.sh with an mm2.properties file
	ModeConnect    DeploymentMode = "connect"     // connectors on a Kafka Connect cluster
	ModeStrimzi    DeploymentMode = "strimzi"     // a KafkaMirrorMaker2 resource
	ModeMSKConnect DeploymentMode = "msk-connect" // connectors on Amazon MSK Connect
	// ModeDiscovered is for a flow that was found on the clusters, without any configuration.
	ModeDiscovered DeploymentMode = "discovered"
	// ModeKafka is for a fix that acts on brokers, topics or groups, and so is the same however MirrorMaker 2 is run.
	ModeKafka DeploymentMode = "kafka"
)
