// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaFrontEnd
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import Transport
internal import WireProtocol

/// Logins over our own RPC: the same exchange as on SASL listeners, in calls of `Admin.authenticate`.
struct RPCLoginHandler {
    private static let busy = RPCError(.overloaded, "too many logins are in progress", remedy: "Try again.")

    let shard: BrokerShard

    /// Handles one step of a caller's SASL exchange.
    func authenticate(_ call: RPCCall) {
        let request: Authentication.AuthenticateRequest
        do throws(DecodeError) { request = try call.request.decoded() } catch {
            return call.fail(RPCError(.invalidRequest, "the request does not decode: \(error)"))
        }
        let served = shard.node.settings.mechanisms(of: call.isEncrypted ? .saslSSL : .saslPlaintext)
            .filter(SaslMechanism.builtIn.contains)
        guard let mechanism = served.first(where: { $0.rawValue == request.mechanism }) else {
            let isKerberos = request.mechanism == SaslMechanism.gssapi.rawValue
            let cause = isKerberos ? "is Kerberos, which only Kafka's listeners take" : "is not enabled here"
            let choices = served.isEmpty ? "a client certificate" : served.map(\.rawValue).joined(separator: " or ")
            return call.fail(
                RPCError(.refused, "the mechanism '\(request.mechanism)' \(cause)", remedy: "Use \(choices)."))
        }
        var server = call.exchange ?? SaslServer(mechanism, nonce: SaslNonce.make())
        call.exchange = nil
        guard server.mechanism == mechanism else {
            return proceed(LoginWorker.Answer(step: .refused(user: nil, .malformed)), mechanism, call)
        }
        guard mechanism.revealsSecret else {
            let step = server.receive(request.message.array, knowing: shard.image.security)
            if case .challenge = step { call.exchange = server }
            return proceed(LoginWorker.Answer(step: step, credential: server.credential), mechanism, call)
        }
        let isTaken = KafkaService.of(shard).shared.logins?.receive(request.message.array, by: server, for: shard) {
            shard, checked in
            Self(shard: shard).proceed(checked, mechanism, call)
        }
        if isTaken != true { call.fail(Self.busy) }
    }

    private func proceed(_ checked: LoginWorker.Answer, _ mechanism: SaslMechanism, _ call: RPCCall) {
        guard !checked.isBusy else { return call.fail(Self.busy) }
        switch LoginHandler(shard: shard).judge(
            checked, by: mechanism, of: call.client, ClientLabel(software: call.peer.software))
        {
        case .challenge(let message): call.respond(Payload(.answer(message, isComplete: false)))
        case .loggedIn(let client, let message, let milliseconds):
            call.loggedIn(as: client, forMilliseconds: milliseconds)
            call.respond(Payload(.answer(message, isComplete: true)))
        case .refused(let reason):
            // Every wrong login gets the same message, after a delay that slows down password guessing.
            shard.schedule(afterMilliseconds: LoginHandler.refusalMilliseconds) {
                if let obstacle = reason.obstacle { return call.fail(.uncheckedLogin(obstacle)) }
                call.fail(
                    RPCError(
                        .unauthorized, "the login failed", remedy: "Check the user, the password and the mechanism."))
            }
        }
    }
}

extension Message where Self == Authentication.AuthenticateResponse {
    fileprivate static func answer(_ message: [UInt8], isComplete: Bool) -> Self {
        .with { ($0.message, $0.isComplete) = (SharedBytes(message), isComplete) }
    }
}
