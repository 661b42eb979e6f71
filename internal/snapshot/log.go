package snapshot

// LogSummary summarises MirrorMaker 2's log files. Lines that contain settings or record data are never kept.
type LogSummary struct {
	Files     []string     `json:"files"`
	Version   string       `json:"version,omitempty"` // Kafka version logged at the most recent start
	FirstTime int64        `json:"first,omitempty"`   // ms
	LastTime  int64        `json:"last,omitempty"`
	Problems  []LogMessage `json:"signs"` // recognised warnings and errors, sorted by kind and text
	// Events holds routine MirrorMaker 2 log messages and all broker log messages. They only support findings and never cause one.
	Events []LogMessage `json:"events,omitempty"`
	// Errors holds the warnings and errors, recognised or not, grouped by root cause. The most frequent come first.
	Errors []LogError `json:"errors,omitempty"`
	// Recurring holds the messages below WARN that are repeated near the end of the log, and are not known to be routine.
	Recurring []RecurringMessage `json:"recurring,omitempty"`
}

// RecurringMessage aggregates what one log statement wrote for one client of one task. Text is empty unless Cause is set.
type RecurringMessage struct {
	LogError
	Logger string `json:"logger,omitempty"`
	File   string `json:"file"`
	Line   int64  `json:"line"` // of the occurrence that LocalText quotes
	// LocalText is never stored, because a message that no list knows may hold secrets or records.
	LocalText string `json:"-"`
}

// LogError aggregates the warnings and errors that have the same root cause and name the same topic, task and broker.
type LogError struct {
	// Exception is the simple class name of the root cause, or Kafka's error code such as NOT_ENOUGH_REPLICAS. It may be empty.
	Exception  string `json:"exception,omitempty"`
	Text       string `json:"text"`            // shortened, with secrets and record data removed
	Level      string `json:"level,omitempty"` // WARN, ERROR or FATAL; empty for a stack trace without a log line
	Topic      string `json:"topic,omitempty"`
	Group      string `json:"group,omitempty"`
	Task       string `json:"task,omitempty"`       // a task or, if the log does not tell which, a connector
	Client     string `json:"clientRole,omitempty"` // the role in the client's id, such as replication-consumer
	Broker     string `json:"broker,omitempty"`
	Count      int    `json:"count"`
	FirstSeen  int64  `json:"first,omitempty"` // ms; 0 if the log has no timestamps
	LastSeen   int64  `json:"last,omitempty"`
	LogEndTime int64  `json:"end,omitempty"` // timestamp (ms) of the last line in the log file

	Cause string   `json:"failureCause,omitempty"` // ID of the mm2.FailureCause, if the cause is known
	Kind  string   `json:"kind,omitempty"`         // set if LogSummary.Problems also has the message, under this kind
	Stops string   `json:"stopped,omitempty"`      // mm2.StoppedWorker or mm2.StoppedTask, if the error is fatal
	Bugs  []string `json:"bugs,omitempty"`         // known bugs that log this error
}

// LogMessage aggregates the occurrences of one recognised log message. Kind is a bug ID (KAFKA-n) or an mm2.KnownLogMessage kind, and Text is the
// message, shortened and with secrets removed.
type LogMessage struct {
	Kind             string `json:"kind"`
	Text             string `json:"text"`
	Group            string `json:"group,omitempty"`
	Topic            string `json:"topic,omitempty"`
	Count            int    `json:"count"`
	FirstSeen        int64  `json:"first,omitempty"`
	LastSeen         int64  `json:"last,omitempty"`
	LogEndTime       int64  `json:"end,omitempty"`          // timestamp (ms) of the last line in the log file
	Codes            []int  `json:"codes,omitempty"`        // codes of the findings for which this message is evidence
	BlocksOffsetSync bool   `json:"stops,omitempty"`        // group offset sync is stopped for as long as this message recurs
	Exception        string `json:"exception,omitempty"`    // as in LogError
	Cause            string `json:"failureCause,omitempty"` // as in LogError
}
