version: "2"

linters:
  default: none
  enable:
    - bodyclose
    - copyloopvar
    - depguard
    - errcheck
    - errorlint
    - gocritic
    - gosec
    - govet
    - ineffassign
    - lll
    - misspell
    - nolintlint
    - revive
    - staticcheck
    - unconvert
    - unparam
    - unused

  settings:
    # These rules separate the layers. The collectors are pure and single-threaded, the exporter runs them, and the dashboards only
    # describe their metrics.
    depguard:
      rules:
        everywhere:
          list-mode: lax
          deny:
            - pkg: github.com/pkg/errors
              desc: use fmt.Errorf with %w
        collectors:
          list-mode: lax
          files: ["${config-path}/collectors/**", "!$test"]
          allow: [net/url, net/netip]
          deny:
            - {pkg: github.com/nats-io, desc: collectors do no I/O}
            - {pkg: github.com/prometheus, desc: collectors do not know how metrics are exposed}
            - {pkg: github.com/grafana, desc: collectors do not know how metrics are shown}
            - {pkg: github.com/bot-exporter/bot-exporter/exporter, desc: the exporter imports collectors}
            - {pkg: github.com/bot-exporter/bot-exporter/dashboards, desc: dashboards import collectors}
            - {pkg: sync, desc: collectors run on one goroutine}
            - {pkg: net, desc: collectors do no I/O}
            - {pkg: os, desc: collectors do no I/O}
        exporter:
          list-mode: lax
          files: ["${config-path}/exporter/**"]
          deny:
            - {pkg: github.com/bot-exporter/bot-exporter/dashboards, desc: the exporter does not know how metrics are shown}
        daemon:
          list-mode: lax
          files: ["${config-path}/cmd/bot-exporter/**", "${config-path}/cmd/internal/**", "${config-path}/dashboards/promql/**"]
          deny:
            - {pkg: github.com/grafana, desc: only bot-dashboards may link the Grafana SDK}
            - {pkg: github.com/bot-exporter/bot-exporter/dashboards$, desc: the package dashboards imports the Grafana SDK}
        dashboards:
          list-mode: lax
          files: ["${config-path}/dashboards/**"]
          allow: [github.com/bot-exporter/bot-exporter/exporter/testutil]
          deny:
            - {pkg: github.com/bot-exporter/bot-exporter/exporter, desc: dashboards know collectors only}

    errcheck:
      check-type-assertions: true
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - os.RemoveAll # removes temporary directories
        - (net.Listener).Close
        - (*os.File).Close # for files that were only read; code that writes must check the error
        - (io.ReadCloser).Close # for HTTP response bodies

    errorlint:
      errorf-multi: true

    gocritic:
      enabled-tags: [diagnostic, performance, style]
      disabled-checks:
        - hugeParam # settings and events are passed by value on purpose
        - builtinShadow # max and min are good names for limits
        - ptrToRefParam # deferred functions set errors
        - sloppyReassign
        - filepathJoin # all supported systems use slashes
        - regexpSimplify
        - initClause # init statements are idiomatic Go
        - sprintfQuotedString # the backquotes are Markdown, not Go quoting
        - unnamedResult
        - whyNoLint # nolintlint covers this

    gosec:
      excludes:
        - G104 # errcheck reports unhandled errors, with the exceptions listed above
        - G115 # flags every integer conversion, including those of lengths, hashes and timestamps
        - G304 # the commands open the files that the user names
        - G602 # flags indexes that the surrounding code has already checked

    govet:
      enable-all: true
      disable:
        - fieldalignment # fields are ordered for the reader
        - shadow # "if err := …" within a function that has an err is fine

    lll:
      line-length: 140
      tab-width: 1

    nolintlint:
      require-explanation: true
      require-specific: true

    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
        - name: early-return
        - name: empty-block
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: errorf
        - name: exported
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: var-declaration
        - name: var-naming

    staticcheck:
      checks: ["all", "-ST1000", "-QF*"] # revive checks package comments, and QF checks are only suggestions

  exclusions:
    generated: strict
    rules:
      - path: _test\.go
        linters: [bodyclose, errcheck, gocritic, gosec, lll, unparam]
      - path: ^(exporter/testutil|exporter/analysis/analysistest|cmd/internal/analysis/commandtest)/
        linters: [gosec]
      - source: '`|//nolint|"specversion"' # raw strings, directives and example events cannot be wrapped
        linters: [lll]
      - path: _test\.go
        linters: [revive]
        text: "exported|package-comments|dot-imports|context-as-argument"

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

formatters:
  enable: [gofmt]
  exclusions:
    generated: strict
