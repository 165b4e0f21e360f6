# SPDX-License-Identifier: MIT
name: All tests

on:
  schedule:
    - cron: 17 2 * * 0
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # GitHub ends a job after six hours, so each job runs a third of the targets.
  all:
    strategy:
      fail-fast: false
      matrix:
        part: [1/3, 2/3, 3/3]
    uses: ./.github/workflows/debian.yml
    with:
      command: make WERROR=1 check-all PART=${{ matrix.part }}
      minutes: 360
