package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/jaas"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// enumSettings supplies the allowed values of case-insensitive enum settings that conf.ValueConstraints does not cover.
var enumSettings = map[string]conf.ValueConstraint{
	"use.defaults.from":           {AllowedValues: []string{"source", "target"}, IgnoreCase: true},
	"exactly.once.support":        {AllowedValues: []string{"requested", "required"}, IgnoreCase: true},
	"exactly.once.source.support": {AllowedValues: []string{"disabled", "preparing", "enabled"}, IgnoreCase: true},
}

type valueChecker struct {
	*linter
	setup   *setup
	at      location
	verdict keyVerdict             // the classification of the key, including the setting's name and type
	raw     string                 // the value as written
	value   string                 // the value trimmed, as ConfigDef does
	entry   *confdoc.PropertyEntry // the entry, if the value is from a properties file
}

// checkValue validates a setting's value and returns true if it is invalid. entry is nil unless the value is from a properties file.
func (l *linter) checkValue(s *setup, at location, v keyVerdict, value string, entry *confdoc.PropertyEntry) bool {
	x := valueChecker{l, s, at, v, value, strings.TrimFunc(value, func(r rune) bool { return r <= ' ' }), entry}
	switch {
	case !conf.IsKeySupported(v.name, s.version):
		return false
	case strings.HasSuffix(v.name, "sasl.jaas.config") && lacksSemicolon(value):
		return x.report(slugs.MalformedValue, finding.Error, s.textOnlyFix("End the JAAS entry in %s with a semicolon.", at.key),
			"The JAAS entry does not end with a semicolon; Kafka clients reject it and do not start.")
	case strings.HasSuffix(v.name, "sasl.jaas.config") && jaasError(value) != "":
		return x.report(slugs.MalformedValue, finding.Error, s.textOnlyFix(`Write %s as one entry: CLASS required KEY="VALUE" …;`, at.key),
			"Kafka clients do not start with this JAAS entry: %s.", jaasError(value))
	case len(conf.ConfigProviderRefs(value)) > 0:
		return false
	case loader.FindPlaceholder(value) != "":
		l.recordPlaceholder(at)
		return false
	case isSecretKey(v.name) || v.typ == conf.Password:
		return x.checkSecret()
	case x.hasSecondSeparator():
		return x.report(slugs.MalformedValue, finding.Error, s.changeValueFix(at, strings.TrimLeft(x.value, "= ")),
			"The value begins with =: only the first = is a separator, so the value is %q.", printable(x.value))
	case x.hasTrailingComment():
		clean := strings.TrimSpace(value[:trailingComment.FindStringIndex(value)[0]])
		return x.report(slugs.CommentAfterValue, finding.Error, s.changeValueFix(at, clean),
			"In a properties file a comment must be on its own line: the value is %q, including the comment.",
			printable(value))
	case v.typed && x.isQuoted():
		return x.reportQuoted()
	}
	if x.brokenByTrailingSpace() {
		l.add(draft{slug: slugs.TrailingWhitespace, severity: finding.Info, at: at, fixes: s.changeValueFix(at, x.value),
			cause: fmt.Sprintf("Trailing whitespace is part of the value. "+
				"connect-mirror-maker does not trim %s when deciding whether the flow needs a worker, and treats %q as false there; "+
				"the connectors do trim it.", at.key,
				value)})
	}
	if !v.typed {
		return false
	}
	x.checkBackslashes()
	return x.checkType()
}

// report adds a finding about the value. For a warning or error, it returns true and marks the value invalid, so other rules skip it.
func (v valueChecker) report(slug finding.Slug, sev finding.Severity, fix []finding.Fix, format string, args ...any) bool {
	consequence := ""
	if sev == finding.Error {
		consequence = "The setting does not work as intended, or MirrorMaker 2 does not start."
	}
	v.add(draft{slug: slug, severity: sev, at: v.at, cause: fmt.Sprintf(format, args...), consequence: consequence,
		fixes: v.refineFix(fix)})
	if sev == finding.Info {
		return false
	}
	v.invalid[v.at] = true
	return true
}

// maxFixDepth limits how many times a suggested value is itself checked and corrected.
const maxFixDepth = 4

