package wire

import (
	"errors"
	"net"
	"slices"
	"strings"
	"time"
)

// explainedError is a client-side error, such as a failed token request or port forward, that names its own cause and
// fix.
type explainedError interface {
	error
	CauseAndFix() (why, next string)
}

// useOwnAdvice reports whether err is an explainedError and, if so, sets e's code, cause and fix from it.
func (e *InitialConnectionError) useOwnAdvice(err error) bool {
	var own explainedError
	if !errors.As(err, &own) {
		return false
	}
	e.Code = ConnectAuthFailed
	if dialFailed(err) || errors.As(err, new(*OtherClusterError)) {
		e.Code = ConnectUnreachable
	}
	e.Cause, e.Fix = own.CauseAndFix()
	return true
}

func (c *Client) authenticationAdvice() string {
	switch m := c.saslMechanismName(); m {
	case "OAUTHBEARER":
		return "check that the token from sasl.jaas.config is valid for this cluster: its issuer, audience and scope must be what the broker expects (broker settings sasl.oauthbearer.expected.audience, sasl.oauthbearer.expected.issuer)"
	case "GSSAPI":
		return "check that the principal in sasl.jaas.config is allowed to authenticate, and that the broker's keytab matches the realm"
	case "AWS_MSK_IAM":
		return "check that the AWS identity exists and has kafka-cluster:Connect on this cluster, and check this host's clock"
	case "PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512":
		if c.cfg.AuthFailureHint != "" {
			return c.cfg.AuthFailureHint
		}
		fallthrough
	default:
		return "check the username and password in sasl.jaas.config for mechanism " + m + ", and that the user exists on this cluster"
	}
}

// isTLSAlert reports whether the broker ended the connection with a TLS alert.
func isTLSAlert(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "remote error"
}

// expiredCertificateAdvice returns "" unless the client's own certificate has expired.
func (c *Client) expiredCertificateAdvice() string {
	config, _, _ := c.cfg.Credentials()
	if config == nil || len(config.Certificates) == 0 {
		return ""
	}
	if own := config.Certificates[0].Leaf; own != nil && time.Now().After(own.NotAfter) {
		return "renew the client certificate in ssl.keystore.location: it expired on " + formatDate(own.NotAfter)
	}
	return ""
}

// advisedKeys are the client settings that advice may tell the user to change.
var advisedKeys = []string{
	"security.protocol", "sasl.mechanism", "sasl.jaas.config", "ssl.truststore.location", "ssl.keystore.location",
	"ssl.keystore.password", "ssl.endpoint.identification.algorithm",
}

// withWrittenKeys gives each setting in advice its prefix. Without one, a connector ignores the setting, and
// connect-mirror-maker applies it to all clusters.
func (c *Client) withWrittenKeys(advice string) string {
	if c.cfg.WrittenKey == nil {
		return advice
	}
	for _, key := range advisedKeys {
		advice = strings.ReplaceAll(advice, key, c.cfg.WrittenKey(key))
	}
	return advice
}

// settingOrigins returns a clause that says where the settings in advice are set, or "".
func (c *Client) settingOrigins(advice string) string {
	var at []string
	for key, origin := range c.cfg.SettingOrigins {
		if origin != "" && mentionsKey(advice, key) {
			at = append(at, key+" is set at "+origin)
		}
	}
	if origin := c.cfg.SettingOrigins["ssl.truststore.certificates"]; origin != "" && mentionsKey(advice, "ssl.truststore.location") {
		return "; or add that CA to the certificates that are set at " + origin
	}
	if origin := c.cfg.SettingOrigins["security.protocol"]; len(at) == 0 && origin != "" && strings.Contains(advice, "ssl.") {
		return "; add it next to security.protocol at " + origin
	}
	if len(at) == 0 {
		return ""
	}
	slices.Sort(at)
	return "; " + strings.Join(at, ", ")
}

// mentionsKey reports whether text contains the config key other than as the prefix of a longer key.
func mentionsKey(text, key string) bool {
	for from := 0; ; {
		i := strings.Index(text[from:], key)
		if i < 0 {
			return false
		}
		from += i + len(key)
		rest := text[from:]
		goesOn := len(rest) > 1 && (rest[0] == '.' && rest[1] >= 'a' && rest[1] <= 'z' || rest[0] >= 'a' && rest[0] <= 'z')
		if !goesOn {
			return true
		}
	}
}
