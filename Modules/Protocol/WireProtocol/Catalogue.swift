// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Writes down what is declared, one line per method, message field and enum case, so that a golden file can pin it.
///
/// Only tests read it, so the optimizer is told not to compile it again for each message.
public struct Catalogue: Sendable {
    private var lines: [String] = []
    private var described: Set<String> = []

    public init() {}

    /// The lines so far.
    public var text: String { lines.joined(separator: "\n") + "\n" }

    /// Adds a method and every message it reaches.
    @_semantics("optimize.sil.specialize.generic.never")
    public mutating func add<Method: DeclaredMethod>(_ method: Method) {
        let it = method.descriptor
        let change = it.isMutating ? " mutating" : ""
        lines.append("method \(it.id) \(it.name) \(it.shape)\(change) since \(it.since)")
        for name in [Method.Request.name, Method.ClientItem.name, Method.ServerItem.name, Method.Response.name] {
            lines.append("  \(name)")
        }
        add(Method.Request.self)
        add(Method.ClientItem.self)
        add(Method.ServerItem.self)
        add(Method.Response.self)
    }

    /// Adds a message and every message it reaches; one that is there already is not repeated.
    @_semantics("optimize.sil.specialize.generic.never")
    public mutating func add<Content: Message>(_ type: Content.Type) {
        guard described.insert(Content.name).inserted else { return }
        var reader = CatalogueReader()
        var content = Content()
        do throws(DecodeError) {
            try content.fields(&reader)
        } catch {
            preconditionFailure("\(Content.name) threw while being described: \(error)")
        }
        lines.append("message \(Content.name)")
        lines += reader.lines
        for addReached in reader.reached { addReached(&self) }
    }

    mutating func add<Name: MessageEnum>(_ type: Name.Type) {
        guard described.insert(Name.typeName).inserted else { return }
        lines.append("enum \(Name.typeName)")
        lines += Name.allCases.map { "  \($0.rawValue) \($0)" + ($0.since == .first ? "" : " since \($0.since)") }
    }
}

/// Walks one message.
private struct CatalogueReader: FieldVisitor {
    var lines: [String] = []
    var reached: [(inout Catalogue) -> Void] = []

    mutating func field<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ value: inout Value, since: Since
    ) throws(DecodeError) { add(number, name, "\(Value.typeName)", Value.self, since) }

    mutating func field<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ value: inout Value?, since: Since
    ) throws(DecodeError) { add(number, name, "\(Value.typeName)?", Value.self, since) }

    mutating func field<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ values: inout [Value], since: Since
    ) throws(DecodeError) { add(number, name, "[\(Value.typeName)]", Value.self, since) }

    private mutating func add<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ type: String, _ value: Value.Type, _ since: Since
    ) {
        lines.append("  \(number) \(name) \(type) since \(since.level)\(since.isIgnorable ? " ignorable" : "")")
        if let message = Value.self as? any Message.Type {
            reached.append { catalogue in catalogue.add(message) }
        } else if let name = Value.self as? any MessageEnum.Type {
            reached.append { catalogue in catalogue.add(name) }
        }
    }
}
