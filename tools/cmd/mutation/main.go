// SPDX-License-Identifier: MPL-2.0

// Command mutation flips single operators of packages, and reports the flips that their short tests do not notice:
//
//	mutation [-seed N] [-sample N] [-match REGEXP] PACKAGE[,PACKAGE...]...
//
// The tests of the packages after a comma also judge the flips of the first one. The command needs a Unix shell, and
// changes no file of the repository. test/README.md has the method.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"
)

// minimumPercent is the share of flips that the tests of a package must catch.
const minimumPercent = 90

type options struct {
	seed   uint64
	sample int
	match  *regexp.Regexp
}

func main() {
	o := options{match: regexp.MustCompile("")}
	flag.Uint64Var(&o.seed, "seed", 1, "the seed of the sample and of property tests")
	flag.IntVar(&o.sample, "sample", 100, "the number of flips in each package, or 0 for all")
	flag.Func("match", "try only the flips of the sample whose FILE:LINE:COLUMN matches", func(text string) (err error) {
		o.match, err = regexp.Compile(text)
		return err
	})
	flag.Parse()
	os.Exit(measureAll(o, flag.Args()))
}

// measureAll returns the exit code.
func measureAll(o options, arguments []string) (code int) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	for _, argument := range arguments {
		packages := strings.Split(argument, ",")
		caught, tried, err := measure(ctx, os.Stdout, o, packages)
		if err != nil {
			fmt.Fprintf(os.Stderr, "%s: %v\n", packages[0], err)
			return 2
		}

		fmt.Printf("%s: the tests caught %d of %d flips (seed %d)\n", packages[0], caught, tried, o.seed)
		if caught*100 < tried*minimumPercent {
			fmt.Printf("That is less than %d %%. Add the missing assertions, or delete code that decides nothing.\n", minimumPercent)
			code = 1
		}
	}
	return code
}

// measure tries a sample of the flips of the first package, and prints those that no test of the packages catches.
func measure(ctx context.Context, out io.Writer, o options, packages []string) (caught, tried int, err error) {
	directory, err := os.MkdirTemp("", "mutation")
	if err != nil {
		return 0, 0, err
	}
	defer func() { _ = os.RemoveAll(directory) }()

	code, err := load(ctx, packages[0])
	if err != nil {
		return 0, 0, err
	}
	all := code.flips()
	flips := slices.DeleteFunc(sample(all, o.seed, o.sample), func(f flip) bool { return !o.match.MatchString(f.position) })
	if len(flips) == 0 {
		return 0, 0, fmt.Errorf("no flip of the sample matches %q", o.match)
	}
	fmt.Fprintf(out, "%s: trying %d of %d possible flips\n", packages[0], len(flips), len(all))

	overlay, err := code.writeOverlay(directory, flips)
	if err != nil {
		return 0, 0, err
	}
	suites := make([]suite, len(packages))
	for i, name := range packages {
		if suites[i], err = buildSuite(ctx, name, overlay, o.seed); err != nil {
			return 0, 0, err
		}
	}

	for i, f := range flips {
		result, err := judge(ctx, suites, i+1)
		if err != nil {
			return 0, 0, err
		}
		if result == failed {
			caught++
		} else {
			fmt.Fprintf(out, "%s: the tests %s with %s: %s\n", f.position, result, f.change, f.expression)
		}
	}
	return caught, len(flips), nil
}
