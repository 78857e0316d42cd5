// SPDX-License-Identifier: Apache-2.0

import Ledger
import PortalAPI
import Text
import Usage

extension CostsView: Priced {}

/// A tenant's usage, summed up by day, topic or application.
struct UsageReport: Report {
    private struct Sums {
        var bytesIn: Int64 = 0, bytesOut: Int64 = 0, recordsIn: Int64 = 0, recordsOut: Int64 = 0
        var storedByteHours: Int64 = 0, tieredByteHours: Int64 = 0, linkBytes: Int64 = 0
        var crossRackBytes: Int64 = 0, unknownRackBytes: Int64 = 0
        var storeWriteRequests: Int64 = 0, storeReadRequests: Int64 = 0

        mutating func add(_ item: UsageItem) {
            bytesIn += item.bytesIn
            bytesOut += item.bytesOut
            recordsIn += item.recordsIn
            recordsOut += item.recordsOut
            storedByteHours += item.storedByteHours
            tieredByteHours += item.tieredByteHours
            linkBytes += item.linkBytes
            crossRackBytes += item.crossRackBytes
            unknownRackBytes += item.unknownRackBytes
            storeWriteRequests += item.storeWriteRequests
            storeReadRequests += item.storeReadRequests
        }

        var fields: [JSONMember] {
            [
                ("bytesIn", bytesIn), ("bytesOut", bytesOut), ("recordsIn", recordsIn), ("recordsOut", recordsOut),
                ("storedByteHours", storedByteHours), ("tieredByteHours", tieredByteHours), ("linkBytes", linkBytes),
                ("crossRackBytes", crossRackBytes), ("unknownRackBytes", unknownRackBytes),
                ("storeWriteRequests", storeWriteRequests), ("storeReadRequests", storeReadRequests),
            ].map { (name: String, value: Int64) in .init(name, .integer(value)) }
        }

        func cells(withTier: Bool, withLinks: Bool) -> [Cell] {
            [
                Cell(Wording.bytes(bytesIn)), Cell(count: recordsIn), Cell(Wording.bytes(bytesOut)),
                Cell(count: recordsOut), "\(Wording.bytes(storedByteHours))·h",
            ] + (withTier ? [Cell("\(Wording.bytes(tieredByteHours))·h")] : [])
                + (withLinks ? [Cell(Wording.bytes(linkBytes))] : [])
        }
    }

    private let tenant: String
    private let grouping: UsageCommand.Grouping
    private let costs: Verbatim<CostsView>
    private var sums: [String: Sums] = [:]
    private var total = Sums()
    private var warnings: [String] = []

    init(tenant: String, grouping: UsageCommand.Grouping, costs: Verbatim<CostsView>) {
        (self.tenant, self.grouping, self.costs) = (tenant, grouping, costs)
        // A minimum or a correction can put cost on a day without usage.
        for day in costs.days where grouping == .day && day.amount != 0 { sums["\(day.day)"] = Sums() }
    }

    mutating func add(_ page: UsageView) {
        for item in page.items {
            let name =
                switch grouping {
                case .day: item.day?.description ?? ""
                case .topic: item.topic
                case .application: item.application
                }
            sums[name, default: Sums()].add(item)
            total.add(item)
        }
        warnings = page.warnings
    }

    /// Days in their order; topics and applications with the most traffic first.
    private var rows: [(key: String, value: Sums)] {
        func rank(_ sums: Sums) -> Int64 { grouping == .day ? 0 : -(sums.bytesIn + sums.bytesOut) }
        return sums.sorted { (rank($0.value), $0.key) < (rank($1.value), $1.key) }
    }

    var document: JSONValue {
        [
            "tenant": .string(tenant), "from": .string("\(costs.from)"), "to": .string("\(costs.to)"),
            "by": .string(grouping.rawValue),
            "rows": .array(rows.map { .object([.init("name", .string($0.key))] + $0.value.fields) }),
            "total": .object(total.fields), "costs": costs.document, "warnings": .strings(warnings),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        let costs = costs.value
        let before = "the \(Wording.count(costs.days.count, "day")) before"
        var facts = Facts()
        facts.add("tenant", Cell(tenant))
        facts.add("period", "\(costs.from) to \(costs.to)")
        facts.add("cost", "\(costs.money.text(costs.sum)); \(costs.money.text(costs.previousSum)) in \(before)")
        let movers = Table(
            [.text("TOP MOVERS"), .number("BEFORE"), .number("NOW"), .number("CHANGE")],
            costs.movers.map {
                [
                    Cell($0.topic), costs.cell($0.previousAmount), costs.cell($0.amount),
                    "\($0.change > 0 ? "+" : "")\(costs.money.text($0.change))",
                ]
            })
        return .sections(
            facts.lines(on: terminal), sums.isEmpty ? ["nothing was used"] : table.lines(on: terminal),
            transfers.section(on: terminal), movers.section(on: terminal), warnings.asWarnings)
    }

    /// A table of its own, because one with all columns would be wider than a terminal.
    private var transfers: Table {
        let titles = ["CROSS-RACK", "UNKNOWN RACK", "STORE WRITES", "STORE READS"]
        var table = Table([.text(grouping.rawValue.uppercased())] + titles.map(Column.number))
        for (name, sums) in rows
        where max(sums.crossRackBytes, sums.unknownRackBytes, sums.storeWriteRequests, sums.storeReadRequests) > 0 {
            table.add([
                Cell(name.isEmpty ? "(none)" : name), Cell(Wording.bytes(sums.crossRackBytes)),
                Cell(Wording.bytes(sums.unknownRackBytes)), Cell(count: sums.storeWriteRequests),
                Cell(count: sums.storeReadRequests),
            ])
        }
        return table
    }

    private var table: Table {
        let costs = costs.value
        func cost(_ amount: Int64?) -> [Cell] { grouping == .day ? [costs.cell(amount ?? 0)] : [] }
        let (hasTier, hasLinks) = (total.tieredByteHours > 0, total.linkBytes > 0)
        var titles = ["WRITTEN", "RECORDS", "READ", "RECORDS", "STORED"]
        if hasTier { titles.append("TIERED") }
        if hasLinks { titles.append("MIRRORED") }
        if grouping == .day { titles.append("\(costs.currency)") }
        var table = Table([.text(grouping.rawValue.uppercased())] + titles.map(Column.number))
        for (name, sums) in rows {
            let amount = costs.days.first { "\($0.day)" == name }?.amount
            table.add(
                [Cell(name.isEmpty ? "(none)" : name)] + sums.cells(withTier: hasTier, withLinks: hasLinks)
                    + cost(amount))
        }
        table.add([Cell("total", .bold)] + total.cells(withTier: hasTier, withLinks: hasLinks) + cost(costs.sum))
        return table
    }
}
