package conf

import "strings"

// TransformEffect is what a single message transform (KIP-66) does to a replicated record.
type TransformEffect int

const (
	UnknownEffect TransformEffect = iota // not one of Kafka's own transforms
	KeepsRecords                         // changes only the name of the topic or of the schema
	DropsRecords
	ChangesKeys
	ChangesValues
	ChangesHeaders
)

// EffectOfTransform returns the effect of a transform class. Like Connect, it accepts the simple name of Kafka's own classes, none of which
// sets a record's timestamp or partition.
func EffectOfTransform(class string) TransformEffect {
	name, variant, _ := strings.Cut(strings.TrimPrefix(trim(class), "org.apache.kafka.connect.transforms."), "$")
	switch name {
	case "RegexRouter", "TimestampRouter", "SetSchemaMetadata":
		return KeepsRecords
	case "Filter": // KIP-585, 2.6.0
		return DropsRecords
	case "InsertHeader", "DropHeaders", "HeaderFrom": // KIP-145, 3.0.0
		return ChangesHeaders
	case "ValueToKey":
		return ChangesKeys
	case "Cast", "ExtractField", "Flatten", "HoistField", "InsertField", "MaskField", "ReplaceField", "TimestampConverter":
		if variant == "Key" {
			return ChangesKeys
		}
		return ChangesValues
	}
	return UnknownEffect
}