// refineFix checks the corrected value that fix suggests. If that value is invalid too, it returns the fix for that second problem instead.
// For example, removing quotes may leave a pattern that Java rejects.
func (v valueChecker) refineFix(fix []finding.Fix) []finding.Fix {
	if len(fix) == 0 || len(fix[0].Steps) == 0 || v.fixDepth == maxFixDepth {
		return fix
	}
	value, ok := fix[0].Steps[0].Properties[0].Value.(string)
	if !ok || value == v.raw {
		return fix
	}
	trial := newLinter(v.opts)
	trial.fixDepth = v.fixDepth + 1
	if !trial.checkValue(v.setup, v.at, v.verdict, value, nil) || len(trial.findings) == 0 {
		return fix
	}
	return trial.findings[len(trial.findings)-1].Fixes
}

func (v valueChecker) inProperties() bool {
	return v.setup.mode == mm2.ModeDedicated || v.setup.standalone
}

func (v valueChecker) hasSecondSeparator() bool {
	return v.inProperties() && strings.HasPrefix(v.value, "=")
}

var trailingComment = lazy.MustCompile(`\s+(?:#|//|;)(?:\s|\S*$|.*\s)`)

// hasTrailingComment reports whether the value ends in a comment. In a string or list only " #" counts, as "//" and ";" may be data.
func (v valueChecker) hasTrailingComment() bool {
	numberSign := strings.Contains(v.raw, " #") || strings.Contains(v.raw, "\t#")
	isText := v.verdict.typ == conf.String || v.verdict.typ == conf.List
	return v.inProperties() && trailingComment.MatchString(v.raw) && (numberSign || !isText)
}

func (v valueChecker) isQuoted() bool {
	n := len(v.value)
	return n > 1 && (v.value[0] == '"' || v.value[0] == '\'') && v.value[n-1] == v.value[0]
}

func (v valueChecker) reportQuoted() bool {
	sev := finding.Warning
	takesAnyText := (v.verdict.typ == conf.String || v.verdict.typ == conf.List) && len(v.limits()) == 0
	if !takesAnyText || strings.HasSuffix(v.verdict.name, "bootstrap.servers") {
		sev = finding.Error
	}
	bare := strings.TrimSpace(strings.ReplaceAll(v.value, v.value[:1], ""))
	return v.report(slugs.QuotedValue, sev, v.setup.changeValueFix(v.at, bare),
		"The quotes are part of the value: it is %s, including the quotes.", printable(v.value))
}

// brokenByTrailingSpace reports whether trailing whitespace breaks a boolean that connect-mirror-maker parses without trimming.
func (v valueChecker) brokenByTrailingSpace() bool {
	return v.entry != nil && v.value != "" && strings.TrimRight(v.raw, " \t\f") != v.raw && isParsedUntrimmed(v.at.key)
}

// isParsedUntrimmed reports whether connect-mirror-maker parses the key's value without trimming it. It does so for
// emit.heartbeats.enabled, a->b.enabled and a->b.emit.heartbeats.enabled.
func isParsedUntrimmed(key string) bool {
	_, rest, ofFlow := strings.Cut(key, "->")
	if !ofFlow {
		return key == "emit.heartbeats.enabled"
	}
	target, ok := strings.CutSuffix(rest, ".enabled")
	if !ok || strings.Contains(target, ".enabled") {
		return false
	}
	return strings.HasSuffix(target, ".emit.heartbeats") || !strings.Contains(target, ".")
}

// checkSecret checks a secret value without including it in any finding.
func (v valueChecker) checkSecret() bool {
	if v.inProperties() && !strings.HasSuffix(v.verdict.name, "sasl.jaas.config") && commentAfterSecret.MatchString(v.raw) {
		return v.report(slugs.CommentAfterValue, finding.Error,
			v.setup.textOnlyFix("Move the comment after %s to its own line.", v.at.key),
			"In a properties file a comment must be on its own line: the text after the # is part of the secret.")
	}
	if isPlaintextSecret(v.verdict.name, v.raw) {
		v.secrets[v.at.file] = append(v.secrets[v.at.file], v.at)
	}
	return false
}

// commentAfterSecret matches a # comment of three or more words after a secret. Anything shorter could be part of the secret.
var commentAfterSecret = lazy.MustCompile(`\s#+\s*[A-Za-z]\S*(?:\s+\S+){2,}\s*$`)

