// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Text

struct TenantQuota: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "quota", abstract: "Shows or changes what a tenant may use.",
        discussion: """
            The quota holds in every environment, for all its brokers together. Only platform administrators may change it. \
            Limits that you do not name stay as they are.

            EXAMPLES:
              myelin tenant quota payments
              myelin tenant quota payments --produce 50MiB --storage 1TiB
              myelin tenant quota payments --partitions unlimited
            """)

    @Argument(help: "Name of the tenant.", completion: .tenants)
    var name: String

    @Option(help: ArgumentHelp("Bytes a second that its users write, or 'unlimited'.", valueName: "size"))
    var produce: LimitArgument?
    @Option(help: ArgumentHelp("Bytes a second that its users read, or 'unlimited'.", valueName: "size"))
    var fetch: LimitArgument?
    @Option(help: ArgumentHelp("Bytes in its topics, without replicas, or 'unlimited'.", valueName: "size"))
    var storage: LimitArgument?
    @Option(help: ArgumentHelp("Partitions of its topics, or 'unlimited'.", valueName: "count"))
    var partitions: LimitArgument?

    @OptionGroup var portalOptions: PortalOptions
    @OptionGroup var connection: ConnectionOptions
    @OptionGroup var outputOptions: OutputOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var report: TenantQuotaReport = try await portal.call(PortalCall(.get, "tenants", name))
        let changes = zip(TenantQuotaReport.members, [produce, fetch, storage, partitions]).filter { $1 != nil }
        if !changes.isEmpty {
            var quota = report.quota ?? [:]
            for (member, change) in changes { quota[member.name] = change?.limit }
            report.quota = quota
            let body = JSONValue.object(quota.sorted { $0.key < $1.key }.map { .init($0.key, .integer($0.value)) })
            try await portal.perform(PortalCall(.put, "tenants", name, "quota", body: body))
        }
        try context.show(report, as: outputOptions.output)
    }
}

/// A number with an optional unit of size, or `unlimited`.
struct LimitArgument: ExpressibleByArgument, Sendable {
    let limit: Int64?

    init?(argument: String) {
        limit = SizeArgument(argument: argument).map { Int64($0.byteCount) }
        guard limit != nil || argument.lowercased() == "unlimited" else { return nil }
    }
}

private struct TenantQuotaReport: Report, Decodable {
    /// The members of the portal's `quota`, in the order of the options.
    static let members: [(name: String, title: String, shown: @Sendable (Int64) -> String)] = [
        ("producedBytesPerSecond", "produce", { "\(Units.bytes($0))/s" }),
        ("consumedBytesPerSecond", "fetch", { "\(Units.bytes($0))/s" }),
        ("storedBytes", "storage", { Units.bytes($0) }), ("partitions", "partitions", { Units.count($0) }),
    ]

    let name: String
    var quota: [String: Int64]?
    let slowedToBytesPerSecond: Int64?

    var document: JSONValue {
        let numbers =
            Self.members.map { ($0.name, quota?[$0.name]) } + [("slowedToBytesPerSecond", slowedToBytesPerSecond)]
        return .object([.init("name", .string(name))] + numbers.map { .init($0, $1.map { .integer($0) } ?? .null) })
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("tenant", Cell(name))
        for member in Self.members {
            facts.add(member.title, Cell(quota?[member.name].map(member.shown) ?? "unlimited"))
        }
        if let rate = slowedToBytesPerSecond { facts.add("slowed to", Cell("\(Units.bytes(rate))/s")) }
        return facts.lines(on: terminal)
    }
}
