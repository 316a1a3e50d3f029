name: Eddy
description: Tests a Docker Compose project in virtual time with fault injection, and replays any failure from its seed.

# docs/guides/ci.md is the manual, and Examples/CI/github.yml is a complete workflow.
inputs:
  command:
    description: >-
      "shard" runs one shard of a sweep. "merge" merges the findings of all shards into junit.xml and eddy.sarif.
      "setup" only puts eddy on PATH and prepares the runner.
    default: shard
  shard:
    description: The shard to run, such as 2/8 for the second of eight shards.
    default: 1/1
  seeds:
    description: The seeds of all shards together, as for "eddy simulate --seeds". May be empty with --suite.
    default: 1..100
  regression-seeds:
    description: A file with more seeds, one seed or range per line. The file is ignored until you create it.
    default: regression-seeds.txt
  arguments:
    description: >-
      More arguments for "eddy simulate", or with the command "merge" for "eddy summary".
      Quote arguments as in a shell. Environment variables and wildcards are not expanded.
    default: ""
  working-directory:
    description: The directory in which Eddy runs.
    default: .
  compose-files:
    description: The Compose files, one per line. By default, Eddy finds the Compose file in the working directory.
    default: ""
  env-files:
    description: The files with environment variables for the Compose files, one per line.
    default: ""
  results:
    description: The directory for the findings files and the reports.
    default: ${{ runner.temp }}/eddy-results
  binary:
    description: The path or command name of an existing eddy. By default, the action builds Eddy and caches the result.
    default: ""
  relax-apparmor:
    description: Whether to lift Ubuntu's restriction of user namespaces until the runner reboots.
    default: "true"

# Inputs reach the scripts only as environment variables, so that the shell never executes an input.
runs:
  using: composite
  steps:
    - name: Find Eddy
      id: find
      shell: bash
      env:
        EDDY_INPUT_COMMAND: ${{ inputs.command }}
        EDDY_INPUT_BINARY: ${{ inputs.binary }}
      run: '"$GITHUB_ACTION_PATH/Examples/CI/action/find.sh"'

    # Restoring and saving are separate steps, because actions/cache saves nothing after a job has failed.
    - name: Restore Eddy from the cache
      id: cache
      if: inputs.binary == ''
      uses: actions/cache/restore@v5
      with:
        path: ${{ steps.find.outputs.directory }}
        key: ${{ steps.find.outputs.key }}

    - name: Build Eddy
      if: inputs.binary == '' && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      env:
        EDDY_DIRECTORY: ${{ steps.find.outputs.directory }}
      run: '"$GITHUB_ACTION_PATH/Examples/CI/action/build.sh"'

    - name: Save Eddy in the cache
      if: inputs.binary == '' && steps.cache.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ steps.find.outputs.directory }}
        key: ${{ steps.find.outputs.key }}

    - name: Allow user namespaces
      if: inputs.command != 'merge' && inputs.relax-apparmor == 'true'
      shell: bash
      run: '"$GITHUB_ACTION_PATH/Examples/CI/action/allow-namespaces.sh"'

    - name: Check the runner
      if: inputs.command != 'merge'
      shell: bash
      run: eddy doctor

    - name: Run the shard
      if: inputs.command == 'shard'
      shell: bash
      env:
        EDDY_INPUT_SHARD: ${{ inputs.shard }}
        EDDY_INPUT_SEEDS: ${{ inputs.seeds }}
        EDDY_INPUT_REGRESSION_SEEDS: ${{ inputs.regression-seeds }}
        EDDY_INPUT_ARGUMENTS: ${{ inputs.arguments }}
        EDDY_INPUT_WORKING_DIRECTORY: ${{ inputs.working-directory }}
        EDDY_INPUT_COMPOSE_FILES: ${{ inputs.compose-files }}
        EDDY_INPUT_ENV_FILES: ${{ inputs.env-files }}
        EDDY_INPUT_RESULTS: ${{ inputs.results }}
      run: '"$GITHUB_ACTION_PATH/Examples/CI/action/shard.sh"'

    - name: Merge the findings
      if: inputs.command == 'merge'
      shell: bash
      env:
        EDDY_INPUT_ARGUMENTS: ${{ inputs.arguments }}
        EDDY_INPUT_WORKING_DIRECTORY: ${{ inputs.working-directory }}
        EDDY_INPUT_RESULTS: ${{ inputs.results }}
      run: '"$GITHUB_ACTION_PATH/Examples/CI/action/merge.sh"'
