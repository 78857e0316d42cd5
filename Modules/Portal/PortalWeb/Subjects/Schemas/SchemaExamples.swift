// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import SchemaRegistry
internal import Tenancy

extension SchemaPage {
    static let examples = [
        SchemaPage(
            subject: "payments.orders-value", promises: "Any change is allowed.", levelName: "NONE",
            path: SchemaPath.page(of: "payments.orders", "value"),
            environment: "staging", changeHref: SchemaPath.change(of: "payments.orders", "value"),
            rulesHref: SchemaPath.rules(of: "payments.orders", "value"), versions: [.example],
            comparison: Comparison(
                diffTitle: "Changes from version 1 to 2", changedFields: TableView(["Field"], rows: [[.init("id")]]),
                fieldSummary: "Fields: 1 changed", diff: .example, choices: [.example]),
            shown: Shown(
                edition: "Version 2 · Avro", schemaID: "7", schema: .example, conditions: "positive: message.id > 0"),
            unmatchedMasks: "emial"),
        SchemaPage(
            subject: "payments.orders-value", promises: "Any change is allowed.", levelName: "NONE",
            path: SchemaPath.page(of: "payments.orders", "value"), environment: nil,
            noSchema: NoSchemaView(
                subject: "payments.orders-value", addHref: SchemaPath.change(of: "payments.orders", "value"))),
    ]
}

extension ProposalPage {
    static let examples = [
        ProposalPage(
            form: .example,
            check: SchemaCheckView(
                tone: "warning", verdict: "Allowed, but it breaks both readers and writers.",
                breakages: [
                    .init(
                        breaks: "It would break readers", advice: "Update them before any writer.",
                        reasons: [
                            Incompatibility(kind: "TYPE_MISMATCH", path: "/fields/0", message: "An int is not a long.")
                        ], users: [.example],
                        readingGroups: ["reports.totals"]),
                    .init(breaks: "It would break writers", advice: "", reasons: [], nobody: "No application writes."),
                ], diffTitle: "Changes from version 1", diff: .example)),
        ProposalPage(
            form: .example),
    ]
}

extension RulesPage {
    static let examples = [RulesPage(form: .example)]
}

extension SchemaPanel {
    static let examples = [
        SchemaPanel(withheld: "You see it once an application of yours has access to the topic."),
        SchemaPanel(
            parts: [
                Part(
                    schemaHeading: "Schema", edition: "Version 2 · Avro",
                    schemaHref: SchemaPath.page(of: "payments.orders", "value"),
                    predates: "It was registered before the topic was created.", schema: .example)
            ]),
    ]
}

extension SchemaTextView {
    fileprivate static let example = SchemaTextView(
        SchemaDefinition(
            .avro,
            #"{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long", "doc": "Its number"}]}"#,
            references: [SchemaReference(name: "Money", subject: "payments.money", version: 1)]),
        masking: FieldMask(["id"]))
}

extension VersionRow {
    fileprivate static let example = VersionRow(
        number: 2, versionHref: SchemaPath.page(of: "payments.orders", "value").with("to", 2), isShown: true,
        registered: .example, author: "Ann")
}

extension DiffView {
    fileprivate static let example = DiffView(
        SchemaDiff(from: "id\nint\n", to: "id\nlong\n"))
}

extension TopicUser {
    fileprivate static var example: TopicUser {
        var user = TopicUser(application: "reports.daily", tenant: "reports", contact: "#reports")
        user.groups = ["reports.nightly"]
        return user
    }
}
