// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import SchemaRegistry

extension KnownState {
    /// How a declared schema relates to the versions of its subject.
    enum Schema: Sendable {
        case registered
        case new(after: VersionBody, CheckBody)
        /// The portal cannot check it, for this reason.
        case refused(Failure)
    }
}

extension PortalSession {
    typealias SchemaSubject = DeclaredState.Schema.Subject

    func latestSchema(of subject: SchemaSubject, in environment: String) async throws -> VersionBody? {
        try await find(
            PortalCall(
                SchemaEndpoints.subject, subject.topic, subject.part.rawValue,
                query: ["environment": environment, "limit": "1"])
        )?.latest
    }

    /// Leaves out the subjects that have no version yet.
    func known(of schemas: [DeclaredState.Schema], in environment: String) async throws -> [SchemaSubject: KnownState
        .Schema]
    {
        let declared = Dictionary(uniqueKeysWithValues: schemas.map { ($0.subject, $0) })
        return try await found(declared.keys) { subject -> KnownState.Schema? in
            guard let schema = declared[subject], let latest = try await latestSchema(of: subject, in: environment)
            else { return nil }
            // A viewer may plan an exported file, but may not ask for the check.
            if schema.isWritten(as: latest) { return .registered }
            do {
                let check = try await call(schema.call(SchemaEndpoints.check, in: environment))
                return check.existingVersion == nil ? .new(after: latest, check) : .registered
            } catch let failure as Failure { return .refused(failure) }
        }
    }
}

extension DeclaredState.Schema {
    func call<Answer>(_ endpoint: Endpoint<SchemaProposal, Answer>, in environment: String) -> PortalCall<Answer> {
        PortalCall(endpoint, subject.topic, subject.part.rawValue, query: ["environment": environment], body: proposal)
    }

    fileprivate func isWritten(as version: VersionBody) -> Bool {
        proposal.format == version.format && [proposal.schema, parsed?.readableText].contains(version.schema)
            && proposal.references == version.references && (proposal.rules == nil || proposal.rules == version.rules)
    }
}
