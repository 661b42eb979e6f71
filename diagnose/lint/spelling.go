package lint

import (
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var (
	mm2Names = sync.OnceValue(func() []string {
		var out []string
		for _, k := range conf.MM2Keys() {
			if k.ReadBy&anyConnector != 0 && k.Removed.IsZero() && !strings.HasPrefix(k.Name, "task.") {
				out = append(out, k.Name)
			}
		}
		return out
	})
	oldNames = sync.OnceValue(func() (out []string) {
		for _, k := range conf.MM2Keys() {
			if k.FormerName != "" {
				out = append(out, k.FormerName)
			}
		}
		return out
	})
	connectorNames = sync.OnceValue(func() []string {
		return sorted.Set(slices.Concat(mm2Names(),
			kafkaNames(conf.ForConnector)))
	})
	clientNames = sync.OnceValue(func() []string { return sorted.Set(kafkaNames(conf.ForProducer | conf.ForConsumer | conf.ForAdmin)) })
	workerNames = sync.OnceValue(func() []string {
		return sorted.Set(kafkaNames(conf.ForWorker | conf.ForAdmin))
	})
	unprefixedNames = sync.OnceValue(func() []string {
		return sorted.Set(slices.Concat([]string{"clusters"}, connectorNames(),
			workerNames()))
	})
)

func kafkaNames(of conf.KafkaComponentSet) []string {
	var out []string
	for _, n := range conf.KafkaKeyNames() {
		if k, _ := conf.LookupKafkaKey(n); k.ReadBy&of != 0 {
			out = append(out, n)
		}
	}
	return out
}

// suggestName returns the entry of names of which name is probably a misspelling or a variant, or "" if there is none.
func suggestName(name string, names []string) string {
	plain := normalizeKey(name)
	if len(plain) < 4 || len(name) > 80 {
		return ""
	}
	if n := bareListNames[plain]; slices.Contains(names, n) {
		return n
	}
	if n := matchWithoutExtraWord(plain, names); n != "" {
		return n
	}
	best, least := "", 3
	for _, n := range names {
		p := normalizeKey(n)
		if hasOppositeWord(plain, p) {
			continue
		}
		if p == plain && n != name {
			return n
		}
		if n != name && (isCommonVariant(n, name) || len(p) == len(plain) && differOnlyInWordOrder(p, plain) ||
			isCamelCase(name) && strings.ReplaceAll(p, ".", "") == plain) {
			return n
		}
		most := 2
		if len(plain) < 10 {
			most = 1
		}
		if d := len(p) - len(plain); d > most || -d > most {
			continue
		}
		if d := editDistance(plain, p, most); d <= most && d < least {
			best, least = n, d
		}
	}
	if best == name {
		return ""
	}
	return best
}

// bareListNames maps the names of lists that do not say what they list. In the first MirrorMaker, they selected topics.
var bareListNames = map[string]string{"whitelist": "topics", "blacklist": "topics.exclude"}

// opposites are pairs of words with opposite meanings, which must not be treated as typos of each other.
var opposites = [][2]string{{"include", "exclude"}, {"include", "blacklist"}, {"whitelist", "blacklist"},
	{"min", "max"}, {"source", "target"}, {"enable", "disable"}}

func hasOppositeWord(a, b string) bool {
	for _, o := range opposites {
		for _, x := range [][2]string{o, {o[1], o[0]}} {
			if strings.Contains(a, x[0]) && !strings.Contains(b, x[0]) && strings.Contains(b, x[1]) {
				return true
			}
		}
	}
	return false
}

// matchWithoutExtraWord returns the setting that results from dropping "include", "whitelist" or "min" from a name. For example, Kafka uses
// "topics" rather than "topics.include".
func matchWithoutExtraWord(plain string, names []string) string {
	for _, word := range []string{"include", "whitelist", "min"} {
		short := strings.Replace(strings.Replace(plain, "."+word, "", 1), word, "", 1)
		if short == plain {
			continue
		}
		for _, n := range names {
			if isPlural := word != "min" && n == short+"s"; isPlural || normalizeKey(n) == short {
				return n
			}
		}
	}
	return ""
}

// isUnambiguous reports whether meant is the only plausible correction of name, so that the key can be renamed automatically. Differences in
// case or separators and small typos qualify; missing or replaced words do not.
func isUnambiguous(name, meant string, names []string) bool {
	plain := normalizeKey(name)
	if normalizeKey(meant) == plain {
		for _, n := range names {
			if n != meant && normalizeKey(n) == plain {
				return false
			}
		}
		return true
	}
	d := editDistance(plain, normalizeKey(meant), 2)
	if d > 2 {
		return false
	}
	for _, n := range names {
		if n != meant && n != name && editDistance(plain, normalizeKey(n), 2) <= min(d+1, 2) {
			return false
		}
	}
	return true
}

// isCommonVariant reports whether name is a common mistaken form of setting, such as one without the ".enabled" suffix.
func isCommonVariant(setting, name string) bool {
	for _, end := range []string{".enabled", ".class", ".seconds"} {
		if rest, ok := strings.CutSuffix(setting, end); ok && rest == name {
			return true
		}
	}
	for _, x := range [][2]string{{".topic.replication", ".replication"}, {".seconds", ".ms"},
		{"group.", "consumer.group."}, {".class", ".class.name"}, {"emit.", ""}} {
		if strings.Contains(setting, x[0]) && strings.Replace(setting, x[0], x[1], 1) == name {
			return true
		}
	}
	return false
}

func isCamelCase(name string) bool {
	return !strings.ContainsAny(name, ".-_") && strings.IndexFunc(name, unicode.IsUpper) > 0
}

func differOnlyInWordOrder(a, b string) bool {
	x, y := strings.Split(a, "."), strings.Split(b, ".")
	slices.Sort(x)
	slices.Sort(y)
	return slices.Equal(x, y)
}

// normalizeKey converts a key to lower case with dots between words: "Sync_Group-Offsets" becomes "sync.group.offsets".
func normalizeKey(s string) string {
	if p, ok := normalizedKeys()[s]; ok {
		return p
	}
	return separators.Replace(strings.ToLower(s))
}

var (
	separators     = strings.NewReplacer("_", ".", "-", ".", " ", "")
	normalizedKeys = sync.OnceValue(func() map[string]string {
		out := map[string]string{}
		for _, n := range unprefixedNames() {
			out[n] = separators.Replace(strings.ToLower(n))
		}
		return out
	})
)

// editDistance returns the edit distance of a and b; a transposition is one edit. Once it exceeds the limit `most`, it returns most+1.
func editDistance(a, b string, most int) int {
	before, prev, cur := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range prev {
		prev[j] = j
	}
	for i := 1; i <= len(a); i++ {
		cur[0] = i
		row := i
		for j := 1; j <= len(b); j++ {
			cost := 1
			if a[i-1] == b[j-1] {
				cost = 0
			}
			cur[j] = min(prev[j]+1, cur[j-1]+1, prev[j-1]+cost)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				cur[j] = min(cur[j], before[j-2]+1)
			}
			row = min(row, cur[j])
		}
		if row > most {
			return most + 1
		}
		before, prev, cur = prev, cur, before
	}
	return prev[len(b)]
}
