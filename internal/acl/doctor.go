package acl

// addMM2Doctor adds the ACLs that mm2doctor's own principal needs for b.purpose.
func (b builder) addMM2Doctor() {
	const setOffsets = "commit offsets; Delete is for a rollback, which deletes offsets that did not exist before"
	topics := b.replicatedTopics()
	switch b.purpose {
	case PurposeDiagnose:
		b.addDiagnose()
	case PurposeTranslate:
		b.addTranslate()
	case PurposeCompare:
		b.add(b.Source, "without it the topic list is treated as incomplete, and each topic must be named with --topic", wholeCluster, describe)
		b.add(b.Source, "read the source topics", topics, read)
		b.add(b.Target, "read the target topics", b.remoteTopics(topics), read)
	case PurposeApply:
		b.add(b.Target, setOffsets, b.replicatedGroups(), read, remove)
		if !b.Policy().KeepsNames() {
			b.add(b.Target, "only for cutover, which also sets offsets in the topics that the producers write after the move", topics, read)
		}
	case PurposeFailback:
		b.add(b.Source, setOffsets, b.replicatedGroups(), read, remove)
	}
}

func (b builder) addTranslate() {
	topics := b.replicatedTopics()
	b.add(b.Source, "compare source records with the replicated records; not needed with --no-records", topics, read)
	b.add(b.Target, "read the target topics; Kafka also requires this to commit offsets for them", b.remoteTopics(topics), read)
	// DescribeProducers (KIP-664) needs Read, also on the output topics, which are covered if they are replicated.
	b.add(b.Source, "optional: shows cutover and the state file which topics a group writes in its transactions",
		literalResources(kindTopic, "__consumer_offsets"), read)
}

// addDiagnose adds the ACLs that mm2doctor's own principal needs for the diagnose command.
func (b builder) addDiagnose() {
	for _, cluster := range []string{b.Source, b.Target} {
		b.add(cluster, "list all groups; read broker configs and ACLs", wholeCluster, describe, describeConfigs)
		b.add(cluster, "describe group members and offsets", literalResources(kindGroup, Wildcard), describe)
		b.add(cluster, "log end offsets and topic configs, no records. Needed on all topics: "+
			"brokers silently hide committed offsets on the others",
			literalResources(kindTopic, Wildcard), describe, describeConfigs)
	}
	b.add(b.names.OffsetSyncsCluster, "offset syncs", literalResources(kindTopic, b.names.OffsetSyncs), read)
	b.addOppositeSyncs()
	b.add(b.Target, "checkpoints and heartbeats", literalResources(kindTopic, b.names.Checkpoints, b.names.Heartbeats), read)
	b.add(b.workerCluster(), "task status and progress",
		literalResources(kindTopic, b.names.ConnectStatus, b.names.ConnectOffsets), read)
	b.addRisky(b.workerCluster(), "the effective settings; without it mm2doctor relies on your file", "this topic contains MirrorMaker 2's "+
		"passwords, unless they come from a config provider",
		literalResources(kindTopic, b.names.ConnectConfigs), read)
	if b.names.ConnectStatus == "" {
		b.addNote("optional: Read on the Connect worker's status topic shows when tasks started, and on its config and offset topics " +
			"lets diagnose work without --connect-url; pass the worker's properties file to include them")
	}
	b.add(b.Target, "when offsets were committed, and which have expired", literalResources(kindTopic, "__consumer_offsets"), read)
}

// addOppositeSyncs lets a diagnosis see a loop with a flow that is deployed later, as a failback does.
func (b builder) addOppositeSyncs() {
	if b.Policy().KeepsNames() {
		cluster, topic := b.OppositeOffsetSyncs()
		b.add(cluster, "offset syncs of the opposite direction, which show a loop", literalResources(kindTopic, topic), read)
		opposite := b.OppositeCheckpoints()
		b.add(b.Source, "checkpoints of the opposite direction, which show its commits", literalResources(kindTopic, opposite), read)
	}
}
