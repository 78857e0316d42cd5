// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// Finds the subschemas of JSON documents and reads their keywords.
///
/// Subschemas are read from a work list, so neither a cycle nor a long chain of references can exhaust the stack.
struct JSONSchemaReader {
    let document: JSONValue
    private(set) var subschemas: [JSONSubschema] = []
    private(set) var usesUnevaluated = false
    private(set) var usesDynamicAnchors = false
    /// By schema resource and name. The name of `$recursiveAnchor` is empty.
    private(set) var dynamicAnchors: [Int: [PropertyName: Int]] = [:]
    private(set) var warnings: [ParseError] = []
    let isNew: Bool
    let budget: WorkBudget

    private static let warningCountMax = 20
    /// False if `$schema` names a meta-schema that leaves out the vocabulary of validation.
    private var validates = true
    private var roles: [JSONSchemaRole] = []

    /// What the documents have at the place of each subschema.
    private var values: [JSONValue] = []
    /// The scope of each subschema, by its index in `scopes`.
    private var scopeIndexes: [Int] = []
    private var scopes: [Scope] = []
    private var places: [Place: Int] = [:]
    /// Places whose members or elements are in `places`.
    private var openPlaces: Set<Int> = []
    private var unread: [Int] = []
    /// Every subschema that has ever been in `unread`.
    private var wanted: Set<Int> = []
    /// Where each URI leads: to a document, a schema with an `$id`, or an anchor.
    private var targets: [PropertyName: Int] = [:]

    /// A schema with a URI of its own, against which references within it are resolved.
    private struct Scope {
        var uri: String
        var draft: JSONSchemaDraft
        var root: Int
    }

    private struct Place: Hashable {
        let parent: Int
        let step: PropertyName
    }

    init(_ source: SchemaSource, limits: SchemaLimits, budget: WorkBudget) throws(ParseError) {
        self.budget = budget
        let byteCount = source.references.values.reduce(source.text.utf8.count) { $0 + $1.utf8.count }
        guard byteCount <= limits.byteCountMax else {
            throw ParseError("The schema and what it refers to have \(byteCount) bytes, over \(limits.byteCountMax).")
        }
        guard source.references.count <= limits.referenceCountMax else {
            throw ParseError("The schema refers to more than \(limits.referenceCountMax) others.")
        }
        // One level of types takes two levels of JSON: `properties`, then the name.
        let depthMax = limits.depthMax * 2
        document = try JSONValue(parsing: source.text, depthMax: depthMax)
        isNew = source.isNew
        try addDocument(document, name: nil)
        for (name, text) in source.references.sorted(by: { $0.key < $1.key }) {
            do throws(ParseError) {
                try addDocument(try JSONValue(parsing: text, depthMax: depthMax), name: name)
            } catch {
                throw ParseError("In the reference '\(name)': \(error)")
            }
        }
    }

    /// Reads the first document, with all that it refers to.
    mutating func read() throws(ParseError) {
        readMetaSchema()
        enqueue(0)
        while let index = unread.popLast() { try readSubschema(index) }
        if usesDynamicAnchors { try readDynamicTargets() }
        for index in subschemas.indices {
            subschemas[index].resource = scopes[scopeIndexes[index]].root
            if case .reference(let next) = subschemas[index].shape { subschemas[index].link = next }
        }
        try followReferences()
    }

    private mutating func readMetaSchema() {
        guard let uri = document["$schema"]?.stringValue, JSONSchemaDraft(of: document) == nil else { return }
        warn("'\(uri)' is none of the drafts 4, 6, 7, 2019-09 and 2020-12: the schema is read as draft 7.", at: 0)
        guard let root = targets[PropertyName(uri)], case .object(let vocabularies)? = values[root]["$vocabulary"]
        else {
            return
        }
        validates = vocabularies.contains { $0.name.hasSuffix("/vocab/validation") }
    }

    /// Reads the schemas that only a dynamic reference can reach. A stored schema may have faults there.
    private mutating func readDynamicTargets() throws(ParseError) {
        for index in dynamicAnchors.values.flatMap(\.values).sorted() { enqueue(index) }
        while let index = unread.popLast() {
            do { try readSubschema(index) } catch {
                guard !isNew, budget.refusal == nil else { throw error }
                subschemas[index].obstacle = error.message
            }
        }
    }

    private mutating func readSubschema(_ index: Int) throws(ParseError) {
        try budget.require()
        let value = values[index]
        switch value {
        case .boolean(let isAnything): subschemas[index].shape = isAnything ? .anything : .nothing
        case .object(let members):
            subschemas[index].tags = members.inlineTags
            subschemas[index].defaultValue = value["default"]
            subschemas[index].format = value["format"]?.stringValue
            subschemas[index].isConnectBytes = value["connect.type"] == .string("bytes")
            warnOfIgnoredKeywords(members, at: index)
            let parts = try readParts(of: index)
            switch parts.count {
            case 0: subschemas[index].shape = .anything
            case 1: subschemas[index].shape = parts[0]
            default: subschemas[index].shape = .parts(parts.map { addPart($0, of: index) })
            }
        default: throw fault("A schema is an object, true or false.", at: index)
        }
    }

