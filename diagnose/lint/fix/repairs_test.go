package fix

import "testing"

// TestRepairs: what becomes of a whole file.
func TestRepairs(t *testing.T) {
	const head = "clusters = a, b\na.bootstrap.servers = a:9092\nb.bootstrap.servers = b:9092\na->b.enabled = true\nsync.group.offsets.enabled = true\n"
	blocks := "a.security.protocol = SASL_SSL\na.sasl.mechanism = PLAIN\na.sasl.jaas.config = ${file:/x:a}\n# the other one\na.security.protocol = SASL_SSL\na.sasl.mechanism = PLAIN\na.sasl.jaas.config = ${file:/x:b}\n"
	for _, c := range []struct{ name, text, want string }{
		{"an old name keeps its flow", "# c\r\na->b.topics.blacklist = x\r\n", "# c\r\na->b.topics.exclude = x\r\n"},
		{"an old name of all flows", "topics.blacklist : x\n", "topics.exclude : x\n"},
		{"a misspelt name of all flows", "offset.syncs.topic.location = source\n",
			"offset-syncs.topic.location = source\n"},
		{"a name that moves the offset syncs", "offset.syncs.topic.location = target\n",
			"offset.syncs.topic.location = target\n"},
		{"a flow's setting after its target", "b.offset.lag.max = 200\n", "a->b.offset.lag.max = 200\n"},
		{"quotes around every element", "b->a.enabled = false\nb->a.topics = \"orders\", \"payments\"\n",
			"b->a.enabled = false\nb->a.topics = orders, payments\n"},
		{"quotes in a running flow", "topics = \"orders\", \"payments\"\n", "topics = \"orders\", \"payments\"\n"},
		{"quotes that hide a pattern Java refuses", "topics = \"*.orders\"\n", "topics = \"*.orders\"\n"},
		{"equal lines of a block behind the wrong alias", blocks, blocks},
		{"many equal lines", "topics = x\ntopics = x\n# c\ntopics = x\n", "# c\ntopics = x\n"},
		{"equal lines around another", "topics = x\ntopics = y\ntopics = x\n", "topics = y\ntopics = x\n"},
		{"two names that mean one", "offset.syncs.topic.location = target\noffset-sync.topic.location = source\n", "offset.syncs.topic.location = target\noffset-sync.topic.location = source\n"},
		{"a name that names the copies", "replication.policy.seperator = -\n", "replication.policy.seperator = -\n"},
		{"a list of what is let through", "topics.include = x\ngroups.include = y\n", "topics.include = x\ngroups.include = y\n"},
		{"the lowest of two bounds", "a.reconnect.backoff.min.ms = 50\n", "a.reconnect.backoff.min.ms = 50\n"},
		{"a misspelt switch that is on", "emit.offset-sync.enabled = TRUE\nb->a.enabeld = true\n", "emit.offset-syncs.enabled = TRUE\nb->a.enabeld = true\n"},
		{"equal lines elsewhere", "tasks.max = 2\n# c\ntasks.max = 2\n", "# c\ntasks.max = 2\n"},
	} {
		r, err := ApplySafeFixes([]File{{"f", []byte(head + c.text)}}, lintBefore4)
		if err != nil || string(r.Files[0].Bytes) != head+c.want {
			t.Errorf("%s: %q, %v", c.name, string(r.Files[0].Bytes)[len(head):], err)
		}
	}
}
