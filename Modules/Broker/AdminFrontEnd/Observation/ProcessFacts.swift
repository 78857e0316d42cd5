// SPDX-License-Identifier: Apache-2.0

/// Facts about the process that the node cannot find out itself. The code that starts the node supplies them.
public struct ProcessFacts: Sendable {
    /// The version that `--version` prints.
    public var version: String
    /// The commit that the program was built from.
    public var commit: String
    /// What the SQL sandbox of a standalone node's portal lacks.
    public var missingSandboxLayers: [String]
    /// The number of log lines suppressed so far because a similar line had just been written.
    public var suppressedLogLineCount: @Sendable () -> Int64
    /// The CPU time of the process so far, and the processors that it may use. Nil for a node in a test's process.
    public var cpuTime: @Sendable () -> (microseconds: Int64, processorCount: Int)?

    public init(
        version: String = "unknown", commit: String = "unknown", missingSandboxLayers: [String] = [],
        suppressedLogLineCount: @escaping @Sendable () -> Int64 = { 0 },
        cpuTime: @escaping @Sendable () -> (microseconds: Int64, processorCount: Int)? = { nil }
    ) {
        self.version = version
        self.commit = commit
        self.missingSandboxLayers = missingSandboxLayers
        self.suppressedLogLineCount = suppressedLogLineCount
        self.cpuTime = cpuTime
    }
}
