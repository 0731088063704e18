name: Release

on:
  push:
    tags: ['v*']
  # A trial: it builds and checks all files, and publishes nothing.
  workflow_dispatch:
    inputs:
      tag:
        description: The tag to try, such as v0.7. It need not exist.
        required: true
        type: string

env:
  TAG: ${{ inputs.tag || github.ref_name }}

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
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends libnftables1 maven rpm tini
      - run: bin/release build "$TAG"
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
      - run: bin/release collect "$TAG" target/built/*
      - if: github.event_name == 'push'
        env:
          GH_TOKEN: ${{ github.token }}
        run: bin/release publish "$TAG"
