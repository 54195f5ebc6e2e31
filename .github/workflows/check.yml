name: Check

on:
  push:
    branches: [main, master]
  pull_request:
  workflow_dispatch:
  workflow_call:
    inputs:
      combinations:
        description: With "all", the tests of pages try every combination of page, window and browser
        type: string
        required: true

permissions:
  contents: read

concurrency:
  group: check-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  DOTNET_NOLOGO: 1
  DOTNET_CLI_TELEMETRY_OPTOUT: 1

jobs:
  linux:
    name: The whole check, on Debian
    runs-on: ubuntu-latest
    timeout-minutes: 150
    # .ci/run installs browsers and servers only as root on Debian 12.
    container:
      image: debian:12
      # Tests kill processes, so an init must collect the orphans. Browsers need shared memory.
      options: --init --shm-size 2g
    steps:
      - name: Install what the actions and .NET need
        run: |
          apt-get update -q
          apt-get install -q -y --no-install-recommends ca-certificates curl git libicu72 procps
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          generate-run-shell: false
          micromamba-binary-path: /usr/local/bin/micromamba
      # The runner's user owns both folders. Firefox refuses such a home, and git such a repository.
      - name: Give root its folders
        run: |
          chown root "$HOME"
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
        env:
          WORKBOOK_COMBINATIONS: ${{ inputs.combinations }}

  others:
    name: ${{ matrix.system }}, SDK ${{ matrix.sdk }}
    # These jobs render no site, so they have no combinations to try.
    if: ${{ !inputs.combinations }}
    strategy:
      fail-fast: false
      matrix:
        include:
          - { system: windows-latest, sdk: 10.0.x }
          - { system: windows-latest, sdk: 10.0.100 }
          - { system: macos-latest, sdk: 10.0.x }
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: ${{ matrix.sdk }}
      # The runner has newer SDKs, too, and global.json would roll forward to them.
      - name: Allow no other SDK
        if: matrix.sdk != '10.0.x'
        shell: pwsh
        env:
          SDK: ${{ matrix.sdk }}
        run: |
          $settings = Get-Content global.json -Raw | ConvertFrom-Json
          $settings.sdk = @{ version = $env:SDK; rollForward = "disable" }
          Set-Content global.json (($settings | ConvertTo-Json -Compress) + "`n") -NoNewline
          if ((dotnet --version) -ne $env:SDK) { throw "The SDK in use is not $env:SDK." }
      # A newcomer's first command is a render, so it comes before the build. Lecture 2 starts real processes.
      - run: dotnet run --project lib/Workbook.Cli -c Release -- render --only 02-rpc-and-threads
      - run: dotnet build
      - run: dotnet test --no-build --no-progress --filter-class "*"
