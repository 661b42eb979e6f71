name: release

on:
  push:
    tags: ["v*.*.*"]

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  everything:
    uses: ./.github/workflows/everything.yml

  release:
    needs: [ci, everything]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write # the release
      packages: write # the image
      id-token: write # the signatures
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: 1.27.x
          check-latest: true
          cache: false # a release must not use artifacts of other runs
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          environment-file: .ci/tools.yml
      - name: Build, sign and publish
        env:
          GITHUB_TOKEN: ${{ github.token }}
          GORELEASER_CURRENT_TAG: ${{ github.ref_name }}
          HOMEBREW_TAP_TOKEN: ${{ secrets.HOMEBREW_TAP_TOKEN }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GITHUB_TOKEN"
          micromamba run --name mm2doctor goreleaser release --clean
      - name: Tell in the notes how to pin it
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          cmd/release/pins.sh >dist/notes.md
          head -n 500 dist/CHANGELOG.md >>dist/notes.md # GitHub limits the length of notes
          gh release edit "$GITHUB_REF_NAME" --notes-file dist/notes.md
