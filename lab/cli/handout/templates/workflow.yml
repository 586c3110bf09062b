name: Raft Lab
on:
  push:
    # Classroom 50 adds a tag for each submission, a branch for feedback, and these files.
    branches-ignore: [feedback]
    paths-ignore: [.classroom50.yaml, .github/workflows/autograde.yaml]
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: raft-${{ github.ref }}
  cancel-in-progress: true
env:
  # The repository of Raft Lab on GitHub (OWNER/NAME), and its commit or tag.
  LAB_REPOSITORY: '__repository__'
  LAB_REF: '__ref__'
jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - if: env.LAB_REPOSITORY == ''
        run: |
          echo '::error::Set LAB_REPOSITORY and LAB_REF in .github/workflows/raft.yml.'
          exit 1
      - uses: actions/checkout@v7
        with:
          path: submission
          persist-credentials: false
      - uses: actions/checkout@v7
        with:
          repository: ${{ env.LAB_REPOSITORY }}
          ref: ${{ env.LAB_REF }}
          # Only a private copy of the lab needs this secret.
          token: ${{ secrets.LAB_TOKEN || github.token }}
          path: raft-lab
          persist-credentials: false
      - if: hashFiles('submission/Raft.java') != ''
        uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: '__java__'
      - if: hashFiles('submission/Cargo.toml') != ''
        run: rustup toolchain install __rust__ --profile minimal && rustup default __rust__
      - if: hashFiles('submission/raft.ts') != ''
        uses: actions/setup-node@v7
        with:
          node-version: '__typescript__'
      - if: hashFiles('submission/raft.py') != ''
        uses: actions/setup-python@v7
        with:
          python-version: '__python__'
      - if: hashFiles('submission/go.mod') != ''
        uses: actions/setup-go@v7
        with:
          go-version-file: submission/go.mod
          cache: false
      - uses: ./raft-lab
        with:
          working-directory: submission
          run: __command__
