// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/aws/aws-msk-iam-sasl-signer-go/signer"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	awscredentials "github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/endpointcreds"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"github.com/kafka-layout/terraform-provider-kafka/internal/inputfile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// MSKIAM has the settings of IAM authentication for Amazon MSK. The default credential chain of AWS
// supplies the values that are empty.
type MSKIAM struct {
	Region, Profile string
	// ConfigFiles replace the shared configuration file, ~/.aws/config.
	ConfigFiles []string
	// AccessKey, SecretKey and SessionToken take precedence over all other credentials.
	AccessKey, SecretKey, SessionToken string
	// ContainerURI returns credentials for the token in ContainerToken. It takes precedence over Profile.
	ContainerURI   string
	ContainerToken *TokenFile
	// RoleARN is assumed with the credentials above.
	RoleARN, ExternalID, SessionName string
}

// Source returns a source of tokens signed with the credentials of the settings, or with those
// of RoleARN if it is set. A role in AWS_ROLE_ARN alone is assumed only where the chain does so, for
// example in a pod with a web identity. Source reads the shared configuration files and does not
// connect to AWS. Errors are *SettingError.
func (m MSKIAM) Source(ctx context.Context) (kafkaapi.TokenSource, error) {
	for _, path := range m.files() {
		if err := inputfile.Credentials.Check(path); err != nil {
			return nil, invalid("profile", "the AWS configuration cannot be loaded: %w", err)
		}
	}

	// Amazon MSK ends a session when the credentials expire, and rejects a very short one.
	renewEarly := func(o *aws.CredentialsCacheOptions) { o.ExpiryWindow = 5 * time.Minute }
	loaded, err := config.LoadDefaultConfig(ctx, config.WithCredentialsCacheOptions(renewEarly),
		config.WithCredentialsProvider(m.explicitCredentials()), config.WithSharedConfigFiles(m.ConfigFiles),
		config.WithRegion(m.Region), config.WithSharedConfigProfile(m.Profile)) // empty ones count as not set
	if err != nil {
		return nil, invalid("profile", "the AWS configuration cannot be loaded: %w", err)
	}
	if loaded.Region == "" {
		return nil, missing("region", "AWS region not set",
			"the mechanism AWS_MSK_IAM needs the region of the cluster. Set sasl.aws_msk_iam.region, AWS_REGION, or a region in the AWS profile")
	}
	source := mskTokens{region: loaded.Region, credentials: loaded.Credentials}
	if m.RoleARN != "" {
		source.credentials = aws.NewCredentialsCache(stscreds.NewAssumeRoleProvider(sts.NewFromConfig(loaded), m.RoleARN, func(o *stscreds.AssumeRoleOptions) {
			o.RoleSessionName = cmp.Or(m.SessionName, "terraform-provider-kafka")
			if m.ExternalID != "" {
				o.ExternalID = &m.ExternalID
			}
		}), renewEarly)
	}
	return source, nil
}

// files returns the paths that the AWS SDK may read. Some are empty.
func (m MSKIAM) files() []string {
	return slices.Concat(m.ConfigFiles, []string{
		cmp.Or(os.Getenv("AWS_CONFIG_FILE"), config.DefaultSharedConfigFilename()),
		cmp.Or(os.Getenv("AWS_SHARED_CREDENTIALS_FILE"), config.DefaultSharedCredentialsFilename()),
		os.Getenv("AWS_CA_BUNDLE"),
		os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE"),
		os.Getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"),
	})
}

// explicitCredentials returns the credentials that replace the default chain, nil if there are none.
func (m MSKIAM) explicitCredentials() aws.CredentialsProvider {
	switch {
	case m.AccessKey != "":
		return awscredentials.NewStaticCredentialsProvider(m.AccessKey, m.SecretKey, m.SessionToken)
	case m.ContainerURI != "":
		return endpointcreds.New(m.ContainerURI, func(o *endpointcreds.Options) {
			o.AuthorizationTokenProvider = endpointcreds.TokenProviderFunc(func() (string, error) {
				return m.ContainerToken.current(), nil
			})
		})
	}
	return nil
}

type mskTokens struct {
	region      string
	credentials aws.CredentialsProvider
}

// Token signs a new token. Brokers accept it for 15 minutes. Only the credentials may need a
// request to AWS.
func (m mskTokens) Token(ctx context.Context) (kafkaapi.Token, error) {
	token, _, err := signer.GenerateAuthTokenFromCredentialsProvider(ctx, m.region, m.credentials)
	if err != nil {
		if ctx.Err() != nil {
			return kafkaapi.Token{}, context.Cause(ctx)
		}
		return kafkaapi.Token{}, &kafkaapi.Fault{
			Kind:  "no AWS credentials",
			Found: fmt.Sprintf("AWS returned no credentials: %v", err),
			Fix:   "Configure AWS credentials, for example with AWS_PROFILE.",
			Err:   err,
		}
	}
	return kafkaapi.Token{Value: token}, nil
}
