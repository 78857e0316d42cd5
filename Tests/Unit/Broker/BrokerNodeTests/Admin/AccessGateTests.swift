// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ClusterSecurity
import Primitives
import TestNode
import Testing
import Transport
import WireProtocol

/// Who asks in a test, and what rules there are about that user.
private enum Caller: String, CaseIterable {
    case anonymous, stranger, literal, prefixed, wildcard, denied

    var rules: [Admin.AccessRule] {
        switch self {
        case .anonymous, .stranger: return []
        case .literal: return resources.map { rule("allow", $0, "orders") }
        case .prefixed: return resources.map { rule("allow", $0, "ord", "prefixed") }
        case .wildcard: return everything
        case .denied:
            let refusals = resources.map { rule("deny", $0, "orders") }
            return everything + refusals + [rule("deny", "cluster", "kafka-cluster")]
        }
    }

    private var resources: [String] { ["topic", "group", "transactional-id"] }

    private var everything: [Admin.AccessRule] {
        resources.map { rule("allow", $0, "*") } + [rule("allow", "cluster", "kafka-cluster")]
    }

    private func rule(
        _ permission: String, _ type: String, _ name: String, _ pattern: String = "literal"
    ) -> Admin.AccessRule {
        .with {
            ($0.resourceType, $0.resourceName, $0.patternType) = (type, name, pattern)
            ($0.principal, $0.operation, $0.permission) = ("User:\(self)", "all", permission)
        }
    }

    func mayAsk(_ method: MethodDescriptor) -> Bool {
        switch self {
        case .anonymous, .stranger, .denied: everybody.contains(method.name)
        case .literal, .prefixed: everybody.contains(method.name) || aboutResources.contains(method.name)
        case .wildcard: ![Admin.auditAppend.descriptor, Admin.portalAnnounce.descriptor].contains(method)
        }
    }
}

/// Methods that tell a client only what it may see.
private let everybody: Set = [
    "ConfigList", "CopyAnnounce", "GroupList", "Registry", "SuccessionList", "TransactionList",
    "ErasureCertificate", "ErasureConfirm", "ErasureOrders", "ShareExport",
]

/// Methods that need something of the topics, groups and transactional ids that a request names. All others are about the cluster.
private let aboutResources: Set = [
    "TopicList", "TopicDescribe", "TopicCreate", "TopicAlter", "TopicDelete", "TopicTrim", "CopyGraph", "PartitionList",
    "GroupDescribe", "GroupLag", "GroupOffsetReset", "GroupDelete", "ConfigDescribe", "ConfigAlter", "ConfigExplain",
    "TransactionDescribe", "TransactionAbort", "TierStatus", "TierFlush", "ErasureList", "ErasureStart",
]

/// Gives every text of a request the name `orders`, every list an element, and asks for a rehearsal.
private struct Filler: FieldVisitor {
    mutating func field<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ value: inout Value, since: Since
    ) throws(DecodeError) {
        // Super users alone may say so, whatever the rules.
        if "\(name)" != "ignoresPolicies" { value = try filled() }
    }

    mutating func field<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ value: inout Value?, since: Since
    ) throws(DecodeError) { value = try filled() as Value }

    mutating func field<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ values: inout [Value], since: Since
    ) throws(DecodeError) { values = [try filled()] }

    private mutating func filled<Value: FieldValue>() throws(DecodeError) -> Value {
        let value: Any =
            switch Value.zero {
            case is String: "orders"
            case is Bool: true
            case let message as any Message: try fill(message)
            case let name as any MessageEnum: first(name)
            case let zero: zero
            }
        guard let value = value as? Value else { preconditionFailure("\(Value.self) became \(type(of: value))") }
        return value
    }

    mutating func fill<Content: Message>(_ message: Content) throws(DecodeError) -> Content {
        var message = message
        try message.fields(&self)
        return message
    }

    private func first<Name: MessageEnum>(_ name: Name) -> Name { Name.allCases.first { $0 != .unspecified } ?? name }
}

@Suite("Admin: who may ask what", .serialized, .timeLimit(.minutes(5)))
struct AccessGateTests {
    private static let settings = ["authorizer.class.name": "StandardAuthorizer"]

