name: everything

on:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/lab # fills the cache for the jobs below
      - id: list
        shell: bash
        run: .ci/run list | jq -Rrn '"steps=\([inputs])"' >>"$GITHUB_OUTPUT"

  run:
    name: ${{ matrix.step }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.list.outputs.steps) }}
    runs-on: ubuntu-24.04 # comes with JDK 25 and Maven
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/lab
      - run: .ci/run release "$STEP"
        env:
          STEP: ${{ matrix.step }}
          MM2DOCTOR_CI_VULNDB: https://vuln.go.dev
