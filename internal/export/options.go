// SPDX-License-Identifier: MPL-2.0

package export

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
)

const usage = `Usage: terraform-provider-kafka export [options] [kinds]

Writes the configuration of an existing cluster, with import blocks. The next terraform
plan imports everything.

To find the objects that no state manages, use -list, and -managed for each state.

The command connects with the environment variables of the provider, such as
KAFKA_BOOTSTRAP_SERVERS.

Kinds: %s.
Default: all.

Exit codes: 0 if everything was exported, 1 if nothing was written, 2 if a kind or an
object is missing. The output has the reason. With -list, 3 means that the command
listed something, and 0 that it found nothing.

Options:
`

// options are the arguments of the command.
type options struct {
	dir             string
	name            *regexp.Regexp
	excluded        []*regexp.Regexp
	states          []string
	list            bool
	includeInternal bool
	force           bool
	kinds           []kind
}

// parse returns the options. After -help it prints the usage and returns flag.ErrHelp.
func parse(args []string, out io.Writer) (o options, err error) {
	all := kinds()
	var names []string
	for _, k := range all {
		names = append(names, k.name)
	}
	flags := flag.NewFlagSet("export", flag.ContinueOnError)
	flags.SetOutput(io.Discard) // it would print the usage after each error
	flags.StringVar(&o.dir, "dir", ".", "`directory` to write to")
	expression := flags.String("name-regex", "", "export only objects whose name matches this `regular expression`.\nAn ACL matches with the name of its resource or of its user, a broker with its id.")
	flags.Func("exclude-regex", "leave out objects whose name matches this `regular expression`.\n"+
		"It compares the same names as -name-regex. You can repeat it.", o.exclude)
	flags.Func("managed", "leave out the objects of this state `file`, or of this output of\n"+
		"terraform show -json. You can repeat it.", func(path string) error {
		o.states = append(o.states, path)
		return nil
	})
	flags.BoolVar(&o.list, "list", false, "write no files, and print the kind and the import id of each object")
	flags.BoolVar(&o.includeInternal, "include-internal", false, "export topics whose names begin with __")
	flags.BoolVar(&o.force, "force", false, "overwrite existing files. If you have applied them, the next apply can\n"+
		"delete the objects and reset the configs that the new files lack.")
	for len(args) > 0 { // options may be before and after the kinds
		if err := flags.Parse(args); errors.Is(err, flag.ErrHelp) {
			fmt.Fprintf(out, usage, strings.Join(names, ", "))
			flags.SetOutput(out)
			flags.PrintDefaults()
			return o, err
		} else if err != nil {
			return o, err
		}
		if args = flags.Args(); len(args) > 0 {
			i := slices.Index(names, args[0])
			if _, err := os.Stat(args[0]); i < 0 && err == nil && len(o.states) > 0 {
				return o, fmt.Errorf("-managed takes one file. Write -managed %s", shellPath(args[0]))
			}
			if i < 0 {
				return o, fmt.Errorf("%q is not a kind of objects. Use %s", args[0], strings.Join(names, ", "))
			}
			if !slices.ContainsFunc(o.kinds, func(k kind) bool { return k.name == args[0] }) {
				o.kinds = append(o.kinds, all[i])
			}
			args = args[1:]
		}
	}
	if len(o.kinds) == 0 {
		o.kinds = all
	}
	if o.name, err = regexp.Compile(*expression); err != nil {
		err = fmt.Errorf("-name-regex: %w", err)
	}
	return o, err
}

// exclude adds a value of -exclude-regex. An empty one, as from a variable that is not set, would match
// every name, so it excludes nothing.
func (o *options) exclude(text string) error {
	expression, err := regexp.Compile(text)
	if err == nil && text != "" {
		o.excluded = append(o.excluded, expression)
	}
	return err
}

// excludes reports whether -exclude-regex matches a name.
func (o *options) excludes(name string) bool {
	return slices.ContainsFunc(o.excluded, func(expression *regexp.Regexp) bool { return expression.MatchString(name) })
}
