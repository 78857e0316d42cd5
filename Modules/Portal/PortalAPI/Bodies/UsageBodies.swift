// SPDX-License-Identifier: Apache-2.0

package import Ledger
internal import Metering
internal import Text
package import Usage

package enum UsageSplit: String, Choice { case topic, day }

package enum UsageScope: String, Choice { case own, others }

package struct UsageView: APIBody {
    package var from, to: Day
    package var items: [UsageItem]
    /// Of all pages.
    package var total: UsageTotal
    package var warnings: [String]
    package var next: String?

    package init(from: Day, to: Day, items: [UsageItem], total: UsageTotal, warnings: [String], next: String? = nil) {
        (self.from, self.to, self.items) = (from, to, items)
        (self.total, self.warnings, self.next) = (total, warnings, next)
    }

    package static let example = UsageView(
        from: .example, to: .example, items: [.example], total: UsageTotal(Consumption()), warnings: .exampleWarnings,
        next: "10000")
    package static let schemaName = "Usage"
}

package struct UsageTotal: Codable, Sendable {
    package var bytesIn, bytesOut, recordsIn, recordsOut, requestsIn, requestsOut: Int64
    package var replicatedBytes, crossRackBytes, storedByteHours, partitionSeconds: Int64
    package var partitionHours: Double
    /// In the object store.
    package var tieredByteHours: Int64 = 0
    /// What links have copied from other clusters; not part of `bytesIn`.
    package var linkBytes: Int64 = 0
    /// Of Iceberg tables.
    package var tableByteHours: Int64 = 0, tableReadBytes: Int64 = 0, queriedBytes: Int64 = 0
    /// Parts of `crossRackBytes`: of producers, of readers, and of replication that should have used the store.
    package var crossRackBytesIn: Int64 = 0, crossRackBytesOut: Int64 = 0, fallbackBytes: Int64 = 0
    /// Of clients without a rack.
    package var unknownRackBytes: Int64 = 0
    /// What followers in other racks got through the object store.
    package var storeReplicatedBytes: Int64 = 0
    package var storeWriteRequests: Int64 = 0, storeReadRequests: Int64 = 0

    package init(
        bytesIn: Int64, bytesOut: Int64, recordsIn: Int64, recordsOut: Int64, requestsIn: Int64, requestsOut: Int64,
        replicatedBytes: Int64, crossRackBytes: Int64, storedByteHours: Int64, partitionSeconds: Int64,
        partitionHours: Double
    ) {
        (self.bytesIn, self.bytesOut, self.recordsIn) = (bytesIn, bytesOut, recordsIn)
        (self.recordsOut, self.requestsIn) = (recordsOut, requestsIn)
        (self.requestsOut, self.replicatedBytes) = (requestsOut, replicatedBytes)
        (self.crossRackBytes, self.storedByteHours) = (crossRackBytes, storedByteHours)
        (self.partitionSeconds, self.partitionHours) = (partitionSeconds, partitionHours)
    }

    package init(_ use: Consumption, linkBytes: Int64 = 0) {
        (bytesIn, recordsIn, requestsIn) = (use.written.byteCount, use.written.recordCount, use.written.requestCount)
        (bytesOut, recordsOut, requestsOut) = (use.read.byteCount, use.read.recordCount, use.read.requestCount)
        (replicatedBytes, crossRackBytes) = (use.replicatedByteCount, use.crossRackByteCount)
        (storedByteHours, partitionSeconds) = (use.storedByteHours, use.partitionSeconds)
        partitionHours = Double(use.partitionSeconds) / 3_600
        (tieredByteHours, self.linkBytes) = (use.tieredByteHours, linkBytes)
        (tableByteHours, tableReadBytes, queriedBytes) = (
            use.tableByteHours, use.tableReadByteCount, use.queriedByteCount
        )
        crossRackBytesIn = use.transfers.crossRackInByteCount
        crossRackBytesOut = use.transfers.crossRackOutByteCount
        fallbackBytes = use.transfers.fallbackByteCount
        unknownRackBytes = use.transfers.unknownRackByteCount
        storeReplicatedBytes = use.transfers.storeReplicatedByteCount
        storeWriteRequests = use.transfers.storeWriteCount
        storeReadRequests = use.transfers.storeReadCount
    }
}

