package session

import (
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A connector's malformed login is a fault of the deployment, and no mistake in the use of mm2doctor.

const jaasKey = "sasl.jaas.config"

// withMalformedLoginsLast lets mm2doctor connect with another connector's login. The check of the settings reports the malformed one.
func withMalformedLoginsLast(connectors []collect.MirrorConnector, prefix string) []collect.MirrorConnector {
	var usable, malformed []collect.MirrorConnector
	for _, m := range connectors {
		if security.IsMalformedLogin(m.Properties[prefix+jaasKey]) {
			malformed = append(malformed, m)
		} else {
			usable = append(usable, m)
		}
	}
	return append(usable, malformed...)
}

// malformedLoginFailure returns nil if the error of opening a cluster has another reason.
func malformedLoginFailure(alias string, settings []security.Property, err error) *snapshot.ConnectionFailure {
	invalid, isOfSetting := errors.AsType[*security.PropertyError](err)
	isMalformed := func(p security.Property) bool { return p.Key == jaasKey && security.IsMalformedLogin(p.Value) }
	if !isOfSetting || invalid.Key != jaasKey || !slices.ContainsFunc(settings, isMalformed) {
		return nil
	}
	return &snapshot.ConnectionFailure{
		Code:    int(codes.AuthenticationFailed),
		Summary: "cluster " + alias + ": the login is malformed (" + invalid.Origin + ")",
		Why:     invalid.Cause,
		Advice:  invalid.Fix,
	}
}
