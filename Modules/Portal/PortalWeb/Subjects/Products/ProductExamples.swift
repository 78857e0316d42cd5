// SPDX-License-Identifier: Apache-2.0

internal import SchemaRegistry
internal import Tenancy

extension FactorRow {
    static let examples = [
        FactorRow(
            score: Tag("1 of 2 checks passed"), summary: "Only the team sees it until it is published.",
            promises: TableView(["SLO", "Promised"], rows: [[.init("Fresh"), .init("99 %")]]),
            gaps: [
                Gap(
                    missing: "payments.orders has no SLO.", factor: "measurable", isNeeded: true,
                    mend: PageLink("Open its SLOs", CompletenessPath.objectives(of: "payments.orders")))
            ], publishing: .example)
    ]
}

extension ProductTopicView {
    static let examples = [
        ProductTopicView(
            topic: PageLink("payments.orders", TopicPath.page("payments.orders")), topicTags: [Tag(.personal)],
            about: "Orders as they come in",
            schema: SchemaTextView(
                SchemaDefinition(
                    .json, #"{"properties": {"email": {"type": "string", "description": "Of the buyer"}}}"#),
                masking: FieldMask(["email"])), noFields: "The topic’s page has its schema.")
    ]
}
