// SPDX-License-Identifier: MPL-2.0

package export

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"
	"github.com/hashicorp/terraform-plugin-go/tftypes"
	"github.com/zclconf/go-cty/cty"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
)

// Exit codes of the command.
const (
	Complete = 0
	// Failed: nothing was written.
	Failed = 1
	// Incomplete: a kind or an object is missing. The others were written.
	Incomplete = 2
	// Listed: -list has printed at least one object.
	Listed = 3
)

// Run runs the command with the arguments after "export" and returns the exit code. It writes the lines of
// -list to stdout, and progress and errors to out.
func Run(ctx context.Context, version string, args []string, stdout, out io.Writer) int {
	o, err := parse(args, out)
	if errors.Is(err, flag.ErrHelp) {
		return Complete
	}
	code := Failed
	if err == nil {
		code, err = o.run(ctx, version, stdout, out)
	}
	switch {
	case err != nil && ctx.Err() != nil:
		fmt.Fprintln(out, "\nInterrupted. Nothing was written.")
	case err != nil:
		fmt.Fprintf(out, "\nError: %v\n", err)
	}
	return code
}

// run reads all kinds, and then writes the files or prints the list.
func (o *options) run(ctx context.Context, version string, stdout, out io.Writer) (code int, err error) {
	e := &export{options: *o, out: out}
	if e.providers, err = configuresProviders(o.dir); err != nil && !o.list {
		return Failed, err
	}
	if e.managed, err = readManaged(o.states); err != nil {
		return Failed, err
	}
	if err := e.checkFiles(); err != nil {
		return Failed, err
	}

	id, err := e.connect(ctx, version)
	if err != nil {
		if note := provider.UnreadBlock(".", o.dir); note != "" {
			err = fmt.Errorf("%w\n\n%s", err, note)
		}
		return Failed, err
	}

	fmt.Fprintf(out, "Reading the cluster %s\n", display.OneLine(id))
	for _, k := range o.kinds {
		err := e.read(ctx, k)
		if ctx.Err() != nil {
			return Failed, ctx.Err()
		}
		if err != nil {
			e.skipped = append(e.skipped, k.name)
			fmt.Fprintf(out, "%s: skipped. %v\n", k.name, err)
		}
	}
	if e.missing > 0 {
		e.skipped = append(e.skipped, english.Plural(e.missing, "object", ""))
	}

	if o.list {
		return e.printList(ctx, stdout)
	}
	return e.writeFiles(id)
}

// connect logs in, and returns the ID of the cluster.
func (e *export) connect(ctx context.Context, version string) (id string, err error) {
	if e.from, err = connect(ctx, version, e.warn); err != nil {
		return "", err
	}
	e.unmanaged = e.from.server.UnmanagedKeys()
	return e.from.id(ctx)
}

// writeFiles writes the objects that were found, and returns the exit code.
func (e *export) writeFiles(clusterID string) (int, error) {
	for _, f := range e.found {
		if len(f.resources) > 0 {
			e.files, e.resources = append(e.files, f.kind.files(f.resources)...), e.resources+len(f.resources)
		}
	}
	switch {
	case len(e.files) > 0:
	case len(e.skipped) > 0:
		return Failed, errors.New("nothing was exported")
	default:
		e.warnOfOldFiles()
		fmt.Fprintln(e.out, "There is nothing to export.")
		return Complete, nil
	}

	e.warnOfOldFiles()
	e.warnOfVariable()
	if e.providers == "" {
		e.files = append(e.files, providerBlock(clusterID, e.hidden, e.unmanaged...))
	}
	if err := e.write(); err != nil {
		return Failed, err
	}

	e.summarize()
	if len(e.skipped) > 0 {
		return Incomplete, nil
	}
	return Complete, nil
}

