// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
public import HTTPRouting
internal import SchemaRegistry
internal import Synchronization
public import Transport

/// The registry's HTTP port.
public struct RegistryListener: Sendable {
    private let listener: HTTPListener

    /// - Parameters:
    ///   - section: The service that shares the port.
    ///   - port: 0: any free one.
    public init(for service: RegistryService, beside section: any HTTPSection, port: Int, _ terms: HTTPTerms)
        async throws(ListenerFault)
    {
        var limits = HTTPLimits()
        // Room for a schema of the largest size with all its quotes escaped, and for its rules.
        limits.bodyByteCountMax = 3 << 20
        // Every serializer of every client keeps a connection.
        limits.connectionCountMax = 1_000
        listener = try await HTTPListener.bind(
            host: terms.host, port: port, limits: limits, tls: terms.tls, section: section,
            refuse: { status, reason, _ in HTTPResponse(RegistryRefusal(code: status, reason)) }
        ) { request in
            do throws(RegistryRefusal) {
                return await service.answer(request, from: try await Self.client(of: request, service.host, terms))
            } catch {
                var response = HTTPResponse(error, as: MediaType.answering(request))
                if error.status == 401 {
                    response.headers["www-authenticate"] = "Basic realm=\"myelin\", charset=\"UTF-8\""
                }
                return response
            }
        }
        let advertised = NetworkAddress(host: terms.advertisedHost, port: listener.address.port)
        service.listenerURL.withLock { $0 = "\(terms.tls == nil ? "http" : "https")://\(advertised)" }
    }

    public func shutDown() async { await listener.shutDown() }

    private static func client(
        of request: HTTPRequest, _ host: any RegistryHost, _ terms: HTTPTerms
    ) async throws(RegistryRefusal) -> ClientIdentity {
        // A page of another site must not reach a registry that is open to its visitor's machine.
        guard request.method == "GET" || request.headers["sec-fetch-site"] != "cross-site" else {
            throw .denied("The registry takes no requests from pages of other sites.")
        }
        let isPrivate = terms.tls != nil || NetworkAddress(host: request.host, port: 0).isLoopback
        guard request.headers["authorization"] == nil || isPrivate || terms.takesSecretsInPlaintext else {
            throw RegistryRefusal(
                code: 401, "Passwords and tokens are taken over TLS only, unless myelin.sasl.plaintext.secrets is set.")
        }
        let client: ClientIdentity?
        do { client = try await host.authenticate(request) } catch {
            throw RegistryRefusal(code: 503, "The login cannot be checked: \(error).")
        }
        guard let client else {
            throw RegistryRefusal(code: 401, "The user, the password or the token is wrong.")
        }
        guard client.proof != .none || !terms.demandsLogin else {
            throw RegistryRefusal(code: 401, "The registry needs a user and a password, a token, or a certificate.")
        }
        return client
    }
}
