// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Ledger
internal import Metering
internal import Primitives
internal import Usage
internal import UsageStore
internal import WireProtocol

extension Job {
    private static let gapCountMax = 10_000

    /// Follows a cluster's usage. A round lasts until the reports have to be read anew.
    package static let usage = Job.inEachEnvironment("usage", seconds: 1, needs: .account) { worker, environment in
        try await worker.service.usage.sources.follow(environment.usage, at: worker.clock.now) { days in
            try await worker.store.read { try $0.tenures.handovers(in: environment.name, on: days) }
        }
    }
    .continuous()

    /// Adds what this portal has read to the archive of usage by day.
    package static let usageArchive = Job.repeating("usage archive", seconds: 2, needs: .account) {
        if try await !$0.service.usage.sources.archive(at: $0.clock.now) { $0.alarm?.pollAgain() }
    }
    .woken(by: [.usage])

    /// Has the brokers count what crashed leaders did not report.
    ///
    /// A gap is counted again when two rounds in a row have seen it. By then a leader that has handed the partition
    /// over has reported those offsets itself, which is better, because it knows the producers.
    package static let recount = Job("recount", seconds: 4, in: .eachEnvironment, needs: .account) {
        worker, environment in
        var seen: Set<UsageTally.Gap> = []
        return { _ in
            // The job that follows the topic logs why it cannot be read.
            guard let gaps = await worker.orLater({ try await environment.usage.read { try $0.gaps() } }) else {
                return .zero
            }
            if !gaps.isEmpty { worker.alarm?.pollAgain() }
            let lasting = gaps.filter(seen.contains).suffix(gapCountMax)
            seen = Set(gaps).subtracting(lasting)
            if !lasting.isEmpty {
                try await environment.admin.call(
                    Admin.usageRecount, .with { $0.gaps = lasting.map(Admin.UsageGap.init) })
            }
            return .zero
        }
    }
    .woken(by: [.usage])
}

extension Admin.UsageGap {
    fileprivate init(_ gap: UsageTally.Gap) {
        self.init()
        (topic, generation, partition) = (gap.topic.name, gap.topic.generation, gap.partition)
        (startOffset, endOffset) = (gap.offsets.lowerBound, gap.offsets.upperBound)
    }
}
