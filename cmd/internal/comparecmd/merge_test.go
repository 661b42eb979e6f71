package comparecmd

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

func TestShardResultIsReadInAnyUnicodeEncoding(t *testing.T) {
	const result = `{"schemaVersion":1,"command":"compare","source":"zürich","verdict":"complete","counts":{},"shard":{"index":1,"count":2}}`
	for _, e := range []encoding.Encoding{unicode.UTF8, unicode.UTF8BOM, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM)} {
		text, _ := e.NewEncoder().Bytes([]byte(result + "\r\n"))
		file := filepath.Join(t.TempDir(), "shard.json")
		if err := os.WriteFile(file, text, 0o600); err != nil {
			t.Fatal(err)
		}
		if r, err := readShardReport(file); err != nil || r.Source != "zürich" || r.Shard.Index != 1 {
			t.Errorf("%v: %+v, %v", e, r, err)
		}
	}
}
