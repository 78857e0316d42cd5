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

    @OptionGroup var limits: QuotaLimitOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var tenant = try await portal.call(PortalCall(TenantEndpoints.tenant, name))
        if let quota = limits.applied(to: tenant.quota ?? Quota()) {
            tenant.quota = quota
            try await portal.perform(PortalCall(TenantEndpoints.setQuota, name, body: quota))
        }
        let report = TenantQuotaReport(name: name, quota: tenant.quota, slowedTo: tenant.slowedToBytesPerSecond)
        try context.show(report, as: common.output)
    }
}

struct TenantDefaultQuota: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "default-quota", abstract: "Shows or changes the quota that new tenants begin with.",
        discussion: """
            Only platform administrators may change it. Tenants that exist keep their quotas.

            EXAMPLES:
              myelin tenant default-quota
              myelin tenant default-quota --storage 100GiB --partitions 100
            """)

    @OptionGroup var limits: QuotaLimitOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var quota = try await portal.call(PortalCall(TenantEndpoints.defaultQuota))
        if let changed = limits.applied(to: quota) {
            quota = changed
            try await portal.perform(PortalCall(TenantEndpoints.setDefaultQuota, body: quota))
        }
        try context.show(TenantQuotaReport(quota: quota), as: common.output)
    }
}

struct QuotaLimitOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Bytes a second that its users write, or 'unlimited'.", valueName: "size"))
    var produce: LimitArgument?
    @Option(help: ArgumentHelp("Bytes a second that its users read, or 'unlimited'.", valueName: "size"))
    var fetch: LimitArgument?
    @Option(help: ArgumentHelp("Bytes of its topics on disks, without replicas, or 'unlimited'.", valueName: "size"))
    var storage: LimitArgument?
    @Option(help: ArgumentHelp("Bytes of its topics in tiered storage, or 'unlimited'.", valueName: "size"))
    var tiered: LimitArgument?
    @Option(help: ArgumentHelp("Partitions of its topics, or 'unlimited'.", valueName: "count"))
    var partitions: LimitArgument?

    /// Nil if no option was given.
    func applied(to quota: Quota) -> Quota? {
        var quota = quota
        let changes = zip(TenantQuotaReport.limits, [produce, fetch, storage, tiered, partitions]).filter { $1 != nil }
        for (limit, change) in changes { quota[keyPath: limit.path] = change?.limit }
        return changes.isEmpty ? nil : quota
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
            (\.producedBytesPerSecond, "producedBytesPerSecond", "produce", { "\(Wording.bytes($0))/s" }),
            (\.consumedBytesPerSecond, "consumedBytesPerSecond", "fetch", { "\(Wording.bytes($0))/s" }),
            (\.storedBytes, "storedBytes", "storage", { Wording.bytes($0) }),
            (\.tieredBytes, "tieredBytes", "tiered", { Wording.bytes($0) }),
            (\.partitions, "partitions", "partitions", { Wording.grouped($0) }),
        ]
    }

    /// Nil for the default quota.
    var name: String?
    var quota: Quota?
    var slowedTo: Int64?

    var document: JSONValue {
        let limits = Self.limits.map { JSONMember($0.name, .optional(quota?[keyPath: $0.path])) }
        guard let name else { return .object(limits) }
        let slowed = JSONMember("slowedToBytesPerSecond", .optional(slowedTo))
        return .object([JSONMember("name", .string(name))] + limits + [slowed])
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        if let name { facts.add("tenant", Cell(name)) }
        for limit in Self.limits {
            facts.add(limit.title, Cell(quota?[keyPath: limit.path].map(limit.shown) ?? "unlimited"))
        }
        if let rate = slowedTo { facts.add("throttled to", Cell("\(Wording.bytes(rate))/s")) }
        return facts.lines(on: terminal)
    }
}
