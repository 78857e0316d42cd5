// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import SchemaRegistry
internal import Text
internal import Transport

/// One request of the REST API, as its route sees it.
struct RegistryCall: Sendable {
    let service: RegistryService
    let access: SubjectAccess
    /// The masked fields of a topic.
    let masks: @Sendable (_ topic: String) -> [String]
    let action: String
    /// Of a path that begins with `/contexts/{context}`; nil for any other.
    let pathContext: ContextName?
    let parameters: [Substring: String]
    let query: [(name: String, value: String)]
    let bodyBytes: [UInt8]
    let deadline = ContinuousClock.now + .milliseconds(RegistryLog<RegistryImage>.requestMilliseconds)

    var context: ContextName { pathContext ?? .default }

    // MARK: The registry

    /// Has every change that was acknowledged before this request.
    func image() async throws -> RegistryImage { try await service.log.latestImage(until: deadline) }

    /// Decides a change, stores it, and writes it to the audit.
    func change<Answer>(
        _ subject: SubjectName,
        _ decide: @escaping @Sendable (RegistryImage, WorkBudget) throws(RegistryRefusal) -> RegistryChange<Answer>
    ) async throws -> Answer {
        let obstacle = try await service.host.auditObstacle()
        let change = try await service.log.change(until: deadline) { image, budget throws(RegistryRefusal) in
            let change = try decide(image, budget)
            // Producers register schemas that exist, which changes nothing and must keep working.
            if let obstacle, !change.records.isEmpty { throw RegistryRefusal(code: 503, obstacle) }
            return change
        }
        if !change.records.isEmpty {
            await service.host.audit(
                action, by: access.client,
                on: [subject.isContext ? "context:\(subject.context)" : "subject:\(subject)"],
                .done, detail: change.records.prefix(3).map(\.summary).joined(separator: "; "))
        }
        return change.answer
    }

    // MARK: The path

    /// The subject that the path names; its context where it names none.
    var namedSubject: SubjectName { SubjectName(parameters["subject"] ?? "", in: context) }

    /// The subject that the request is about, after its alias, once the client is known to have a right on it.
    func subject(for operation: AccessOperation, in image: RegistryImage) throws(RegistryRefusal) -> SubjectName {
        let subject = image.resolvingAlias(namedSubject)
        try access.require(operation, subject)
        return subject
    }

    /// The subject and, for a name without a context, its namesakes in the other contexts, where reads look next.
    func namesakes(of subject: SubjectName, in image: RegistryImage) -> [SubjectName] {
        subject.context == .default ? image.contexts.map { SubjectName(subject.name, in: $0) } : [subject]
    }

    func versionNumber() throws(RegistryRefusal) -> Int32 {
        let text = parameters["version"] ?? ""
        let number = text.lowercased() == "latest" ? SchemaVersion.latest : Int32(text)
        guard let number, number > 0 || number == SchemaVersion.latest else { throw .invalidVersion(text) }
        return number
    }

    // MARK: The query

    subscript(name: String) -> String? { query.first { $0.name == name }?.value }

    func values(_ name: String) -> [String] { query.filter { $0.name == name }.map(\.value) }

    /// Confluent's Python client sends `True`.
    func flag(_ name: String) -> Bool { self[name]?.lowercased() == "true" }

    /// The part of a sorted list that `offset` and `limit` ask for. A limit below 1 means all.
    ///
    /// - Parameter beginsAtCursor: Whether the items have been taken from a cursor on, which replaces the offset.
    func page<Item>(
        _ items: some Sequence<Item>, beginsAtCursor: Bool = false, _ write: (Item) throws -> JSONValue
    ) throws -> Reply {
        func number(_ name: String) throws(RegistryRefusal) -> Int {
            guard let number = Int(self[name] ?? "0") else {
                throw RegistryRefusal(code: 400, "The parameter '\(name)' is not a whole number.")
            }
            return max(0, number)
        }
        let (offset, limit) = (beginsAtCursor ? 0 : try number("offset"), try number("limit"))
        return .json(.array(try items.dropFirst(offset).prefix(limit == 0 ? .max : limit).map(write)))
    }

    /// The last subject of the previous page. Confluent's API has no such cursor.
    var lastSubject: SubjectName? { self["afterSubject"].map { SubjectName($0) } }

    /// What `subjectPrefix` asks for.
    ///
    /// - Parameter spansContexts: Whether a request that names neither a prefix nor a context is about every context.
    func subjectPrefix(spansContexts: Bool) -> SubjectPrefix {
        SubjectPrefix(
            self["subjectPrefix"] ?? (spansContexts && pathContext == nil ? SubjectPrefix.everywhere : ""), in: context)
    }

    /// Whether `deleted` and `deletedOnly` ask for something that is or is not soft-deleted.
    func lists(deleted isDeleted: Bool) -> Bool { listsDeletedOnly ? isDeleted : flag("deleted") || !isDeleted }

    /// Confluent's Python client sends `deleted_only`.
    var listsDeletedOnly: Bool { flag("deletedOnly") || flag("deleted_only") }

