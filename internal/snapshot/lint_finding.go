package snapshot

import (
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// LintFinding is a configuration problem found by the linter. Snapshots store these because they do not store the configuration file.
type LintFinding struct {
	Code     int        `json:"code"`
	Slug     slugs.Slug `json:"slug"`
	Severity string     `json:"severity"` // error, warning or info
	Flow     string     `json:"flow,omitempty"`
	File     string     `json:"file,omitempty"`
	Line     int        `json:"line,omitempty"`
	Column   int        `json:"column,omitempty"`
	Key      string     `json:"key,omitempty"` // as spelled in the file
	// Setting is the connector setting that the finding concerns, or empty if there is no single one.
	Setting     string    `json:"setting,omitempty"`
	Connector   string    `json:"connector,omitempty"` // connector name; set if the configuration does not come from a file
	Cause       string    `json:"because"`
	Consequence string    `json:"consequence,omitempty"`
	Bugs        []string  `json:"bugs,omitempty"`
	Fixes       []LintFix `json:"fixes,omitempty"`
	// SuppressionReason is the reason in the user's suppression comment. If set, diagnose ignores this problem and its consequences.
	SuppressionReason string `json:"accepted,omitempty"`
}

type LintFix struct {
	Mode       mm2.DeploymentMode `json:"mode"`
	Text       string             `json:"text"`
	Where      string             `json:"where,omitempty"`
	File       string             `json:"file,omitempty"`
	Properties []NameValue        `json:"properties,omitempty"`
}
