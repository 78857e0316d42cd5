# SPDX-License-Identifier: Apache-2.0
# Runs `make nightly` on several machines, and shows one table in the summary of the run.
name: nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of an earlier run. Leave it empty for a new one.

permissions:
  contents: read

concurrency: nightly

defaults:
  run:
    shell: bash

jobs:
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: swift:6.3-bookworm
      # Tests use namespaces, mounts and io_uring.
      options: --privileged
    strategy:
      fail-fast: false
      matrix:
        # Tests/System/ci checks that each part is here once, and that the deadlines of a line fit into one job.
        parts:
          - long
          - metering durability lake-kills lake-columns registry-kills masks
          - portal-kills api-fuzz
          - extreme-values ownership-model simulator-erasure
          - torture-kill torture-kill-all torture-pause torture-network torture-clients-cut-off torture-clock torture-canary
          - torture-disk torture-power-cut torture-disk-fails torture-damage torture-tier groups exactly-once
          - torture-rolling-restart torture-upgrade torture-encrypt torture-membership lasting-faults
          - simulator-quorum simulator-controllers simulator-replicas simulator-transactions
          - simulator-groups simulator-brokers simulator-links fixed-seeds
          - simulator-recovery
          - simulator-liveness simulator-storm simulator-scheduler
          - simulator-tables partitions
          - simulator-derived simulator-mistakes
          - simulator-zones simulator-sweep simulator-aggregates
          - derived-kills aggregate-kills flink
          - mutants
          - fuzz
          - sanitizers
          - librdkafka common-programs patterns kafka-differential kafka-tools
          - oracles contracts lakehouse change-streams identities encryption
          - superset
          - current-state database-model client-examples connectors exactly-once-zones
          - machines-maintenance machines-upgrade machines-total-loss machines-failover
          - kubernetes-upgrade kubernetes-broker-down kubernetes-total-loss kubernetes-failover
          - kubernetes-maintenance kubernetes-overlays kubernetes-policies manifests
          - guest
          - packages
          - benchmarks debian-13
          - official-image
          - plain-swift
          - month-end
          - busy-machine
    env:
      PARTS: ${{ matrix.parts }}
      SEED: ${{ inputs.seed || github.run_id }}
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
        with:
          # The torture row `upgrade` builds the last release.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - name: Download Apache Kafka
        if: contains(matrix.parts, 'kafka-differential') || contains(matrix.parts, 'exactly-once-zones')
        run: |
          mkdir /opt/kafka
          curl -fsSL https://archive.apache.org/dist/kafka/4.3.0/kafka_2.13-4.3.0.tgz | tar -xz --strip-components 1 -C /opt/kafka
          echo KAFKA_HOME=/opt/kafka >>"$GITHUB_ENV"
      # Also after a failed installation: the table then says what is missing.
      - if: ${{ !cancelled() }}
        run: make nightly ARGS="--seed $SEED $PARTS"
      - if: always()
        uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02 # v4.6.2
        with:
          name: nightly-${{ strategy.job-index }}
          path: |
            .build/nightly
            .build/fuzz/findings
            .build/librdkafka/logs
          include-hidden-files: true
          overwrite: true

  table:
    needs: parts
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262 # v4.4.0
        with:
          persist-credentials: false
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093 # v4.3.0
        with:
          pattern: nightly-*
          path: .build
          merge-multiple: true
      - run: infra/ci/nightly --report | tee -a "$GITHUB_STEP_SUMMARY"
