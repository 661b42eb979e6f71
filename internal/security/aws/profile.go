package aws

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// FromProfile returns the credentials of a profile in the shared AWS files, following its source_profile, role or web identity. The
// boolean argument permits the profile to use the EC2 instance metadata service.
func (l CredentialsLoader) FromProfile(name string, instance bool) CredentialsProvider {
	return func(ctx context.Context) (Credentials, error) { return l.profileCredentials(ctx, name, instance, nil) }
}

func (l CredentialsLoader) profileCredentials(ctx context.Context, name string, instance bool, visited []string) (Credentials, error) {
	if slices.Contains(visited, name) {
		return Credentials{}, fmt.Errorf("the AWS profile %q refers back to itself through source_profile", name)
	}
	p, where, err := l.loadProfile(name)
	if err != nil {
		return Credentials{}, err
	}
	own := Credentials{
		AccessKey:    p["aws_access_key_id"],
		SecretKey:    secret.New(p["aws_secret_access_key"]),
		SessionToken: secret.New(p["aws_session_token"]),
	}
	role := Role{
		ARN:         p["role_arn"],
		SessionName: p["role_session_name"],
		ExternalID:  p["external_id"],
		Region:      cmp.Or(p["region"], l.env("AWS_REGION")),
	}
	var base CredentialsProvider
	switch {
	case role.ARN == "" && own.AccessKey != "" && !own.SecretKey.IsEmpty():
		return own, nil
	case role.ARN == "":
		for _, k := range []string{"credential_process", "sso_session", "sso_start_url", "login_session"} {
			if p[k] != "" {
				return Credentials{}, fmt.Errorf("the AWS profile %q gets its credentials through %s, which is not supported; run: aws configure export-credentials --profile %s --format env, and use the environment as the credentials source", name, k, name)
			}
		}
		return Credentials{}, fmt.Errorf("the AWS profile %q in %s has neither aws_access_key_id with aws_secret_access_key nor role_arn", name, where)
	case p["web_identity_token_file"] != "":
		return l.assumeWithWebIdentity(ctx, role, p["web_identity_token_file"])
	case p["source_profile"] == name && own.AccessKey != "":
		base = StaticProvider(own)
	case p["source_profile"] != "":
		base = func(ctx context.Context) (Credentials, error) {
			return l.profileCredentials(ctx, p["source_profile"], instance, append(visited, name))
		}
	case p["credential_source"] == "Environment":
		base = l.FromEnvironment
	case p["credential_source"] == "EcsContainer":
		base = l.FromContainer
	case p["credential_source"] == "Ec2InstanceMetadata" && instance:
		base = l.FromInstanceMetadata
	case p["credential_source"] == "Ec2InstanceMetadata":
		return Credentials{}, fmt.Errorf("the AWS profile %q uses the instance metadata service, which requires --aws-instance-metadata", name)
	default:
		return Credentials{}, fmt.Errorf("the AWS profile %q has role_arn, but nothing to assume it with: "+
			"add source_profile, or credential_source=Environment or EcsContainer", name)
	}
	return l.AssumeRole(role, base)(ctx)
}

// ProfileFiles returns the paths of the shared config and credentials files.
func (l CredentialsLoader) ProfileFiles() (config, secrets string) {
	home, _ := os.UserHomeDir()
	return cmp.Or(l.env("AWS_CONFIG_FILE"), filepath.Join(home, ".aws", "config")),
		cmp.Or(l.env("AWS_SHARED_CREDENTIALS_FILE"), filepath.Join(home, ".aws", "credentials"))
}

// loadProfile merges a profile's settings from the config and credentials files. The credentials file takes precedence.
func (l CredentialsLoader) loadProfile(name string) (map[string]string, string, error) {
	config, secrets := l.ProfileFiles()
	out := map[string]string{}
	found := false
	for _, file := range []string{config, secrets} {
		b, err := limit.Credentials.ReadFile(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, "", fmt.Errorf("AWS profiles: %w", err)
		}
		head := name
		if file == config && name != "default" {
			head = "profile " + name
		}
		for k, v := range parseINISection(textfile.Decode(b), head) {
			found, out[k] = true, v
		}
	}
	if !found {
		return nil, "", fmt.Errorf("there is no AWS profile %q in %s or %s", name, secrets, config)
	}
	return out, secrets + " and " + config, nil
}

// parseINISection parses one section of an INI file. It skips indented lines (nested settings), which are not needed.
func parseINISection(text []byte, head string) map[string]string {
	out := map[string]string{}
	in := false
	s := bufio.NewScanner(bytes.NewReader(text))
	for s.Scan() {
		line := s.Text()
		switch trimmed := strings.TrimSpace(line); {
		case trimmed == "", trimmed[0] == '#', trimmed[0] == ';', line[0] == ' ', line[0] == '\t':
		case trimmed[0] == '[':
			title, _, _ := strings.Cut(trimmed[1:], "]")
			in = strings.Join(strings.Fields(strings.ReplaceAll(title, `"`, "")), " ") == head
		case in:
			k, v, _ := strings.Cut(trimmed, "=")
			v, _, _ = strings.Cut(v, " #")
			out[strings.ToLower(strings.TrimSpace(k))] = strings.TrimSpace(v)
		}
	}
	return out
}
