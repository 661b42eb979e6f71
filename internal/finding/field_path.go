package finding

import "strings"

// FieldPath leads to a field of a JSON or YAML document. It holds keys, and "[i]" for the items of lists.
type FieldPath []string

// String returns the path as people write it, such as spec.mirrors[0].topicsPattern.
func (p FieldPath) String() string {
	var out strings.Builder
	for _, part := range p {
		if isItem := strings.HasPrefix(part, "["); !isItem && out.Len() > 0 {
			out.WriteByte('.')
		}
		out.WriteString(part)
	}
	return out.String()
}
