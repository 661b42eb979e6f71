package search

import (
	"fmt"
	"strings"
)

// fieldNames are the record fields as --match names them, in the order of their bits.
var fieldNames = [...]string{"key", "value", "headers", "timestamp"}

// ParseFields parses a list of record fields such as "key,timestamp". Without arguments it returns 0, which means unspecified.
func ParseFields(texts ...string) (RecordFields, error) {
	var f RecordFields
	for _, text := range texts {
		words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(",+| ", r) })
		if len(words) == 0 {
			words = []string{text}
		}
		for _, word := range words {
			part := fieldNamed(word)
			if part == 0 {
				return 0, fmt.Errorf("%q is not a record field; use one or more of %s", word, strings.Join(fieldNames[:], ", "))
			}
			f |= part
		}
	}
	return f, nil
}

// fieldNamed returns the record field with this name, ignoring case and a plural "s", or 0 if there is none.
func fieldNamed(word string) RecordFields {
	for i, name := range fieldNames {
		if strings.TrimSuffix(strings.ToLower(word), "s") == strings.TrimSuffix(name, "s") {
			return 1 << i
		}
	}
	return 0
}

// String returns the fields as --match takes them, such as "key,value".
func (f RecordFields) String() string {
	var names []string
	for i, name := range fieldNames {
		if f&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, ",")
}
