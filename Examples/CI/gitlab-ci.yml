# Tests the Compose project of your repository with Eddy. Copy this file to .gitlab-ci.yml, or include it there.
# The job eddy-shard needs an x86-64 runner with `privileged = true`.

eddy-build:
  image: swift:6.3-bookworm
  variables:
    # REPLACE these two values with the Git URL that you got Eddy from, and a commit or tag. A branch would stay cached.
    EDDY_REPOSITORY: URL
    EDDY_REF: REF
  cache:
    key: eddy-$EDDY_REF
    paths: [.eddy]
  script:
    - |
      if [ ! -x .eddy/eddy ]; then
        apt-get update -qq
        apt-get install -y -qq gcc git make python3
        sources=$(mktemp -d)
        git -C "$sources" init --quiet
        git -C "$sources" fetch --quiet --depth 1 "$EDDY_REPOSITORY" "$EDDY_REF"
        git -C "$sources" checkout --quiet FETCH_HEAD
        make -C "$sources" build
        install -D "$sources/.build/release/eddy" .eddy/eddy
      fi
  artifacts:
    paths: [.eddy]
    expire_in: 1 week

eddy-shard:
  image: debian:bookworm
  needs: [eddy-build]
  parallel: 4
  variables:
    EDDY_SEEDS: 1..400
    # Buildah runs inside the job's container.
    BUILDAH_ISOLATION: chroot
    STORAGE_DRIVER: vfs
  script:
    - export PATH="$CI_PROJECT_DIR/.eddy:$PATH"
    - apt-get update -qq
    - apt-get install -y -qq buildah ca-certificates skopeo
    # Resolve short image names in Dockerfiles as Docker does.
    - mkdir -p ~/.config/containers
    - echo 'unqualified-search-registries = ["docker.io"]' > ~/.config/containers/registries.conf
    - eddy doctor
    - eddy image sync
    # Seeds that once failed, one per line. Create this file when you fix your first bug.
    # With --suite, add the finding's --suite-fault to the command instead.
    - if [ -e regression-seeds.txt ]; then EDDY_SEEDS="regression-seeds.txt,$EDDY_SEEDS"; fi
    - mkdir -p eddy-results/findings
    - >-
      eddy simulate --swarm --seeds "$EDDY_SEEDS" --part "$CI_NODE_INDEX/$CI_NODE_TOTAL"
      --findings "eddy-results/findings/$CI_NODE_INDEX.jsonl" --store "eddy-results/report-$CI_NODE_INDEX"
    - touch "eddy-results/findings/$CI_NODE_INDEX.passed"
  artifacts:
    when: always
    paths: [eddy-results]

eddy-verdict:
  image: debian:bookworm
  needs: [eddy-build, eddy-shard]
  when: always
  script:
    - export PATH="$CI_PROJECT_DIR/.eddy:$PATH"
    - eddy summary eddy-results/findings/*.jsonl --junit eddy-results/junit.xml --sarif eddy-results/eddy.sarif
    # A shard can also fail after its last seed, which its findings file does not record.
    - |
      for file in eddy-results/findings/*.jsonl; do
        [ -e "${file%.jsonl}.passed" ] || { echo "The shard that wrote $file did not pass."; exit 255; }
      done
  artifacts:
    when: always
    paths: [eddy-results/junit.xml, eddy-results/eddy.sarif]
    reports:
      junit: eddy-results/junit.xml
