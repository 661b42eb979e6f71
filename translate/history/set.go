package history

// Set holds groups and topics, each sorted.
type Set struct {
	Groups []string `json:"groups"`
	Topics []string `json:"topics"`
}
