package security

import (
	"context"
	"errors"
	"strings"

	"github.com/segmentio/kafka-go/sasl"
	msk "github.com/twmb/franz-go/pkg/sasl/aws"

	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/security/aws"
)

const iamHandler = "software.amazon.msk.auth.iam.IAMClientCallbackHandler"

// mskMechanism builds the AWS_MSK_IAM mechanism. It takes credentials only from the source that the login module or a flag names. Amazon's
// client, by contrast, tries a chain of sources that includes the EC2 instance metadata service.
func mskMechanism(l loginModule) (sasl.Mechanism, error) {
	if h := l.p.get("sasl.client.callback.handler.class"); h != "" && h != iamHandler {
		return nil, l.p.err("sasl.client.callback.handler.class", "the Java class "+h+" is not supported", "set it to "+iamHandler)
	}
	source, err := l.awsSource()
	if err != nil {
		return nil, err
	}
	source = aws.CachingProvider(source)
	return franzMechanism{
		msk.ManagedStreamingIAM(func(ctx context.Context) (msk.Auth, error) {
			c, err := source(ctx)
			if err != nil {
				return msk.Auth{}, l.err("no AWS credentials: "+err.Error(), "correct that, or choose another source with --aws-credentials")
			}
			return msk.Auth{
				AccessKey:    c.AccessKey,
				SecretKey:    c.SecretKey.Reveal(),
				SessionToken: c.SessionToken.Reveal(),
				UserAgent:    "mm2doctor",
			}, nil
		}),
		func(_ string, err error) error {
			var own *PropertyError
			if errors.As(err, &own) {
				return err
			}
			return l.err("cannot sign the request: "+err.Error(), "use the broker host names that MSK provides, or set AWS_REGION")
		},
	}, nil
}

func (l loginModule) awsSource() (aws.CredentialsProvider, error) {
	w, o := aws.CredentialsLoader{Getenv: l.p.options.Getenv}, l.options
	var base aws.CredentialsProvider
	flag, profile, _ := strings.Cut(l.p.options.AWSCredentials, ":")
	fromProfile := func(name string) aws.CredentialsProvider {
		config, secrets := w.ProfileFiles()
		l.p.options.inputs.watch(config)
		l.p.options.inputs.watch(secrets)
		return w.FromProfile(name, l.p.options.AllowInstanceMetadata)
	}
	switch {
	case flag == "env":
		base = w.FromEnvironment
	case flag == "web-identity":
		base = w.FromWebIdentity
	case flag == "container":
		base = w.FromContainer
	case flag == "profile":
		base = fromProfile(profile)
	case o["awsProfileName"] != "": // Amazon's MSKCredentialProvider asks the profile before the role
		if o["awsRoleArn"] != "" {
			l.p.note(jaasKey, "as in Amazon's client, awsRoleArn is not used next to awsProfileName; to assume the role, "+
				"add --aws-credentials profile:"+o["awsProfileName"])
		}
		return fromProfile(o["awsProfileName"]), nil
	case o["awsRoleAccessKeyId"] != "" && o["awsRoleSecretAccessKey"] != "":
		base = aws.StaticProvider(aws.Credentials{
			AccessKey:    o["awsRoleAccessKeyId"],
			SecretKey:    secret.New(o["awsRoleSecretAccessKey"]),
			SessionToken: secret.New(o["awsRoleSessionToken"]),
		})
	case l.p.options.AllowInstanceMetadata:
		base = w.FromInstanceMetadata
	default:
		return nil, l.err("the login module specifies no AWS credentials, and default locations are not searched",
			"choose a source: --aws-credentials env, web-identity, container or profile:NAME, or --aws-instance-metadata on an EC2 instance")
	}
	if o["awsRoleArn"] == "" {
		return base, nil
	}
	return w.AssumeRole(aws.Role{
		ARN:         o["awsRoleArn"],
		SessionName: o["awsRoleSessionName"],
		ExternalID:  o["awsRoleExternalId"],
		Region:      o["awsStsRegion"],
	}, base), nil
}
