package textfile

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestDecoding(t *testing.T) {
	for _, c := range []struct {
		stored, text string
		encoding     Encoding
	}{
		{"", "", Unmarked},
		{"a=\xe9", "a=\xe9", Unmarked},
		{"\x1f\x8b\x08\x00", "\x1f\x8b\x08\x00", Unmarked},
		{"\xef\xbb\xbfa=\xe9", "a=\xe9", MarkedUTF8},
		{"\xff\xfea\x00\xe9\x00", "aé", UTF16},
		{"\xfe\xff\x00a\x00\xe9", "aé", UTF16},
		{"\xff\xfea\x00b", "a\uFFFD", UTF16},
	} {
		streamed, err := io.ReadAll(NewReader(iotest.OneByteReader(strings.NewReader(c.stored))))
		text, encoding := Decode([]byte(c.stored)), EncodingOf([]byte(c.stored))
		if err != nil || string(streamed) != c.text || string(text) != c.text || encoding != c.encoding {
			t.Errorf("%q: streamed %q (%v), decoded %q, encoding %d", c.stored, streamed, err, text, encoding)
		}
		if restored := encoding.RestoreMark(text); encoding != UTF16 && string(restored) != c.stored {
			t.Errorf("%q is restored as %q", c.stored, restored)
		}
	}
}
