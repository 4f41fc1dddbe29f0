// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/jcmturner/gokrb5/v8/config"
	krb5 "github.com/jcmturner/gokrb5/v8/credentials"
	"github.com/jcmturner/gokrb5/v8/keytab"

	"github.com/kafka-layout/terraform-provider-kafka/internal/inputfile"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// CheckKerberos reads the files in the same way as each connection. So an invalid file is one error at
// its attribute, and the Kerberos library never gets a file on which it panics. Errors are
// *SettingError.
func CheckKerberos(k *kafkaapi.Kerberos) error {
	if err := load(k.ConfigPath, func(string) (*config.Config, error) { return k.LoadConfig() }); err != nil {
		return invalid("krb5_config_path", "%w", err)
	}
	if err := load(k.KeytabPath, loadKeytab); err != nil {
		return invalid("keytab_path", "%w", err)
	}
	if err := load(k.CachePath, loadTicketCache); err != nil {
		return missing("keytab_path", "No Kerberos credentials",
			"no keytab or password is set, and the ticket cache cannot be used: %w. "+
				"Run kinit and Terraform with KRB5CCNAME=FILE:<path> in the environment, because the provider reads tickets only from a file. "+
				"Or set sasl.gssapi.keytab_path", err)
	}
	return nil
}

// DefaultRealm returns the default_realm of a krb5.conf, empty if it has none or cannot be read.
func DefaultRealm(configPath string) (realm string) {
	_ = load(configPath, func(string) (*config.Config, error) {
		loaded, err := (&kafkaapi.Kerberos{ConfigPath: configPath}).LoadConfig()
		if err == nil {
			realm = loaded.LibDefaults.DefaultRealm
		}
		return loaded, err
	})
	return realm
}

// errFormat means that a file is damaged, or of another kind.
var errFormat = errors.New("is not of the expected format")

// loadKeytab drops the errors of the parser, because they quote the file with its keys.
func loadKeytab(name string) (*keytab.Keytab, error) {
	content, err := inputfile.Credentials.Read(name)
	if err != nil {
		return nil, err
	}

	keys := keytab.New()
	if keys.Unmarshal(content) != nil {
		return nil, errors.New("it is damaged or not a keytab. Copy it again as a binary file")
	}
	return keys, nil
}

// loadTicketCache returns an error unless the cache has a ticket-granting ticket that is valid.
func loadTicketCache(name string) (*krb5.CCache, error) {
	content, err := inputfile.Credentials.Read(name)
	if err != nil {
		return nil, err
	}
	if !isWholeTicketCache(content) {
		return nil, errFormat
	}

	cache := new(krb5.CCache)
	if err := cache.Unmarshal(content); err != nil {
		return nil, err
	}
	for _, ticket := range cache.GetEntries() {
		if service := ticket.Server.PrincipalName.NameString; len(service) != 2 || service[0] != "krbtgt" {
			continue
		}
		if time.Now().After(ticket.EndTime) {
			return nil, fmt.Errorf("its ticket expired at %s", ticket.EndTime.UTC().Format(time.RFC3339))
		}
		return cache, nil
	}
	return nil, errors.New("there is no ticket in it")
}

// load parses a file and returns an error that names it. The parsers of the Kerberos library panic
// on some invalid files.
func load[T any](name string, parse func(name string) (T, error)) (err error) {
	if name == "" {
		return nil
	}
	if err := inputfile.Credentials.Check(name); err != nil {
		return err
	}

	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("the file %s %w", name, errFormat)
		}
	}()
	_, err = parse(name)
	var failed *fs.PathError
	switch {
	case errors.As(err, &failed):
		return fmt.Errorf("the file %s cannot be read: %w", name, failed.Err)
	case errors.Is(err, errFormat):
		return fmt.Errorf("the file %s %w", name, err)
	case err != nil:
		return fmt.Errorf("the file %s cannot be used: %w", name, err)
	}
	return nil
}
