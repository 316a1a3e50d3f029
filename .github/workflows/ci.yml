name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests are written for Debian 12's servers and tools. They need ptrace, namespaces, an init process that reaps
    # orphans, and a /tmp that is not itself an overlay.
    container:
      image: swift:6.3-bookworm
      options: --privileged --init --volume /tmp
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false

      # .ci/install-tools installs actionlint and docker-compose with micromamba.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none

      - name: Prepare the container
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          apt-get update -qq
          apt-get install -y -qq procps
          Examples/CI/action/allow-namespaces.sh

      - run: .ci/run
