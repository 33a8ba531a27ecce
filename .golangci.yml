# Linters for `make lint`. The rules for imports are in layers.yaml.
version: "2"

run:
  relative-path-mode: gomod
  build-tags: [apiserver, e2e] # test-only code follows the same rules

linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable:
    - durationcheck
    - errorlint
    - funlen
    - gocognit
    - misspell
    - nolintlint
    - revive
    - unconvert

  settings:
    errcheck:
      # If closing a connection or setting a deadline fails, the next read or write returns an
      # error. Errors of printing to a terminal have no consequence.
      exclude-functions:
        - (net.Conn).Close
        - (*github.com/posnet/posnet/node/p2p.conn).Close
        - (net.Conn).SetDeadline
        - (net.Conn).SetReadDeadline
        - (net.Conn).SetWriteDeadline
        - (net.Listener).Close
        - (*net/http.Server).Close
        - (*github.com/gorilla/websocket.Conn).Close
        - (*github.com/gorilla/websocket.Conn).SetReadDeadline
        - (*github.com/gorilla/websocket.Conn).SetWriteDeadline
        - (*github.com/gorilla/websocket.Conn).WriteControl
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln

    funlen:
      lines: 80
      statements: 50
      ignore-comments: true

    gocognit:
      min-complexity: 25

    nolintlint:
      require-explanation: true
      require-specific: true

    staticcheck:
      checks: [all, -ST1000, -ST1003, -ST1016, -ST1020, -ST1021, -ST1022, -QF1001, -QF1008] # without matters of taste

    revive:
      enable-default-rules: false
      rules:
        - name: exported
          arguments: [disableStutteringCheck, disableChecksOnConstants]
        - name: package-comments
        - name: context-as-argument
        - name: dot-imports
        - name: error-naming
        - name: error-strings
        - name: errorf
        - name: increment-decrement
        - name: range
        - name: receiver-naming
        - name: superfluous-else
        - name: time-naming
        - name: unreachable-code
        - name: file-length-limit
          arguments: [{max: 450}]

  exclusions:
    generated: strict
    rules:
      # A deferred Close after reading or after another error: its own error has no consequence.
      - linters: [errcheck]
        source: "defer .*\\.Close\\(\\)"
      # Tests may be long and need no doc comments.
      - path: _test\.go$
        linters: [errcheck, errorlint, funlen, gocognit, revive]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0

formatters:
  enable: [gofmt]
  exclusions:
    generated: strict
