// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Ledger
internal import Metering
internal import Primitives
internal import Usage
internal import UsageStore

extension Job {
    package static let usage = Job.inEachEnvironment { await $0.followUsage(of: $1) }
    package static let usageArchive = Job { await $0.archiveUsage() }
}

extension PortalWorker {
    /// A gap is counted again when two checks in a row have seen it. By then a leader that has handed the partition
    /// over has reported those offsets itself, which is better, because it knows the producers.
    private static let gapSeconds = 4
    private static let gapCountMax = 10_000
    private static let archiveSeconds = 2

    /// Follows a cluster's usage, and has the brokers count what crashed leaders did not report.
    fileprivate func followUsage(of environment: ClusterEnvironment) async {
        await withDiscardingTaskGroup { group in
            group.addTask {
                await repeating("usage", seconds: 1) {
                    try await awaitFirstAccount()
                    try await service.usageSources.follow(environment.usage) { [store] days in
                        try await store.read { try $0.handovers(in: environment.name, on: days) }
                    }
                }
            }
            group.addTask { await closeGaps(in: environment) }
        }
        try? await environment.usage.close()
    }

    /// Follows the archive of usage by day, and adds to it what this portal has read.
    fileprivate func archiveUsage() async {
        await service.usageSources.start()
        await repeating("usage archive", seconds: Self.archiveSeconds) {
            try await awaitFirstAccount()
            try await service.usageSources.archive(at: .now)
        }
        try? await service.usageSources.close()
    }

    private func closeGaps(in environment: ClusterEnvironment) async {
        var seen: Set<UsageTally.Gap> = []
        await repeating("recount", seconds: Self.gapSeconds) {
            try await awaitFirstAccount()
            // The task that follows the topic logs why it cannot be read.
            guard let gaps = try? await environment.usage.read({ try $0.gaps() }) else { return }
            let lasting = gaps.filter(seen.contains).suffix(Self.gapCountMax)
            seen = Set(gaps).subtracting(lasting)
            if !lasting.isEmpty { try await environment.admin.recount(lasting.map(Admin.UsageGap.init)) }
        }
    }
}

extension Admin.UsageGap {
    fileprivate init(_ gap: UsageTally.Gap) {
        self.init()
        (topic, generation, partition) = (gap.topic.name, gap.topic.generation, gap.partition)
        (startOffset, endOffset) = (gap.offsets.lowerBound, gap.offsets.upperBound)
    }
}
