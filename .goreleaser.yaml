# A tag v* starts .github/workflows/release.yml, which runs this. .github/CONTRIBUTING.md tells how to build the same bytes elsewhere.
version: 2

project_name: mm2doctor

env:
  - CGO_ENABLED=0

before:
  hooks:
    - go run -trimpath ./cmd/release {{ .Version }} {{ .CommitDate }}
    # ko adds only the folder kodata to an image.
    - "{{ if .IsSnapshot }}true{{ else }}cp -R .release/share/doc/mm2doctor/. kodata{{ end }}"

builds:
  - id: mm2doctor
    main: .
    goos: [linux, darwin, windows]
    goarch: [amd64, arm64]
    flags: [-trimpath, -buildvcs=true]
    ldflags:
      - -s -w -X github.com/mm2doctor/mm2doctor/cmd/internal/cli.Version={{ .Version }}
    # Here and below, the commit's time and a fixed owner and mode: the same commit gives the same bytes.
    mod_timestamp: "{{ .CommitTimestamp }}"

archives:
  # No version in the names, so that releases/latest/download/NAME is an address that stays.
  - name_template: &name "{{ .ProjectName }}_{{ .Os }}_{{ .Arch }}"
    formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    builds_info: { owner: root, group: root, mode: 0755, mtime: "{{ .CommitDate }}" }
    files:
      - src: .release/share
        dst: share
        info: { owner: root, group: root, mode: 0644, mtime: "{{ .CommitDate }}" }

nfpms:
  - file_name_template: *name
    formats: [deb, rpm, apk]
    description: &description Diagnoses and translates the consumer offsets of Kafka MirrorMaker 2
    homepage: &homepage https://github.com/mm2doctor/mm2doctor
    maintainer: The mm2doctor project
    license: Apache-2.0
    section: admin
    mtime: "{{ .CommitDate }}"
    contents:
      # rpm removes only folders that the package owns, as it does a tree's; apk refuses the headers that nFPM writes for those.
      - { src: .release/share/doc/mm2doctor, dst: /usr/share/doc/mm2doctor, packager: rpm, type: tree }
      - { src: .release/share/doc/mm2doctor, dst: /usr/share/doc/mm2doctor, packager: deb }
      - { src: .release/share/doc/mm2doctor, dst: /usr/share/doc/mm2doctor, packager: apk }
      - { src: mm2doctor, dst: /usr/bin/kubectl-mm2doctor, type: symlink, file_info: { mtime: "{{ .CommitDate }}" } }
      - { src: .release/share/man/man1/*, dst: /usr/share/man/man1/ }
      - { src: .release/share/bash-completion/completions/*, dst: /usr/share/bash-completion/completions/ }
      - { src: .release/share/fish/vendor_completions.d/*, dst: /usr/share/fish/vendor_completions.d/ }
      - { src: .release/share/zsh/site-functions/*, dst: /usr/share/zsh/vendor-completions/, packager: deb }
      - { src: .release/share/zsh/site-functions/*, dst: /usr/share/zsh/site-functions/, packager: rpm }
      - { src: .release/share/zsh/site-functions/*, dst: /usr/share/zsh/site-functions/, packager: apk }
    rpm:
      buildhost: localhost

# A formula, although GoReleaser deprecates them for casks: macOS refuses to start a cask's program unless Apple has notarised it.
brews:
  - repository: { owner: mm2doctor, name: homebrew-tap, token: "{{ .Env.HOMEBREW_TAP_TOKEN }}" }
    skip_upload: '{{ if isEnvSet "HOMEBREW_TAP_TOKEN" }}auto{{ else }}true{{ end }}'
    directory: Formula
    description: *description
    homepage: *homepage
    license: Apache-2.0
    install: |
      bin.install "mm2doctor"
      bin.install_symlink "mm2doctor" => "kubectl-mm2doctor"
      prefix.install "share"
    test: |
      system bin/"mm2doctor", "demo"

# The manifest is a file of the release, for kubectl krew install --manifest-url.
krews:
  - skip_upload: true
    repository: { owner: mm2doctor, name: krew-index }
    homepage: *homepage
    short_description: Diagnose Kafka MirrorMaker 2 and its offsets
    description: *description
    caveats: 'Printed commands call it mm2doctor. To make them work: ln -s kubectl-mm2doctor "${KREW_ROOT:-$HOME/.krew}/bin/mm2doctor"'

kos:
  - disable: "{{ .IsSnapshot }}" # a snapshot would need a Docker engine
    repositories: [ghcr.io/mm2doctor/mm2doctor]
    bare: true
    # The newest base on the day of the release; the image's annotations record its digest.
    base_image: gcr.io/distroless/static-debian13:nonroot
    user: "65532:65532"
    platforms: [linux/amd64, linux/arm64]
    tags: ["{{ .Version }}", "{{ if not .Prerelease }}latest{{ end }}"]
    creation_time: "{{ .CommitTimestamp }}"
    ko_data_creation_time: "{{ .CommitTimestamp }}"
    labels:
      org.opencontainers.image.source: *homepage
      org.opencontainers.image.version: "{{ .Version }}"
      org.opencontainers.image.revision: "{{ .FullCommit }}"
      org.opencontainers.image.licenses: Apache-2.0

sboms:
  - artifacts: archive
    documents: ["{{ .ProjectName }}_{{ .Os }}_{{ .Arch }}.cdx.json"]
    cmd: bash
    args: [../cmd/release/sbom.sh, $artifact, $document, "{{ .Version }}"]

checksum:
  name_template: checksums.txt
  extra_files:
    - glob: cmd/release/install.sh

# Without a key: the certificate names the workflow and the tag.
signs:
  - artifacts: checksum
    cmd: cosign
    signature: ${artifact}.sigstore.json
    args: [sign-blob, --yes, "--bundle=${signature}", "${artifact}"]

docker_signs:
  - artifacts: manifests
    args: [sign, --yes, "${artifact}"]

release:
  github: { owner: mm2doctor, name: mm2doctor }
  prerelease: auto
  replace_existing_artifacts: true # a job that failed half way can be run again
  extra_files:
    - glob: cmd/release/install.sh
    - { glob: dist/krew/mm2doctor.yaml, name_template: krew.yaml }

snapshot:
  version_template: "{{ .Version }}" # so a snapshot of a tag is that release, bit for bit

changelog:
  sort: asc
