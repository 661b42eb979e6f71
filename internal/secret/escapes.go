package secret

import (
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

// decodedText is a text in a form that does not depend on how often it was escaped: without backslashes, with \uXXXX and
// %XX decoded, and with one space for each run of whitespace.
type decodedText struct {
	text    string
	origins []span // for each byte of text
}

var escape = lazy.MustCompile(`^(?:\\+u([[:xdigit:]]{4})|%([[:xdigit:]]{2})|(\\+)|\s+)`)

func decode(original string) decodedText {
	var text strings.Builder
	var origins []span
	for at := 0; at < len(original); {
		plain, length := decodeFirst(original[at:])
		text.WriteString(plain)
		for range len(plain) {
			origins = append(origins, span{at, at + length})
		}
		at += length
	}
	return decodedText{text.String(), origins}
}

// decodeFirst returns what the first byte or escape of text stands for, and its length in text.
func decodeFirst(text string) (plain string, length int) {
	match := escape.FindStringSubmatch(text)
	if match == nil {
		return text[:1], 1
	}
	codePoint, octet, backslashes := match[1], match[2], match[3]
	number, _ := strconv.ParseUint(codePoint+octet, 16, 16) // unused if both are empty
	switch {
	case backslashes != "", number == '\\':
		plain = ""
	case codePoint != "":
		plain = string(rune(number))
	case octet != "":
		plain = string([]byte{byte(number)})
	default:
		plain = " "
	}
	return plain, len(match[0])
}

func (d decodedText) original(s span) span {
	return span{d.origins[s.start].start, d.origins[s.end-1].end}
}
