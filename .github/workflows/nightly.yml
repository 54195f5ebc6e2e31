name: Nightly

on:
  schedule:
    - cron: "23 2 * * *"
  workflow_dispatch:
    inputs:
      seeds:
        description: The least number of seeds that each test explores
        type: number
        default: 500

permissions:
  contents: read

concurrency:
  group: nightly

env:
  DOTNET_NOLOGO: 1
  DOTNET_CLI_TELEMETRY_OPTOUT: 1

jobs:
  seeds:
    runs-on: ubuntu-latest
    # GitHub ends a job after six hours. The labs decide the time: they usually run one or two seeds.
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet test --project tests/Workbook.Tests --no-progress
        env:
          WORKBOOK_SEEDS: ${{ inputs.seeds || 500 }}

  combinations:
    uses: ./.github/workflows/check.yml
    with:
      combinations: all

  # The job fails if a mutant survives that data/mutants/set-aside.tsv does not explain.
  mutants:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: dotnet run --project lib/Workbook.Cli -c Release -- mutate --count 60
