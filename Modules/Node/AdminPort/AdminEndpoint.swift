// SPDX-License-Identifier: Apache-2.0

internal import HTTPRouting
public import NodeRuntime
public import Settings
public import Transport

/// The admin port of a broker, a controller or a portal, where operators read `/metrics`, `/healthz` and `/readyz`.
public struct AdminEndpoint: Sendable {
    private let listener: HTTPListener

    /// Where it listens; the real port when 0 was asked for.
    public var address: NetworkAddress { listener.address }

    /// Listens on `myelin.admin.port`, on a thread of its own.
    ///
    /// - Parameter host: A numeric address, usually that of the node's main listener.
    /// - Throws: `ListenerFault`, `AdminTLSFault`.
    public init(for node: some ObservedNode, host: String, _ settings: BrokerSettings) async throws {
        let tls: TLSContext?
        do { tls = settings[.adminEncrypted] ? try Self.tls(settings) : nil } catch {
            throw AdminTLSFault(fault: error)
        }
        let pages = AdminPages(of: node, host: host, settings)
        var limits = HTTPLimits()
        limits.descriptorReserve = .half
        listener = try await HTTPListener.bind(host: host, port: settings[.adminPort], limits: limits, tls: tls) {
            await pages.answer($0)
        }
    }

    /// Stops listening and cuts open connections.
    public func shutDown() async { await listener.shutDown() }

    private static func tls(_ settings: BrokerSettings) throws(TLSFault) -> TLSContext {
        var files = TLSSettings(settings.asSeen(by: .admin))
        guard files.certificatePath != nil else { throw .noOwnCertificate }
        // Health checks show no certificate.
        files.clientCertificates = files.trustPath == nil ? .none : .requested
        return try TLSContext(files)
    }
}

/// The node's TLS files cannot serve `myelin.admin.tls`.
public struct AdminTLSFault: Error, CustomStringConvertible {
    let fault: TLSFault

    public var description: String { "TLS of listener admin: \(fault)" }
}
