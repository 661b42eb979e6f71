package conf

import "strings"

// TransformEffect is what a single message transform (KIP-66) does to a replicated record.
type TransformEffect int

const (
	UnknownEffect TransformEffect = iota // neither one of Kafka's own transforms nor a well-known router
	KeepsRecords                         // changes only the name of the schema
	RenamesTopic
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
	case "RegexRouter", "TimestampRouter",
		"io.confluent.connect.transforms.ExtractTopic", "io.confluent.connect.transforms.MessageTimestampRouter",
		"io.aiven.kafka.connect.transforms.ExtractTopic", "io.debezium.transforms.ByLogicalTableRouter":
		return RenamesTopic
	case "SetSchemaMetadata":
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
