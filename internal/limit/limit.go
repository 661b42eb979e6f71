// Package limit holds the size limits of mm2doctor's inputs, and reads and writes within them. docs/reference/limits.md lists them for users.
package limit

import "fmt"

// Size is the most bytes that one kind of input may have.
type Size struct {
	Bytes  int64
	Input  string // the kind of input, with its article
	Advice string // what to do next; empty where only the caller knows
}

// Inputs that other programs or people write.
var (
	// Credentials limits client properties, key stores, tokens, Kerberos and AWS files, and mounted secrets. The JDK's trust store has 200 KB.
	Credentials = Size{16 << 20, "a file of settings or credentials", ""}
	// Configuration limits configuration files and pasted command output. For comparison, Kubernetes stores no resource
	// above 1.5 MiB.
	Configuration = Size{16 << 20, "a configuration or pasted output",
		"pass the MirrorMaker 2 configuration and each log as separate files, and only the end of long output (tail -n 100000)"}
	// Script limits a script with connectors that check finds in a directory. A connector takes about 1 KiB.
	Script          = Size{256 << 10, "a shell script in a directory", "split it, or keep its connectors in JSON files"}
	Offsets         = Size{256 << 20, "a file of offsets", "split it by group"}
	ConnectResponse = Size{64 << 20, "a response of a Connect worker", "check that --connect-url has the REST port"}
)

// Files that mm2doctor writes itself. The same limits apply to writing and to reading, so lowering one would make
// existing files unreadable.
var (
	Snapshot = Size{1 << 30, "a snapshot", "capture less at a time, with --flow, --group or --topic"}
	Archive  = Size{2 << 30, "an unpacked archive", "extract it and pass the files"}
	Plan     = Size{1 << 30, "a plan", "plan fewer groups at a time, with --group"}
	State    = Size{1 << 30, "a state file", "keep fewer groups in one file, with --group"}
	Wave     = Size{64 << 20, "the file of a cutover wave", "move fewer groups in one wave"}
	Shard    = Size{1 << 30, "the result of a shard", "use more shards"}
	// JournalLine limits the first line of the journal of `translate apply`, which holds the whole plan, and each line
	// of the journal of `follow`, which holds one round of commits.
	JournalLine = Size{1 << 30, "a line of a journal", ""}
	// JournalEntry limits each later line of the journal of `translate apply`. Such a line holds one group's commit,
	// and a broker accepts requests of up to 100 MiB by default.
	JournalEntry = Size{256 << 20, "one group's entry in a journal", ""}
)

const (
	// HeadBytes is how much of an input is read to recognise its type.
	HeadBytes = 64 << 10
	// LogLineBytes is how much of a log's line is used. The rest is skipped, since one dumped record must not make a log unusable.
	LogLineBytes = 64 << 10
	// OffsetLines limits the lines in a file of offsets, because each takes up to 4 KB of memory while a plan is made.
	// For comparison, the benchmark with 3,000 partitions in fixtures/lab/results/performance.md has about 11,000 committed offsets.
	OffsetLines = 400_000
	// Clusters limits the cluster aliases in one mm2.properties. MirrorMaker 2 makes a flow of every pair of clusters,
	// so the work grows with the square of their number.
	Clusters = 250
	// ScriptConnectors limits the connectors in a script that check finds in a directory, because each is compared with the others.
	ScriptConnectors = 100
)

func (s Size) String() string {
	switch {
	case s.Bytes%(1<<30) == 0:
		return fmt.Sprintf("%d GiB", s.Bytes>>30)
	case s.Bytes%(1<<20) == 0:
		return fmt.Sprintf("%d MiB", s.Bytes>>20)
	case s.Bytes%(1<<10) == 0:
		return fmt.Sprintf("%d KiB", s.Bytes>>10)
	}
	return fmt.Sprintf("%d bytes", s.Bytes)
}

// Error reports an input above its limit.
type Error struct {
	Name  string // empty if the caller names the input
	Limit Size
}

func (e *Error) Error() string {
	text := fmt.Sprintf("larger than %s, the limit for %s", e.Limit, e.Limit.Input)
	if e.Name != "" {
		text = e.Name + ": " + text
	}
	if e.Limit.Advice != "" {
		text += "; " + e.Limit.Advice
	}
	return text
}

// Check returns an *Error if size is above the limit.
func (s Size) Check(name string, size int64) error {
	if size > s.Bytes {
		return &Error{name, s}
	}
	return nil
}
