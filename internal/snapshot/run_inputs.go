package snapshot

// RunInputs holds the arguments with which a run reached the clusters, so that the mm2doctor commands in its fixes
// reach them too. It contains no password.
type RunInputs struct {
	// Files holds the configuration files and logs, and kmm2/NAME.
	Files []string `json:"files,omitempty"`
	// PastedFiles holds the output of Kafka's tools, which only diagnose and capture accept.
	PastedFiles []string `json:"pastedFiles,omitempty"`
	// Flags holds the flags that say where the clusters are and how to log in, each followed by its value.
	Flags []string `json:"flags,omitempty"`
	// HasConfiguration is false if the flows had to be inferred from topic names.
	HasConfiguration bool `json:"hasConfiguration,omitempty"`
	// LacksConfigurationFile is set if Files lacks a configuration that came from a pipe or from pasted text.
	LacksConfigurationFile bool `json:"lacksConfigurationFile,omitempty"`
}

// ConnectAccess says what a request to a Connect worker needs besides the worker's URL.
type ConnectAccess struct {
	NeedsLogin       bool `json:"login,omitempty"` // the URL was given with a user
	NeedsTLSSettings bool `json:"tls,omitempty"`   // the worker was reached with --connect-config
}
