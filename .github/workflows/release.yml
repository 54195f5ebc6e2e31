# Publishes our three packages and the finished site. CONTRIBUTING.md says how to make a release.
name: Release

on:
  push:
    tags: ["v*"]

permissions: {}

concurrency:
  group: release

env:
  DOTNET_NOLOGO: 1
  DOTNET_CLI_TELEMETRY_OPTOUT: 1

defaults:
  run:
    shell: bash

jobs:
  pack:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: .ci/steps/release-pack
        env:
          TAG: ${{ github.ref_name }}
          PACKAGES: ${{ runner.temp }}/packages
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: ${{ runner.temp }}/packages
          if-no-files-found: error
      - uses: actions/upload-artifact@v4
        with:
          name: site
          path: workbook-site.zip

  # A reader unpacks this archive and opens site/index.html, without an SDK.
  site:
    needs: try
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: site
      - run: |
          gh release view "$GITHUB_REF_NAME" ||
            gh release create "$GITHUB_REF_NAME" --verify-tag --notes "Unpack workbook-site.zip, and open site/index.html."
          gh release upload "$GITHUB_REF_NAME" workbook-site.zip --clobber
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}

  # A published package can't be replaced, so the tool must first run on each system, outside a clone.
  # Windows on Arm has no package of its own, so it tries the one for `any`.
  try:
    needs: pack
    strategy:
      matrix:
        system: [ubuntu-latest, ubuntu-24.04-arm, windows-latest, macos-latest, windows-11-arm]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 15
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: ${{ runner.temp }}/packages
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - run: .ci/steps/release-try
        env:
          TAG: ${{ github.ref_name }}
          PACKAGES: ${{ runner.temp }}/packages

  # Only this job has the key, and it runs none of our code.
  publish:
    needs: try
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: release
    steps:
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - uses: actions/download-artifact@v5
        with:
          name: packages
      # The tool's main package goes last, because it can't be installed without those for the runtimes.
      - name: Push the packages
        run: |
          : "${SOURCE:?Set the variable NUGET_SOURCE in the environment release.}"
          : "${KEY:?Set the secret NUGET_API_KEY in the environment release.}"
          version=${GITHUB_REF_NAME#v}
          for package in Workbook.{Engine,GoLab}."$version.nupkg" Workbook.Cli.*."$version.nupkg" "Workbook.Cli.$version.nupkg"; do
            dotnet nuget push "$package" --source "$SOURCE" --api-key "$KEY" --skip-duplicate
          done
        env:
          SOURCE: ${{ vars.NUGET_SOURCE }}
          KEY: ${{ secrets.NUGET_API_KEY }}
