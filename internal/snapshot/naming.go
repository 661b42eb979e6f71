package snapshot

import "github.com/mm2doctor/mm2doctor/internal/mm2"

// ReplicationPolicy returns the flow's replication policy as MirrorMaker 2 version v implements it. A zero v means the newest version.
func (f Flow) ReplicationPolicy(v mm2.Version) mm2.Policy {
	p := f.Policy
	return mm2.NewPolicy(mm2.PolicyConfig{
		Class:        p.Class,
		Separator:    p.Separator,
		SeparatorSet: p.Separator != "" && p.Separator != mm2.DefaultSeparator,
		SourceAlias:  f.Source,
	}, v)
}

// SourceTopicNameOf returns the source topic name for a target topic, or false if the topic is not replicated from the flow's source.
func (f Flow) SourceTopicNameOf(topic string, v mm2.Version) (string, bool) {
	p := f.ReplicationPolicy(v)
	source, remote, known := p.TopicSource(topic)
	if !known || !remote || source != f.Source && source != "" {
		return "", false
	}
	name, remote, known := p.UpstreamTopic(topic)
	return name, remote && known
}