package struct UsageItem: Codable, Sendable {
    package var day: Day?
    package var environment, topic, application, owner, payer: String
    package var groups: [String]
    package var bytesIn, bytesOut, recordsIn, recordsOut, requestsIn, requestsOut: Int64
    package var replicatedBytes, crossRackBytes, storedByteHours, partitionSeconds: Int64
    package var partitionHours: Double
    /// In the object store.
    package var tieredByteHours: Int64 = 0
    /// What links have copied from other clusters; not part of `bytesIn`.
    package var linkBytes: Int64 = 0
    /// Of Iceberg tables.
    package var tableByteHours: Int64 = 0, tableReadBytes: Int64 = 0, queriedBytes: Int64 = 0
    /// Parts of `crossRackBytes`: of producers, of readers, and of replication that should have used the store.
    package var crossRackBytesIn: Int64 = 0, crossRackBytesOut: Int64 = 0, fallbackBytes: Int64 = 0
    /// Of clients without a rack.
    package var unknownRackBytes: Int64 = 0
    /// What followers in other racks got through the object store.
    package var storeReplicatedBytes: Int64 = 0
    package var storeWriteRequests: Int64 = 0, storeReadRequests: Int64 = 0

    package init(
        day: Day? = nil, environment: String, topic: String, application: String, owner: String, payer: String,
        groups: [String], bytesIn: Int64, bytesOut: Int64, recordsIn: Int64, recordsOut: Int64, requestsIn: Int64,
        requestsOut: Int64, replicatedBytes: Int64, crossRackBytes: Int64, storedByteHours: Int64,
        partitionSeconds: Int64, partitionHours: Double
    ) {
        (self.day, self.environment, self.topic) = (day, environment, topic)
        (self.application, self.owner, self.payer) = (application, owner, payer)
        (self.groups, self.bytesIn, self.bytesOut) = (groups, bytesIn, bytesOut)
        (self.recordsIn, self.recordsOut, self.requestsIn) = (recordsIn, recordsOut, requestsIn)
        (self.requestsOut, self.replicatedBytes) = (requestsOut, replicatedBytes)
        (self.crossRackBytes, self.storedByteHours) = (crossRackBytes, storedByteHours)
        (self.partitionSeconds, self.partitionHours) = (partitionSeconds, partitionHours)
    }

    package static let example = UsageItem(
        day: .example, environment: "production", topic: "payments.orders", application: "payments.billing",
        owner: "payments", payer: "payments", groups: ["payments.invoices"], bytesIn: 0, bytesOut: 0, recordsIn: 0,
        recordsOut: 0, requestsIn: 0, requestsOut: 0, replicatedBytes: 0, crossRackBytes: 0, storedByteHours: 0,
        partitionSeconds: 0, partitionHours: 0)
}

package struct CostsView: APIBody {
    package struct DayCost: Codable, Sendable {
        package var day: Day
        package var amount: Int64

        package init(day: Day, amount: Int64) { (self.day, self.amount) = (day, amount) }
    }

    package struct Mover: Codable, Sendable {
        package var environment, topic: String
        package var amount, previousAmount, change: Int64

        package init(environment: String, topic: String, amount: Int64, previousAmount: Int64, change: Int64) {
            (self.environment, self.topic, self.amount) = (environment, topic, amount)
            (self.previousAmount, self.change) = (previousAmount, change)
        }
    }

    package var from, to: Day
    package var currency: Currency
    package var minorDigits: Int
    package var sum, previousSum: Int64
    package var days: [DayCost]
    package var movers: [Mover]

    package init(
        from: Day, to: Day, currency: Currency, minorDigits: Int, sum: Int64, previousSum: Int64, days: [DayCost],
        movers: [Mover]
    ) {
        (self.from, self.to, self.currency, self.minorDigits) = (from, to, currency, minorDigits)
        (self.sum, self.previousSum, self.days, self.movers) = (sum, previousSum, days, movers)
    }

    package static let example = CostsView(
        from: .example, to: .example, currency: .dollar, minorDigits: 2, sum: 1_250, previousSum: 1_000,
        days: [DayCost(day: .example, amount: 1_250)],
        movers: [
            Mover(
                environment: "production", topic: "payments.orders", amount: 1_250, previousAmount: 1_000, change: 250)
        ])
    package static let schemaName = "Costs"
}

package struct TopicCosts: APIBody {
    package struct User: Codable, Sendable {
        package var application, payer: String
        package var bytesIn, bytesOut, amount: Int64

        package init(application: String, payer: String, bytesIn: Int64, bytesOut: Int64, amount: Int64) {
            (self.application, self.payer, self.bytesIn) = (application, payer, bytesIn)
            (self.bytesOut, self.amount) = (bytesOut, amount)
        }
    }

    package var topic: String
    package var month: Month
    package var state: MonthState
    package var currency: Currency
    package var minorDigits: Int
    package var sum, credit: Int64
    package var meters: [ShareView]
    package var users: [User]
    /// Only in the running month, and only if a setting could avoid some traffic between zones.
    package var savings: TopicSavings?
    package var warnings: [String]

    package init(
        topic: String, month: Month, state: MonthState, currency: Currency, minorDigits: Int, sum: Int64, credit: Int64,
        meters: [ShareView], users: [User], savings: TopicSavings?, warnings: [String]
    ) {
        (self.topic, self.month, self.state, self.currency) = (topic, month, state, currency)
        (self.minorDigits, self.sum, self.credit) = (minorDigits, sum, credit)
        (self.meters, self.users, self.warnings) = (meters, users, warnings)
        self.savings = savings
    }

    package static let example = TopicCosts(
        topic: "payments.orders", month: .example, state: .open, currency: .dollar, minorDigits: 2, sum: 4, credit: -1,
        meters: [ShareView(name: "bytesOut", amount: 4)],
        users: [User(application: "reports.daily", payer: "reports", bytesIn: 0, bytesOut: 1 << 30, amount: 4)],
        savings: .example, warnings: .exampleWarnings)
}
