name: test
on: [push, pull_request]

jobs:
  raft:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm test
      # Keep the report, history, plan and node logs of a failed run.
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: raft-lab-runs
          # Exclude the symlink `store/latest`, which would upload a run twice.
          path: store/2*
