package lint

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// valueWording is what a finding says about a valueFault. invalidValue.fillIn replaces the names in braces with facts.
type valueWording struct {
	slug       finding.Slug
	severity   finding.Severity
	cause      string
	advice     string // used if the correct value is unknown
	removesKey bool   // the advice offers to remove the line
}

var valueWordings = map[valueFault]valueWording{
	secondSeparator: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    `The value begins with =: only the first = is a separator, so the value is "{value}".`,
	},
	commentInValue: {
		slug:     slugs.CommentAfterValue,
		severity: finding.Error,
		cause: `In a properties file a comment must be on its own line: the value is "{raw}", including the ` +
			"comment.",
	},
	quotedValue: {
		slug:     slugs.QuotedValue,
		severity: finding.Error,
		cause:    "The quotes are not removed, so the value is read as {value}, with the quotes.",
	},
	commentInSecret: {
		slug:     slugs.CommentAfterValue,
		severity: finding.Error,
		cause: "In a properties file a comment must be on its own line: the text after the # is part of the " +
			"secret.",
		advice: "Move the comment after {key} to its own line.",
	},
	jaasWithoutSemicolon: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "The JAAS entry does not end with a semicolon; Kafka clients reject it and do not start.",
		advice:   "End the JAAS entry in {key} with a semicolon.",
	},
	invalidJAAS: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "Kafka clients do not start with this JAAS entry: {reason}.",
		advice:   `Write {key} as one entry: CLASS required KEY="VALUE" …;`,
	},
	emptyValue: {
		slug:       slugs.MalformedValue,
		severity:   finding.Error,
		cause:      "{key} is empty, which Kafka rejects.",
		advice:     "Give {key} a value, or remove the line.",
		removesKey: true,
	},
	emptyTypedValue: {
		slug:       slugs.MalformedValue,
		severity:   finding.Error,
		cause:      "{key} is empty, but must be {expected}.",
		advice:     "Give {key} a value, or remove the line.",
		removesKey: true,
	},
	notABoolean: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    `"{value}" is neither true nor false.`,
	},
	notAnInteger: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    `"{value}" is not a {number}-bit integer.`,
		advice:   "Use an integer.",
	},
	notANumber: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    `"{value}" is not a number.`,
	},
	notAllowed: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause: `{name} cannot be "{value}": it must be {expected}. The client, connector or worker that reads ` +
			"this setting does not start.",
		advice: "Use {expected}.",
	},
	noLongerAllowed: {
		slug:     slugs.MalformedValue,
		severity: finding.Warning,
		cause: `From {since} on, {name} cannot be "{value}": it must be {expected}. The client, connector or ` +
			"worker that reads this setting does not start.",
		advice: "Use {expected}.",
	},
	allowedLater: {
		slug:     slugs.MalformedValue,
		severity: finding.Warning,
		cause: `In the releases {releases}, {name} cannot be "{value}". The client, connector or worker that reads this ` +
			"setting does not start there.",
		advice: "Pass your release with --mm2-version. Before {before}, use {expected}.",
	},
	badReplicationFactor: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "{number} is not a valid replication factor.",
		advice:   "Use 1 or more, or -1 for the broker's default.",
	},
	negativeOffsetLag: {
		slug:     slugs.MalformedValue,
		severity: finding.Warning,
		cause:    "{name} is a number of records and cannot be negative.",
	},
	noCheckpointInterval: {
		slug:     slugs.MalformedValue,
		severity: finding.Warning,
		cause:    "{number} seconds is not a usable interval: checkpoints are emitted continuously.",
		advice:   "Specify a number of seconds.",
	},
	zeroInterval: {
		slug:     slugs.MalformedValue,
		severity: finding.Warning,
		cause: "{number} seconds is not a usable interval: Java refuses to schedule the job, so the connector or" +
			" its task fails.",
		advice: "Specify a number of seconds.",
	},
	negativeInterval: {
		slug:     slugs.MalformedValue,
		severity: finding.Warning,
		cause:    "{number} seconds is not a usable interval: a negative interval disables the job.",
		advice:   "Specify a number of seconds.",
	},
	intervalInMillis: {
		slug:     slugs.IntervalUnitSuspect,
		severity: finding.Warning,
		cause:    "{name} is in seconds: {number} is {duration}. The value appears to be in milliseconds.",
	},
	emptyPolicy: {
		slug:       slugs.MalformedValue,
		severity:   finding.Error,
		cause:      "{key} is empty.",
		advice:     "Remove the line, or specify a class.",
		removesKey: true,
	},
	emptyClass: {
		slug:       slugs.MalformedValue,
		severity:   finding.Error,
		cause:      "{key} is empty, which is not a valid class name.",
		advice:     "Remove the line, or specify a class.",
		removesKey: true,
	},
	notAClassName: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    `"{value}" is not a valid class name.`,
		advice:   "Use the fully qualified class name.",
	},
	classWithoutPackage: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "{class} has no package name, so the class cannot be found.",
	},
	unknownKafkaClass: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "Kafka has no class {class}.",
	},
	classOfOtherKind: {
		slug:       slugs.MalformedValue,
		severity:   finding.Error,
		cause:      "{class} is not a {expected}, which {name} needs. What reads this setting does not start.",
		advice:     "Remove the line, or specify a {expected}.",
		removesKey: true,
	},
	identityPolicyTooNew: {
		slug:     slugs.VersionTooOldForKey,
		severity: finding.Error,
		cause: "IdentityReplicationPolicy was added in 3.0; MirrorMaker 2 {version} cannot find the class and " +
			"does not start.",
		advice: "Upgrade to 3.0 or later." + checkBeforeUpgrade,
	},
	oauthHandlerTooNew: {
		slug:     slugs.VersionTooOldForKey,
		severity: finding.Error,
		cause: "Kafka includes an OAuth login handler from 3.1 on (KIP-768); MirrorMaker 2 {version} cannot find" +
			" the class.",
		advice: "Upgrade to {recommended} or later." + checkBeforeUpgrade,
	},
	movedOAuthClass: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "Kafka has no class {class} from 4.0 on; its new name is {correction}.",
	},
	emptyElement: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "An extra comma leaves an empty entry in {name}. From 4.2 on, Kafka rejects this (KIP-1161).",
	},
	repeatedElement: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "{name} has a duplicate entry. From 4.2 on, Connect rejects the connector for this (KIP-1161).",
	},
	repeatedAlias: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "{name} has a duplicate entry, so Connect rejects the connector.",
		advice:   "List each entry of {name} only once.",
	},
	controllersWithServers: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause: "The admin client rejects bootstrap.controllers together with the bootstrap.servers that " +
			"MirrorMaker 2 passes to it.",
		advice:     "Remove the line.",
		removesKey: true,
	},
	noBreakSpaceInAliases: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "The value contains a no-break space, which looks like a space but becomes part of an alias.",
	},
	wrongAliasSeparator: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "Only commas separate cluster aliases, so the value is read as {list}.",
	},
	invalidPort: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    `"{element}" has an invalid port.`,
		advice:   "Use HOST:PORT with a port from 1 to 65535.",
	},
	missingPort: {
		slug:     slugs.BootstrapPortMissing,
		severity: finding.Error,
		cause:    `"{element}" has no port; Kafka clients do not start with it.`,
		advice:   "Use {element}:9092, or the port of the listener.",
	},
	wordInPlaceOfAddress: {
		slug:     slugs.BootstrapPortMissing,
		severity: finding.Error,
		cause:    `"{element}" is not an address; Kafka clients do not start with it.`,
		advice:   "Replace {element} with the HOST:PORT of a broker.",
	},
	notAnAddress: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    `"{element}" is not in the form HOST:PORT.`,
		advice:   "Separate addresses with commas, each as HOST:PORT.",
	},
	emptyInclude: {
		slug:     slugs.FilterTooNarrow,
		severity: finding.Warning,
		cause:    "An empty list of {name} matches nothing.",
		advice:   "List the topics to replicate in {key}; .* selects all.",
	},
	noGroups: {
		slug:     slugs.FilterTooNarrow,
		severity: finding.Warning,
		cause:    "{key} selects no group, so no group offsets are replicated.",
		advice:   "If consumers will fail over, list their groups in {key}. Otherwise keep the line, and leave group offset sync disabled.",
	},
	patternCutByComma: {
		slug:     slugs.RegexComma,
		severity: finding.Error,
		cause: "A comma always separates patterns, even inside braces: the list is read as {list}, which Java " +
			"rejects ({reason}).",
		advice: "Write the pattern without a comma: {1,3} as x{1}x?x? or [0-9]+, alternatives with |.",
	},
	invalidPattern: {
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		cause:    "Java rejects the pattern: {reason}. The connector does not start.",
		advice:   "Correct the pattern.",
	},
	commentAsPattern: {
		slug:     slugs.CommentAfterValue,
		severity: finding.Error,
		cause: "In a properties file a continuation line is part of the value and cannot hold a comment: " +
			"{element} is read as a pattern.",
		advice: "Move the comment to its own line, before the setting and outside its continuation lines.",
	},
	unmatchablePattern: {
		slug:     slugs.FilterTooNarrow,
		severity: finding.Warning,
		cause:    "No {filtered} name contains {reason}, so the pattern {element} matches nothing.",
		advice:   "Separate patterns with commas, and alternatives with | and no spaces.",
	},
	groupsWithSpaces: {
		slug:     slugs.FilterTooNarrow,
		severity: finding.Warning,
		cause: `Spaces do not separate patterns, so "{element}" matches only a group whose ID contains them. ` +
			"If that is meant, write each space as [ ].",
	},
	illegalCharInPattern: {
		slug:     slugs.FilterTooNarrow,
		severity: finding.Warning,
		cause:    "No {filtered} name contains {reason}, so the pattern {element} matches nothing.",
		advice:   "Write the pattern without {reason}. A topic name has only letters, digits, dots, underscores and hyphens.",
	},
	quotedPattern: {
		slug:     slugs.QuotedValue,
		severity: finding.Warning,
		cause:    "The quotes are part of the pattern {element}, so it matches nothing.",
	},
	globPattern: {
		slug:     slugs.FilterTooNarrow,
		severity: finding.Warning,
		cause: "Patterns are regular expressions that must match the whole name: {element} does not match every " +
			"name that begins with {stem}.",
	},
}
