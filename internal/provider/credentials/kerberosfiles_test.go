// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"encoding/binary"
	"errors"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

const kerberosKey = "canary-key-of-kerberos"

// ticketCacheWith returns a cache with one ticket-granting ticket. It has one address and one entry of authorization
// data, whichever numbers it declares.
func ticketCacheWith(version byte, addresses, authorizations uint32) []byte {
	var order binary.AppendByteOrder = binary.BigEndian
	if version <= 2 {
		order = binary.NativeEndian
	}
	number := func(n uint32) []byte { return order.AppendUint32(nil, n) }
	data := func(text string) []byte { return append(number(uint32(len(text))), text...) }
	principal := func(first, second string) []byte {
		names := slices.Concat(data("EXAMPLE.COM"), data(first), data(second))
		if version == 1 {
			return slices.Concat(number(3), names)
		}
		return slices.Concat(number(1), number(2), names)
	}

	header, keyType := []byte{5, version}, make([]byte, 2)
	switch version {
	case 3:
		keyType = make([]byte, 4)
	case 4:
		header = append(header, 0, 12, 0, 1, 0, 8, 0, 0, 0, 0, 0, 0, 0, 0)
	}
	client, typed := principal("alice", "admin"), slices.Concat(make([]byte, 2), data("data"))
	return slices.Concat(header, client, client, principal("krbtgt", "EXAMPLE.COM"), keyType, data(kerberosKey),
		number(0), number(0), number(math.MaxInt32), number(0), []byte{0}, number(0),
		number(addresses), typed, number(authorizations), typed, data("ticket"), data(""))
}

func keytabWithOneKey() []byte {
	data := func(text string) []byte { return append([]byte{0, byte(len(text))}, text...) }
	entry := slices.Concat([]byte{0, 1}, data("EXAMPLE.COM"), data("alice"), make([]byte, 4+4+1+2), data(kerberosKey))
	return slices.Concat([]byte{5, 2, 0, 0, 0, byte(len(entry))}, entry)
}

func TestTicketCachesOfAllVersions(t *testing.T) {
	for version := byte(1); version <= 4; version++ {
		whole := ticketCacheWith(version, 1, 1)
		if err := CheckKerberos(&kafkaapi.Kerberos{CachePath: fileWith(t, string(whole))}); err != nil {
			t.Errorf("version %d: %v", version, err)
		}

		for name, damaged := range map[string][]byte{
			"addresses":          ticketCacheWith(version, 1<<24, 1),
			"authorization data": ticketCacheWith(version, 1, 1<<24),
			"end":                whole[:len(whole)-1],
		} {
			var err error
			files := kafkaapi.Kerberos{CachePath: fileWith(t, string(damaged))}
			size := allocatedBy(func() { err = CheckKerberos(&files) })
			if err == nil || !strings.Contains(err.Error(), "is not of the expected format. Run kinit") || size > 32<<20 {
				t.Errorf("version %d, %s: %d bytes of memory, and %v", version, name, size, err)
			}
		}
	}
}

func TestErrorOfADamagedKeytabShowsNoKey(t *testing.T) {
	whole := keytabWithOneKey()
	if err := CheckKerberos(&kafkaapi.Kerberos{KeytabPath: fileWith(t, string(whole))}); err != nil {
		t.Fatal(err)
	}

	err := CheckKerberos(&kafkaapi.Kerberos{KeytabPath: fileWith(t, string(whole[:len(whole)-1]))})
	if err == nil || strings.Contains(err.Error(), "canary") {
		t.Errorf("got %q", err)
	}
}

// A keytab or a ticket cache is accepted, or an error at its attribute that shows no key. Either takes little memory.
func FuzzKerberosFiles(f *testing.F) {
	f.Add(keytabWithOneKey())
	for version := byte(1); version <= 4; version++ {
		f.Add(ticketCacheWith(version, 1, 1))
	}
	path := filepath.Join(f.TempDir(), "file")

	f.Fuzz(func(t *testing.T, content []byte) {
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}

		for _, files := range []kafkaapi.Kerberos{{KeytabPath: path}, {CachePath: path}} {
			var err error
			if size := allocatedBy(func() { err = CheckKerberos(&files) }); size > 32<<20+1000*uint64(len(content)) {
				t.Errorf("%d bytes took %d bytes of memory", len(content), size)
			}
			if failed, ok := errors.AsType[*SettingError](err); err != nil && (!ok || failed.Setting != "keytab_path") {
				t.Errorf("The error is not at keytab_path: %v", err)
			}
			if err != nil && strings.Contains(err.Error(), "canary") {
				t.Errorf("The error shows the file: %q", err)
			}
		}
	})
}
