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
