// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Primitives
public import WireProtocol

/// The methods that a node serves, with one handler each.
///
/// A `raw` handler is for the hot path and runs on the connection's loop, with plain calls and callbacks. The other
/// handlers are `async` and are for the control plane: each runs on the global pool in its own task, which is cancelled
/// when the call is abandoned. If a handler throws an `RPCError`, the caller gets that error; any other error becomes
/// `.internalFault`.
public struct RPCService: Sendable {
    typealias Handler = @Sendable (RPCCall) -> Void

    private(set) var handlers: [MethodID: (handler: Handler, method: MethodDescriptor)] = [:]
    /// The `async` handlers of unary methods, which need no connection.
    private(set) var unary: [MethodID: @Sendable (Payload, RPCContext) async throws -> Payload] = [:]
    /// For a method here, gives the index of the loop that should serve a request, or nil for any loop. If that is the
    /// first call of a connection, the connection moves there before the handler is called.
    package var preferredLoops: [MethodID: @Sendable (Payload) -> Int?] = [:]
    /// The methods that have a handler.
    public var methods: [MethodDescriptor] { handlers.values.map(\.method).sorted { $0.id < $1.id } }

    /// Called before the handler of a mutating method, which does not run if this returns an error. It takes effect
    /// together with `afterChange`.
    public var refusalOfChange: (@Sendable (MethodDescriptor, any Message, ClientIdentity) async -> RPCError?)?
    /// Called after the handler of a mutating method and before the caller is answered. Set it before registering
    /// handlers.
    public var afterChange: (@Sendable (RPCChange) async -> Void)?

    public init() {}

    /// Registers a handler that runs on the connection's loop. It may keep `call` and answer later.
    ///
    /// - Precondition: The method has no handler yet. The same holds for every `on` method.
    public mutating func raw<Request, Response, ClientItem, ServerItem>(
        _ method: Method<Request, Response, ClientItem, ServerItem>, _ body: @escaping @Sendable (RPCCall) -> Void
    ) {
        precondition(handlers[method.id] == nil, "\(method.descriptor.name) has two handlers")
        handlers[method.id] = (body, method.descriptor)
    }

    /// One request, one response.
    public mutating func on<Request, Response>(
        _ method: UnaryMethod<Request, Response>,
        _ body: @escaping @Sendable (Request, RPCContext) async throws -> Response
    ) {
        let afterChange = method.descriptor.isMutating ? afterChange : nil
        let refusalOfChange = refusalOfChange
        let answer: @Sendable (Payload, RPCContext) async throws -> Response = { payload, context in
            let request: Request = try payload.decodedRequest()
            guard let afterChange else { return try await body(request, context) }
            if let refusal = await refusalOfChange?(method.descriptor, request, context.client) { throw refusal }
            let result: Result<Response, any Error>
            do { result = .success(try await body(request, context)) } catch { result = .failure(error) }
            await afterChange(
                RPCChange(
                    method: method.descriptor, client: context.client, request: request,
                    result: result.map { $0 as any Message }.mapError { RPCError(endingCall: $0) }))
            return try result.get()
        }
        raw(method) { call in RPCServerTask.run(call) { _ in try await answer(call.request, RPCContext(call)) } }
        unary[method.id] = { Payload(try await answer($0, $1)) }
    }

    /// One request, items to the caller, one response.
    public mutating func on<Request, ServerItem, Response>(
        _ method: ServerStreamingMethod<Request, ServerItem, Response>,
        _ body:
            @escaping @Sendable (Request, RPCItemWriter<ServerItem>, RPCContext) async throws -> Response
    ) {
        raw(method) { call in
            RPCServerTask.run(call) { _ in
                try await body(try call.request.decodedRequest(), RPCItemWriter(call), RPCContext(call))
            }
        }
    }

    /// One request, items from the caller, one response.
    public mutating func on<Request, ClientItem, Response>(
        _ method: ClientStreamingMethod<Request, ClientItem, Response>,
        _ body:
            @escaping @Sendable (Request, RPCItems<ClientItem>, RPCContext) async throws -> Response
    ) {
        raw(method) { call in
            RPCServerTask.run(call) { inbox in
                try await body(try call.request.decodedRequest(), RPCItems(inbox), RPCContext(call))
            }
        }
    }

    /// One request, items both ways, one response.
    public mutating func on<Request, Response, ClientItem, ServerItem>(
        _ method: Method<Request, Response, ClientItem, ServerItem>,
        _ body:
            @escaping @Sendable (Request, RPCItems<ClientItem>, RPCItemWriter<ServerItem>, RPCContext) async throws ->
            Response
    ) {
        raw(method) { call in
            RPCServerTask.run(call) { inbox in
                try await body(
                    try call.request.decodedRequest(), RPCItems(inbox), RPCItemWriter(call), RPCContext(call))
            }
        }
    }
}

/// A completed call of a mutating method, with its result.
public struct RPCChange: Sendable {
    public let method: MethodDescriptor
    public let client: ClientIdentity
    public let request: any Message
    public let result: Result<any Message, RPCError>
}

extension Payload {
    fileprivate func decodedRequest<Request: Message>() throws(RPCError) -> Request {
        do throws(DecodeError) {
            return try decoded()
        } catch {
            throw RPCError(.invalidRequest, "the \(Request.name) does not decode: \(error)")
        }
    }
}
