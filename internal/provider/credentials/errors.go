// SPDX-License-Identifier: MPL-2.0

package credentials

import "fmt"

// SettingError reports a setting that cannot be used. Its text never contains the value, which may
// be a secret.
type SettingError struct {
	// Setting is the name of the attribute in its block, such as "client_key".
	Setting string
	Err     error
	// Missing is the summary of the message if the setting is not set. Err is a full sentence then.
	Missing string
}

func (e *SettingError) Error() string { return e.Setting + ": " + e.Err.Error() }

// Unwrap returns the reason.
func (e *SettingError) Unwrap() error { return e.Err }

// invalid returns the error for a setting whose value cannot be used.
func invalid(setting, format string, args ...any) error {
	return &SettingError{Setting: setting, Err: fmt.Errorf(format, args...)}
}

// missing returns the error for a setting that is not set.
func missing(setting, summary, format string, args ...any) error {
	return &SettingError{Setting: setting, Missing: summary, Err: fmt.Errorf(format, args...)}
}
