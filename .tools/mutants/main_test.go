package main

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestRun checks that exactly the untested mutations in the added lines are reported. Slow tests
// must run, and the test helpers must not be mutated.
func TestRun(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	git := func(args ...string) {
		if out, err := exec.Command("git", append([]string{"-c", "user.name=t", "-c", "user.email=t@localhost"}, args...)...).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	write("go.mod", "module shop\n\ngo 1.27.0\n")
	write("old.go", "package shop\n\nfunc old(a, b int) bool { return a < b }\n")
	git("init", "-q", "-b", "main")
	git("add", ".")
	git("commit", "-q", "-m", "old")
	write("new.go", `package shop

type sale struct{ Price, Tax int }

const most = 100

var total = func(s sale) int { return s.Price }

func paid(s sale) (sum int) {
	sum = total(s)
	if sum > most {
		return most
	}
	return sum
}

func cheap(s sale) bool { return s.Price < 3 && s.Tax == 0 }

func first(of []int) int {
search:
	for i, n := range of {
		for range n {
			continue search
		}
		return i
	}
	return -1
}
`)
	if err := os.MkdirAll(filepath.Join(dir, testHelpers, "golden"), 0o755); err != nil {
		t.Fatal(err)
	}
	write(testHelpers+"/untested.go", "package testutil\n\nfunc Less(a, b int) bool { return a < b }\n")
	write(testHelpers+"/golden/untested.go", "package golden\n\nfunc Less(a, b int) bool { return a < b }\n")
	if err := os.Mkdir(filepath.Join(dir, "shoptest"), 0o755); err != nil {
		t.Fatal(err)
	}
	write("shoptest/untested.go", "package shoptest\n\nfunc Less(a, b int) bool { return a < b }\n")
	write("new_test.go", `package shop

import (
	"os"
	"testing"
)

func TestPaid(t *testing.T) {
	if testing.Short() && os.Getenv("SLOW_TESTS") == "" {
		t.Skip("slow test")
	}
	if paid(sale{Price: 7}) != 7 || !cheap(sale{Price: 2}) || cheap(sale{Price: 3}) || cheap(sale{Price: 1, Tax: 1}) || first([]int{2, 0}) != 1 || first(nil) != -1 {
		t.Fail()
	}
}
`)
	out, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	stdout := os.Stdout
	os.Stdout = out
	err = run(options{limit: time.Minute, seed: 1, tests: allTests}, nil)
	os.Stdout = stdout
	if err != nil {
		t.Fatal(err)
	}
	_, _ = out.Seek(0, io.SeekStart)
	text, _ := io.ReadAll(out)
	t.Log(string(text))
	for _, line := range []string{
		"new.go:5: in paid: most is off: most * 60\n",
		"new.go:11: in paid: >= for > in sum > most\n",
		" 2 not noticed\n",
	} {
		if !strings.Contains(string(text), line) {
			t.Errorf("lacks %q", line)
		}
	}
}
