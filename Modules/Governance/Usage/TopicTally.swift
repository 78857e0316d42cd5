// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import OrderedCollections
internal import Primitives

/// A topic's count, and what reports have added to the topic since it was last stored.
public struct TopicTally: Sendable {
    /// What the tally needs to know about one report.
    struct Occasion {
        var time: Timestamp
        /// Whether earlier facts of the topic may have expired unread.
        var isPastUnknown: Bool
        /// Whether the archive has the report's flows already.
        var isArchived: Bool
        /// Whether the report is recent enough to be counted by the minute.
        var isRecent: Bool
        var handovers: Handovers
    }

    private struct FlowKey: Hashable {
        var principal: String
        var since: Timestamp
    }

    private struct ContactKey: Hashable {
        var principal, group: String
    }

    public private(set) var count: TopicCount
    private var uses: OrderedDictionary<FlowKey, Consumption> = [:]
    private var touched: OrderedDictionary<ContactKey, Contact> = [:]
    /// To be merged into the stored windows.
    public private(set) var windows: [WriteWindow] = []
    /// To be added to the stored minutes. A minute can occur more than once.
    public private(set) var minutes: [WriteMinute] = []
    /// The days on which a leader's crash has left usage of the topic uncertain.
    public private(set) var estimatedDays: Set<Day> = []

    init(_ count: TopicCount) { self.count = count }

    /// To be added to the stored flows.
    public var flows: [Flow] {
        uses.map {
            Flow(day: Day($0.since), topic: count.topic.name, principal: $0.principal, since: $0.since, use: $1)
        }
    }

    public var contacts: [Contact] { Array(touched.values) }

    mutating func add(_ facts: TopicFacts, on occasion: Occasion) {
        let time = occasion.time
        count.seen = min(count.seen.lowerBound, time)...max(count.seen.upperBound, time)
        for fact in facts.writes {
            if count.partitions[fact.partition]?.followsCrash(fact) == true { estimatedDays.insert(Day(time)) }
            let isCounted = count.partitions[fact.partition, default: PartitionCount()]
                .maybeCount(fact, at: time, isPastUnknown: occasion.isPastUnknown)
            if isCounted, !fact.offsets.isEmpty {
                addTraffic(of: fact, on: occasion)
                addWindow(of: fact, at: time)
                if occasion.isRecent { addMinute(of: fact, at: time) }
            }
            let tieredByteHours = count.advanceTier(by: fact, to: time)
            change("", on: occasion) { use in
                use.tieredByteHours.addClamping(tieredByteHours)
                use.storedByteHours.addClamping(fact.storedByteHours)
                use.partitionSeconds.addClamping(fact.partitionSeconds)
            }
        }
        for fact in facts.reads {
            count.partitions[fact.partition, default: PartitionCount()].note(fact)
            change(fact.principal, on: occasion) { use in
                use.read += fact.traffic
                use.crossRackByteCount.addClamping(fact.crossRackByteCount)
            }
            touch(fact.principal) { $0.readAt.advance(to: time) }
        }
        for fact in facts.commits { touch(fact.principal, group: fact.group) { $0.readAt.advance(to: time) } }
    }

    mutating func add(_ fact: TransferFact, on occasion: Occasion) {
        change(fact.principal, on: occasion) { use in
            use.transfers += fact.transfers
            use.crossRackByteCount.addClamping(fact.transfers.crossRackByteCount)
        }
    }

    private mutating func addTraffic(of fact: WriteFact, on occasion: Occasion) {
        let isRecounted = fact.kind.isRecount
        if isRecounted { estimatedDays.insert(Day(occasion.time)) }
        for share in fact.shares {
            var principal = share.principal
            if !principal.isEmpty, count.producers.count < 2, !count.producers.contains(principal) {
                count.producers.append(principal)
            }
            if isRecounted, count.producers.count == 1 { principal = count.producers[0] }
            change(principal, on: occasion) { use in
                use.written += share.traffic
                use.replicatedByteCount.addClamping(share.traffic.byteCount, times: fact.followers.count)
                use.crossRackByteCount.addClamping(share.traffic.byteCount, times: fact.followers.crossRackCount)
            }
            touch(principal) { $0.writtenAt.advance(to: occasion.time) }
        }
    }

    private mutating func addWindow(of fact: WriteFact, at time: Timestamp) {
        var window = WriteWindow(containing: time, partition: fact.partition)
        window.offsets.insert(fact.offsets)
        for share in fact.shares { window.traffic += share.traffic }
        windows.add(window)
    }

    private mutating func addMinute(of fact: WriteFact, at time: Timestamp) {
        let minute = WriteMinute(containing: time)
        if minutes.last?.start != minute.start { minutes.append(minute) }
        for share in fact.shares { minutes[minutes.count - 1].recordCount.addClamping(share.traffic.recordCount) }
    }

    private mutating func change(_ principal: String, on occasion: Occasion, _ change: (inout Consumption) -> Void) {
        guard !occasion.isArchived else { return }
        let since = occasion.handovers.since(topic: count.topic.name, principal: principal, at: occasion.time)
        change(&uses[FlowKey(principal: principal, since: since), default: Consumption()])
    }

    private mutating func touch(_ principal: String, group: String = "", _ change: (inout Contact) -> Void) {
        let new = Contact(topic: count.topic.name, principal: principal, group: group)
        change(&touched[ContactKey(principal: principal, group: group), default: new])
    }
}

extension Timestamp? {
    fileprivate mutating func advance(to time: Timestamp) { self = max(self ?? time, time) }
}
