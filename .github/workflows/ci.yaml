name: ci
on:
  push: { branches: [main] }
  pull_request:
  workflow_dispatch:
permissions: { contents: read }
concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  check-and-test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/toolchains
      # The runner's GCC is too old for C23, and its bubblewrap for the sandbox.
      # .ci/run also uses micromamba, for the programs that Ubuntu lacks.
      - id: gcc
        uses: mamba-org/setup-micromamba@v3
        with: { environment-name: gcc, create-args: gcc=16 bubblewrap, init-shell: none }
      - run: echo "$PREFIX/bin" >> "$GITHUB_PATH"
        env:
          PREFIX: ${{ steps.gcc.outputs.environment-path }}
      # Ubuntu 24.04 denies ordinary users the namespaces that adapters and the sandbox of grade need.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      # Some tests run under other accounts, which must reach the checkout, Rust and GCC.
      - run: chmod o+x "$HOME"
      # Root installs etcd, Redis, Slurm and a browser, and mounts loop disks.
      - run: sudo --preserve-env=CI env "PATH=$PATH" .ci/run
      # The code for macOS. Root owns what the previous step has installed.
      - run: sudo --preserve-env=CI env "PATH=$PATH" RAFT_LAB_LINUX=off make test
  # This job runs without root, as the runner's user.
  jepsen:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix: { cluster: [process, docker] }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: make jepsen CLUSTER=${{ matrix.cluster }}
      - if: always()
        uses: actions/upload-artifact@v7
        continue-on-error: true
        with: { name: 'jepsen-${{ matrix.cluster }}', path: 'store/2*' }
  # Native processes, without a container engine. Most of the long tests need Linux.
  macos:
    runs-on: macos-15
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/toolchains
      - run: make jepsen
      - run: make test
      - run: make test TESTS=lab/hosts/process/without-linux.system.test.ts
      - run: ./raft-lab verify examples/python
      - run: ./raft-lab verify examples/mit --part 3b
      - if: always()
        uses: actions/upload-artifact@v7
        continue-on-error: true
        with:
          name: macos
          path: |
            store
            !store/latest
  # On the runner that most users choose. Its sudo may be sudo-rs.
  action:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: ./
        with: { run: test --cluster process --nodes 3 --time 30, sudo: true }
      # The node starts only if the job's variable has reached it.
      - uses: ./
        env: { FROM_THE_JOB: kept }
        with:
          run: verify --stage api --cmd 'sh -c "printenv FROM_THE_JOB && exec python3 node.py"'
          working-directory: examples/python
          sudo: true
          artifact: raft-lab-variables