// lacksSemicolon reports whether a JAAS entry lacks its final semicolon, unless a trailing placeholder may supply it.
func lacksSemicolon(entry string) bool {
	entry = strings.TrimSpace(entry)
	ended := strings.HasSuffix(entry, ";") || strings.HasSuffix(entry, "}")
	return loginModule.MatchString(entry+" ") && !ended && loader.FindPlaceholder(lastWord(entry)) == ""
}

// jaasError returns the reason why Kafka rejects a JAAS entry, or "" if the entry is valid or contains placeholders.
func jaasError(entry string) string {
	modules, err := jaas.Parse(entry)
	switch {
	case len(modules) > 1:
		return "it has two login modules, and only one is allowed"
	case err == nil || isUnresolved(entry) || anglePlaceholder.MatchString(entry) || !strings.Contains(entry, "LoginModule"):
		return ""
	case strings.IndexAny(entry, `"'`) == 0:
		return "the surrounding quotes are part of the value"
	}
	return err.Error()
}

func lastWord(s string) string {
	f := strings.Fields(s)
	if len(f) == 0 {
		return ""
	}
	return f[len(f)-1]
}

// typeDescriptions says what each type requires, for the finding about an empty value. Types that may be empty are omitted.
var typeDescriptions = map[conf.Type]string{conf.Boolean: "true or false", conf.Double: "a number", conf.Password: "",
	conf.Int: "an integer", conf.Short: "an integer", conf.Long: "an integer"}

var javaDouble = lazy.MustCompile(`^[+-]?(?:NaN|Infinity|[\d.]+(?:[eE][+-]?\d+)?[dDfF]?)$`)

// neverEmpty lists the string settings that Kafka rejects when empty.
var neverEmpty = []string{"name", "group.instance.id"}

func (v valueChecker) checkType() bool {
	ofOneClient := v.verdict.name == "bootstrap.servers" && slices.ContainsFunc(clientKinds, func(kind string) bool {
		return strings.HasSuffix(v.at.key, kind+v.verdict.name)
	})
	namelessGroup := v.verdict.name == "group.id" && !v.setup.version.IsZero() && v.setup.atLeast(4, 0, 0) // an empty group.id is rejected since 4.0 (KIP-289)
	if v.value == "" && (ofOneClient || namelessGroup || slices.Contains(neverEmpty, v.verdict.name)) {
		return v.report(slugs.MalformedValue, finding.Error, v.setup.textOnlyFix("Give %s a value, or remove the line.", v.at.key),
			"%s is empty, which Kafka rejects.", v.at.key)
	}
	if what, needed := typeDescriptions[v.verdict.typ]; needed && v.value == "" {
		return v.report(slugs.MalformedValue, finding.Error, v.setup.textOnlyFix("Give %s a value, or remove the line.", v.at.key),
			"%s is empty, but must be %s.", v.at.key, what)
	}
	switch v.verdict.typ {
	case conf.Boolean:
		return v.checkBool()
	case conf.Int, conf.Short, conf.Long:
		return v.checkInteger()
	case conf.Double:
		n, err := strconv.ParseFloat(strings.TrimRight(v.value, "dDfF"), 64)
		if err != nil || !javaDouble.MatchString(v.value) {
			return v.report(slugs.MalformedValue, finding.Error, nil, "%q is not a number.", printable(v.value))
		}
		return v.checkRange(n)
	case conf.Class:
		return v.checkClass()
	case conf.List:
		return v.checkList()
	}
	if strings.HasSuffix(v.verdict.name, "cluster.bootstrap.servers") {
		return v.checkAddresses()
	}
	return v.checkEnum()
}

func (v valueChecker) checkBool() bool {
	if strings.EqualFold(v.value, "true") || strings.EqualFold(v.value, "false") {
		return false
	}
	meant := "true"
	if slices.Contains([]string{"no", "off", "0", "n", "disabled", "disable"}, strings.ToLower(v.value)) {
		meant = "false"
	}
	return v.report(slugs.MalformedValue, finding.Error, v.setup.changeValueFix(v.at, meant),
		"%q is neither true nor false.", printable(v.value))
}

