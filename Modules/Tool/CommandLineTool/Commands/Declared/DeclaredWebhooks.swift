// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Tenancy
package import Text

/// The webhooks that files declare. An export leaves their URLs out, because those may contain tokens.
package struct DeclaredWebhooks: DeclaredFeature {
    fileprivate struct Item {
        let name: ApplicationName
        var url: String?
        var secretURL: SecretSource?
        var format: Webhook.Format?
        var notices: [String]?
        let place: String

        var subject: String { "webhook \(name)" }
    }

    package static let sections = ["webhooks"]
    package static let stage = DeclaredStage.afterAccess

    fileprivate var webhooks: [Item] = []
    fileprivate var isListed = false

    package init() {}

    package mutating func read(_ file: FileSections, noting failures: inout Failures) {
        isListed = isListed || file.lists["webhooks"] != nil
        webhooks += file.items("webhooks", noting: &failures, Item.init)
    }

    package var items: [DeclaredItem] {
        webhooks.map {
            DeclaredItem(subject: $0.subject, name: "webhook '\($0.name)'", tenant: $0.name.tenant, place: $0.place)
        }
    }

    package static func known(of tenant: String, in environment: String, at portal: PortalSession) async throws
        -> KnownWebhooks
    {
        KnownWebhooks(tenant: tenant, webhooks: try await portal.list(WebhookEndpoints.webhooks, tenant))
    }

    package func changes(in comparison: Comparison, noting failures: inout Failures) -> [Change] {
        failures.each(of: webhooks) { try $0.change(in: comparison) }
    }

    /// Files without the list keep all webhooks, because a pipeline's token cannot manage them.
    package func removals(of tenant: String, at place: String, in comparison: Comparison) throws -> [Change] {
        let named = Set(webhooks.map(\.name.description))
        let surplus = comparison.known(Self.self, of: tenant)?.webhooks.filter {
            !named.contains("\(tenant).\($0.name)")
        }
        guard isListed, let surplus, let first = surplus.first else { return [] }
        try comparison.checkIsPerson(to: "remove webhook \(tenant).\(first.name)", at: place)
        try comparison.check(.admin, in: tenant, at: place)
        return surplus.map {
            Change(
                action: .remove, subject: "webhook \(tenant).\($0.name)",
                call: PortalCall(WebhookEndpoints.removeWebhook, $0.id), place: place)
        }
    }
}

extension DeclaredWebhooks.Item {
    init(_ value: FileValue) throws {
        let (name, fields) = try value.item("a webhook", ["url", "format", "notices"])
        self.init(name: try value.nameWithTenant(name, of: "webhook"), place: value.place)
        if let url = fields["url"] {
            if url.isMapping { secretURL = try SecretSource(url, "url") } else { self.url = try url.text("url") }
        }
        format = try fields["format"]?.word("format")
        notices = try fields["notices"].map { list in
            let words = try list.list("notices").map { try $0.text("notices") }
            return Webhook.normalized(Webhook.notices(in: words.joined(separator: ",")))
        }
    }

    func change(in comparison: Comparison) throws -> Change? {
        let found = comparison.known(DeclaredWebhooks.self, of: name.tenant)?.webhooks.first { $0.name == name.name }
        var fields: [Change.Field] = []
        let isMoved = url != nil && found?.url != nil && url != found?.url
        let sendsURL = found == nil || isMoved || secretURL != nil && comparison.resendsSecrets
        if sendsURL { fields.append(Change.Field("url", from: nil, to: "set")) }
        _ = fields.changed("format", found?.format, format, text: \.rawValue)
        _ = fields.changed("notices", found?.notices, notices, text: Webhook.text)
        guard !fields.isEmpty else { return nil }
        try comparison.checkIsPerson(to: "create or change \(subject)", at: place)
        try comparison.check(.admin, in: name.tenant, at: place)
        let address =
            try sendsURL ? url ?? secretURL.flatMap { try comparison.secret("url", from: $0, at: place) } : nil
        if let found {
            let edit = WebhookEdit(url: address, format: format, notices: notices)
            return Change(
                action: .change, subject: subject, fields: fields,
                call: PortalCall(WebhookEndpoints.editWebhook, found.id, body: edit), place: place)
        }
        guard url != nil || secretURL != nil else {
            throw comparison.impossible(place, "the new \(subject) lacks 'url'", advice: "Add 'url: {env: NAME}'.")
        }
        let new = NewWebhook(url: address ?? "", format: format, name: name.name, notices: notices)
        let change = Change(
            action: .create, subject: subject, fields: fields,
            call: PortalCall(WebhookEndpoints.addWebhook, name.tenant, body: new), place: place)
        return try comparison.rehearsed(change) { _ in try Draft.check(name: name.name, "name", example: "on-call") }
    }
}

/// A tenant's webhooks, as the portal has them.
package struct KnownWebhooks: KnownFeature {
    let tenant: String
    let webhooks: [WebhookView]

    package var subjects: [String] { webhooks.map { "webhook \(tenant).\($0.name)" } }
    package var impliedApplications: [String] { [] }
    package var impliedTopics: [String] { [] }

    package func declarations(in section: String) -> [JSONValue] {
        guard section == "webhooks" else { return [] }
        return webhooks.sorted { $0.name < $1.name }.map {
            [
                "name": .string("\(tenant).\($0.name)"), "format": .string($0.format.rawValue),
                "notices": .strings($0.notices),
            ]
        }
    }
}

extension Comparison {
    /// The names of the webhooks that a tenant has once the files are applied.
    package func webhookNames(of tenant: String) -> [String] {
        let feature = declared.features.lazy.compactMap { $0 as? DeclaredWebhooks }.first
        let planned = feature?.webhooks.filter { $0.name.tenant == tenant }.map(\.name.name) ?? []
        let isPruned = prunes && feature?.isListed == true && declared.tenants.contains { $0.name == tenant }
        return planned + (isPruned ? [] : known(DeclaredWebhooks.self, of: tenant)?.webhooks.map(\.name) ?? [])
    }
}
