// SPDX-License-Identifier: Apache-2.0

package import HTTPCalls
internal import Primitives
internal import Transport

/// Where a container fetches its credentials: the agent of EKS Pod Identity, or that of ECS.
///
/// - SeeAlso: https://docs.aws.amazon.com/sdkref/latest/guide/feature-container-credentials.html
package enum ContainerEndpoint {
    private static let ecsAgent = "169.254.170.2"
    private static let agents = [ecsAgent, "169.254.170.23", "fd00:ec2::23"]

    /// The endpoint that the variables name; nil if they name none.
    ///
    /// - Throws: If the token and the keys would cross a network unencrypted. Like botocore, this trusts no host name
    ///   but `localhost`.
    package static func location(in variables: [String: String]) throws(ObjectStoreFault) -> HTTPLocation? {
        let (relative, full) = ("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI")
        guard let url = variables[relative].map({ "http://\(ecsAgent)\($0)" }) ?? variables[full] else { return nil }
        if let location = HTTPLocation(url), location.usesTLS || isLocal(location.server.host) { return location }
        throw ObjectStoreFault(
            .refused,
            variables[relative] != nil
                ? "\(relative) must be a path that begins with /"
                : "\(full) must be an https URL, or an http URL of loopback, \(agents.joined(separator: ", "))")
    }

    /// Whether requests to a host stay on this machine.
    package static func isLocal(_ host: String) -> Bool {
        guard let address = NumericAddress.canonical(host) else { return host.lowercased() == "localhost" }
        return address.hasPrefix("127.") || address == "::1" || agents.contains(address)
    }
}