// checkFiles notes the files that the export may overwrite. They are an error without -force.
func (e *export) checkFiles() error {
	for _, k := range e.kinds {
		configuration, imports := k.fileNames()
		for _, name := range []string{configuration, imports} {
			if _, err := os.Stat(filepath.Join(e.dir, name)); err == nil {
				e.existing = append(e.existing, name)
			}
		}
	}
	if _, err := os.Stat(filepath.Join(e.dir, providerFile)); err == nil && e.providers == "" {
		e.existing = append(e.existing, providerFile)
	}
	if len(e.existing) == 0 || e.force || e.list {
		return nil
	}

	remedy := "Choose another directory with -dir"
	if len(e.states) == 0 { // Otherwise, the files may declare the managed objects.
		remedy += ", or overwrite the files with -force. " + harmOfForce
	}
	return fmt.Errorf("%s has %s already. %s", e.dir, strings.Join(e.existing, ", "), remedy)
}

// export has the result of an export before it is written.
type export struct {
	options
	out     io.Writer
	from    *cluster
	managed managed
	// providers is the file that configures the providers already, empty if there is none.
	providers string
	// existing are the files of the chosen kinds that the directory had before, and a provider.tf without providers.
	existing []string
	// unmanaged are the entries of KAFKA_UNMANAGED_KEYS. The files lack the configs that they match.
	unmanaged []string
	// found has the kinds that could be read.
	found     []found
	files     []file
	resources int
	// skipped are the kinds that could not be read, followed by the number of single objects that are missing.
	skipped []string
	// missing is the number of objects that the provider cannot read, or that Terraform cannot import.
	missing int
	// hidden are the configs whose values Kafka does not return.
	hidden []string
}

// found has the objects of a kind that the command writes or lists.
type found struct {
	kind      kind
	resources []resource
	// inCluster counts the objects that the provider has listed, and managed those of them that a state has.
	inCluster, managed int
}

func (e *export) warn(text string) { fmt.Fprintf(e.out, "Warning: %s\n", display.EscapeControls(text)) }

// read reads all objects of a kind.
func (e *export) read(ctx context.Context, k kind) error {
	filter := map[string]tftypes.Value{}
	if k.typeName == "kafka_topic" {
		filter["name_regex"] = tftypes.NewValue(tftypes.String, e.name.String())
		filter["include_internal"] = tftypes.NewValue(tftypes.Bool, e.includeInternal)
	}
	all, unreadable, err := e.from.list(ctx, k.typeName, filter)
	if err != nil {
		return err
	}
	for _, u := range unreadable {
		if !e.leavesOutName(k, u.name) {
			e.missing++
			e.warn(u.warning)
		}
	}

	f := found{kind: k, inCluster: len(all)}
	for _, l := range all {
		if k.prepare != nil {
			k.prepare(l.resource)
		}
		names := k.names(l.resource)
		switch {
		case e.managed[object{k.name, l.identity}]:
			f.managed++
		case !slices.ContainsFunc(names, e.name.MatchString), slices.ContainsFunc(names, e.excludes):
		case e.list && e.admitToList(ctx, k, l), !e.list && e.admitToFiles(ctx, k, l):
			f.resources = append(f.resources, l.resource)
		}
	}
	e.found = append(e.found, f)

	without := ""
	if k.typeName == "kafka_topic" && !e.includeInternal {
		without = " (without internal topics)"
	}
	fmt.Fprintf(e.out, "%s: %d%s\n", k.name, len(f.resources), without)
	return nil
}

// leavesOutName reports whether the options leave out a topic or a group of which only the name is known.
func (e *export) leavesOutName(k kind, name string) bool {
	switch k.typeName {
	case "kafka_topic":
		return e.excludes(name) || e.managed[object{k.name, identity{Name: name}}]
	case "kafka_group_config":
		return e.excludes(name) || e.managed[object{k.name, identity{Group: name}}]
	}
	return false
}

// admitToList reports whether an object gets a line. A broker whose only config is a secret gets one.
func (e *export) admitToList(ctx context.Context, k kind, l listed) bool {
	if k.onlyConfigs && l.resource["config"].IsNull() && len(l.hidden()) == 0 {
		return false
	}

	err := e.from.checkID(ctx, k, l)
	if err != nil {
		e.reject(k, l, err)
	}
	return err == nil
}

