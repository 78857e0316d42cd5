// SPDX-License-Identifier: Apache-2.0

package import Ledger
internal import Tenancy
internal import Text

// The ledger's terms as the pages say them.

extension Currency {
    /// `1,240.50 EUR`
    package func words(_ amount: Int64) -> String {
        let parts = decimal(amount).trimmingPrefix("-").split(separator: ".")
        let number = ([Wording.grouped(Int64(parts[0]) ?? 0)] + parts.dropFirst().map { String($0) })
        return "\(amount < 0 ? "−" : "")\(number.joined(separator: ".")) \(self)"
    }
}

extension Meter {
    var words: String { title.replacing("tenant", with: "team") }

    func words(_ quantity: Int64) -> String {
        switch self {
        case .bytesIn, .bytesOut, .replicatedBytes, .crossRackBytes, .unknownRackBytes, .linkTraffic, .tableReads,
            .queries, .reuse:
            Wording.decimalBytes(quantity)
        case .requests, .storeWriteRequests, .storeReadRequests: Wording.grouped(quantity)
        case .storage, .tieredStorage, .tableStorage:
            quantity < 1_000 ? Wording.count(quantity, "byte-hour") : "\(Wording.decimalBytes(quantity))-hours"
        case .partitions: Wording.count(quantity, "partition-second")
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

    /// Follows a quantity.
    var plural: String {
        switch self {
        case .gibibyte: "GiB"
        case .millionRequests: "million"
        case .gibibyteHour: "GiB-hours"
        case .gibibyteMonth: "GiB-months"
        case .partitionHour: "partition-hours"
        }
    }
}

extension Rate {
    func price(of tier: Tier, in currency: Currency) -> String {
        "\(meter == .reuse ? "−" : "")\(tier.price) \(currency)"
    }
}

extension Words {
    /// `42 %`; a dash if there is no whole.
    package static func share(_ part: Int64, of whole: Int64) -> String {
        whole > 0 ? "\(Int128((100 * Double(part) / Double(whole)).rounded())) %" : "–"
    }
}

extension CostCentre {
    /// `Supply chain (200)`
    var words: String { name.isEmpty ? code : "\(name) (\(code))" }
}

extension BillingMode {
    var title: String { self == .showback ? "Showback" : "Chargeback" }
    var meaning: String { self == .showback ? "for information, not charged" : "charged to the cost centre" }
}

extension Tariff {
    var state: String { isClosed ? "closed" : "open" }

    var explanation: String {
        isClosed ? "The month is closed: these figures never change." : "The month is open: these figures still change."
    }
}

extension Bill {
    var href: PagePath { LedgerPath.statement(of: tenant, in: "\(month)") }
    var payerName: String { tenant == TenantFlow.unallocated ? "topics without an owner" : tenant }
}
