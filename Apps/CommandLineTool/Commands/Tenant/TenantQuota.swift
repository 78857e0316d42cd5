// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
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
        var tenant: TenantView = try await portal.call(PortalCall(.get, "tenants", name))
        let changes = zip(TenantQuotaReport.limits, [produce, fetch, storage, partitions]).filter { $1 != nil }
        if !changes.isEmpty {
            var quota = tenant.quota ?? Quota()
            for (limit, change) in changes { quota[keyPath: limit.path] = change?.limit }
            tenant.quota = quota
            try await portal.perform(PortalCall(.put, "tenants", name, "quota", body: quota))
        }
        try context.show(TenantQuotaReport(tenant: tenant), as: outputOptions.output)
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

private struct TenantQuotaReport: Report {
    typealias Limit = (path: WritableKeyPath<Quota, Int64?>, name: String, title: String, shown: (Int64) -> String)

    /// In the order of the options.
    static var limits: [Limit] {
        [
            (\.producedBytesPerSecond, "producedBytesPerSecond", "produce", { "\(Units.bytes($0))/s" }),
            (\.consumedBytesPerSecond, "consumedBytesPerSecond", "fetch", { "\(Units.bytes($0))/s" }),
            (\.storedBytes, "storedBytes", "storage", { Units.bytes($0) }),
            (\.partitions, "partitions", "partitions", { Units.count($0) }),
        ]
    }

    let tenant: TenantView

    var document: JSONValue {
        let limits = Self.limits.map { JSONMember($0.name, .optional(tenant.quota?[keyPath: $0.path])) }
        let slowed = JSONMember("slowedToBytesPerSecond", .optional(tenant.slowedToBytesPerSecond))
        return .object([JSONMember("name", .string(tenant.name))] + limits + [slowed])
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("tenant", Cell(tenant.name))
        for limit in Self.limits {
            facts.add(limit.title, Cell(tenant.quota?[keyPath: limit.path].map(limit.shown) ?? "unlimited"))
        }
        if let rate = tenant.slowedToBytesPerSecond { facts.add("slowed to", Cell("\(Units.bytes(rate))/s")) }
        return facts.lines(on: terminal)
    }
}
