// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import Primitives
internal import Usage

/// Something that is measured and can have a price.
public enum Meter: String, Codable, CaseIterable, Sendable {
    case bytesIn, bytesOut, requests, replicatedBytes, crossRackBytes
    /// The bytes of clients whose rack is not known, in a cluster with several racks.
    case unknownRackBytes
    case storage
    /// What topics hold in the object store, counted once.
    case tieredStorage
    /// The object store's PUT and LIST requests for a topic, and its GET requests.
    case storeWriteRequests, storeReadRequests
    case partitions
    /// The bytes that links copy into a tenant's mirrors.
    case linkTraffic
    /// The files of Iceberg tables, the bytes that workers fetch for them, and those that the portal's SQL reads.
    case tableStorage, tableReads, queries
    /// The bytes that other tenants read from a tenant's topics. Their price is credited to the owner.
    case reuse

    /// What the meter counts.
    public var unit: String {
        switch self {
        case .bytesIn, .bytesOut, .replicatedBytes, .crossRackBytes, .unknownRackBytes, .linkTraffic, .tableReads,
            .queries, .reuse:
            "bytes"
        case .requests, .storeWriteRequests, .storeReadRequests: "requests"
        case .storage, .tieredStorage, .tableStorage: "byte-hours"
        case .partitions: "partition-seconds"
        }
    }

    /// The units that a price can be given for. The first applies if a rate names none.
    public var pricingUnits: [PricingUnit] {
        switch self {
        case .bytesIn, .bytesOut, .replicatedBytes, .crossRackBytes, .unknownRackBytes, .linkTraffic, .tableReads,
            .queries, .reuse:
            [.gibibyte]
        case .requests, .storeWriteRequests, .storeReadRequests: [.millionRequests]
        case .storage, .tieredStorage, .tableStorage: [.gibibyteMonth, .gibibyteHour]
        case .partitions: [.partitionHour]
        }
    }

    /// The meter's name for people.
    public var title: String {
        switch self {
        case .bytesIn: "Data written"
        case .bytesOut: "Data read"
        case .requests: "Requests"
        case .replicatedBytes: "Data replicated"
        case .crossRackBytes: "Data sent between racks"
        case .unknownRackBytes: "Data of clients in an unknown rack"
        case .storage: "Storage"
        case .tieredStorage: "Storage in the object store"
        case .storeWriteRequests: "Write requests to the object store"
        case .storeReadRequests: "Read requests to the object store"
        case .partitions: "Partitions"
        case .linkTraffic: "Data copied from other clusters"
        case .tableStorage: "Storage of tables"
        case .tableReads: "Data read into tables"
        case .queries: "Data read by SQL"
        case .reuse: "Credit for data that other tenants read"
        }
    }
}

/// The quantity that a price is for. The names follow the unit format of FOCUS.
public enum PricingUnit: String, Codable, CaseIterable, Sendable {
    case gibibyte = "GiB"
    case millionRequests = "1000000 Requests"
    case gibibyteHour = "GiB-Hours"
    /// One GiB for the whole calendar month, however many days it has.
    case gibibyteMonth = "GiB-Months"
    case partitionHour = "Partition-Hours"

    /// How many of its meter's own units it has.
    func size(in month: Month) -> Int128 {
        switch self {
        case .gibibyte, .gibibyteHour: 1 << 30
        case .millionRequests: 1_000_000
        case .gibibyteMonth: Int128(month.days.count * 24) << 30
        case .partitionHour: 3_600
        }
    }
}

/// The sums of all meters, each in its own unit.
public struct Readings: Hashable, Sendable {
    /// Has no entry of zero, so that equal readings compare as equal.
    private var quantities: [Meter: Int128] = [:]

    public init() {}

    public internal(set) subscript(meter: Meter) -> Int128 {
        get { quantities[meter] ?? 0 }
        set { quantities[meter] = newValue == 0 ? nil : newValue }
    }

    /// Sums of the same flows have the same saturated readings, however the flows were grouped.
    var saturated: [Meter: Int64] { quantities.mapValues { Int64(clampingMagnitude: $0) } }

    public static func += (total: inout Readings, more: Readings) {
        total.quantities.merge(more.quantities, uniquingKeysWith: +)
    }
}

extension TenantFlow {
    /// The name under which usage is booked that no tenant pays for. No tenant can have it.
    public static let unallocated = "_unallocated"

    /// What the flow puts on statements: each meter that has moved, with the payer that it is booked to.
    func forEachReading(_ body: (_ payer: String, Meter, _ quantity: Int64) -> Void) {
        let (payer, use) = (payer.isEmpty ? Self.unallocated : payer, flow.use)
        func book(_ meter: Meter, _ quantity: Int64, to payer: String) {
            if quantity > 0 { body(payer, meter, quantity) }
        }
        book(flow.isMirrored ? .linkTraffic : .bytesIn, use.written.byteCount, to: payer)
        book(.bytesOut, use.read.byteCount, to: payer)
        // The size of a link's requests is not the tenant's choice.
        book(.requests, use.read.requestCount.clampedPlus(flow.isMirrored ? 0 : use.written.requestCount), to: payer)
        book(.replicatedBytes, use.replicatedByteCount, to: payer)
        book(.crossRackBytes, use.crossRackByteCount, to: payer)
        book(.unknownRackBytes, use.transfers.unknownRackByteCount, to: payer)
        book(.storage, use.storedByteHours, to: payer)
        book(.tieredStorage, use.tieredByteHours, to: payer)
        book(.storeWriteRequests, use.transfers.storeWriteCount, to: payer)
        book(.storeReadRequests, use.transfers.storeReadCount, to: payer)
        book(.partitions, use.partitionSeconds, to: payer)
        book(.tableStorage, use.tableByteHours, to: payer)
        book(.tableReads, use.tableReadByteCount, to: payer)
        book(.queries, use.queriedByteCount, to: payer)
        if !owner.isEmpty, owner != payer { book(.reuse, use.read.byteCount, to: owner) }
    }
}

extension [TenantFlow] {
    /// The readings of each payer.
    public var readings: [String: Readings] {
        var readings: [String: Readings] = [:]
        for flow in self {
            flow.forEachReading { payer, meter, quantity in
                readings[payer, default: Readings()][meter] += Int128(quantity)
            }
        }
        return readings
    }
}
