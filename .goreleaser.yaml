# Run "make release", which sets the variables and writes the files in dist/extra first. Nothing is published.
# The same commit and Go version give the same files, so owners, modes and times do not come from the checkout.
version: 2
project_name: posnet
dist: dist/goreleaser

snapshot:
  version_template: "{{ .Env.RELEASE_VERSION }}"

builds:
  - &program
    id: posnet
    main: ./cmd/posnet
    binary: posnet
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -buildvcs=false, -pgo=cmd/node/profile.pgo]
    ldflags: ["-s -w -X main.version={{ .Version }}"]
    mod_timestamp: "{{ .Env.SOURCE_DATE_EPOCH }}"
  # Only the image contains these.
  - {<<: *program, id: node, main: ./cmd/node, binary: node, goos: [linux]}
  - {<<: *program, id: operator, main: ./cmd/operator, binary: operator, goos: [linux]}

archives:
  - ids: [posnet]
    name_template: "posnet_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    wrap_in_directory: true
    format_overrides:
      - {goos: windows, formats: [zip]}
    builds_info: {owner: root, group: root, mode: 0755}
    files:
      - src: LICENSE
        info: &text {owner: root, group: root, mode: 0644, mtime: "{{ .Env.RELEASE_DATE }}"}
      - {src: dist/extra/THIRD-PARTY-LICENSES, strip_parent: true, info: *text}
      - {src: "config/samples/*.yaml", info: *text}
      - {src: "config/samples/*/*.yaml", info: *text}

# The image needs no checksums: its files are named by them.
checksum:
  name_template: checksums.txt
  extra_files:
    - glob: dist/extra/install.yaml
    - glob: dist/extra/posnet*

changelog:
  disable: true
release:
  disable: true