func (v valueChecker) checkInteger() bool {
	bits := map[conf.Type]int{conf.Int: 32, conf.Short: 16, conf.Long: 64}[v.verdict.typ]
	n, err := strconv.ParseInt(v.value, 10, bits)
	name := v.verdict.name
	switch {
	case err != nil:
		return v.report(slugs.MalformedValue, finding.Error, v.setup.textOnlyFix("Use an integer."),
			"%q is not a %d-bit integer.", printable(v.value), bits)
	case strings.HasSuffix(name, "replication.factor") && (n == 0 || n < -1):
		return v.report(slugs.MalformedValue, finding.Error,
			v.setup.textOnlyFix("Use 1 or more, or -1 for the broker's default."),
			"%d is not a valid replication factor.", n)
	case name == "offset.lag.max" && n < 0:
		return v.report(slugs.MalformedValue, finding.Warning, v.setup.changeValueFix(v.at, "100"),
			"offset.lag.max is a number of records and cannot be negative.")
	case n <= 0 && isInterval(name):
		return v.report(slugs.MalformedValue, finding.Warning, v.setup.textOnlyFix("Specify a number of seconds."),
			"%d seconds is not a usable interval: %s.", n, describeBadInterval(name, n))
	case strings.HasSuffix(name, ".interval.seconds") && looksLikeMillis(n):
		return v.report(slugs.IntervalUnitSuspect, finding.Warning, v.setup.changeValueFix(v.at, strconv.FormatInt(max(n/1000, 1), 10)),
			"%s is in seconds: %d is %s. The value appears to be in milliseconds.", name, n, formatSeconds(n))
	}
	return v.checkRange(float64(n))
}

func isInterval(name string) bool {
	return strings.HasSuffix(name, ".interval.seconds") && hasAnyPrefix(name,
		[]string{"refresh.", "sync.", "emit.checkpoints"})
}

func describeBadInterval(name string, n int64) string {
	switch {
	case strings.HasPrefix(name, "emit.checkpoints"):
		return "checkpoints are emitted continuously"
	case n == 0:
		return "Java refuses to schedule the job, so the connector or its task fails"
	}
	return "a negative interval disables the job"
}

const (
	hour = 3600 // in seconds
	day  = 24 * hour
)

// looksLikeMillis reports whether an interval in seconds, such as 60000, was probably meant as milliseconds. Whole hours up to a day are
// assumed to be intended.
func looksLikeMillis(n int64) bool {
	hours := n%hour == 0 && n <= day
	return n >= 5000 && (n%1000 == 0 && !hours || n > 7*day)
}

func formatSeconds(n int64) string {
	switch {
	case n >= 2*day:
		return fmt.Sprintf("%.1f days", float64(n)/day)
	case n >= 2*hour:
		return fmt.Sprintf("%.1f hours", float64(n)/hour)
	}
	return fmt.Sprintf("%d minutes", n/60)
}

// limits returns the constraints on the setting's value. If the Kafka version is unknown, it returns those of all versions.
func (v valueChecker) limits() []conf.ValueConstraint {
	if l, ok := enumSettings[v.verdict.name]; ok {
		return []conf.ValueConstraint{l}
	}
	return conf.ValueConstraints(v.verdict.name, v.setup.version)
}

// checkLimits reports a value that Kafka's validators reject. If the release is unknown and only newer ones reject it, it only warns.
func (v valueChecker) checkLimits(takes func(conf.ValueConstraint) bool, fix []finding.Fix, allowed string) bool {
	limits := v.limits()
	refusing := slices.DeleteFunc(slices.Clone(limits), takes)
	if len(refusing) == 0 {
		return false
	}
	what := fmt.Sprintf("%s must be %s, not %q; the component that reads it does not start.", v.verdict.name, allowed,
		printable(v.value))
	if len(refusing) == len(limits) {
		return v.report(slugs.MalformedValue, finding.Error, fix, "%s", what)
	}
	if !refusing[len(refusing)-1].Before.IsZero() {
		return false // the release in use is unknown, and the newest releases accept the value
	}
	return v.report(slugs.MalformedValue, finding.Warning, fix, "From %s on, %s", shortVersion(refusing[len(refusing)-1].Since), what)
}

func (v valueChecker) checkEnum() bool {
	limits := v.limits()
	if len(limits) == 0 {
		return false
	}
	list := limits[len(limits)-1].AllowedValues
	fix := v.setup.textOnlyFix("Use one of %s.", strings.Join(list, ", "))
	if i := slices.IndexFunc(list, func(a string) bool { return strings.EqualFold(a, v.value) }); i >= 0 {
		fix = v.setup.changeValueFix(v.at, list[i])
	}
	return v.checkLimits(func(l conf.ValueConstraint) bool { return l.Allows(v.value) }, fix, "one of "+strings.Join(list, ", "))
}

