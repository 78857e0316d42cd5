// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import Synchronization
internal import Transport
internal import WireProtocol

/// The permissions that the requests of a method need.
struct AccessNeeds<Request: Message>: Sendable {
    let of: @Sendable (Request) -> [AccessNeed]

    init(_ needs: @escaping @Sendable (Request) -> [AccessNeed]) { of = needs }

    /// No permission is needed. The response reveals nothing, or only what the client may see.
    static var nothing: Self { Self { _ in [] } }

    static func cluster(_ operation: AccessOperation) -> Self { Self { _ in [.cluster(operation)] } }

    /// - Parameter names: The resources that a request names.
    static func each(
        _ operation: AccessOperation, _ kind: ResourceKind, _ names: @escaping @Sendable (Request) -> [String]
    ) -> Self {
        Self { names($0).map { AccessNeed(operation, kind, $0) } }
    }
}

/// The service of one subject, such as topics or groups.
protocol RPCSubject: Sendable {
    func register(in methods: inout GuardedMethods)
}

/// Registers admin methods with an access check, so that no handler runs for an unauthorized client.
struct GuardedMethods {
    private(set) var service: RPCService
    private let node: NodeHandle

    init(_ service: RPCService, on node: NodeHandle) {
        self.service = service
        self.node = node
    }

    /// Registers a method whose ACLs and limits are those of its operation.
    mutating func on<Request: OperationCall, Response>(
        _ method: UnaryMethod<Request, Response>,
        _ body: @escaping @Sendable (Request, ClientAccess) async throws -> Response
    ) {
        register(method, AccessNeeds { $0.adminOperation.allNeeds }) { request, access in
            if let refusal = request.adminOperation.refusal { throw RPCError(refusal) }
            return try await body(request, access)
        }
    }

    /// Registers a method that only the RPC port offers.
    mutating func on<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ needs: AccessNeeds<Request>,
        _ body: @escaping @Sendable (Request, ClientAccess) async throws -> Response
    ) {
        precondition(!(Request.self is any OperationCall.Type), "\(Request.self) has the ACLs of its operation")
        register(method, needs, body)
    }

    private mutating func register<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ needs: AccessNeeds<Request>,
        _ body: @escaping @Sendable (Request, ClientAccess) async throws -> Response
    ) {
        precondition(
            !method.descriptor.isMutating || Request.self is any AuditedCall.Type,
            "\(Request.self) is not an AuditedCall")
        service.on(method) { [node] request, context in
            let access = try await node.access(of: context.client)
            let needs = needs.of(request)
            do throws(RPCError) {
                try access.check(needs)
            } catch {
                // The audit records a refused change with its details.
                if !method.descriptor.isMutating || !node.identity.settings.isAudited {
                    await AuditService(node: node).auditRefusal(
                        of: method.descriptor, access.client, error, lacking: needs.filter { !access.allows($0) })
                }
                throw error
            }
            if access.authorizer?.policy.isRehearsal == true {
                await AuditService(node: node).auditWaiver(
                    of: method.descriptor, access.client, needs.filter { !access.isGranted($0) })
            }
            return try await Suggestions.$ofRequest.withValue(Suggestions()) { try await body(request, access) }
        }
    }
}

extension NodeHandle {
    fileprivate func access(of client: ClientIdentity) async throws(RPCError) -> ClientAccess {
        guard hasAuthorizer || client.proof != .none else {
            return ClientAccess(client: client, authorizer: nil)
        }
        let (authorizer, hasEnded) = await ask { $1(($0.authorizer, $0.image.security.hasEnded(loginOf: client))) }
        guard !hasEnded else { throw .loggedOut(client) }
        return ClientAccess(client: client, authorizer: authorizer)
    }
}
