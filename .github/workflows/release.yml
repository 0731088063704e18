name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  # Each architecture builds on its own machine, as start-up caches are created by running the programs.
  package:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          # A distribution's JDK would need that distribution's glibc.
          distribution: temurin
          java-version: 25
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends libnftables1 maven rpm
      - run: bin/package
      - uses: actions/upload-artifact@v6
        with:
          name: ${{ matrix.runner }}
          path: target/dist

  draft:
    needs: package
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          path: target/built
      - run: swarmd/packaging/collect "$GITHUB_REF_NAME" target/release target/built/*
      - env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'See CHANGELOG.md.' target/release/*
