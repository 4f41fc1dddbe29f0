// SPDX-License-Identifier: MPL-2.0

package status

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/overview"
	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
)

const usage = `Usage: terraform-provider-kafka status [options]

Shows the reassignments in progress, under-replicated partitions, the brokers
and their disks, and throttles that no reassignment needs. It changes nothing.

The command connects with the environment variables of the provider, such as
KAFKA_BOOTSTRAP_SERVERS.

Exit codes: 0 if it shows a status, healthy or not, and 1 after an error.

Options:
`

// watchPause is the time between two readings of -watch.
const watchPause = 2 * time.Second

// command has the options and the output of the command.
type command struct {
	watch, json bool
	out, errOut io.Writer
}

// Run runs the command with the arguments after "status" and returns the exit code.
func Run(ctx context.Context, args []string, out, errOut io.Writer) int {
	c := &command{out: out, errOut: errOut}
	err := c.parse(args)
	if err == nil {
		err = c.run(ctx)
	}

	switch {
	case err == nil, errors.Is(err, flag.ErrHelp), c.watch && ctx.Err() != nil:
		return 0
	case ctx.Err() != nil:
		fmt.Fprintln(errOut, "Interrupted.")
	default:
		fmt.Fprint(errOut, errorText(screenOf(errOut), err))
	}
	return 1
}

// loginError means that the command could not connect with the settings of its environment.
type loginError struct{ error }

func (e loginError) Unwrap() error { return e.error }

func errorText(s screen, err error) string {
	text := s.paragraph(bad, "Error: "+diagnostics.Reason(err, nil)+" "+diagnostics.Remedy(err))
	if !errors.As(err, &loginError{}) {
		return text
	}

	if note := provider.UnreadBlock("."); note != "" {
		text += "\n" + s.paragraph(notice, note)
	}
	return text
}

// parse sets the options. After -help it prints the usage and returns flag.ErrHelp.
func (c *command) parse(args []string) error {
	flags := flag.NewFlagSet("status", flag.ContinueOnError)
	flags.SetOutput(io.Discard) // it would print the usage after each error
	flags.BoolVar(&c.watch, "watch", false, "repeat every 2 seconds, and show write rates, the copy rate and the time left")
	flags.BoolVar(&c.json, "json", false, "print JSON, with -watch one line for each reading")

	switch err := flags.Parse(args); {
	case errors.Is(err, flag.ErrHelp):
		fmt.Fprint(c.errOut, usage)
		flags.SetOutput(c.errOut)
		flags.PrintDefaults()
		return err
	case err != nil:
		return fmt.Errorf("%w. Use -watch or -json", err)
	case flags.NArg() > 0:
		return fmt.Errorf("%q is not an option. Use -watch or -json", flags.Arg(0))
	}
	return nil
}

func (c *command) run(ctx context.Context) error {
	kafka, err := provider.NewClient(ctx, func(text string) {
		fmt.Fprint(c.errOut, screenOf(c.errOut).paragraph(notice, "Warning: "+text))
	})
	if err != nil {
		return loginError{err}
	}
	defer func() { _ = kafka.Close() }()

	from := &reader{kafka: kafka}
	if c.watch {
		from.traffic = &overview.TrafficMeter{}
	}
	first, err := from.read(ctx)
	if errors.Is(err, kafkaapi.ErrConnect) {
		return loginError{err}
	}
	if err != nil {
		return err
	}

	if c.redraws() {
		fmt.Fprint(c.out, enterAlternateScreen)
		defer fmt.Fprint(c.out, leaveAlternateScreen)
	}
	if err := c.show(first); err != nil || !c.watch {
		return err
	}
	return c.repeat(ctx, from)
}

// repeat shows reports until the context ends. It outlasts a cluster that does not respond.
func (c *command) repeat(ctx context.Context, from *reader) error {
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(watchPause):
		}

		switch next, err := from.read(ctx); {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil && c.redraws():
			s := screenOf(c.out)
			fmt.Fprint(c.out, s.frame(errorText(s, err)))
		case err != nil:
			fmt.Fprint(c.errOut, errorText(screenOf(c.errOut), err))
		default:
			if err := c.show(next); err != nil {
				return err
			}
		}
	}
}

// redraws reports whether each report replaces the one before.
func (c *command) redraws() bool { return c.watch && !c.json && screenOf(c.out).terminal }

func (c *command) show(r report) error {
	if c.json {
		encoder := json.NewEncoder(c.out)
		if !c.watch {
			encoder.SetIndent("", "  ")
		}
		return encoder.Encode(r)
	}

	s := screenOf(c.out) // the window may have a new size
	text := r.text(s)
	if c.redraws() {
		text = s.frame(text)
	} else if c.watch {
		text += "\n"
	}
	_, err := io.WriteString(c.out, text)
	return err
}
