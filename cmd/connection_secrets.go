package cmd

import (
	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/internal/security"
)

// secretFlags registers the flags that allow resolving credentials which the configuration only references, such as ${file:...}.
func secretFlags(c *cobra.Command, x *security.CredentialOptions) {
	f := c.Flags()
	f.BoolVar(&x.ResolveProviders, "resolve-secrets", false, "resolve ${file:…}, ${env:…} and ${directory:…} references in the configuration on this host")
	f.StringVar(&x.SecretsDir, "secrets-dir", "", "directory of Kubernetes secrets as DIR/NAME/KEY, for ${secrets:…} and KafkaMirrorMaker2 resources")
	f.StringVar(&x.AWSCredentials, "aws-credentials", "",
		"credentials for AWS_MSK_IAM: env, web-identity, container, or profile:NAME (default: from sasl.jaas.config)")
	f.BoolVar(&x.AllowInstanceMetadata, "aws-instance-metadata", false, "allow AWS_MSK_IAM to query the metadata service of this EC2 instance")
}

func secretArgs(x security.CredentialOptions) []string {
	var out []string
	if x.ResolveProviders {
		out = append(out, "--resolve-secrets")
	}
	out = appendFlag(appendFlag(out, "--secrets-dir", x.SecretsDir), "--aws-credentials", x.AWSCredentials)
	if x.AllowInstanceMetadata {
		out = append(out, "--aws-instance-metadata")
	}
	return out
}
