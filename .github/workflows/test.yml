name: test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      commands:
        description: a JSON list with the command of each job
        type: string
        required: true

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.commands && 360 || 150 }}
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(inputs.commands || '[".ci/run", "./test platforms"]') }}
    # The system tests use Debian's packages, and make namespaces and mounts.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install what the checkout and the SDK need
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0 # The tests build earlier releases.
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: git config --global --add safe.directory "$PWD"
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: failure() || cancelled()
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            artifacts/*.log
            artifacts/test/*.log
