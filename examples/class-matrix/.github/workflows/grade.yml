name: grade
on: workflow_dispatch

env:
  # A GitHub runner has a container engine. The sandbox for processes would need further packages and settings.
  CLUSTER: docker

jobs:
  share:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      # Each number is one machine, which grades its share of the submissions. Add numbers to use more
      # machines.
      matrix:
        share: [1, 2, 3, 4]
      fail-fast: false
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # Install from git. The lab is not on npm, and an npm package under its name could steal the signing
      # key.
      - run: |
          git clone "$ADDRESS" "$RUNNER_TEMP/raft-lab"
          git -C "$RUNNER_TEMP/raft-lab" checkout "$COMMIT"
          echo "$RUNNER_TEMP/raft-lab" >> "$GITHUB_PATH"
        env:
          ADDRESS: ${{ vars.LAB_ADDRESS }}
          COMMIT: ${{ vars.LAB_COMMIT }}
      - run: raft-lab grade submissions --share ${{ matrix.share }}/${{ strategy.job-total }} --cluster "$CLUSTER" --out part
        env:
          RAFT_LAB_JOURNAL_KEY: ${{ secrets.RAFT_LAB_JOURNAL_KEY }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: part-${{ matrix.share }}
          path: |
            part
            !part/work
          overwrite: true

  class:
    needs: share
    # Merge even if a machine did not finish. The page with the grades then lists the ungraded points.
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # Install from git. The lab is not on npm, and an npm package under its name could steal the signing
      # key.
      - run: |
          git clone "$ADDRESS" "$RUNNER_TEMP/raft-lab"
          git -C "$RUNNER_TEMP/raft-lab" checkout "$COMMIT"
          echo "$RUNNER_TEMP/raft-lab" >> "$GITHUB_PATH"
        env:
          ADDRESS: ${{ vars.LAB_ADDRESS }}
          COMMIT: ${{ vars.LAB_COMMIT }}
      - uses: actions/download-artifact@v8
        with:
          pattern: part-*
          path: parts
      - run: raft-lab grade merge parts/* --out grades
        env:
          RAFT_LAB_JOURNAL_KEY: ${{ secrets.RAFT_LAB_JOURNAL_KEY }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: grades
          path: grades
          overwrite: true
