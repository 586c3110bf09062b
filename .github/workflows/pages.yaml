# Publishes the site, with the tutorial's page, to GitHub Pages. docs/teach/hand-out.md says how to turn it on.
name: pages
on:
  push: { branches: [main] }
  workflow_dispatch:
permissions: { contents: read }
concurrency:
  group: pages
  cancel-in-progress: false
jobs:
  build:
    # Without Pages, every push would fail.
    if: github.event_name == 'workflow_dispatch' || github.event.repository.has_pages
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - run: make site
        env:
          # Set this variable of the repository to "no" for a site without the tutorial's solutions.
          SOLUTIONS: ${{ vars.SOLUTIONS }}
      - uses: actions/upload-pages-artifact@v5
        with: { path: store/site }
  deploy:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions: { pages: write, id-token: write }
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
