package mm2

import (
	"slices"
	"strings"
)

// ByteArrayConverterClass is the only converter that MirrorMaker 2 works with: its connectors hand raw bytes to Connect.
const ByteArrayConverterClass = "org.apache.kafka.connect.converters.ByteArrayConverter"

// ConverterEffect is what a Connect converter does to raw bytes (MM2D-210).
type ConverterEffect int

const (
	UnknownConverter ConverterEffect = iota
	KeepsBytes
	ReencodesBytes
)

var reencodingConverters = []string{
	"JsonConverter", "StringConverter", "AvroConverter", "ProtobufConverter", "JsonSchemaConverter",
	"SimpleHeaderConverter",
}

// EffectOfConverter judges a converter by its class. Connect also accepts the simple name, with or without "Converter".
func EffectOfConverter(class string) ConverterEffect {
	switch {
	case strings.HasSuffix(class, "ByteArrayConverter") || class == "ByteArray":
		return KeepsBytes
	case slices.Contains(reencodingConverters, ShortClass(class)):
		return ReencodesBytes
	}
	return UnknownConverter
}

// SimpleHeaderConverterClass is Connect's default header converter. It writes text as it is, and bytes as Base64.
const SimpleHeaderConverterClass = "org.apache.kafka.connect.storage.SimpleHeaderConverter"

// RejectsInsertedHeader reports whether a header converter fails on the header that a transform adds. InsertHeader
// (KIP-145, 3.0.0) parses its literal into a string or a number, and ByteArrayConverter accepts only bytes. The task
// then fails on its first record, or with errors.tolerance=all drops every record.
//
// None of Kafka's converters both accepts that header and keeps the replicated ones, which are bytes.
func RejectsInsertedHeader(headerConverter, transformClass string) bool {
	name := strings.TrimPrefix(strings.TrimSpace(transformClass), "org.apache.kafka.connect.transforms.")
	return name == "InsertHeader" && EffectOfConverter(strings.TrimSpace(headerConverter)) == KeepsBytes
}