    /// Resolves chains of references, so that no reference points to another reference.
    private mutating func followReferences() throws(ParseError) {
        for start in subschemas.indices {
            var chain: [Int] = []
            var end = start
            while case .reference(let next) = subschemas[end].shape {
                guard chain.count <= subschemas.count else {
                    throw fault("The references form a cycle.", at: start)
                }
                chain.append(end)
                end = next
            }
            for index in chain { subschemas[index].shape = .reference(end) }
        }
    }

    // MARK: Places

    private mutating func addDocument(_ value: JSONValue, name: String?) throws(ParseError) {
        let root = subschemas.count
        let first = scopeIndexes.first.map { scopes[$0] }
        let uri = JSONSchemaURI.resolve(name ?? "", against: first?.uri ?? "")
        scopes.append(Scope(uri: uri, draft: JSONSchemaDraft(of: value) ?? first?.draft ?? .draft7, root: root))
        add(value, parent: nil, step: name, scope: scopes.count - 1)
        if let name {
            targets[PropertyName(name)] = root
            targets[PropertyName(uri)] = root
        }
        try enterScope(of: root)
        try findTargets(in: value, of: root)
    }

    @discardableResult
    private mutating func add(_ value: JSONValue, parent: Int?, step: String?, scope: Int) -> Int {
        subschemas.append(JSONSubschema(parent: parent, step: step.map { PropertyName($0) }))
        values.append(value)
        roles.append(parent.map { roles[$0].role(of: value, at: step ?? "") } ?? .schema)
        scopeIndexes.append(scope)
        return subschemas.count - 1
    }

    /// One of several rules of a schema, which is compared and checked by itself.
    mutating func addPart(_ shape: JSONSubschema.Shape, of index: Int) -> Int {
        let part = add(.null, parent: index, step: nil, scope: scopeIndexes[index])
        subschemas[part].shape = shape
        return part
    }

    /// The child of `index` at `step`; nil if there is none, or if it is a string or number and so not a schema.
    mutating func child(_ step: String, of index: Int) throws(ParseError) -> Int? {
        if openPlaces.insert(index).inserted {
            switch values[index] {
            case .object(let members):
                for member in members { try addChild(member.value, step: member.name, of: index) }
            case .array(let elements):
                for (position, element) in elements.enumerated() {
                    try addChild(element, step: String(position), of: index)
                }
            default: break
            }
        }
        return places[Place(parent: index, step: PropertyName(step))]
    }

    private mutating func addChild(_ value: JSONValue, step: String, of parent: Int) throws(ParseError) {
        switch value {
        case .null, .number, .string: return
        case .boolean, .array, .object: break
        }
        let index = add(value, parent: parent, step: step, scope: scopeIndexes[parent])
        places[Place(parent: parent, step: PropertyName(step))] = index
        try enterScope(of: index)
    }

    /// Makes the schema known by its `$id` and its anchors.
    private mutating func enterScope(of index: Int) throws(ParseError) {
        let value = values[index]
        var scope = scopes[scopeIndexes[index]]
        scope.draft = JSONSchemaDraft(of: value) ?? scope.draft
        // Each name of the schema repeats the URI of its scope.
        let isNamed = ["$id", "id", "$anchor", "$dynamicAnchor"].contains { value[$0]?.stringValue != nil }
        try budget.require(bytes: isNamed ? 3 * scope.uri.utf8.count : 0)
        // Up to draft 7, keywords next to a reference are ignored.
        if scope.draft < .draft2019, value["$ref"] != nil { return }
        if case .string(let id) = value[scope.draft < .draft6 ? "id" : "$id"] {
            guard id.utf8.count <= JSONSchemaURI.byteCountMax else { throw fault("The '$id' is too long.", at: index) }
            if id.hasPrefix("#") {
                name(index, scope.uri + id)
            } else {
                scope.uri = JSONSchemaURI.resolve(JSONSchemaURI.split(id).document, against: scope.uri)
                scope.root = index
                name(index, scope.uri)
                scopeIndexes[index] = scopes.count
                scopes.append(scope)
            }
        }
        for keyword in ["$anchor", "$dynamicAnchor"] {
            if case .string(let anchor) = value[keyword] { name(index, "\(scope.uri)#\(anchor)") }
        }
        if let anchor = value.dynamicAnchor, roles[index] == .schema, !anchor.rawValue.isEmpty || index == scope.root {
            dynamicAnchors[scope.root, default: [:]][anchor] = index
        }
    }

    /// What only looks like a schema, under an unknown keyword, never takes the URI of a real one.
    private mutating func name(_ index: Int, _ uri: String) {
        if roles[index] == .schema || targets[PropertyName(uri)] == nil { targets[PropertyName(uri)] = index }
    }

