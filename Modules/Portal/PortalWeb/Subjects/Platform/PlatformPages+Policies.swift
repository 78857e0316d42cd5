// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

extension PlatformPages {
    var policyPages: [PageRoute] {
        [
            .get(PlatformPath.policies, showPolicies), .get(PlatformPath.newPolicy) { try await showPolicy(nil, $0) },
            .post(PlatformPath.newPolicy) { try await setPolicy(nil, $0) },
            .get(PlatformPath.editPolicy(":policy")) { try await showPolicy($0.part("policy"), $0) },
            .post(PlatformPath.editPolicy(":policy")) { try await setPolicy($0.part("policy"), $0) },
            .post(PlatformPath.removePolicy(":policy"), removePolicy),
        ]
    }

    @Sendable private func showPolicies(_ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        let policies = try await service.platform.policies(in: visit.environment)
        let query = ListQuery(visit)
        let rows = query.page(of: policies).map { policy -> [TableView.Cell] in
            [
                .init(policy.name, href: PlatformPath.editPolicy(policy.name).inEnvironment(of: visit)),
                .init(policy.topics == "*" ? "all" : policy.topics),
                .init(policy.lines.joined(separator: ", "), isCode: true),
            ]
        }
        let creation = PageLink("Create policy", PlatformPath.newPolicy.inEnvironment(of: visit), icon: .plus)
        var list = ListView(
            query, columns: [.text("Policy"), .text("Topics"), .text("Rules")], rows: rows, total: policies.count,
            empty: "")
        list.emptyState = EmptyState(
            .governance, "No policies yet", text: "Without a policy, a topic may have any name and settings.",
            action: creation)
        let violations = PlatformPath.risks.inEnvironment(of: visit).with("kind", "breaksPolicy")
        let head = PageHead(
            heading: "Policies",
            buttons: [
                PageLink("Show violations", violations),
                PageLink("Residency of personal data", ResidencyPath.personalData),
            ], mainAction: creation)
        let remark = Callout("The controllers check policies whenever a topic is created or changed, also by a client.")
        return .page(PageView(head, at: .policies, [try environmentChoice(visit), list, remark]))
    }

    /// - Parameter name: nil for a new policy.
    private func showPolicy(_ name: String?, _ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        var values = FormValues("")
        if let name {
            guard
                let policy = try await service.platform.policies(in: visit.environment).first(where: { $0.name == name }
                )
            else {
                throw TenancyRefusal.notFound("policy", name: name)
            }
            (values["topics"], values["rules"]) = (policy.topics, policy.lines.joined(separator: "\n"))
        }
        return page(policyForm(name, values, visit), of: name, visit)
    }

    private func setPolicy(_ existing: String?, _ visit: Visit) async throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        var form = policyForm(existing, visit.values, visit)
        let name = existing ?? visit.values["name"]
        if visit.isPreview, name.isEmpty || visit.values.filled("rules") == nil {
            return page(form, of: existing, visit)
        }
        return try await submit(form, at: .policies) {
            if existing == nil,
                try await service.platform.policies(in: visit.environment).contains(where: { $0.name == name })
            {
                throw TenancyRefusal.alreadyExists("policy", name: name)
            }
            let edit = PolicyEdit(topics: visit.values.filled("topics"), rules: try Self.rules(visit.values["rules"]))
            let broken = try await service.platform.setPolicy(
                name, to: edit, in: visit.environment, isDryRun: visit.isPreview, by: visit.account)
            guard visit.isPreview else { return .seeOther(PlatformPath.policies.inEnvironment(of: visit), .saved) }
            let names = broken.prefix(5).joined(separator: ", ") + (broken.count > 5 ? " and more" : "")
            form.summary =
                broken.isEmpty
                ? "No existing topic breaks it." : "These topics break it, and stay as they are: \(names)."
            return page(form, of: existing, visit)
        }
    }

    @Sendable private func removePolicy(_ visit: Visit) async throws -> PageAnswer {
        try await service.platform.removePolicy(visit.part("policy"), in: visit.environment, by: visit.account)
        return .seeOther(PlatformPath.policies.inEnvironment(of: visit), .removed)
    }

    private func page(_ form: FormView, of name: String?, _ visit: Visit) -> PageAnswer {
        let removal = name.map {
            ActionView(
                csrf: visit.session.csrfToken, does: "Delete the policy",
                consequence: "Topics are no longer checked against it.",
                button: "Delete policy", href: PlatformPath.removePolicy($0).inEnvironment(of: visit), isDanger: true)
        }
        return .page(PageView(form.heading, at: .policies, Stack([form, removal])))
    }

    private func policyForm(_ name: String?, _ values: FormValues, _ visit: Visit) -> FormView {
        var rules = FormField.long(
            "rules", "Rules", values,
            help:
                "One in each line, such as partitions=1..12, replication.factor=3.., retention.ms=..7d, compression.type=zstd|lz4 or name={word}.{word}."
        )
        (rules.isCode, rules.rowCount) = (true, 6)
        let topics = FormField.name(
            "topics", "Topics", values, help: "A name, or a prefix such as payments.*. Empty: all topics.",
            isOptional: true)
        let naming: [FormField] = name == nil ? [.name("name", "Name", values, help: "Refusals quote it.")] : []
        return FormView(
            heading: name.map { "Policy \($0)" } ?? "Create policy",
            action: (name.map(PlatformPath.editPolicy) ?? PlatformPath.newPolicy).inEnvironment(of: visit),
            csrf: visit.session.csrfToken,
            groups: [.init(fields: naming + [topics, rules])], isLive: true, submit: "Save",
            cancelHref: PlatformPath.policies.inEnvironment(of: visit))
    }

    /// Reads lines such as `partitions = 1..12`.
    private static func rules(_ text: String) throws -> [String: String] {
        var rules: [String: String] = [:]
        for line in text.split(whereSeparator: \.isNewline) where !line.allSatisfy(\.isWhitespace) {
            let parts = line.split(separator: "=", maxSplits: 1).map {
                $0.split(whereSeparator: \.isWhitespace).joined(separator: " ")
            }
            guard parts.count == 2 else {
                throw TenancyRefusal.invalid(
                    field: "rules", "the line “\(line)” is not a valid rule, such as partitions=1..12", validValue: "")
            }
            guard rules.updateValue(parts[1], forKey: parts[0].lowercased()) == nil else {
                throw TenancyRefusal.invalid(field: "rules", "there are two rules for \(parts[0])", validValue: "")
            }
        }
        return rules
    }
}

extension PolicyView {
    fileprivate var lines: [String] { rules.map { "\($0)=\($1)" }.sorted() }
}
