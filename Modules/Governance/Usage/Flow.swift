// SPDX-License-Identifier: Apache-2.0

public import Metering
public import Primitives

/// What one user did with one topic on one day.
public struct Flow: Hashable, Sendable {
    public var day: Day
    public var topic: String
    /// The user's name, such as `payments.billing` or `ANONYMOUS`. It is empty for the topic's storage, and for writes
    /// whose producer is not known.
    public var principal: String
    /// The start of the day, or the latest of that day's `Handovers` of the topic or the user before this usage.
    public var since: Timestamp
    public var use: Consumption

    public init(day: Day, topic: String, principal: String, since: Timestamp? = nil, use: Consumption = Consumption()) {
        self.since = since ?? day.start
        self.day = day
        self.topic = topic
        self.principal = principal
        self.use = use
    }

    /// Whether a link has copied the written records from another cluster. Brokers name that writer `link:NAME`.
    public var isMirrored: Bool { principal.link != nil }
}

extension String {
    /// The link that a principal stands for; nil for a user.
    var link: String? { hasPrefix("link:") ? String(dropFirst("link:".count)) : nil }
}

/// The readings of all meters.
public struct Consumption: Hashable, Sendable {
    public var written = Traffic()
    public var read = Traffic()
    /// Written bytes, once for each follower.
    public var replicatedByteCount: Int64 = 0
    /// The written, replicated and read bytes that went to another rack, with those of `transfers`.
    public var crossRackByteCount: Int64 = 0
    /// Summed over all replicas.
    public var storedByteHours: Int64 = 0
    public var partitionSeconds: Int64 = 0
    /// In the object store, which has one copy however many replicas there are.
    public var tieredByteHours: Int64 = 0
    public var transfers = Transfers()
    /// Of the topic's Iceberg table: its files, what workers have fetched for it, and what the portal's SQL has read of
    /// it. Brokers report none of these, so they are not among the stored `values`.
    public var tableByteHours: Int64 = 0, tableReadByteCount: Int64 = 0, queriedByteCount: Int64 = 0

    public init() {}

    public static func += (total: inout Consumption, more: Consumption) {
        total.written += more.written
        total.read += more.read
        total.replicatedByteCount.addClamping(more.replicatedByteCount)
        total.crossRackByteCount.addClamping(more.crossRackByteCount)
        total.storedByteHours.addClamping(more.storedByteHours)
        total.partitionSeconds.addClamping(more.partitionSeconds)
        total.tieredByteHours.addClamping(more.tieredByteHours)
        total.transfers += more.transfers
        total.tableByteHours.addClamping(more.tableByteHours)
        total.tableReadByteCount.addClamping(more.tableReadByteCount)
        total.queriedByteCount.addClamping(more.queriedByteCount)
    }
}

extension Consumption {
    /// Where the transfers begin among the `values`.
    package static let transfersIndex = 11
    package static let valueCount = transfersIndex + Transfers.valueCount

    /// The readings in the order in which they are stored.
    package var values: [Int64] {
        [
            written.byteCount, written.recordCount, written.requestCount, read.byteCount, read.recordCount,
            read.requestCount, replicatedByteCount, crossRackByteCount, storedByteHours, partitionSeconds,
            tieredByteHours,
        ] + transfers.values
    }

    /// - Parameter value: Gives the reading at an index of `values`.
    package init(_ value: (Int) -> Int64) {
        self.init()
        written = Traffic(byteCount: value(0), recordCount: value(1), requestCount: value(2))
        read = Traffic(byteCount: value(3), recordCount: value(4), requestCount: value(5))
        (replicatedByteCount, crossRackByteCount) = (value(6), value(7))
        (storedByteHours, partitionSeconds, tieredByteHours) = (value(8), value(9), value(10))
        transfers = Transfers { value(Self.transfersIndex + $0) }
    }
}

/// When a user last used a topic. The times are those of the reports, so they are late by up to one interval.
public struct Contact: Hashable, Sendable {
    public var topic: String
    /// Empty for writes whose producer is not known.
    public var principal: String
    /// Empty for the user's writes and fetches. Otherwise the contact says when the user last committed for the group.
    public var group: String
    public var writtenAt: Timestamp?
    /// The last fetch that returned records, or the last commit.
    public var readAt: Timestamp?

    public init(topic: String, principal: String, group: String, writtenAt: Timestamp? = nil, readAt: Timestamp? = nil)
    {
        self.topic = topic
        self.principal = principal
        self.group = group
        self.writtenAt = writtenAt
        self.readAt = readAt
    }
}
