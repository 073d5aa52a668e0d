version: "2"

linters:
  default: none
  enable:
    - bodyclose
    - contextcheck
    - copyloopvar
    - depguard
    - durationcheck
    - errcheck
    - errname
    - errorlint
    - exhaustive
    - fatcontext
    - forbidigo
    - gocritic
    - gosec
    - govet
    - ineffassign
    - intrange
    - misspell
    - modernize
    - nilerr
    - noctx
    - nolintlint
    - perfsprint
    - predeclared
    - reassign
    - revive
    - sloglint
    - staticcheck
    - testifylint
    - unconvert
    - unparam
    - unused
    - usestdlibvars
    - usetesting
    - wastedassign
    - whitespace
  settings:
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^accountdb\.Store\.Create(WithIdentity)?$
          msg: users get an account only through signin.Service.Admit and Create
    # Layers (docs/contribute/architecture.md): cmd → server → signaling, service → api → room → sfu, cluster → internal.
    # cmd/archlint checks the rules among services.
    depguard:
      rules:
        server:
          files: ["${base-path}/server/**.go", "!$test"]
          list-mode: lax
          allow: [hubbub/server, hubbub/signaling, hubbub/service, hubbub/api, hubbub/room, hubbub/sfu, hubbub/cluster, hubbub/internal]
          deny: [{pkg: hubbub, desc: "imports follow the layers"}]
        signaling:
          files: ["${base-path}/signaling/**.go", "!$test"]
          list-mode: lax
          allow: [hubbub/signaling, hubbub/api, hubbub/room, hubbub/sfu, hubbub/cluster, hubbub/internal]
          deny: [{pkg: hubbub, desc: "imports follow the layers"}]
        service:
          files: ["${base-path}/service/**.go", "!$test"]
          list-mode: lax
          allow: [hubbub/service, hubbub/api, hubbub/room, hubbub/sfu, hubbub/cluster, hubbub/internal]
          deny: [{pkg: hubbub, desc: "imports follow the layers"}]
        api:
          files: ["${base-path}/api/**.go", "!$test"]
          list-mode: lax
          allow: [hubbub/api, hubbub/room, hubbub/sfu, hubbub/cluster, hubbub/internal]
          deny: [{pkg: hubbub, desc: "imports follow the layers"}]
        room:
          files: ["${base-path}/room/**.go", "!$test"]
          list-mode: lax
          allow: [hubbub/room, hubbub/sfu, hubbub/cluster, hubbub/internal]
          deny: [{pkg: hubbub, desc: "imports follow the layers"}]
        sfu:
          files: ["${base-path}/sfu/**.go", "!$test"]
          list-mode: lax
          allow: [hubbub/sfu, hubbub/internal]
          deny: [{pkg: hubbub, desc: "imports follow the layers"}]
        cluster:
          files: ["${base-path}/cluster/**.go", "!$test"]
          list-mode: lax
          allow: [hubbub/cluster, hubbub/internal]
          deny: [{pkg: hubbub, desc: "imports follow the layers"}]
        internal:
          files: ["${base-path}/internal/**.go", "!$test"]
          list-mode: lax
          allow: [hubbub/internal]
          deny: [{pkg: hubbub, desc: "imports follow the layers"}]
        public-client:
          files: ["${base-path}/signaling/client/**.go", "!$test"]
          list-mode: lax
          allow: [hubbub/signaling/client, hubbub/sfu/opus, hubbub/internal/keylink]
          deny: [{pkg: hubbub, desc: "imports follow the layers"}]
        pure:
          files:
            - "${base-path}/{room,room/replica,cluster/node,cluster/ownership,signaling/client/vp8,signaling/client/e2ee}/*.go"
            - "${base-path}/sfu/{bandwidth,codec,mix,opus,rewrite,speech,video/encoding}/*.go"
            - "${base-path}/internal/imaging/**.go"
            - "!$test"
          deny:
            - {pkg: net$, desc: "this package does no I/O"}
            - {pkg: net/http, desc: "this package does no I/O"}
            - {pkg: os$, desc: "this package does no I/O"}
            - {pkg: log, desc: "this package does no I/O"}
        redis:
          files: ["!${base-path}/{cluster/redisconn,server/redisstore,test/helpers/redis}/**.go"]
          deny: [{pkg: github.com/redis/go-redis, desc: "only adapters import it; declare an interface"}]
        quic:
          files: ["!${base-path}/{cluster/link,test/helpers/simnet}/**.go"]
          deny: [{pkg: github.com/quic-go, desc: "only adapters import it; use cluster/rpc"}]
        sip:
          files: ["!${base-path}/service/media/phone/trunk/**.go"]
          deny: [{pkg: github.com/emiago/sipgo, desc: "only adapters import it; use phone/telephony"}]
        service-tests:
          files: ["${base-path}/{service,signaling,api}/**_test.go"]
          deny:
            - {pkg: hubbub/server$, desc: "tests that need the whole server belong in test/protocol"}
            - {pkg: hubbub/test/helpers/inprocess, desc: "tests that need the whole server belong in test/protocol"}
        libraries:
          files: ["$all"]
          deny:
            - {pkg: math/rand$, desc: "use math/rand/v2, or crypto/rand for what must not be guessed"}
            - {pkg: github.com/pkg/errors, desc: "use errors and fmt.Errorf"}
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
    exhaustive:
      default-signifies-exhaustive: true
    gocritic:
      enabled-tags: [diagnostic, performance]
      disabled-checks:
        - hugeParam # passing a participant by value is the point: nobody can change it from outside
        - rangeValCopy
    gosec:
      excludes:
        - G104 # errcheck does it
        - G115 # header fields are narrowed on purpose all over RTP
        - G404 # math/rand/v2 is used for backoff and for tests
    govet:
      enable-all: true
      disable:
        - fieldalignment # order of fields is for readers
        - shadow # err in an inner scope is idiomatic
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: errorf
        - name: exported
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: unused-parameter
        - name: var-declaration
        - name: var-naming
    staticcheck:
      # Package comments are revive's; QF1001, 5 and 8 are matters of taste.
      checks: ["all", "-ST1000", "-QF1001", "-QF1005", "-QF1008"]
  exclusions:
    generated: strict
    rules:
      - path: _test\.go
        linters: [bodyclose, contextcheck, gosec, noctx, perfsprint, unparam]
      # The helpers that return a response have closed its body, or close it with the test.
      - path: ^test/helpers/(broadcasts|cli)/
        linters: [bodyclose]
      - path: _test\.go
        text: ^stringsbuilder
        linters: [modernize]
      # The admission check itself, and the accounts that operators and moderators create.
      - path: _test\.go|^test/|^service/user/(signin/admission|useradmin/operator|accounts/accountdb/bots)\.go$
        linters: [forbidigo]
      # Work that outlives the request or signal that started it uses the server's context.
      - path: ^(signaling/[^/]+|server/[^/]+|service/\w+/(broadcast|phone|phone/trunk|call|whisper|accounts|personaldata|roomcatalog|conversation|push)/[^/]+|room/live/[^/]+|cmd/hubbub/(serve|serve_cluster))\.go$
        linters: [contextcheck]

formatters:
  enable: [gofmt, golines]
  settings:
    golines:
      max-len: 120
      tab-len: 4
      reformat-tags: false

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
