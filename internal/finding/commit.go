package finding

import "github.com/mm2doctor/mm2doctor/internal/lazy"

// Commit is what to commit so that the next deployment keeps the changes of a script. It holds no secret.
type Commit struct {
	// Diff has the changes of the input files. DiffPath is where it was written.
	Diff     string `json:"-"`
	DiffPath string `json:"diff,omitempty"`

	Created []ConnectorFile    `json:"add,omitempty"`
	Removed []RemovedConnector `json:"remove,omitempty"`
	// ByHand has the changes that Diff lacks.
	ByHand []ManualSetting `json:"set,omitempty"`
}

func (c Commit) IsEmpty() bool {
	return c.Diff == "" && len(c.Created)+len(c.Removed)+len(c.ByHand) == 0
}

// ConnectorFile is a connector that a script creates, as the script leaves it.
type ConnectorFile struct {
	Connector string `json:"connector"`
	// JSON is empty if the input lacks a connector that it is copied from. Path is where it was written.
	JSON string `json:"-"`
	Path string `json:"file,omitempty"`
	// Secrets are the settings that have got a placeholder for a config provider in place of their value.
	Secrets []string `json:"secrets,omitempty"`
}

var notInBaseName = lazy.MustCompile(`[^\pL\pN_]+`)

// BaseName returns the connector's name as that of a file, without an extension. A dot could make it look like a wave's file.
func (f ConnectorFile) BaseName() string { return notInBaseName.ReplaceAllString(f.Connector, "-") }

// RemovedConnector is a connector that a script deletes.
type RemovedConnector struct {
	Connector string `json:"connector"`
	File      string `json:"file"`
	// IsFileNeeded is set if the file also holds something that stays.
	IsFileNeeded bool `json:"keepFile,omitempty"`
}

// ManualSetting is a change that the user has to make in a file.
type ManualSetting struct {
	Of      string `json:"of"`             // the name of a connector or of a KafkaMirrorMaker2 resource
	File    string `json:"file,omitempty"` // empty if the input has no file for it
	Setting string `json:"setting"`
	Value   any    `json:"value"`
}
