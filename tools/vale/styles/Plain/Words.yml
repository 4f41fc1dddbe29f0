# SPDX-License-Identifier: MPL-2.0
extends: substitution
message: "Write '%s' instead of '%s'."
level: error
ignorecase: true
# Established terms of Kafka and its logins.
swap:
  'key[ -]tables?': 'keytab'
  'key stores?': 'keystore'
  'trust stores?': 'truststore'
  'servers? of tokens': 'token endpoint'
