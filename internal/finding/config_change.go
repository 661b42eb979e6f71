package finding

// ConfigChange is what the command of a step changes in something that may be deployed from a file. That a step deletes a
// connector is among its Effects.
type ConfigChange struct {
	Of     Deployed
	Fields []FieldValue
	// Copies is set if the step creates the connector. It gets these settings, and then Fields.
	Copies []SettingsCopy
}

// Deployed identifies a connector or, if it has no Class, a KafkaMirrorMaker2 resource.
type Deployed struct {
	Name        string
	Flow, Class string // such as a->b and MirrorSourceConnector
	Namespace   string // of a resource
}

func (d Deployed) IsResource() bool { return d.Class == "" }

// FieldValue is the new value of a connector's setting, or of a field of a resource. A nil Value removes it.
type FieldValue struct {
	Path  FieldPath
	Value any
}

// SettingsCopy selects settings of an existing connector for a new one.
type SettingsCopy struct {
	From Deployed
	// Prefix selects the keys, and NewPrefix takes its place. Both may be empty.
	Prefix, NewPrefix string
	Except            string // a regular expression for the keys that are left out
}
