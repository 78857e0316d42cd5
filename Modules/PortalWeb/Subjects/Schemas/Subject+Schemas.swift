// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// The schemas of topics. They are in each environment's registry, so this subject has no rows.
    static let schemas = Subject(
        routes: \.schemaRoutes,
        pages: \.schemaPages,
        contents: [SchemaPage.self, ProposalPage.self],
        templates: [
            Template("diff", PackageResources.diff_mustache),
            Template("schema-none", PackageResources.schema_none_mustache),
            Template("schema-panel", PackageResources.schema_panel_mustache),
            Template("schema-text", PackageResources.schema_text_mustache),
            Template("schema-versions", PackageResources.schema_versions_mustache),
        ])
}

extension PagePath {
    static func schema(of topic: String, _ part: String) -> PagePath { PagePath("topics", topic, "schemas", part) }
    static func schemaChange(of topic: String, _ part: String) -> PagePath {
        PagePath("topics", topic, "schemas", part, "change")
    }
    static func schemaRules(of topic: String, _ part: String) -> PagePath {
        PagePath("topics", topic, "schemas", part, "rules")
    }
}
