// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import SchemaRegistry
internal import Text

extension RegistryCall {
    var kekName: String { parameters["kek"] ?? "" }

    /// Has every change that was acknowledged before this request.
    func keys() async throws -> KeyImage { try await service.keys.latestImage(until: deadline) }

    /// Decides a change of the keys at the present time, stores it, and writes it to the audit.
    ///
    /// - Parameter action: What the audit calls it; nil for the route's action.
    func changeKeys<Answer>(
        as action: String? = nil,
        _ decide: @escaping @Sendable (KeyImage, KeyStorage) throws(RegistryRefusal) -> KeyChange<Answer>
    ) async throws -> Answer {
        // The registry's name has the id of the topic, which this broker knows once it has read the topic.
        _ = try await keys()
        let (facts, obstacle) = (try await service.host.keyFacts(), try await service.host.auditObstacle())
        let change = try await service.keys.change(until: deadline) { image, _ throws(RegistryRefusal) in
            let change = try decide(image, facts.storage)
            if let obstacle, !change.records.isEmpty { throw RegistryRefusal(code: 503, obstacle) }
            return change
        }
        if !change.records.isEmpty {
            await service.host.audit(
                action ?? self.action, by: access.client,
                on: change.records.prefix(AuditEvent.resourceCountMax).map(\.name), .done,
                detail: "records: \(change.records.count)\(flag("permanent") ? ", permanent" : "")")
        }
        return change.answer
    }

    /// The body of a request about keys, unless it would have the registry hold or make a clear key.
    func keyBody() async throws(RegistryRefusal) -> JSONValue {
        let body = try await body()
        let fields = try Self.reading { () throws(ParseError) in try JSONFields(body) }
        guard try Self.reading({ () throws(ParseError) in try fields.boolean("shared") }) != true else {
            throw .invalidKey("a KEK cannot be shared with this registry, which never has access to a KMS.")
        }
        guard fields["keyMaterial"] == nil else { throw .invalidKey("the registry takes only encryptedKeyMaterial.") }
        return body
    }

    static func reading<Value>(_ read: () throws(ParseError) -> Value) throws(RegistryRefusal) -> Value {
        do { return try read() } catch { throw .invalidKey(error) }
    }
}
