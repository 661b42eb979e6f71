package loader

import (
	"bytes"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// IsBinary reports whether the start of a file is that of a picture, an archive or a program. NUL bytes alone do not show that,
// since UTF-16 without a byte order mark has them too.
func IsBinary(start []byte) bool {
	const headerBytes = 512
	isControl := func(c byte) bool { return c != 0 && c < ' ' && !bytes.ContainsRune([]byte("\t\n\f\r"), rune(c)) }
	return slices.ContainsFunc(start[:min(len(start), headerBytes)], isControl) && confdoc.DetectFormat(start) == confdoc.FormatBinary
}

// traces are texts of which a configuration has at least one, unless it is only a part of an mm2.properties.
var traces = []string{
	"MirrorSource", "MirrorCheckpoint", "MirrorHeartbeat", "KafkaMirrorMaker2", "kafka.connect.mirror", "source.cluster.",
	"sourceConnector", ".bootstrap.servers", "config.storage.topic", aivenFlowResource,
}

// HasTrace is false for most files that hold no configuration of MirrorMaker 2 or of a worker. It parses nothing, so that a whole
// repository can be searched.
func HasTrace(name string, text []byte) bool {
	plain := string(text)
	if bytes.IndexByte(text, 0) >= 0 {
		text = bytes.ReplaceAll(text, []byte{0}, nil)
		plain = string(text)
	}
	isShellScript := hasExtension(name, shellExtensions) || hasInterpreterLine(text)
	return mm2.ContainsAny(plain, traces) || isShellScript && mayHoldMM2(text) || mentionsDedicatedConfig(text) ||
		hasEncodedConfiguration(text) || hasMM2OnlyLine(text)
}

// hasMM2OnlyLine errs towards true, as isMM2OnlyEntry has the last word.
func hasMM2OnlyLine(text []byte) bool {
	for line := range bytes.Lines(text) {
		line = bytes.TrimSpace(line)
		end := bytes.IndexAny(line, " \t=:")
		if end < 0 {
			end = len(line)
		}
		key, rest := line[:end], bytes.TrimSpace(line[end:])
		hasArrow := bytes.Contains(key, []byte("->")) || bytes.Contains(key, []byte("→")) ||
			bytes.HasPrefix(rest, []byte("->")) || bytes.HasPrefix(rest, []byte("=>"))
		if bytes.IndexByte(line, '.') >= 0 && (hasArrow || bytes.IndexByte(key, '.') >= 0 && mm2OnlyKey.Match(key)) {
			return true
		}
	}
	return false
}
