// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import NodeRuntime
internal import Primitives
internal import Shard
internal import Transport

extension LoginHandler {
    /// Starts a SASL exchange with the mechanism that the client chose.
    func saslHandshake(_ request: SaslHandshakeRequest, _ context: RequestContext) {
        var response = SaslHandshakeResponse()
        let connection = context.connection
        let offered = mechanisms(of: connection)
        response.mechanisms = offered.map(\.rawValue)
        if connection.listener?.securityProtocol.demandsLogin != true || connection.login.isChecking {
            response.errorCode = ErrorCode.illegalSASLState.rawValue
        } else if let mechanism = offered.first(where: { $0.rawValue == request.mechanism }) {
            begin(mechanism, isBare: context.version == 0, on: connection)
        } else {
            response.errorCode = ErrorCode.unsupportedSASLMechanism.rawValue
        }
        context.respond(response)
    }

    /// Starts a GSSAPI exchange if `frame` is a Kerberos ticket, which sarama before 1.46.1 sends without a handshake.
    func maybeSkipHandshake(before frame: SharedBytes, on connection: KafkaConnection) {
        // This is the tag of RFC 2743, 3.1. No API key begins with it.
        var reader = ByteReader(frame)
        guard case .none = connection.login.exchange, (try? reader.readInt8()) == 0x60 else { return }
        if mechanisms(of: connection).contains(.gssapi) { return begin(.gssapi, isBare: true, on: connection) }
        shard.logger.warning(
            "a client at \(connection.client.host) sends a Kerberos ticket, but GSSAPI is not enabled: disconnecting it",
            limitedBy: "ticket without GSSAPI")
    }

    private func mechanisms(of connection: KafkaConnection) -> [SaslMechanism] {
        connection.listener.map { shard.node.settings.mechanisms(of: $0.securityProtocol) } ?? []
    }

    private func begin(_ mechanism: SaslMechanism, isBare: Bool, on connection: KafkaConnection) {
        connection.login.exchange =
            mechanism == .gssapi ? .kerberos(nil) : .underWay(SaslServer(mechanism, nonce: SaslNonce.make()))
        connection.login.isBare = isBare
        // One message of GSSAPI is empty.
        if isBare { (connection.stream as? FrameConnection)?.frameByteCountMin = 0 }
    }
}