    // MARK: The body

    func body() async throws(RegistryRefusal) -> JSONValue { try await WorkLane.answer { try body(within: $0) } }

    func body(within budget: WorkBudget) throws(RegistryRefusal) -> JSONValue {
        let bytes = bodyBytes.starts(with: [0xef, 0xbb, 0xbf]) ? bodyBytes.dropFirst(3) : bodyBytes[...]
        guard !bytes.isEmpty else { throw RegistryRefusal(code: 422, "The request has no body.") }
        do {
            let json = try JSONValue(parsing: bytes, budget: budget)
            _ = try JSONFields(json)
            return json
        } catch {
            throw RegistryRefusal(code: 400, "The body is not a JSON object: \(error)")
        }
    }

    /// The schema in the body, once the client is known to be allowed its references.
    func registration(under subject: SubjectName, in image: RegistryImage, _ budget: WorkBudget) throws(RegistryRefusal)
        -> Registration
    {
        let json = try body(within: budget)
        var request: Registration
        do { request = try Registration(json, under: subject) } catch {
            throw error.path.hasPrefix("/ruleSet") ? .invalidRuleSet(error) : .invalidSchema(error)
        }
        (request.normalizes, request.isForced) = (flag("normalize"), flag("force"))
        // Forcing a schema does what the level NONE would, and so takes the right to set that level.
        if request.isForced { try access.require(.alterConfigs, subject) }
        try access.requireReferences(of: request, in: image)
        try requireAllKeys(inReferencesOf: request, in: image, budget)
        return request
    }

    /// Refuses references to schemas whose keys are hidden from the client. Its own schema would make them visible.
    private func requireAllKeys(inReferencesOf request: Registration, in image: RegistryImage, _ budget: WorkBudget)
        throws(RegistryRefusal)
    {
        guard request.definition.format == .json else { return }
        var pending = request.definition.references.map { $0.key(in: request.subject.context) }
        var seen: Set<VersionKey> = []
        while let key = pending.popLast() {
            guard seen.insert(key).inserted, let version = image.version(key, includingDeleted: true) else { continue }
            guard definition(of: version, in: image, budget) == version.definition else {
                throw .denied(
                    "'\(key.subject)' describes an object that is masked for \(access.client.principal). Referring to "
                        + "it needs full access to the topics that use it.")
            }
            pending += version.referencedKeys
        }
    }

    // MARK: Answers

    /// A version's definition as the client may see it.
    func definition(of version: SchemaVersion, in image: RegistryImage, _ budget: WorkBudget) -> SchemaDefinition {
        image.definition(of: version, budget) { maskedFields(of: $0, in: image) }
    }

    /// Nil if the client has no right to the subject itself.
    private func maskedFields(of subject: SubjectName, in image: RegistryImage) -> [String]? {
        access.rights.mayRead(subject, in: image) ? access.maskedTopics(of: subject, in: image).flatMap(masks) : nil
    }

    /// The text of a version in the `format` that the query asks for.
    func text(of version: SchemaVersion, in image: RegistryImage) async throws(RegistryRefusal) -> String {
        if version.definition.format == .json, maskedFields(of: version.subject, in: image) != [] {
            return try await WorkLane.answer { definition(of: version, in: image, $0).text }
        }
        guard let format = self["format"]?.lowercased(), !format.isEmpty else { return version.definition.text }
        return try await WorkLane.answer { budget in
            switch (format, try image.parse(version, budget: budget)) {
            case ("serialized", .protobuf(let schema)): schema.serializedText
            case ("resolved", .avro(let schema)): schema.selfContainedText
            default: version.definition.text
            }
        }
    }

    /// A version with its text and its references in the forms that the query asks for.
    func json(of version: SchemaVersion, in image: RegistryImage) async throws(RegistryRefusal) -> JSONValue {
        var definition = version.definition
        definition.text = try await text(of: version, in: image)
        if self["referenceFormat"] == "qualified" {
            for (index, key) in version.referencedKeys.enumerated() {
                definition.references[index].subject = key.subject.rawValue
            }
        }
        return version.json(showing: definition).adding(
            try await foundTags(of: definition, in: version.subject.context, image))
    }
}

extension RegistryRecord {
    /// For the audit; never the text of a schema.
    fileprivate var summary: String {
        switch self {
        case .version(let version): "version \(version.number), id \(version.id)\(version.isDeleted ? ", deleted" : "")"
        case .versionRemoved(let key): "version \(key.number) removed"
        case .subjectDeleted(_, let number): "versions up to \(number) deleted"
        case .config(_, let config): "level \(config?.level?.rawValue ?? "not set")"
        case .mode(_, let mode): "mode \(mode?.rawValue ?? "not set")"
        case .lastID(_, let id): "last id \(id)"
        case .association(let it, let exists): "\(it.part) of topic \(it.topic)\(exists ? "" : " removed")"
        case .subjectCleared, .context: key.text
        }
    }
}