    /// Visits all places that have an `$id` or an anchor, so that references find them.
    private mutating func findTargets(in value: JSONValue, of index: Int) throws(ParseError) {
        try budget.require(steps: value.stepCount)
        guard value.namesTargets else { return }
        switch value {
        case .object(let members):
            for member in members where !["enum", "const", "default", "examples"].contains(member.name) {
                guard member.value.namesTargets, let child = try child(member.name, of: index) else { continue }
                try findTargets(in: member.value, of: child)
            }
        case .array(let elements):
            for (position, element) in elements.enumerated() {
                guard let child = try child(String(position), of: index) else { continue }
                try findTargets(in: element, of: child)
            }
        default: break
        }
    }

    // MARK: What the keywords ask of the reader

    func value(of index: Int) -> JSONValue { values[index] }

    func value(_ keyword: String, of index: Int) -> JSONValue? {
        validates || !JSONSchemaDraft.validationKeywords.contains(keyword) ? values[index][keyword] : nil
    }

    func draft(of index: Int) -> JSONSchemaDraft { scopes[scopeIndexes[index]].draft }

    func fault(_ message: String, at index: Int) -> ParseError {
        // Faults below a dynamic anchor do not end the reading, and each has a path of its own.
        let path = subschemas.path(of: index)
        budget.spend(steps: path.utf8.count)
        return ParseError(message, at: path)
    }

    /// Keeps each message once, with its first place, and only for the schema's own text.
    mutating func warn(_ message: String, at index: Int) {
        guard warnings.count < Self.warningCountMax, !warnings.contains(where: { $0.message == message }),
            documentRoot(of: index) == 0
        else { return }
        warnings.append(fault(message, at: index))
    }

    mutating func noteUnevaluated() { usesUnevaluated = true }

    mutating func enqueue(_ index: Int) {
        if wanted.insert(index).inserted { unread.append(index) }
    }

    /// The schema that `reference` leads to from the place `index`.
    mutating func target(of reference: String, from index: Int) throws(ParseError) -> Int {
        let scope = scopes[scopeIndexes[index]]
        try budget.require(steps: 1 + scope.uri.utf8.count / 16)
        let (document, fragment) = JSONSchemaURI.split(reference)
        let uri = document.isEmpty ? scope.uri : JSONSchemaURI.resolve(document, against: scope.uri)
        var roots = [targets[PropertyName(uri)], targets[PropertyName(document)]].compactMap(\.self)
        // Inside a schema with an `$id`, many authors still mean the enclosing document, so try that too.
        if document.isEmpty { roots = [scope.root, documentRoot(of: index)] }
        for root in roots {
            if fragment.isEmpty || fragment.hasPrefix("/") {
                guard let found = try walk(fragment, from: root) else { continue }
                enqueue(found)
                return found
            }
            guard let found = targets[PropertyName("\(scopes[scopeIndexes[root]].uri)#\(fragment)")] else { continue }
            enqueue(found)
            return found
        }
        if JSONSchemaDraft.isDescribed(by: uri) { return try metaSchema(uri, fragment, from: index) }
        throw fault("'\(reference)' leads neither into this schema nor to one of its references.", at: index)
    }

    /// The same for `$dynamicRef` and `$recursiveRef`, which are dynamic only if their target has the anchor they name.
    mutating func dynamicTarget(of reference: String, from index: Int) throws(ParseError) -> Int {
        let target = try target(of: reference, from: index)
        let anchor = PropertyName(JSONSchemaURI.split(reference).fragment)
        if case .object(let members) = values[target] { try budget.require(steps: members.count) }
        guard values[target].dynamicAnchor == anchor else { return target }
        let part = addPart(.reference(target), of: index)
        subschemas[part].dynamicAnchor = anchor
        usesDynamicAnchors = true
        return part
    }

    /// A place in a draft's own schema. For compatibility it counts as any value, and only validation follows its link.
    private mutating func metaSchema(_ uri: String, _ fragment: String, from index: Int) throws(ParseError) -> Int {
        let part = addPart(.anything, of: index)
        if let draft = JSONSchemaDraft(metaSchema: uri) {
            let name = "meta-schema:\(draft.rawValue)"
            if targets[PropertyName(name)] == nil { try addDocument(JSONValue(parsing: draft.metaSchema), name: name) }
            if let root = targets[PropertyName(name)], fragment.isEmpty || fragment.hasPrefix("/"),
                let found = try walk(fragment, from: root)
            {
                enqueue(found)
                subschemas[part].link = found
                return part
            }
        }
        let obstacle = "Nothing can be checked against '\(uri)#\(fragment)', which is not among the references."
        subschemas[part].obstacle = obstacle
        warn(obstacle, at: index)
        return part
    }

    private func documentRoot(of index: Int) -> Int {
        var root = index
        while let parent = subschemas[root].parent { root = parent }
        return root
    }

    private mutating func walk(_ pointer: String, from root: Int) throws(ParseError) -> Int? {
        var place = root
        for step in JSONSchemaURI.steps(of: pointer) {
            if let next = try child(step, of: place) {
                place = next
            } else if step == "$defs", let next = try child("definitions", of: place) {
                // Confluent's registry finds what is in `definitions` under the newer name as well.
                place = next
            } else {
                return nil
            }
        }
        return place
    }
}
