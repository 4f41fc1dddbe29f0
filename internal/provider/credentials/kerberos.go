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
	if err := load(k.KeytabPath, keytab.Load); err != nil {
		return invalid("keytab_path", "%w", err)
	}
	if err := load(k.CachePath, loadTicketCache); err != nil {
		return missing("keytab_path", "No Kerberos credentials",
			"no keytab or password is set, and the ticket cache cannot be used: %w. Run kinit, or set sasl.gssapi.keytab_path", err)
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

// loadTicketCache returns an error unless the cache has a ticket-granting ticket that is valid.
func loadTicketCache(name string) (*krb5.CCache, error) {
	cache, err := krb5.LoadCCache(name)
	if err != nil {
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
			err = fmt.Errorf("the file %s is not of the expected format", name)
		}
	}()
	_, err = parse(name)
	var failed *fs.PathError
	switch {
	case errors.As(err, &failed):
		return fmt.Errorf("the file %s cannot be read: %w", name, failed.Err)
	case err != nil:
		return fmt.Errorf("the file %s cannot be used: %w", name, err)
	}
	return nil
}
