// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

/// A pattern as its author writes it.
package struct PatternFolder: APIBody {
    /// The text of each file, by its path.
    package var files: [String: String]

    package init(files: [String: String]) { self.files = files }

    package static let example = PatternFolder(files: [
        "pattern.json": """
        {
          "title": "A nightly export",
          "summary": "Writes the day's changes to a topic.",
          "topics": [{"name": "{{name}}-changes", "partitions": 1}],
          "applications": [{"name": "{{name}}"}]
        }
        """,
        "pattern.md": "## When to use it\n\n## How it works\n\n## What it guarantees\n\n## What it does not",
        "README.md": "# {{tenant}}.{{name}}\n\nHow to run it.",
    ])
}

package struct PatternView: APIBody {
    package var name, title, summary: String
    package var tags: [String]
    package var isBuiltIn: Bool
    /// The names of what it creates, with `{{name}}` for the name that a team chooses.
    package var topics, applications: [String]
    /// The roles in which a project can start from existing topics.
    package var roles: [String]?
    /// The text of each file, by its path; absent in a list.
    package var files: [String: String]?

    package init(
        name: String, title: String, summary: String, tags: [String], isBuiltIn: Bool, topics: [String],
        applications: [String], roles: [String], files: [String: String]?
    ) {
        (self.name, self.title, self.summary, self.tags, self.isBuiltIn) = (name, title, summary, tags, isBuiltIn)
        (self.topics, self.applications, self.roles, self.files) = (topics, applications, roles, files)
    }

    package static let example = PatternView(
        name: "nightly-export", title: "A nightly export", summary: "Writes the day's changes to a topic.",
        tags: ["bring data in"], isBuiltIn: false, topics: ["{{name}}-changes"], applications: ["{{name}}"],
        roles: ["target"], files: PatternFolder.example.files)
    package static let schemaName = "Pattern"
}

extension PatternView {
    package init(_ pattern: Pattern, files: PatternFiles? = nil) {
        self.init(
            name: pattern.name, title: pattern.title, summary: pattern.summary, tags: pattern.tags,
            isBuiltIn: pattern.isBuiltIn, topics: pattern.topics.map(\.name),
            applications: pattern.applications.map(\.name), roles: pattern.roles.map(\.name), files: files?.texts)
    }
}

package struct NewProject: APIBody {
    /// What the names of its topics and applications are made from.
    package var name: String
    package var environment: String?
    /// For each role of the pattern, the existing topic or product to start from. Absent to start with made-up records.
    package var from: [String: String]?
    /// Why the project needs another tenant's topic, for the people who decide on that.
    package var purpose: String?
    /// False asks for the masked fields of other tenants' topics too.
    package var masked: Bool?

    package init(name: String, environment: String?, from: [String: String]?, purpose: String?, masked: Bool?) {
        (self.name, self.environment, self.from, self.purpose, self.masked) = (name, environment, from, purpose, masked)
    }

    package static let example = NewProject(
        name: "charges", environment: "production", from: ["source": "shop.orders"], purpose: "Charges each order",
        masked: false)
    package static let rules: [String: JSONValue] = ["name": ["pattern": "^[a-z][a-z0-9-]{0,28}[a-z0-9]$"]]
}

/// One thing that a project has.
package struct ProjectStep: APIBody {
    package enum Kind: String, Codable, Choice { case topic, schema, application, key, access }

    package var kind: Kind
    package var name: String
    /// False for what an earlier use of the pattern has made, which stays as it is.
    package var isNew: Bool
    /// How it differs from the pattern because of the cluster's policies.
    package var changes: [String]
    /// For an existing topic, its role. For an access, its kind and which team decides on it.
    package var note: String?

    package init(_ kind: Kind, _ name: String, isNew: Bool, changes: [String] = [], note: String? = nil) {
        (self.kind, self.name, self.isNew, self.changes, self.note) = (kind, name, isNew, changes, note)
    }

    package static let example = ProjectStep(
        .topic, "payments.charges", isNew: true, changes: ["partitions 6, as a policy demands"], note: "the source")
}

/// A tenant's use of a pattern.
package struct ProjectView: APIBody {
    package var name, tenant, environment, pattern: String
    /// The full names that the pattern gives them.
    package var topics, applications: [String]
    /// The existing topics that it has started from, by their roles; absent if there are none.
    package var from: [String: String]?
    /// The address of its ZIP file, which takes the same token.
    package var archive: String
    /// Absent in a list.
    package var steps: [ProjectStep]?
    /// The keys that this call has issued, which are shown this once.
    package var keys: [ApplicationKey]?
    /// The ids of the requests for access that its programs have to wait for.
    package var requests: [String]?

    package init(
        name: String, tenant: String, environment: String, pattern: String, topics: [String], applications: [String],
        archive: String
    ) {
        (self.name, self.tenant, self.environment, self.pattern) = (name, tenant, environment, pattern)
        (self.topics, self.applications, self.archive) = (topics, applications, archive)
    }

    package static var example: Self {
        var project = Self(
            name: "payments.charges", tenant: "payments", environment: "production", pattern: "retries",
            topics: ["payments.charges"], applications: ["payments.charges"],
            archive: "https://portal.example.com/api/v1/tenants/payments/projects/charges/archive")
        (project.steps, project.keys) = ([.example], [.example])
        (project.from, project.requests) = (["source": "shop.orders"], ["fJ2bx7Kq"])
        return project
    }

    package static let schemaName = "Project"
}