// admitToFiles reports whether an object gets its blocks, and warns of the differences that its import leaves.
func (e *export) admitToFiles(ctx context.Context, k kind, l listed) bool {
	r := l.resource
	if keys := l.hiddenKeys; len(keys) > 0 {
		e.hidden = append(e.hidden, keys...)
		e.warn(fmt.Sprintf("%s %s: Kafka does not return the value of %s. It is not exported, and Terraform does not change it.",
			k.typeName, display.Name(r.text("id")), display.AllNames(keys)))
		if e.providers != "" { // otherwise the new provider block has them
			r["unmanaged_keys"] = textList(configset.ExactGlobs(keys))
		}
	}
	if k.typeName == "kafka_broker_config" && r.text("id") == "default" {
		e.warnOfMinimum(e.from.server.UnlistedMinimum(ctx))
	}
	if k.onlyConfigs && r["config"].IsNull() {
		return false
	}

	if err := cmp.Or(e.from.checkID(ctx, k, l), e.from.checkConfig(ctx, k, r)); err != nil {
		e.reject(k, l, err)
		return false
	}
	if pending, ok := r["reassignment_pending"]; ok && pending.RawEquals(cty.True) {
		e.warn(fmt.Sprintf("Topic %q has a reassignment in progress, or the throttle of an earlier one. "+
			"Apply waits for the reassignment and removes the throttle, but rates that another tool has left can stay.", r.text("id")))
	}
	return true
}

// warnOfMinimum names the cluster default's min.insync.replicas that the export leaves out. Kafka sets 1 by default.
func (e *export) warnOfMinimum(value string, err error) {
	const remedy = `To manage it, see "Import" on the page of kafka_broker_config.`

	switch {
	case err != nil:
		e.warn(fmt.Sprintf("The export may leave out the cluster default's min.insync.replicas, which it cannot read: %v. %s", err, remedy))
	case value != "" && value != "1":
		e.warn(fmt.Sprintf("The export leaves out the cluster default's min.insync.replicas = %s, because Kafka cannot reset it. "+
			"Terraform does not notice if it changes. %s", value, remedy))
	}
}

// reject counts and names an object that Terraform cannot import.
func (e *export) reject(k kind, l listed, reason error) {
	e.missing++
	e.warn(fmt.Sprintf("%s %q is not exported: %s. Correct it with Kafka's tools, or manage it outside Terraform.",
		k.typeName, l.text("id"), strings.TrimSuffix(display.OneLine(reason.Error()), ".")))
}

func (e *export) write() error {
	if err := os.MkdirAll(e.dir, 0o755); err != nil {
		return err
	}
	for _, f := range e.files {
		if err := f.write(e.dir); err != nil {
			return err
		}
	}
	return nil
}

// summarize prints the names of the files and the next steps. It cannot say what the plan changes, because the plan also
// depends on the other files of the directory, its state and its environment.
func (e *export) summarize() {
	fmt.Fprintf(e.out, "\nWrote %s:\n", english.Plural(e.resources, "resource", ""))
	for _, f := range e.files {
		fmt.Fprintf(e.out, "  %s\n", filepath.Join(e.dir, f.name))
	}
	if len(e.skipped) > 0 {
		fmt.Fprintf(e.out, "\nNot exported: %s. The reasons are above.\n", strings.Join(e.skipped, ", "))
	}
	if e.providers != "" {
		fmt.Fprintf(e.out, "\n%s configures the providers. Make sure that its required_providers has kafka = { source = \"kafka-layout/kafka\" }.\n", e.providers)
	}
	fmt.Fprintln(e.out, "\nNext steps:")
	if filepath.Clean(e.dir) != "." {
		fmt.Fprintf(e.out, "  cd %s\n", shellPath(e.dir))
	}
	fmt.Fprintln(e.out, "  terraform init")
	fmt.Fprintln(e.out, "  terraform plan")
	fmt.Fprintln(e.out, "\nIf the plan only imports, its apply writes nothing to Kafka. Otherwise check each change and warning before you apply it:")
	fmt.Fprintln(e.out, "  terraform apply")
	fmt.Fprintf(e.out, "\nAfter the apply, delete the import blocks:\n  rm *%s\n", importSuffix)
}

var plainPath = regexp.MustCompile(`^[\w./-]+$`)

// shellPath returns a path as one argument of a shell command.
func shellPath(path string) string {
	if strings.HasPrefix(path, "-") {
		path = "./" + path
	}
	if plainPath.MatchString(path) {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}
