package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// parallelism is the number of test processes that run at the same time.
const parallelism = 2

// tester runs tests against mutations.
type tester struct {
	packages *goPackages
	dir      string
	cache    string          // Go build cache directory
	ctx      context.Context // expires at the time limit
	tests    string          // the value of the flag -tests
	mu       sync.Mutex
	suites   map[string]*suite // keyed by import path
}

// suite is the test binary of a package. It also records which function bodies and variable
// initializers each test executes when no mutation is active.
type suite struct {
	*listedPackage
	once   sync.Once
	binary string
	tests  []test
	err    error
}

type test struct {
	name string
	took time.Duration
	runs map[int]bool // IDs of the sites that the test executes
}

// try tests the mutations and prints those that survive. It returns the number that were tested
// within the time limit, and the number that were printed.
func (t *tester) try(all []*mutation) (tried, printed int, err error) {
	var next, done, survived atomic.Int64
	var group sync.WaitGroup
	errs := make([]error, parallelism)
	for worker := range parallelism {
		group.Go(func() {
			for {
				i := int(next.Add(1)) - 1
				if i >= len(all) || t.ctx.Err() != nil {
					return
				}
				detected, err := t.detects(all[i])
				if errs[worker] = err; err != nil || t.ctx.Err() != nil { // the time limit also kills running tests
					return
				}
				if done.Add(1); !detected {
					survived.Add(1)
					fmt.Println(strings.TrimPrefix(all[i].String(), t.packages.root+"/"))
				}
			}
		})
	}
	group.Wait()
	return int(done.Load()), int(survived.Load()), cmp.Or(errs...)
}

// detects reports whether any test fails when the mutation is active.
func (t *tester) detects(m *mutation) (bool, error) {
	run := false
	for _, l := range t.packages.packagesToTest(m) {
		if t.tests == ownTests && l.Dir != filepath.Dir(m.at.Filename) {
			break
		}
		s, err := t.suite(l)
		if err != nil {
			return false, err
		}
		for _, tests := range s.testsReaching(m) {
			run = true
			if _, err := t.run(s, tests, "MUTANT="+strconv.Itoa(m.id)); err != nil {
				return true, nil
			}
		}
	}
	if !run {
		m.description += " (no test runs this code)"
	}
	return false, nil
}

// testsReaching returns the tests that execute the code that m changes. They are ordered fastest
// first, in groups that take about a second.
func (s *suite) testsReaching(m *mutation) (groups [][]test) {
	var took time.Duration
	for _, x := range s.tests {
		if !slices.ContainsFunc(m.edits, func(e edit) bool { return x.runs[e.site.id] }) {
			continue
		}
		if took += x.took; len(groups) == 0 || took > time.Second {
			groups, took = append(groups, nil), x.took
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], x)
	}
	return groups
}

// packagesToTest returns the packages whose tests may detect a mutation: the mutated package,
// followed by its direct importers.
func (ps *goPackages) packagesToTest(m *mutation) (list []*listedPackage) {
	var own *listedPackage
	for _, l := range ps.all {
		if l.Dir == filepath.Dir(m.at.Filename) {
			own = l
		}
	}
	for _, l := range ps.all {
		if l != own && l.hasTests() && l.imports(own.ImportPath) {
			list = append(list, l)
		}
	}
	if own.hasTests() {
		list = append([]*listedPackage{own}, list...)
	}
	return list
}

// suite returns the test suite of a package. On first use, it builds the test binary and runs each
// test alone to find out which mutated code the test executes.
func (t *tester) suite(l *listedPackage) (*suite, error) {
	t.mu.Lock()
	s := t.suites[l.ImportPath]
	if s == nil {
		s = &suite{listedPackage: l, binary: filepath.Join(t.dir, fmt.Sprintf("%d.test", len(t.suites)))}
		if t.suites == nil {
			t.suites = map[string]*suite{}
		}
		t.suites[l.ImportPath] = s
	}
	t.mu.Unlock()
	s.once.Do(func() { s.err = t.prepare(s) })
	return s, s.err
}

