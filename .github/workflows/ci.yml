name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  workflow_call:
    inputs:
      group:
        description: A group of '.ci/run --all'
        required: true
        type: string

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}-${{ inputs.group }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run needs root on Debian. Its tests create namespaces and loop devices, and run Docker Engines whose data in /tmp
    # cannot be on the container's overlay file system.
    container:
      image: debian:12
      options: --privileged --init --cgroupns=host
      volumes:
        - /dev:/dev
        - /tmp
        - /var/tmp
    steps:
      - name: Install what the actions need
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git zstd
      - uses: actions/checkout@v5
        with:
          # Lint and the upgrade tests read the releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('**/pom.xml') }}
          restore-keys: maven-
      - name: ${{ inputs.group || 'Run the commands of the README, lint and the longer tests, without soaks' }}
        env:
          GROUP: ${{ inputs.group }}
        run: |
          # Maven takes the home directory from /etc/passwd, and the runner sets another one.
          export HOME=/root
          git config --global --add safe.directory "$PWD"
          .ci/run ${GROUP:+--all "$GROUP"}
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: test-reports-${{ inputs.group || 'regular' }}
          path: |
            **/target/surefire-reports
            **/target/test.log
            **/target/daemon-logs
