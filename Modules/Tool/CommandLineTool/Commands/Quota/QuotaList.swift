// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text

struct QuotaList: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Shows the quotas that are set, and what tenants use of theirs.",
        discussion: """
            EXAMPLES:
              myelin quota list
              myelin quota list --user ann --output json
            """)

    @OptionGroup var entity: QuotaEntityOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let quotas = try await node.client.quotas(with: entity.parts)
        try context.show(QuotaListReport(quotas: quotas), as: common.output)
    }
}

struct QuotaListReport: Report {
    let quotas: [Admin.QuotaInfo]

    var document: JSONValue {
        [
            "quotas": .array(
                quotas.map { quota in
                    .object(
                        [.init("entity", .fields(of: quota.entity))]
                            + quota.limits.map { .init($0.key, $0.limit.map { .double($0) } ?? .null) }
                            + quota.usedFields)
                })
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !quotas.isEmpty else { return ["no quota is set"] }
        let names = QuotaName.allCases.filter { name in
            quotas.contains { $0.limits.contains { $0.key == name.rawValue } }
        }
        var table = Table([.text("FOR")] + names.map { .number($0.header) })
        for quota in quotas {
            let cells = names.map { name -> Cell in
                guard let found = quota.limits.first(where: { $0.key == name.rawValue }) else { return Cell("-") }
                return Cell([found.used, found.limit].compactMap { $0.map(name.shown) }.joined(separator: " of "))
            }
            table.add([Cell(quota.entity.shown)] + cells)
        }
        return table.lines(on: terminal)
    }
}

extension Admin.QuotaInfo {
    /// The field `used`, which only tenants have.
    fileprivate var usedFields: [JSONMember] {
        let used = limits.compactMap { limit in limit.used.map { JSONMember(limit.key, .double($0)) } }
        return used.isEmpty ? [] : [.init("used", .object(used))]
    }
}
