// SPDX-License-Identifier: Apache-2.0

import AlertsModel
package import CommandLineTool
import PortalAPI
import Tenancy
package import Text

/// The alert rules that files declare. A field that a file leaves out has its default.
package struct DeclaredAlerts: DeclaredFeature {
    fileprivate struct Item {
        let name: ApplicationName
        let terms: AlertTerms
        let place: String

        var subject: String { "alert \(name)" }
    }

    package static let sections = ["alerts"]
    package static let stage = DeclaredStage.afterAccess

    private var rules: [Item] = []

    package init() {}

    package mutating func read(_ file: FileSections, noting failures: inout Failures) {
        rules += file.items("alerts", noting: &failures, Item.init(reading:))
    }

    package var items: [DeclaredItem] {
        rules.map {
            DeclaredItem(subject: $0.subject, name: "alert '\($0.name)'", tenant: $0.name.tenant, place: $0.place)
        }
    }

    package static func known(of tenant: String, in environment: String, at portal: PortalSession) async throws
        -> KnownAlerts
    {
        KnownAlerts(rules: try await portal.list(AlertEndpoints.list, tenant, query: ["environment": environment]))
    }

    package func changes(in comparison: Comparison, noting failures: inout Failures) -> [Change] {
        failures.each(of: rules) { try $0.change(in: comparison) }
    }

    package func removals(of tenant: String, at place: String, in comparison: Comparison) throws -> [Change] {
        let named = Set(rules.map(\.name.description))
        let surplus = comparison.known(Self.self, of: tenant)?.rules.filter { !named.contains($0.fullName) } ?? []
        if !surplus.isEmpty { try comparison.check(.developer, in: tenant, at: place) }
        return surplus.map {
            Change(
                action: .remove, subject: "alert \($0.fullName)",
                call: PortalCall(AlertEndpoints.delete, tenant, $0.name, query: ["environment": $0.environment]),
                place: place)
        }
    }

    package mutating func forget(applications: Set<String>) {
        rules.removeAll { $0.terms.measure == .refusals && applications.contains($0.terms.target) }
    }
}

extension DeclaredAlerts.Item {
    init(reading value: FileValue) throws {
        let kind = "an alert"
        let (text, fields) = try value.item(kind, ["measure", "target", "threshold", "duration", "webhook"])
        let name = try value.nameWithTenant(text, of: "alert")
        let edit = AlertEdit(
            measure: try fields["measure"]?.word("measure"), target: try value.required("target", of: kind, in: fields),
            threshold: try fields["threshold"]?.text("threshold"), duration: try fields["duration"]?.text("duration"),
            webhook: try fields["webhook"]?.optionalText("webhook"))
        do {
            try Draft.check(name: name.name, "name", example: "billing-lag")
            self.init(name: name, terms: try AlertTerms(edit), place: value.place)
        } catch TenancyRefusal.invalid(let field, let rule, _) {
            throw (fields[field] ?? value).wrong("alert \(name): '\(field)' \(rule)")
        }
    }

    func change(in comparison: Comparison) throws -> Change? {
        let tenant = name.tenant
        let found = comparison.known(DeclaredAlerts.self, of: tenant)?.rules.first { $0.name == name.name }
        let edit = AlertEdit(
            measure: terms.measure, target: terms.target, threshold: terms.thresholdText, duration: terms.durationText,
            webhook: terms.webhook ?? "")
        var fields: [Change.Field] = []
        _ = fields.changed("measure", found?.measure, edit.measure, text: \.rawValue)
        _ = fields.changed("target", found?.target, edit.target) { $0 }
        _ = fields.changed("threshold", found?.threshold, edit.threshold) { $0 }
        _ = fields.changed("duration", found?.duration, edit.duration) { $0 }
        let webhook = fields.changed("webhook", found?.webhook, edit.webhook) { $0 } ?? ""
        guard !fields.isEmpty else { return nil }
        try comparison.check(.developer, in: tenant, at: place)
        guard webhook.isEmpty || comparison.webhookNames(of: tenant).contains(webhook) else {
            throw comparison.impossible(
                place, "tenant '\(tenant)' has no webhook '\(webhook)'",
                advice: "Declare it under webhooks. The alert names it without the tenant.")
        }
        let query: KeyValuePairs<String, String?> = ["environment": comparison.known.environment]
        let new = NewAlert(name: name.name, measure: terms.measure, target: terms.target, edit)
        var change = Change(
            action: found == nil ? .create : .change, subject: subject, fields: fields,
            call: found == nil
                ? PortalCall(AlertEndpoints.create, tenant, query: query, body: new)
                : PortalCall(AlertEndpoints.edit, tenant, name.name, query: query, body: edit), place: place)
        change.prerequisites =
            switch terms.measure {
            case .lag, .lagRecords: []
            case .silence, .deadLetters: comparison.subjects(giving: tenant, topic: terms.target)
            case .refusals: ["application \(terms.target)", "derived topic \(terms.target)"]
            }
        return change
    }
}

/// A tenant's alert rules, as the portal has them.
package struct KnownAlerts: KnownFeature {
    let rules: [AlertView]

    package var subjects: [String] { rules.map { "alert \($0.fullName)" } }
    package var impliedApplications: [String] { [] }
    package var impliedTopics: [String] { [] }

    package func declarations(in section: String) -> [JSONValue] {
        guard section == "alerts" else { return [] }
        return rules.map {
            .declaration([
                "name": .string($0.fullName), "measure": .string($0.measure.rawValue), "target": .string($0.target),
                "threshold": .string($0.threshold), "duration": .string($0.duration), "webhook": .optional($0.webhook),
            ])
        }
    }
}
