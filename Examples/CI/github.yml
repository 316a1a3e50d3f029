# Tests the Compose project of your repository with Eddy. Copy this file to .github/workflows/eddy.yml.
# REPLACE OWNER/eddy@REF, in each job, with the GitHub repository that you got Eddy from, and a commit or tag.
name: Eddy

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  # Fills the cache, so that the shards do not all compile Eddy. Use the same runner image in every job.
  build:
    # This image has Swift. On one that does not, install Swift first, or set the input "binary" in each job.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: OWNER/eddy@REF
        with:
          command: setup

  shard:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v6

      - uses: OWNER/eddy@REF
        with:
          shard: ${{ matrix.shard }}/${{ strategy.job-total }}
          seeds: 1..400
          # Seeds that once failed, one per line. Create this file when you fix your first bug.
          # With --suite, add the finding's --suite-fault to the arguments instead.
          regression-seeds: regression-seeds.txt
          # For existing tests, write --suite 'COMMAND' instead.
          arguments: >-
            --swarm

      - name: Upload the findings
        if: always()
        uses: actions/upload-artifact@v7
        with:
          name: eddy-findings-${{ matrix.shard }}
          path: ${{ runner.temp }}/eddy-results/findings
          overwrite: true

      - name: Upload the report of the failing run
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: eddy-report-${{ matrix.shard }}
          path: ${{ runner.temp }}/eddy-results/store
          overwrite: true

  # Make this job the required status check. It always runs, because GitHub counts a skipped job as passed.
  verdict:
    needs: shard
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      # For code scanning.
      actions: read
      security-events: write
    steps:
      - uses: actions/checkout@v6

      - uses: actions/download-artifact@v8
        with:
          pattern: eddy-findings-*
          merge-multiple: true
          path: ${{ runner.temp }}/eddy-results/findings

      - uses: OWNER/eddy@REF
        with:
          command: merge

      - name: Upload the JUnit and SARIF reports
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: eddy-summary
          path: |
            ${{ runner.temp }}/eddy-results/junit.xml
            ${{ runner.temp }}/eddy-results/eddy.sarif
          overwrite: true

      # Remove this step if your repository does not have code scanning.
      - name: Show failures as code scanning alerts
        if: ${{ !cancelled() }}
        uses: github/codeql-action/upload-sarif@v4
        with:
          sarif_file: ${{ runner.temp }}/eddy-results/eddy.sarif

      # If you rerun the workflow and a shard uploads nothing, its findings from the earlier attempt are still there.
      - name: Require every shard to pass
        if: needs.shard.result != 'success'
        run: |
          echo "::error::A shard failed or was canceled."
          exit 1
