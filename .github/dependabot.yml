version: 2

updates:
  # One pull request updates all modules, because they must agree on versions to share the build cache.
  - package-ecosystem: gomod
    directories:
      - /
      - /bench
      - /hack/artifacts
      - /hack/compat
      - /hack/kind-node/modules/addons
      - /hack/kind-node/modules/etcd
      - /hack/kind-node/modules/kubernetes
      - /hack/suite
      - /hack/tools
      - /test/gitops
      - /test/prometheus
    schedule:
      interval: monthly
    groups:
      go:
        patterns: ["*"]
    allow:
      - dependency-type: direct
      # Go marks the modules of tools as indirect.
      - {dependency-type: indirect, dependency-name: github.com/golangci/golangci-lint/v2}
      - {dependency-type: indirect, dependency-name: github.com/rancher/local-path-provisioner}
      - {dependency-type: indirect, dependency-name: golang.org/x/perf}
      - {dependency-type: indirect, dependency-name: helm.sh/helm/v4}
      - {dependency-type: indirect, dependency-name: sigs.k8s.io/controller-tools}
    ignore:
      # Update it by hand, together with its replace directives.
      - dependency-name: k8s.io/kubernetes
      # controller-runtime works only with its own minor version of these, and raises them itself.
      - {dependency-name: "k8s.io/*", update-types: ["version-update:semver-minor"]}

  # After an update of a library of the web page, run "make page".
  - package-ecosystem: npm
    directories:
      - /client/js
      - /examples/shop
      - /hack/page
    schedule:
      interval: monthly
    groups:
      npm:
        patterns: ["*"]
    ignore:
      # The types are those of the oldest Node that the client supports.
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
