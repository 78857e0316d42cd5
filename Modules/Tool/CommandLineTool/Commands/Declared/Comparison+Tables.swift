// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Tenancy

extension DeclaredState {
    /// `table: true`, `table: false` or `table: {lagSeconds: 30}`, of a topic or a product.
    struct Table {
        /// Nil for `false`.
        var wish: TableWish?
        let place: String

        init(_ value: FileValue, fields known: [String]) throws {
            place = value.place
            guard value.isMapping else {
                wish = try value.flag("table") ? TableWish(lagSeconds: nil) : nil
                return
            }
            let (fields, range) = (try value.fields("a table", known), LakeTable.lagSecondsRange)
            let lag = try fields["lagSeconds"].map { lag in
                guard let seconds = Int(try lag.text("lagSeconds")), range.contains(seconds) else {
                    throw lag.wrong(
                        "'lagSeconds' has to be a whole number from \(range.lowerBound) to \(range.upperBound)")
                }
                return seconds
            }
            let days = try fields["retentionDays"].map { value in
                guard let days = Int(try value.text("retentionDays")), LakeTable.retentionDaysRange.contains(days)
                else {
                    throw value.wrong(
                        "'retentionDays' has to be a whole number from 0 to \(LakeTable.retentionDaysRange.upperBound)")
                }
                return days
            }
            let types = try fields["columnTypes"]?.pairs("columnTypes").map {
                ($0.key.lowercased(), try $0.value.text($0.key))
            }
            wish = TableWish(
                lagSeconds: lag, name: try fields["name"]?.text("name").lowercased(),
                current: try fields["current"]?.flag("current"), retentionDays: days,
                columnTypes: types.map { Dictionary($0) { $1 } })
        }
    }
}

extension Comparison {
    /// Products come first, because a topic's lag may not exceed that of its product.
    func tableChanges() throws -> [Change] {
        let ofProducts = try declared.products.compactMap { product -> Change? in
            let found = known.products[product.name]
            guard let table = product.table, found?.environment ?? known.environment == known.environment
            else { return nil }
            return try change(
                table, from: found?.tableLagSeconds.map { TableWish(lagSeconds: $0) }, of: "product", product.name,
                ownedBy: found?.tenant ?? product.tenant, after: newTopics(of: product))
        }
        let ofTopics = try declared.topics.compactMap { topic in
            try topic.table.flatMap {
                try change($0, from: known.topics[topic.name]?.table, of: "topic", topic.name, ownedBy: topic.owner)
            }
        }
        // A product would give a new table the standard name.
        let isNamed = { (change: Change) in change.fields.contains { $0.name == "name" } }
        return ofTopics.filter(isNamed) + ofProducts + ofTopics.filter { !isNamed($0) }
    }

    private func change(
        _ table: DeclaredState.Table, from found: TableWish?, of kind: String, _ name: String, ownedBy tenant: String,
        after topics: [String] = []
    ) throws -> Change? {
        guard let wish = table.wish else {
            guard found != nil else { return nil }
            throw impossible(
                table.place, "a file does not delete a table, which may have records that its topic has lost",
                advice: "Use: myelin table delete \(name)\(kind == "product" ? " --product" : "")")
        }
        var fields: [Change.Field] = []
        var body = TableWish(
            lagSeconds: fields.changed("lagSeconds", found?.lagSeconds, wish.lagSeconds) { "\($0)" },
            name: fields.changed("name", found?.name, wish.name) { $0 },
            current: fields.changed("current", found.map { $0.current ?? false }, wish.current) { "\($0)" },
            retentionDays: fields.changed("retentionDays", found.map { $0.retentionDays ?? 0 }, wish.retentionDays) {
                "\($0)"
            })
        let types = fields.changed("columnTypes", found?.columnTypes, wish.columnTypes) {
            $0.map { "\($0):\($1)" }.sorted().joined(separator: ", ")
        }
        // A file has all declarations, so those that it lacks end.
        body.columnTypes = types?.merging(found?.columnTypes?.mapValues { _ in LakeTable.inferredTypeName } ?? [:]) {
            declared, _ in declared
        }
        guard found == nil || !fields.isEmpty else { return nil }
        try check(.developer, in: tenant, at: table.place)
        let call: any PortalRequest =
            kind == "topic"
            ? PortalCall(LakeEndpoints.switchOn, name, query: ["environment": known.environment], body: body)
            : PortalCall(LakeEndpoints.switchAllOn, name, body: ProductTablesWish(lagSeconds: body.lagSeconds))
        var change = Change(
            action: found == nil ? .create : .change, subject: "table of \(kind) \(name)", fields: fields,
            call: call, place: table.place)
        let isNew = kind == "topic" && known.topics[name] == nil
        change.prerequisites = isNew ? ["topic \(name)"] : topics
        return change
    }
}
