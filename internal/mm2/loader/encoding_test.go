package loader

import (
	"slices"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func TestUTF16IsAFaultOnlyWhereJavaReadsIt(t *testing.T) {
	const resource = `apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata: {name: to-b}
spec:
  target: {alias: b, bootstrapServers: "b:9092"}
  mirrors:
    - source: {alias: a, bootstrapServers: "a:9092"}
      sourceConnector: {}
`
	for text, isFault := range map[string]bool{resource: false, "clusters = a, b\n": true} {
		wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes([]byte(text))
		file := NewFile("f", wide)
		c, err := LoadExact(file, mm2.Version{})
		if (err != nil) != isFault || (len(c.Strimzi) == 1) == isFault {
			t.Errorf("%q: %d resources, %v", text, len(c.Strimzi), err)
		}
		isReported := slices.ContainsFunc(Load([]File{file}, mm2.Version{}).Items, func(item Item) bool {
			e, ok := item.(SyntaxError)
			return ok && e.Kind == EncodedAsUTF16
		})
		if isReported != isFault {
			t.Errorf("%q: reported as UTF-16: %v", text, isReported)
		}
	}
}
