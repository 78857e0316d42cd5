// SPDX-License-Identifier: Apache-2.0

/// What one derived topic may use at a time.
package struct DerivationLimits: Sendable {
    /// Of DuckDB, with the lookups.
    package var memoryBytes = 320 << 20
    /// Of one run of the query.
    package var cpuTimeMax = Duration.seconds(5)
    /// A call that has taken this long does not run the query again, so that other queries get their turn.
    package var turn = Duration.seconds(1)
    /// Of a call's uncompressed records. The last record may exceed it.
    package var inputByteCountMax = 16 << 20
    package var inputCountMax = 50_000
    /// Of one run of the query. A call ends once it has half of either.
    package var outputByteCountMax = 24 << 20
    package var outputCountMax = 100_000
    /// Of an output record's key and value. It leaves room for headers within Kafka's default limit of a batch.
    package var recordByteCountMax = 1_000_000

    package init() {}
}
