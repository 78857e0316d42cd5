// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy
internal import Text

extension PlatformPages {
    private typealias Cell = TableView.Cell

    var quotaPages: [PageRoute] {
        [
            .get(PlatformPath.quotas, showTeams), .get(PlatformPath.quota(of: ":team"), showQuota),
            .post(PlatformPath.quota(of: ":team"), setQuota),
            .get(PlatformPath.defaultQuota, showDefaultQuota), .post(PlatformPath.defaultQuota, setDefaultQuota),
        ]
    }

    @Sendable private func showTeams(_ visit: Visit) async throws -> PageAnswer {
        let query = ListQuery(visit)
        let (teams, total) = try await service.platform.allTenants(
            containing: visit.values["team"], from: query.start, atMost: query.count, for: visit.account)
        let rows = teams.map { team, admins -> [Cell] in
            let slowed = team.slowedTo.map { "throttled to \(Wording.decimalBytes($0))/s by its budget" }
            return [
                Cell(team.name, href: TenantPath.page(team.name)),
                Cell(admins.isEmpty ? "none" : admins.joined(separator: ", "), isWarning: admins.isEmpty),
                Cell(QuotaLimit.words(team.quota), note: slowed),
                Cell("Edit quota", href: PlatformPath.quota(of: team.name)),
            ]
        }
        let list = ListView(
            query, columns: [.text("Team"), .text("Administrators"), .text("Quota"), .figure("Action")], rows: rows,
            total: total, filters: [.text("team", "Name", visit.values)], empty: "No team matches.")
        let head = PageHead(heading: "Quotas", buttons: [PageLink("Edit default quota", PlatformPath.defaultQuota)])
        let standard = Callout(
            "New teams begin with this quota: \(QuotaLimit.words(try await service.tenants.defaultQuota())).")
        return .page(PageView(head, at: .quotas, [list, standard]))
    }

    @Sendable private func showQuota(_ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        let team = try await service.tenants.tenant(visit.part("team"), for: visit.account)
        return .page(PageView(quotaForm(of: team.name, QuotaLimit.values(team.quota), visit), at: .quotas))
    }

    @Sendable private func setQuota(_ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        let team = try visit.part("team")
        return try await submit(quotaForm(of: team, visit.values, visit), at: .quotas) {
            try await service.tenants.setQuota(QuotaLimit.quota(visit.values), of: team, by: visit.account)
            return .seeOther(PlatformPath.quotas, .saved)
        }
    }

    @Sendable private func showDefaultQuota(_ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        return .page(
            PageView(
                quotaForm(of: nil, QuotaLimit.values(try await service.tenants.defaultQuota()), visit), at: .quotas)
        )
    }

    @Sendable private func setDefaultQuota(_ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        return try await submit(quotaForm(of: nil, visit.values, visit), at: .quotas) {
            try await service.tenants.setDefaultQuota(QuotaLimit.quota(visit.values), by: visit.account)
            return .seeOther(PlatformPath.quotas, .saved)
        }
    }

    /// - Parameter team: nil for the default quota.
    private func quotaForm(of team: String?, _ values: FormValues, _ visit: Visit) -> FormView {
        let scope = team == nil ? "New teams begin with it; the others keep theirs." : "It holds in each environment."
        return FormView(
            heading: team.map { "Quota of \($0)" } ?? "Default quota", intro: "\(scope) An empty field means no limit.",
            action: team.map(PlatformPath.quota) ?? PlatformPath.defaultQuota, csrf: visit.session.csrfToken,
            groups: [.init(fields: QuotaLimit.all.map { .text($0.name, $0.label, values, help: $0.help) })],
            submit: "Save",
            cancelHref: PlatformPath.quotas)
    }
}

/// One limit of a quota as a field of a form.
private struct QuotaLimit: Sendable {
    static let all = [
        QuotaLimit(
            name: "produced", label: "Produce rate, in MB/s", help: "Above it, producers wait and lose nothing.",
            unit: "MB/s", digitCount: 6, member: \.produced
        ) { "writes \(Wording.decimalBytes($0))/s" },
        QuotaLimit(
            name: "consumed", label: "Consume rate, in MB/s", help: "Above it, consumers wait.", unit: "MB/s",
            digitCount: 6, member: \.consumed
        ) { "reads \(Wording.decimalBytes($0))/s" },
        QuotaLimit(
            name: "stored", label: "Storage, in GB", help: "On disks. One replica of each partition counts.",
            unit: "GB",
            digitCount: 9, member: \.stored
        ) { "stores \(Wording.decimalBytes($0))" },
        QuotaLimit(
            name: "tiered", label: "Object store, in GB", help: "Above it, topics that use the store take no records.",
            unit: "GB", digitCount: 9, member: \.tiered
        ) { "keeps \(Wording.decimalBytes($0)) in the object store" },
        QuotaLimit(
            name: "partitions", label: "Partitions", help: "Of all its topics.", unit: "partitions", digitCount: 0,
            member: \.partitions
        ) {
            Wording.count($0, "partition")
        },
    ]

    let name, label, help, unit: String
    /// The decimals of the unit that make it exact, so that saving a form unchanged changes nothing.
    let digitCount: Int
    let member: any WritableKeyPath<TenantQuota, Int64?> & Sendable
    let phrase: @Sendable (Int64) -> String

    static func words(_ quota: TenantQuota?) -> String {
        let phrases = all.compactMap { limit in quota?[keyPath: limit.member].map(limit.phrase) }
        return phrases.isEmpty ? "no limit" : phrases.joined(separator: ", ")
    }

    static func values(_ quota: TenantQuota?) -> FormValues {
        var values = FormValues("")
        for limit in all { values[limit.name] = quota?[keyPath: limit.member].map(limit.decimal) ?? "" }
        return values
    }

    static func quota(_ values: FormValues) throws -> TenantQuota {
        var quota = TenantQuota()
        for limit in all {
            quota[keyPath: limit.member] = try values.number(
                limit.name, digitCount: limit.digitCount, unit: limit.unit, in: 1...Int64.max,
                else: "has to be a number of \(limit.unit) above 0, or empty for no limit")
        }
        return quota
    }

    private func decimal(_ number: Int64) -> String {
        let digits = String(repeating: "0", count: max(0, digitCount + 1 - "\(number)".count)) + "\(number)"
        var fraction = digits.suffix(digitCount)
        while fraction.last == "0" { fraction.removeLast() }
        return digits.dropLast(digitCount) + (fraction.isEmpty ? "" : ".\(fraction)")
    }
}
