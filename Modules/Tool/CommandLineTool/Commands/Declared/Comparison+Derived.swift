// SPDX-License-Identifier: Apache-2.0

import Foundation
import PortalAPI
import Tenancy

extension Comparison {
    /// - Parameter others: The changes of all other kinds.
    func change(of derived: DeclaredState.Derived, after others: [Change]) throws -> Change? {
        let fields = differences(of: derived)
        guard !fields.isEmpty else { return nil }
        let tenant = derived.name.tenant
        try check(.developer, in: tenant, at: derived.place)
        let query: KeyValuePairs<String, String?> = ["environment": known.environment]
        // The portal keeps what an edit leaves out, and a file does not.
        let isAggregate = found(derived)?.aggregate != nil
        let edit = DerivedEdit(
            query: derived.query, key: derived.key,
            keep: derived.keep?.text ?? (isAggregate ? DerivedAggregateView.forever : nil),
            anonymous: derived.isAnonymous || isAggregate ? derived.isAnonymous : nil)
        let wish = NewDerivedTopic(name: derived.name.name, edit)
        var change = Change(action: .change, subject: derived.subject, fields: fields, calls: [], place: derived.place)
        if found(derived) == nil {
            change.action = .create
            change.calls = [PortalCall(DerivedEndpoints.create, tenant, query: query, body: wish)]
            change.byproducts = ["topic \(derived.name)", "application \(derived.name)"]
        } else {
            let environment = known.environment
            change.accepting = { loss in
                var edit = edit
                edit.acceptLoss = loss
                return PortalCall(
                    DerivedEndpoints.edit, tenant, wish.name, query: ["environment": environment], body: edit)
            }
            change.calls = [PortalCall(DerivedEndpoints.edit, tenant, wish.name, query: query, body: edit)]
        }
        let changing = declared.derivedTopics.filter { $0.name != derived.name && !differences(of: $0).isEmpty }
        let pending = Set(others.map(\.subject) + changing.map(\.subject))
        change.prerequisites = needs(of: derived).filter(pending.contains)
        if let first = change.prerequisites.first {
            change.notes = ["the query is checked only after the change of \(first)"]
        } else {
            change.queryCheck = PortalCall(DerivedEndpoints.check, tenant, query: query, body: wish)
        }
        return change
    }

    private func found(_ derived: DeclaredState.Derived) -> DerivedTopicView? {
        known.tenants[derived.name.tenant]?.derivedTopics.first { $0.topic == derived.topic }
    }

    private func differences(of derived: DeclaredState.Derived) -> [Change.Field] {
        func line(_ query: String) -> String { query.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
        let found = found(derived)
        var fields: [Change.Field] = []
        if found?.query.trimmingCharacters(in: .whitespacesAndNewlines) != derived.query {
            fields.append(Change.Field("query", from: found.map { line($0.query) }, to: line(derived.query)))
        }
        if found?.key?.lowercased() != derived.key?.lowercased() {
            fields.append(Change.Field("key", from: found?.key, to: derived.key))
        }
        if found?.aggregate?.keepMilliseconds != derived.keep?.milliseconds {
            fields.append(Change.Field("keep", from: found?.aggregate?.keep, to: derived.keep?.text))
        }
        if found?.aggregate?.anonymous ?? false != derived.isAnonymous {
            fields.append(
                Change.Field(
                    "anonymous", from: found.map { _ in "\(!derived.isAnonymous)" }, to: "\(derived.isAnonymous)"))
        }
        return fields
    }

    /// The subjects of the declarations on which the query depends.
    private func needs(of derived: DeclaredState.Derived) -> [String] {
        let topics = declared.topics.filter { topic in
            let table = topic.table?.wish?.name.map { "\(topic.owner).\($0)" }
            return topic.name != derived.topic && derived.mentions(table ?? topic.name)
        }
        func isRead(_ topic: String) -> Bool { derived.mentions(topic) || topics.contains { $0.name == topic } }
        let grants = declared.access.filter { access in
            guard access.application.tenant == derived.name.tenant, access.operation == .read else { return false }
            guard let name = access.product else { return isRead(access.topic) }
            let product = declared.products.first { $0.name == name }
            let added = product.map { product in
                (product.edit.topics ?? []).flatMap { [$0, "\(product.tenant).\($0)"] }
            }
            return (added ?? []).contains(where: isRead) || known.products[name]?.topics.contains(where: isRead) == true
        }
        var subjects = declared.derivedTopics.filter { isRead($0.topic) }.map(\.subject)
        for topic in topics {
            subjects += ["topic \(topic.name)", "table of topic \(topic.name)"] + topic.schemas.map { "\($0)" }
        }
        return subjects + grants.map { "\($0)" }
    }
}