func (v valueChecker) checkRange(n float64) bool {
	limits := v.limits()
	if len(limits) == 0 {
		return false
	}
	l := limits[len(limits)-1]
	allowed := fmt.Sprintf("a number of at least %v", l.Min)
	if l.Max > 0 {
		allowed += fmt.Sprintf(" and at most %v", l.Max)
	}
	return v.checkLimits(func(l conf.ValueConstraint) bool { return l.InRange(n) && l.Allows(fmt.Sprint(n)) },
		v.setup.textOnlyFix("Use %s.", allowed), allowed)
}

var className = lazy.MustCompile(`^[A-Za-z_$][\w$]*(?:\.[A-Za-z_$][\w$]*)*$`)

func (v valueChecker) checkClass() bool {
	policy := v.verdict.name == "replication.policy.class"
	switch {
	case v.value == "" && policy:
		return v.report(slugs.MalformedValue, finding.Error, v.setup.textOnlyFix("Remove the line, or specify a class."),
			"%s is empty.", v.at.key)
	case v.value == "":
		return v.report(slugs.MalformedValue, finding.Error, v.setup.textOnlyFix("Remove the line, or specify a class."),
			"%s is empty, which is not a valid class name.", v.at.key)
	case !className.MatchString(v.value):
		return v.report(slugs.MalformedValue, finding.Error, v.setup.textOnlyFix("Use the fully qualified class name."),
			"%q is not a valid class name.", printable(v.value))
	case policy:
		return v.checkPolicyClass()
	case isOAuthHandler(v.value) && !v.setup.atLeast(3, 1, 0):
		return v.report(slugs.VersionTooOldForKey, finding.Error, v.setup.textOnlyFix("Upgrade to 3.7.2 or later."),
			"Kafka includes an OAuth login handler from 3.1 on (KIP-768); MirrorMaker 2 %s cannot find the class.", v.setup.version)
	case strings.HasPrefix(v.value, oldOAuthPackage) && v.setup.atLeast(4, 0, 0):
		return v.reportOldOAuthClass()
	}
	return false
}

// oldOAuthPackage is the old package of Kafka's OAuth login handlers, which existed up to 3.9.
const oldOAuthPackage = "org.apache.kafka.common.security.oauthbearer.secured."

func isOAuthHandler(class string) bool {
	return strings.HasPrefix(class, "org.apache.kafka.") && strings.HasSuffix(class, ".OAuthBearerLoginCallbackHandler")
}

func (v valueChecker) reportOldOAuthClass() bool {
	sev := finding.Error
	if v.setup.version.IsZero() {
		sev = finding.Warning
	}
	meant := strings.Replace(v.value, ".secured.", ".", 1)
	return v.report(slugs.MalformedValue, sev, v.setup.changeValueFix(v.at, meant),
		"Kafka has no class %s from 4.0 on; its new name is %s.", v.value, meant)
}

func (v valueChecker) checkPolicyClass() bool {
	inKafka := v.value == mm2.DefaultPolicyClass || v.value == mm2.IdentityPolicyClass
	switch {
	case !strings.Contains(v.value, "."):
		return v.report(slugs.MalformedValue, finding.Error, v.setup.changeValueFix(v.at, "org.apache.kafka.connect.mirror."+v.value),
			"%s has no package name, so the class cannot be found.", v.value)
	case strings.HasPrefix(v.value, "org.apache.kafka.") && !inKafka:
		near := mm2.DefaultPolicyClass
		if strings.Contains(strings.ToLower(v.value), "identity") {
			near = mm2.IdentityPolicyClass
		}
		return v.report(slugs.MalformedValue, finding.Error, v.setup.changeValueFix(v.at, near), "Kafka has no class %s.", v.value)
	case v.value == mm2.IdentityPolicyClass && !v.setup.atLeast(3, 0, 0):
		return v.report(slugs.VersionTooOldForKey, finding.Error, v.setup.textOnlyFix("Upgrade to 3.0 or later."),
			"IdentityReplicationPolicy was added in 3.0; MirrorMaker 2 %s cannot find the class and does not start.", v.setup.version)
	}
	return false
}
