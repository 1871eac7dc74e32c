name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    # The tests install ZooKeeper, proxies and a browser with apt, so they need Debian and root.
    container:
      image: node:20-bookworm
      # --init reaps the servers that tests kill; Chromium needs more than 64 MB of shared memory.
      options: --init --shm-size=2g
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      # The newest VS Code can't run on Node.js 20, so the tests get a newer one from conda-forge.
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      - run: .ci/run
      - name: Run npm start with a real server
        run: scripts/start/smokeTest.sh --real
      - name: Upload reports and screenshots
        if: failure() || cancelled()
        uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: test-output
          path: test/output/
          overwrite: true

  # The README's two commands on a new machine, where nothing is pinned or in English.
  latest:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    container:
      image: node:trixie
      options: --init --shm-size=2g
    env:
      LANG: zh_CN.UTF-8
      TZ: Asia/Shanghai
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - name: Install the latest npm and a Chinese locale
        run: |
          npm install --global npm@latest
          apt-get update
          apt-get install -y --no-install-recommends locales
          localedef -i zh_CN -f UTF-8 zh_CN.UTF-8
      - run: scripts/start/smokeTest.sh
      - run: npm test

  package:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 24
      - run: npm run package
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: packages
          path: dist/packages/
          if-no-files-found: error
          overwrite: true

  smoke:
    needs: package
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
        node: [22, 24, 26]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: ${{ matrix.node }}
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          name: packages
          path: packages
      - run: node scripts/package.mjs packages/*.tgz
        shell: bash

  # On Windows, batchArguments.test.ts also passes ^, &, | and % from both PowerShells to zkw.cmd.
  unit:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, windows-latest, macos-latest]
        node: [22, 24]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: ${{ matrix.node }}
      - name: Run npm start until the page answers
        if: runner.os == 'macOS'
        run: scripts/start/smokeTest.sh
      - run: npm ci
      - run: npx vitest run --config test/vitest.config.mjs --project unit
