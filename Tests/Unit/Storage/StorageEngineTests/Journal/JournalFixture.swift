// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import Simulation
import StorageEngine

/// Logs that share a journal on a simulated disk, and a record of what they have acknowledged.
struct JournalFixture {
    let disk: SimulatedDisk
    var logs: [PartitionLog] = []
    var journal: Journal
    /// The values in each log, one for each offset.
    private(set) var written: [[String]]
    /// How many values of each log must survive a power cut.
    private(set) var promisedCounts: [Int]
    /// What else a log may hold after a power cut, while it is being truncated.
    private(set) var dropped: [[String]]
    private(set) var journaledCount = 0
    private let configuration: LogConfiguration
    private var ticketCount: UInt64 = 0

    static let now = Timestamp(1_700_000_000_000)

    init(logCount: Int, journalByteCount: Int64, _ configuration: LogConfiguration = .init(), on disk: SimulatedDisk) {
        self.disk = disk
        self.configuration = configuration
        journal = Journal(shard: 0, limits: .init(byteCount: journalByteCount), entropy: Entropy(seed: 7))
        written = Array(repeating: [], count: logCount)
        (dropped, promisedCounts) = (written, written.map(\.count))
    }

    /// Opens the logs as a node does after a crash.
    @discardableResult
    mutating func open() throws -> Int {
        let restoredByteCount = try Journal.replay(on: disk)
        logs = try written.indices.map {
            let id = PartitionID(topic: TopicID(high: 1, low: 2), index: PartitionIndex(Int32($0)))
            return try PartitionLog(
                opening: "orders-\($0)", of: id, configuration: configuration, at: Self.now, on: disk)
        }
        return restoredByteCount
    }

    mutating func write(_ value: String, to number: Int, mayBuffer: Bool = false) throws {
        _ = try logs[number].append(try clientBatch([value]), epoch: .zero, at: Self.now)
        written[number].append(value)
        var unwanted = WrittenBatches?.none
        try logs[number].writeStaged(on: disk, keeping: &unwanted, mayBuffer: mayBuffer)
    }

    /// The path of the first segment of a log.
    func path(of number: Int) -> String { "orders-\(number)/00000000000000000000.log" }

    mutating func truncate(_ number: Int, to count: Int) throws {
        (dropped[number], promisedCounts[number]) = (written[number], min(count, promisedCounts[number]))
        written[number].removeSubrange(count...)
        try logs[number].truncateDiscarding(from: Offset(Int64(count)), on: disk)
        dropped[number] = []
    }

    /// Ends a round as a shard does: through the journal where it suits, and through the log's own file otherwise.
    mutating func endRound() throws {
        ticketCount += 1
        let shared = DiskTicket(ticketCount)
        var members: [Int] = []
        for number in logs.indices {
            if try journal.add(&logs[number], ticket: shared, on: disk) {
                journaledCount += 1
                members.append(number)
            } else if logs[number].needsSynchronize {
                ticketCount += 1
                _ = logs[number].beginSynchronize(on: disk, ticket: DiskTicket(ticketCount))
            }
            guard journal.isBehind(logs[number]) else { continue }
            ticketCount += 1
            _ = logs[number].beginCatchUp(on: disk, ticket: DiskTicket(ticketCount))
        }
        if let memory = try submit(shared) {
            for (entry, number) in members.enumerated() { logs[number].keepTail(entry, of: memory, as: journaledCount) }
        }
        disk.flushSubmissions()
        var completions: [DiskCompletion] = []
        disk.takeCompletions(into: &completions)
        for completion in completions {
            let fault: DiskFault? = if case .failed(let fault) = completion.outcome { fault } else { nil }
            for number in logs.indices { logs[number].synchronizeCompleted(completion.ticket, fault: fault) }
        }
        promisedCounts = logs.map { Int($0.durableOffset.rawValue) }
        journal.ring.release(before: logs.compactMap(\.journalPosition).min() ?? journal.position)
        journal.checkInvariants()
        for log in logs {
            log.checkInvariants()
            journal.checkInvariants(of: log)
        }
    }

    private mutating func submit(_ ticket: DiskTicket) throws -> JournalMemory? {
        do { return try journal.submit(ticket: ticket, on: disk) } catch {
            guard journal.maybeWrap(after: error) else { throw error }
            for number in logs.indices { logs[number].synchronizeCompleted(ticket, fault: error) }
            return nil
        }
    }

    func values(of number: Int) throws -> [String] {
        var reader = LogFixture(logs[number], on: disk)
        return try reader.batches().flatMap(Seen.all).map { $0.value ?? "" }
    }
}
