# Run "make release", which sets the variables and writes the files in dist/extra first. Nothing is published.
# The same commit and Go version give the same files, so owners, modes and times do not come from the checkout.
version: 2
project_name: posnet
dist: dist/goreleaser

snapshot:
  version_template: "{{ .Env.RELEASE_VERSION }}"

# "goreleaser release" cannot select a target, but it can skip a build. So each platform is a build of its own.
builds:
  - &program
    id: linux-amd64
    targets: [linux_amd64]
    skip: '{{ and .Env.RELEASE_PLATFORMS (not (contains .Env.RELEASE_PLATFORMS "linux/amd64")) }}'
    main: ./cmd/posnet
    binary: posnet
    env: [CGO_ENABLED=0]
    flags: [-trimpath, -buildvcs=false]
    ldflags: ["-s -w -X main.version={{ .Version }}"]
    mod_timestamp: "{{ .Env.SOURCE_DATE_EPOCH }}"
    hooks:
      post:
        - bin/artifacts wheel {{ .Os }}/{{ .Arch }} "{{ .Path }}"
        - node hack/page/pack.mjs {{ .Version }} dist/extra {{ .Os }}/{{ .Arch }} "{{ .Path }}"
  - <<: *program
    id: linux-arm64
    targets: [linux_arm64]
    skip: '{{ and .Env.RELEASE_PLATFORMS (not (contains .Env.RELEASE_PLATFORMS "linux/arm64")) }}'
  - <<: *program
    id: darwin-amd64
    targets: [darwin_amd64]
    skip: '{{ and .Env.RELEASE_PLATFORMS (not (contains .Env.RELEASE_PLATFORMS "darwin/amd64")) }}'
  - <<: *program
    id: darwin-arm64
    targets: [darwin_arm64]
    skip: '{{ and .Env.RELEASE_PLATFORMS (not (contains .Env.RELEASE_PLATFORMS "darwin/arm64")) }}'
  - <<: *program
    id: windows-amd64
    targets: [windows_amd64]
    skip: '{{ and .Env.RELEASE_PLATFORMS (not (contains .Env.RELEASE_PLATFORMS "windows/amd64")) }}'
  - <<: *program
    id: windows-arm64
    targets: [windows_arm64]
    skip: '{{ and .Env.RELEASE_PLATFORMS (not (contains .Env.RELEASE_PLATFORMS "windows/arm64")) }}'

  # Only the image contains these.
  - &image-program
    <<: *program
    id: node
    targets: [linux_amd64, linux_arm64]
    skip: '{{ ne .Env.RELEASE_PLATFORMS "" }}'
    main: ./cmd/node
    binary: node
    hooks: {}
  - {<<: *image-program, id: operator, main: ./cmd/operator, binary: operator}

archives:
  - ids: [linux-amd64, linux-arm64, darwin-amd64, darwin-arm64, windows-amd64, windows-arm64]
    name_template: "posnet_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    wrap_in_directory: true
    format_overrides:
      - {goos: windows, formats: [zip]}
    builds_info: {owner: root, group: root, mode: 0755}
    files:
      - src: dist/extra/manual # with the READMEs, the samples and LICENSE
        dst: .
        info: &text {owner: root, group: root, mode: 0644, mtime: "{{ .Env.RELEASE_DATE }}"}
      - {src: dist/extra/THIRD-PARTY-LICENSES, strip_parent: true, info: *text}

# The image needs no checksums: its files are named by them.
checksum:
  name_template: checksums.txt
  extra_files:
    - glob: dist/extra/{install.yaml,posnet*}

changelog:
  disable: true
release:
  disable: true
