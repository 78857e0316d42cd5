// SPDX-License-Identifier: Apache-2.0

package import Ledger
internal import PortalAPI
internal import Usage

// The ledger's terms as the pages say them.

extension Currency {
    /// `1,240.50 EUR`
    package func words(_ amount: Int64) -> String {
        let parts = decimal(abs(amount)).split(separator: ".")
        let number = ([Words.grouped(Int64(parts[0]) ?? 0)] + parts.dropFirst().map { String($0) })
        return "\(amount < 0 ? "−" : "")\(number.joined(separator: ".")) \(self)"
    }
}

extension Meter {
    var words: String { title.replacing("tenant", with: "team") }

    func words(_ quantity: Int64) -> String {
        switch self {
        case .bytesIn, .bytesOut, .replicatedBytes, .crossRackBytes, .reuse: Words.size(quantity)
        case .requests: Words.grouped(quantity)
        case .storage: quantity < 1_000 ? Words.count(quantity, "byte-hour") : "\(Words.size(quantity))-hours"
        case .partitions: quantity < 3_600 ? "under 1 hour" : Words.count(quantity / 3_600, "hour")
        }
    }
}

extension PricingUnit {
    var words: String {
        switch self {
        case .gibibyte: "GiB"
        case .millionRequests: "million"
        case .gibibyteHour: "GiB and hour"
        case .gibibyteMonth: "GiB and month"
        case .partitionHour: "partition and hour"
        }
    }
}

extension BillingMode {
    var meaning: String { self == .showback ? "for information, not charged" : "charged to the cost centre" }
}

extension Tariff {
    var state: String { isClosed ? "closed" : "open" }

    var explanation: String {
        isClosed ? "The month is closed: these figures never change." : "The month is open: these figures still change."
    }
}

extension Bill {
    var href: String { "/teams/\(tenant)/statements/\(month)" }
    var payerName: String { tenant == TenantFlow.unallocated ? "topics without an owner" : tenant }
}
