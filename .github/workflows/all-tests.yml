name: All tests

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      groups: ${{ steps.list.outputs.groups }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: echo "groups=$(.ci/night-groups | jq -Rnc '[inputs]')" >> "$GITHUB_OUTPUT"

  group:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        group: ${{ fromJSON(needs.list.outputs.groups) }}
    uses: ./.github/workflows/ci.yml
    with:
      group: ${{ matrix.group }}
