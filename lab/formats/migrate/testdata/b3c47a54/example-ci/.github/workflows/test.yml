name: test
on: [push, pull_request]

jobs:
  raft:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - run: npm test
      # The report of a run that went wrong: its history, its plan, and the output of each node.
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: raft-lab-runs
          # Without the link `store/latest`, which would be followed.
          path: store/2*
