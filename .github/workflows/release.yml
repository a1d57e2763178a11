name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml
    with:
      commands: '[".ci/run", "./test --soak"]'

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0 # the test of upgrades builds an earlier release
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - name: Check that the tag names the version
        run: test "$GITHUB_REF_NAME" = "v$(cat VERSION)"
      - run: git config --global --add safe.directory "$PWD"
      - run: ./package --container --windows --arm64-libraries
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: artifacts/packages

  draft:
    needs: [test, build]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      id-token: write
      attestations: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages
      - name: Put all files into one folder, as the release lists them
        run: |
          sha256sum --check SHA256SUMS
          mv arm64/*.cdx.json "strongroom-${GITHUB_REF_NAME#v}-arm64.cdx.json"
          mv arm64/* . && rmdir arm64
          sha256sum -- [sS]trongroom* >SHA256SUMS
      - uses: actions/attest-build-provenance@v3
        with:
          subject-checksums: SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "CHANGELOG.md lists the changes." ./*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
