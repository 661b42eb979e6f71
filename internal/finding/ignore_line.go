package finding

import (
	"strconv"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// IgnoreEntry is an entry for the ignore list of .mm2doctor.yaml that a fix proposes. It needs Reason, and Rule or Group.
type IgnoreEntry struct {
	Rule               string // a code or a slug; empty to leave Group out of the verdict
	Flow, Group, Topic string
	OccurredMs         int64 // limits the entry to what has happened by then (Unix ms)
	Reason             string
}

// IgnoreLine returns the setting with these entries. It is in YAML's flow style, which stays valid when the screen wraps it.
func IgnoreLine(entries ...IgnoreEntry) string {
	texts := lists.Map(entries, IgnoreEntry.String)
	return "`ignore: [" + strings.Join(texts, ", ") + "]`"
}

func (e IgnoreEntry) String() string {
	var fields []string
	if e.Rule != "" {
		fields = append(fields, "rules: ["+e.Rule+"]")
	}
	for _, name := range [][2]string{{"flow", e.Flow}, {"group", e.Group}, {"topic", e.Topic}} {
		if key, value := name[0], name[1]; value != "" {
			fields = append(fields, key+": "+YAMLScalar(value))
		}
	}
	if e.OccurredMs > 0 {
		before := time.UnixMilli(e.OccurredMs).UTC().Truncate(time.Second).Add(time.Second)
		fields = append(fields, "before: "+before.Format(time.RFC3339))
	}
	return "{" + strings.Join(append(fields, "reason: "+e.Reason), ", ") + "}"
}

var plainScalar = lazy.MustCompile(`^[A-Za-z_][\w.>-]*$`)

// YAMLScalar quotes a name, unless it means the same without quotes in YAML's flow style.
func YAMLScalar(name string) string {
	if plainScalar.MatchString(name) && !strings.EqualFold(name, "null") {
		return name
	}
	return strconv.Quote(name)
}