func (t *tester) prepare(s *suite) error {
	fmt.Println("== running the tests of", s.ImportPath, "without a mistake")
	if _, err := output(t.packages.root, "go", "test", "-c", "-vet=off", "-overlay="+filepath.Join(t.dir, "overlay.json"), "-o", s.binary,
		s.ImportPath); err != nil {
		return err
	}
	names, err := output(s.Dir, s.binary, "-test.list=^(Test|Fuzz|Example)")
	if err != nil {
		return err
	}
	var group sync.WaitGroup
	var mu sync.Mutex
	slots := make(chan struct{}, parallelism)
	for name := range strings.Lines(names) {
		slots <- struct{}{}
		group.Go(func() {
			defer func() { <-slots }()
			if x := t.runBaseline(s, strings.TrimSpace(name)); x != nil {
				mu.Lock()
				s.tests = append(s.tests, *x)
				mu.Unlock()
			}
		})
	}
	group.Wait()
	slices.SortFunc(s.tests, func(a, b test) int { return cmp.Compare(a.took, b.took) })
	return nil
}

// runBaseline runs one test without a mutation. It returns nil if the test fails.
func (t *tester) runBaseline(s *suite, name string) *test {
	x := test{name: name, runs: map[int]bool{}}
	reached := s.binary + "-" + name
	var err error
	if x.took, err = t.run(s, []test{x}, "MUTANTS_REACHED="+reached); t.ctx.Err() != nil {
		return nil
	} else if err != nil {
		fmt.Printf("%s of %s is left out: it fails without a mistake\n", name, s.ImportPath)
		return nil
	}
	sites, _ := os.ReadFile(reached) // the file is missing if the test reached no code that has mutations
	for site := range strings.Lines(string(sites)) {
		id, _ := strconv.Atoi(strings.TrimSpace(site))
		x.runs[id] = true
	}
	return &x
}

// sandbox is a shell script that runs a program without network access. Its first two arguments are
// the only writable directories, and the third is the CPU time limit in seconds. Any processes that
// a mutated program starts are killed when it exits.
const sandbox = `
ip link set lo up
for dir in "$1" "$2"; do mount --bind "$dir" "$dir"; done
mount -o remount,bind,ro /
ulimit -v 16000000
ulimit -t "$3"
shift 3
exec "$@"`

// run runs tests of a package with an additional environment variable. It returns their CPU time,
// which does not depend on the machine's load.
func (t *tester) run(s *suite, tests []test, variable string) (time.Duration, error) {
	temporary, err := os.MkdirTemp(t.dir, "run")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(temporary)
	// Limit the CPU time to 10 seconds plus ten times the tests' normal time, because a mutation
	// may cause an infinite loop.
	took, names := 10*time.Second, make([]string, len(tests))
	for i, x := range tests {
		names[i], took = x.name, took+10*x.took
	}
	if tests[0].took == 0 { // the duration is unknown during the baseline run
		took = 5 * time.Minute
	}
	wait := 15 * time.Second // a mutation may also make a test wait forever
	if t.tests == allTests {
		wait = 2 * time.Minute
	}
	cmd := exec.CommandContext(t.ctx, "unshare", "-rmnp", "--fork", "--kill-child", "--mount-proc", "sh", "-euc", sandbox, "sh", t.dir,
		t.cache, strconv.Itoa(int(took.Seconds())),
		s.binary, "-test.short", "-test.failfast", "-test.timeout="+(took+wait).String(), "-test.run=^("+strings.Join(names, "|")+")$")
	cmd.Dir = s.Dir
	cmd.Env = append(os.Environ(), "TMPDIR="+temporary, variable,
		"npm_config_fetch_retries=0", // npm would otherwise wait minutes for the network
		// The overlay also mutates the programs that the tests build.
		"GOFLAGS="+os.Getenv("GOFLAGS")+" -overlay="+filepath.Join(t.dir, "overlay.json"))
	if t.tests == allTests {
		cmd.Env = append(cmd.Env, "SLOW_TESTS=1") // -test.short then only reduces the inputs
	}
	err = cmd.Run()
	if cmd.ProcessState == nil {
		return 0, err
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), err
}
