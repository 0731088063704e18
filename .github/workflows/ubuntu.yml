name: Ubuntu

on:
  schedule:
    - cron: '47 3 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # The other jobs work in a Debian container. This one changes the runner itself.
  install:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-22.04, ubuntu-24.04]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends busybox-static libnftables1 maven needrestart
      - run: bin/package
      - run: sudo swarmd/packaging/test/on-this-server target/dist/swarmd_*.deb
      - if: failure()
        run: sudo journalctl -u swarmd
