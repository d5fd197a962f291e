# Builds the files of a release for a tag such as v0.9.0, and attaches them to a draft release.
#
# Untested: the tests lint this file and run its packing steps on Linux x86-64 only.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
defaults:
  run:
    shell: bash
env:
  RUSTUP_TOOLCHAIN: "1.95"
jobs:
  web:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - name: Check that the tag is the version
        run: grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component rustfmt,clippy
      - run: .ci/run --thorough
      - run: cargo xtask dist --only web
      - name: Package the crates, with the page
        run: |
          cargo package --locked --allow-dirty --package swarmlab-core --package swarmlab
          cp target/package/*.crate target/distrib
      - uses: actions/upload-artifact@v7
        with:
          name: page
          path: wasm/playground/dist
      - uses: actions/upload-artifact@v7
        with:
          name: release-web
          path: target/distrib

  native:
    needs: web
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, macos-15-intel, windows-2022]
    runs-on: ${{ matrix.os }}
    steps:
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v8
        with:
          name: page
          path: wasm/playground/dist
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal
      - run: cargo xtask dist --only native
      - run: target/dist/swarmlab run --quiet scenarios/first-cluster.yaml
      - run: pipx run maturin build --profile dist --locked --manifest-path python/Cargo.toml --out target/distrib
      - uses: actions/upload-artifact@v7
        with:
          name: release-${{ matrix.os }}
          path: target/distrib

  image:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v6
      - run: docker build -f packaging/Dockerfile -t swarmlab .
      - run: docker run --rm -i swarmlab run --quiet - < scenarios/first-cluster.yaml
      - name: Check that a published port reaches the playground
        run: |
          docker run --detach --rm -p 127.0.0.1:4173:4173 swarmlab playground --listen 0.0.0.0 --port 4173
          curl --fail --silent --show-error --retry 10 --retry-all-errors --output /dev/null http://127.0.0.1:4173/
      - run: docker save swarmlab | gzip > "swarmlab-image-${GITHUB_REF_NAME#v}.tar.gz"
      - uses: actions/upload-artifact@v7
        with:
          name: release-image
          path: swarmlab-image-*.tar.gz

  release:
    needs: [native, image]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          pattern: release-*
          merge-multiple: true
      - run: sha256sum -- *swarmlab* > SHA256SUMS
      - run: >-
          gh release create "$GITHUB_REF_NAME" --draft --repo "$GITHUB_REPOSITORY"
          --notes "The test suite ran on Linux x86-64. The files for other platforms are untested."
          ./*
        env:
          GH_TOKEN: ${{ github.token }}
