package finding

import (
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// lintRules has a row for each slug that diagnose/lint reports, in alphabetical order. LintRule explains the columns.
// The rows have no field names, so that one with a missing column does not compile.
var lintRules = map[Slug]LintRule{
	// slug: {traits, what it may cause on the clusters}
	slugs.AliasLoop:                  {noTraits, nil},
	slugs.AliasMismatch:              {noTraits, nil},
	slugs.AliasOverride:              {noTraits, codesOfAlias},
	slugs.BackslashLost:              {AboutValue | NarrowsFilter, nil},
	slugs.BlankAlias:                 {noTraits, []Code{codes.OffsetSyncsTwice, codes.OffsetSyncsMissing}},
	slugs.BlankSeparator:             {noTraits, nil},
	slugs.BootstrapPortMissing:       {AboutValue | MayPreventStart, nil},
	slugs.BootstrapServersMissing:    {MayPreventStart, nil},
	slugs.CheckpointConnectorMissing: {OnlyOffsets, nil},
	slugs.CheckpointsDisabled:        {OnlyOffsets, nil},
	slugs.ClustersMissing:            {noTraits, []Code{codes.FlowNotFound}},
	slugs.CommentAfterValue:          {Correction | AboutValue | MayPreventStart | FixedFirst, nil},
	slugs.ConfigurationUnreadable:    {noTraits, nil},
	slugs.ConnectClusterNotTarget:    {noTraits, nil},
	slugs.ConverterMissing:           {noTraits, nil},
	slugs.CredentialsMissing:         {MayPreventStart, nil},
	slugs.CredentialsOverwritten:     {noTraits, nil},
	slugs.CustomPolicy:               {noTraits, nil},
	slugs.DefaultExcludeLost:         {noTraits, nil},
	slugs.DuplicateKey:               {Correction, nil},
	slugs.ErrorsTolerated:            {HarmsLater, nil},
	slugs.ExactlyOnceIncomplete:      {MayPreventStart, nil},
	slugs.FilterNotShared:            {OnlyOffsets, nil},
	slugs.FilterTooNarrow:            {AboutValue | NarrowsFilter, nil},
	slugs.FlowNotEnabled:             {noTraits, nil},
	slugs.GroupFilteredOut:           {OnlyOffsets, nil},
	slugs.GroupOffsetSyncDisabled:    {OnlyOffsets, nil},
	slugs.GroupOffsetSyncUnsupported: {OnlyOffsets, []Code{codes.GroupOffsetSyncDisabled}},
	slugs.GroupTopicFilteredOut:      {noTraits, nil},
	slugs.IdentityFanIn:              {HarmsLater, []Code{codes.GroupWrittenByTwoFlows}},
	slugs.IdentityLoop:               {HarmsLater, []Code{codes.FailbackReinjects}},
	slugs.InsertedHeaderRejected:     {HarmsLater, []Code{codes.SourceConnectorNotWorking, codes.RecordsDropped}},
	slugs.IntervalUnitSuspect:        {AboutValue, nil},
	slugs.IntervalsDisagree:          {OnlyOffsets, nil},
	slugs.KeyOnWrongConnector:        {noTraits, nil},
	slugs.LegacyPolicyClass:          {AboutValue, []Code{codes.CheckpointTopicUnknown, codes.OffsetSyncsTwice}},
	slugs.LocationMismatch:           {OnlyOffsets, nil},
	slugs.MalformedFlowKey:           {noTraits, []Code{codes.FlowNotFound}},
	slugs.MalformedLine:              {noTraits, nil},
	slugs.MalformedValue:             {Correction | AboutValue | MayPreventStart | FixedFirst | SuspectAsWarning, nil},
	slugs.MisspeltKey:                {Correction, nil},
	slugs.NoEffectKey:                {noTraits, nil},
	slugs.NodesCannotCommunicate:     {HarmsLater, nil},
	slugs.NonBytearrayConverter:      {AboutValue, nil},
	slugs.OffsetLagHigh:              {AboutValue | OnlyOffsets, nil},
	slugs.OffsetSyncsConflict:        {MayPreventStart | FixedFirst, codesOfRejectedConnector},
	slugs.OffsetSyncsDisabled:        {OnlyOffsets, nil},
	slugs.OffsetSyncsShared:          {OnlyOffsets, nil},
	slugs.OperatorManagedKey:         {noTraits, nil},
	slugs.PlaceholderUnresolved:      {noTraits, nil},
	slugs.PolicyMismatch:             {OnlyOffsets, codesOfNamingMismatch},
	slugs.QuotedValue:                {Correction | AboutValue | MayPreventStart | FixedFirst, nil},
	slugs.RecordsArriveTwice:         {HarmsLater | UnseenOnClusters, []Code{codes.GroupWrittenByTwoFlows}},
	slugs.RecordsRerouted:            {HarmsLater, []Code{codes.CheckpointTopicUnknown}},
	slugs.RecordsTransformed:         {noTraits, nil},
	slugs.RefreshDisabled:            {HarmsLater, nil},
	slugs.RegexComma:                 {AboutValue | MayPreventStart, nil},
	slugs.RemovedKey:                 {Correction, nil},
	slugs.ReplicatedFromTheMiddle:    {HarmsLater | UnseenOnClusters, nil},
	slugs.ReplicationFactorDefault:   {noTraits, nil},
	slugs.ReplicationFactorLow:       {AboutValue, nil},
	slugs.ReplicationFactorRefused:   {noTraits, nil},
	slugs.ReplicationFactorTooHigh:   {AboutValue, nil},
	slugs.ReplicationStalled:         {HarmsLater | UnseenOnClusters, nil},
	slugs.SameCluster:                {HarmsLater | UnseenOnClusters, nil},
	slugs.SecretsInline:              {noTraits, nil},
	slugs.SeparatorInAlias:           {noTraits, nil},
	slugs.SeparatorMismatch:          {OnlyOffsets, codesOfNamingMismatch},
	slugs.SettingOutranked:           {noTraits, nil},
	slugs.StateMismatch:              {noTraits, nil},
	slugs.StrimziMissingField:        {noTraits, nil},
	slugs.StrimziNotReady:            {HarmsLater, nil},
	slugs.StrimziUnknownField:        {Correction, nil},
	slugs.SyntaxError:                {MayPreventStart, nil},
	slugs.TopicNotReplicated:         {noTraits, nil},
	slugs.TrailingWhitespace:         {Correction | AboutValue, nil},
	slugs.TwoWayFlows:                {noTraits, nil},
	slugs.TwoWayGroupSync:            {OnlyOffsets, nil},
	slugs.UnknownAliasInFlow:         {noTraits, []Code{codes.FlowNotFound}},
	slugs.UnknownKey:                 {noTraits, nil},
	slugs.VersionKnownBugs:           {noTraits, nil},
	slugs.VersionTooOldForKey:        {MayPreventStart, nil},
	slugs.WorkerGroupCollision:       {HarmsLater | MayPreventStart, nil},
	slugs.WrongPrefix:                {Correction, nil},
}

var (
	codesOfNamingMismatch = []Code{
		codes.CheckpointTopicUnknown, codes.OffsetSyncsTwice, codes.OffsetSyncsMissing, codes.NoSyncForPartition,
		codes.CheckpointsMissing,
	}
	codesOfRejectedConnector = []Code{
		codes.SourceConnectorNotWorking, codes.CheckpointConnectorNotWorking, codes.TopicNotReplicated,
		codes.OffsetSyncsMissing, codes.CheckpointsMissing,
	}
	codesOfAlias = []Code{
		codes.LocationMismatch, codes.OffsetSyncsWrongAlias, codes.OffsetSyncsMissing, codes.NoSyncForPartition,
		codes.OffsetSyncsTwice, codes.CheckpointsMissing,
	}
)

// IsSwitchedOff reports whether a slug only says that a flow, or its group offset sync, is not enabled.
func IsSwitchedOff(slug Slug) bool {
	return slug == slugs.GroupOffsetSyncDisabled || slug == slugs.FlowNotEnabled
}