    /// The node of these tests believes who says that it is one: nobody else may do anything yet.
    private static func administrator(_ node: AdminNode) throws -> AdminClient {
        try AdminClient(address: node.address, hello: .node(NodeID(7), role: .broker, clusterID: ""))
    }

    private static func client(_ user: String?, _ password: String, of node: AdminNode) throws -> AdminClient {
        try AdminClient(
            address: node.address,
            credentials: RPCCredentials(login: user.map { (user: $0, password: password, mechanism: .scramSHA256) }))
    }

    @Test("every method is refused to those who may not ask, and to nobody else")
    func everyMethod() async throws {
        try await AdminNode.with(Self.settings) { node in
            let administrator = try Self.administrator(node)
            for caller in Caller.allCases where caller != .anonymous {
                try await administrator.setPassword("secret", of: "\(caller)", for: .scramSHA256)
            }
            try await administrator.alterAccess(adding: Caller.allCases.flatMap(\.rules))
            for caller in Caller.allCases {
                let client = try Self.client(caller == .anonymous ? nil : "\(caller)", "secret", of: node)
                for method in Admin.catalogue where method.descriptor != Admin.authenticate.descriptor {
                    let error = await Self.failure(of: method, at: client)
                    let isRefused = error?.code == .unauthorized
                    #expect(
                        isRefused != caller.mayAsk(method.descriptor),
                        "\(method.descriptor.name) of \(caller): \(error.map { "\($0)" } ?? "served")")
                }
                await client.close()
            }
            await administrator.close()
        }
    }

    private static func failure<Method: DeclaredMethod>(of method: Method, at client: AdminClient) async -> RPCError? {
        guard let method = method as? UnaryMethod<Method.Request, Method.Response> else {
            preconditionFailure("\(method.descriptor.name) has items")
        }
        var filler = Filler()
        do {
            _ = try await client.rpc.call(method, try filler.fill(Method.Request()))
            return nil
        } catch {
            return error as? RPCError
        }
    }

    @Test("a rule that is bound to a topic is listed with its id, and goes with it")
    func boundRules() async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 1)
            var rule = Caller.literal.rules[0]
            (rule.host, rule.topicID) = ("*", try await node.client.topics().first { $0.name == "orders" }?.topicID)
            try await node.client.alterAccess(adding: [rule])
            let listed = try await node.client.accessRules()
            #expect(listed.bindsRules && listed.rules == [rule])
            _ = try await node.client.deleteTopics(["orders"])
            #expect(try await node.client.accessRules().rules.isEmpty)
            let stale = await #expect(throws: RPCError.self) { try await node.client.alterAccess(adding: [rule]) }
            #expect(stale?.code == .notFound)
        }
    }

    @Test("only a portal may add to the audit log, not even a broker")
    func auditAppend() async throws {
        try await AdminNode.with(Self.settings) { node in
            let action = Admin.AuditedAction.with { ($0.person, $0.action) = ("ann@example.com", "TopicDelete") }
            let broker = try Self.administrator(node)
            let refusal = await #expect(throws: RPCError.self) { try await broker.appendAudit([action]) }
            #expect(refusal?.code == .unauthorized)
            let portal = try AdminClient(
                address: node.address, hello: .node(.none, role: .portal, clusterID: "", wants: .broker))
            #expect(try await portal.appendAudit(Array(repeating: action, count: 501)))
            await broker.close()
            await portal.close()
        }
    }

    @Test("lists leave out what a client may not see, and what it may not see looks like nothing")
    func lists() async throws {
        try await AdminNode.with(Self.settings) { node in
            let administrator = try Self.administrator(node)
            for topic in ["orders", "salaries"] { _ = try await administrator.createTopic(topic, partitions: 1) }
            try await administrator.setPassword("secret", of: "literal", for: .scramSHA256)
            try await administrator.alterAccess(adding: Caller.literal.rules)
            let client = try Self.client("literal", "secret", of: node)
            #expect(try await client.topics().map(\.name) == ["orders"])
            #expect(try await client.partitions().map(\.topic) == ["orders"])
            let (hidden, missing) = await (
                #expect(throws: RPCError.self) { try await client.describeTopics(["salaries"]) },
                #expect(throws: RPCError.self) { try await client.describeTopics(["wages"]) }
            )
            #expect(hidden?.message == "User:literal may not describe topic 'salaries'")
            #expect(missing?.message == "User:literal may not describe topic 'wages'")
            // No suggestion tells a name that the client may not see.
            let near = await #expect(throws: RPCError.self) { try await client.createTopic("salarie", partitions: 1) }
            #expect(near?.description.contains("salaries") == false)
            await client.close()
            await administrator.close()
        }
    }

    @Test("a password lets in, another does not, and one that is taken away ends what it let in")
    func passwords() async throws {
        try await AdminNode.with(Self.settings) { node in
            let administrator = try Self.administrator(node)
            try await administrator.setPassword("secret", of: "wildcard", for: .scramSHA256)
            try await administrator.alterAccess(adding: Caller.wildcard.rules)
            let client = try Self.client("wildcard", "secret", of: node)
            #expect(try await client.users().map(\.name) == ["wildcard"])
            for (user, password) in [("wildcard", "guess"), ("nobody", "secret")] {
                let stranger = try Self.client(user, password, of: node)
                let error = await #expect(throws: RPCError.self) { try await stranger.users() }
                #expect(error?.code == .unauthorized && error?.message == "the login failed")
                await stranger.close()
            }
            try await administrator.removePassword(of: "wildcard", for: .scramSHA256)
            let error = await #expect(throws: RPCError.self) { try await client.users() }
            #expect(error?.code == .unauthorized)
            await client.close()
            await administrator.close()
        }
    }

    @Test("a node may create what the policies forbid, and no user whom rules allow it")
    func exceptions() async throws {
        try await AdminNode.with(Self.settings) { node in
            let administrator = try Self.administrator(node)
            try await administrator.setPassword("secret", of: "wildcard", for: .scramSHA256)
            try await administrator.alterAccess(adding: Caller.wildcard.rules)
            let client = try Self.client("wildcard", "secret", of: node)
            let policy = Admin.TopicPolicy.with {
                $0.name = "sizes"
                $0.rules = [.with { ($0.subject, $0.constraint) = ("partitions", "..2") }]
            }
            try await client.alterPolicies(setting: [policy])
            #expect(try await client.policies().map(\.topics) == ["*"])
            #expect(try await client.testTopic(name: "orders", partitions: 3).map(\.validValue) == ["2"])

            let topic = Admin.NewTopic.with { ($0.name, $0.partitionCount) = ("orders", 3) }
            #expect(try await administrator.createTopics([topic]).map(\.error?.reason) == ["POLICY_VIOLATION"])
            let error = await #expect(throws: RPCError.self) {
                try await client.createTopics([topic], ignoresPolicies: true)
            }
            #expect(error?.code == .unauthorized)
            #expect(try await administrator.createTopics([topic], ignoresPolicies: true).map(\.error) == [nil])
            #expect(try await client.testPolicies().violations.map(\.topic) == ["orders"])
            await client.close()
            await administrator.close()
        }
    }

    @Test("rules and roles are changed all or not at all")
    func wholeRequests() async throws {
        try await AdminNode.with { node in
            let client = node.client
            var wrong = Caller.literal.rules[0]
            wrong.host = "orders.example.org"
            let error = await #expect(throws: RPCError.self) {
                try await client.alterAccess(adding: [Caller.literal.rules[1], wrong])
            }
            #expect(error?.code == .invalidRequest)
            #expect(try await client.accessRules().rules.isEmpty)

            try await client.alterAccess(adding: Caller.literal.rules, validateOnly: true)
            #expect(try await client.accessRules().rules.isEmpty)
            try await client.alterAccess(adding: Caller.literal.rules)
            let found = try await client.accessRules(.with { $0.resourceType = "topic" })
            #expect(found.rules.map(\.resourceName) == ["orders"] && !found.isEnforced)
            #expect(try await client.alterAccess(removing: [.with { $0.principal = "User:literal" }]).count == 3)

            try await client.alterRole("auditors", adding: ["ann", "bob"])
            _ = await #expect(throws: RPCError.self) {
                try await client.alterRole("auditors", adding: ["*"], removing: ["ann"])
            }
            try await client.alterRole("auditors", removing: ["bob"])
            #expect(try await client.users().map(\.name) == ["ann"])
            #expect(try await client.users().first?.roles == ["auditors"])
        }
    }
}
