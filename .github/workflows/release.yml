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
      - name: Compare the tag with the version
        run: |
          version=$(dotnet msbuild lib/Workbook.Cli -getProperty:Version)
          if [[ $GITHUB_REF_NAME != "v$version" ]]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but Directory.Build.props says $version: change one of them."
            exit 1
          fi
          if ! grep -qFx "## $version" .github/CHANGELOG.md; then
            echo "::error::.github/CHANGELOG.md has no heading for $version: write that section first."
            exit 1
          fi
      - run: dotnet pack -o "$RUNNER_TEMP/packages"
        env:
          ToolRuntimes: linux-x64;linux-arm64;osx-arm64;win-x64;any
      - run: dotnet pack lib/Workbook.GoLab -o "$RUNNER_TEMP/packages"
      - uses: actions/upload-artifact@v4
        with:
          name: go-raft
          path: tests/Workbook.GoLab.Tests/sample
          if-no-files-found: error
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: ${{ runner.temp }}/packages
          if-no-files-found: error
      - run: dotnet run --project lib/Workbook.Cli -c Release -- render --strict && zip -qr workbook-site.zip site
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

  # A published package can't be replaced, so the tool must first run on each system, without a clone.
  # Windows on Arm has no package of its own, so it tries the one for `any`.
  try:
    needs: pack
    strategy:
      matrix:
        system: [ubuntu-latest, ubuntu-24.04-arm, windows-latest, macos-latest, windows-11-arm]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 15
    steps:
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - uses: actions/download-artifact@v5
        with:
          name: packages
          path: packages
      - name: Install the tool, check a history, and run a notebook
        run: |
          dotnet tool install Workbook.Cli --version "${GITHUB_REF_NAME#v}" --tool-path tool --source packages
          echo 'c1: Wx1 Rx1' >history.txt
          tool/workbook check history.txt --model sequential
          cat >own.ipynb <<'END'
          {"nbformat": 4, "nbformat_minor": 4, "metadata": {}, "cells": [{"cell_type": "code", "metadata": {},
            "source": "#r \"Workbook.dll\"\nnew Workbook.Raft.ElectionStage()", "outputs": [], "execution_count": null}]}
          END
          tool/workbook run own.ipynb
          tool/workbook jupyter install
          tool/workbook new course
          tool/workbook render course
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - uses: actions/download-artifact@v5
        with:
          name: go-raft
          path: go-raft
      - name: Install workbook-go, and test a Go Raft
        run: |
          dotnet tool install Workbook.GoLab --version "${GITHUB_REF_NAME#v}" --tool-path tool --source packages
          tool/workbook-go go-raft --test 2A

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
