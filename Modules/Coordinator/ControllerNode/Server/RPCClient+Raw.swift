// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Transport
package import WireProtocol

extension RPCClient {
    /// One request, one response, on the loop and without a task.
    func callRaw<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ request: Request, _ deadlineMilliseconds: Int64,
        _ done: @escaping (Result<Response, RPCError>) -> Void
    ) -> RPCRawStream {
        openRaw(method, Payload(request), deadlineMilliseconds: deadlineMilliseconds) { event in
            guard case .ended(let result) = event else { return }
            done(
                result.flatMap { payload in
                    do throws(DecodeError) {
                        return .success(try payload.decoded())
                    } catch {
                        return .failure(RPCError(.internalFault, "the \(Response.name) does not decode: \(error)"))
                    }
                })
        }
    }
}

extension ShardLoop {
    /// Asks several nodes at once, each over a connection of its own. The answers are in the order of the addresses.
    package func askEach<Request, Response>(
        _ addresses: [NetworkAddress], as hello: Hello, _ method: UnaryMethod<Request, Response>, _ request: Request,
        withinMilliseconds milliseconds: Int64
    ) async -> [(address: NetworkAddress, answer: Result<Response, RPCError>)] {
        let clients = addresses.map {
            RPCClient(address: $0, hello: hello, connectMilliseconds: milliseconds, loop: self)
        }
        let calls = clients.map { $0.open(method, request, deadlineMilliseconds: milliseconds) }
        var answers: [(NetworkAddress, Result<Response, RPCError>)] = []
        for (client, call) in zip(clients, calls) {
            do throws(RPCError) { answers.append((client.address, .success(try await call.response()))) } catch {
                answers.append((client.address, .failure(error)))
            }
            await client.close()
        }
        return answers
    }
}

extension RPCLimits {
    /// Limits for connections between nodes that monitor each other: silence is detected within seconds.
    static var betweenControllers: RPCLimits {
        var limits = RPCLimits()
        limits.pingAfterMilliseconds = 2_000
        limits.pingTimeoutMilliseconds = 2_000
        limits.handshakeMilliseconds = 2_000
        return limits
    }
}
