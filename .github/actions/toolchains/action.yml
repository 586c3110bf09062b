name: toolchains
description: Installs the versions of Node, Go, Python, Java and Rust that the project requires
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with: { node-version: 26, cache: npm }
    - uses: actions/setup-go@v7
      with: { go-version: '1.27', cache: false }
    - uses: actions/setup-python@v7
      with: { python-version-file: .python-version }
    - uses: actions/setup-java@v6
      with: { distribution: temurin, java-version: 25 }
    # The toolchain's own folder goes on the PATH, because rustup's proxies do not find it under sudo.
    - shell: bash
      run: |
        rustup toolchain install 1.100 --profile minimal
        dirname "$(rustup which --toolchain 1.100 cargo)" >> "$GITHUB_PATH"
