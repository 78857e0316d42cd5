// SPDX-License-Identifier: Apache-2.0

import DataContracts
import PortalAPI
import SchemaRegistry
import Settings
import Tenancy
import Text

extension Comparison {
    func schemaChanges() throws -> [Change] {
        let topics = Dictionary(uniqueKeysWithValues: declared.topics.map { ($0.name, $0) })
        return try declared.schemas.attemptEach { schema in
            try topics[schema.subject.topic].flatMap { try change(of: schema, in: $0) }
        }
    }

    private func change(of schema: DeclaredState.Schema, in topic: DeclaredState.Topic) throws -> Change? {
        var change = Change(
            action: .create, subject: "\(schema)", call: schema.call(SchemaEndpoints.register, in: known.environment),
            place: schema.place)
        switch known.schemas[schema.subject] {
        case .registered: return nil
        case .refused(let failure): throw change.explained(failure)
        case .new(let latest, let check):
            guard check.isAllowed else {
                throw Failure(
                    "\(schema.place): \(schema) cannot follow version \(check.conflictingVersion ?? latest.version)",
                    advice: check.objections.map { $0.path.isEmpty ? $0.message : "\($0.path): \($0.message)" })
            }
            change.action = .change
            change.notes = check.notes
        case nil:
            try checkFirstVersion(schema, of: topic)
            change.fields = [Change.Field("format", from: nil, to: schema.proposal.format?.title)]
        }
        try check(.developer, in: topic.owner, at: topic.place)
        if known.topics[topic.name] == nil { change.prerequisites = ["topic \(topic.name)"] }
        // The key and the value of one topic may both add to its masks.
        if schema.proposal.references?.isEmpty ?? true { change.batch = "\(schema.subject.part) schemas" }
        return change
    }

    /// The portal checks schemas only for topics that exist.
    private func checkFirstVersion(_ schema: DeclaredState.Schema, of topic: DeclaredState.Topic) throws {
        guard let parsed = schema.parsed else { return }
        do throws(ParseError) {
            _ = try ParsedSchema(parsed.format, SchemaSource(schema.proposal.schema, isNew: true))
        } catch { throw impossible(schema.place, "\(schema) is not valid \(parsed.format.title): \(error)") }
        // The portal protects what a schema tags as sensitive. If the file said less, the next plan would undo that.
        let stated = Protection(
            classification: topic.classification.flatMap { .init(rawValue: $0.rawValue) } ?? .personal,
            maskedFields: topic.maskedFields ?? ["*"])
        let review = SchemaReview(from: nil, to: (parsed, SchemaMetadata()), under: stated, budget: WorkBudget())
        guard let consequence = review.consequence(for: stated) else { return }
        throw impossible(
            schema.place, "\(schema): \(consequence)",
            advice: "Say the same in 'classification' and 'maskedFields', or leave those out.")
    }
}

extension CheckBody {
    fileprivate var notes: [String] { diff.split(separator: "\n").map(String.init) + breakages + (warnings ?? []) }

    /// Predicates that say which applications, derived topics and columns the schema breaks.
    var breakages: [String] {
        let broken = [("readers", breaksReaders), ("writers", breaksWriters)].compactMap { kind, breakage -> String? in
            guard let names = breakage?.applications.map(\.name), !names.isEmpty else { return nil }
            return "may break \(kind): \(names.joined(separator: ", "))"
        }
        let queries = (breaksDerivedTopics ?? []).map { "breaks \($0.summary)" }
        let table = breaksTable.map { ["breaks the table: \($0.joined(separator: ", "))"] } ?? []
        return broken + queries + table
    }
}
