// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
package import Transport

extension RPCCredentials {
    /// The credentials with which a service logs in as an application. They trust the same authorities.
    package func replaced(byUser user: String, password: String) throws -> RPCCredentials {
        var credentials = RPCCredentials(login: (user, password, .scramSHA512))
        guard var settings = tls?.settings else { return credentials }
        // With the service's certificate, brokers would give the application the rights of a portal.
        settings.certificatePath = nil
        settings.keyPath = nil
        settings.keyPassword = nil
        settings.inline.certificate = nil
        settings.inline.key = nil
        credentials.tls = try TLSContext(settings)
        return credentials
    }
}
