// SPDX-License-Identifier: Apache-2.0

/// A setting that makes a client leave a silent broker soon. The raw value is librdkafka's name.
///
/// - SeeAlso: docs/guides/clients.md
public enum ClientTimeout: String, CaseIterable, Sendable {
    case request = "socket.timeout.ms"
    case connection = "socket.connection.setup.timeout.ms"
    case reconnection = "reconnect.backoff.max.ms"

    var javaNames: [String] {
        switch self {
        case .request: ["request.timeout.ms"]
        case .connection: [rawValue, "socket.connection.setup.timeout.max.ms"]
        case .reconnection: [rawValue]
        }
    }

    /// The timeouts for the clients of a tenant with this quota, by librdkafka's names.
    public static func settings(milliseconds: Int, under quota: TenantQuota) -> [String: String] {
        var settings = [connection.rawValue: "\(milliseconds)", reconnection.rawValue: "1000"]
        // librdkafka counts a quota's wait against this timeout. It then connects anew, and so skips the wait.
        if quota.produced == nil, quota.consumed == nil { settings[request.rawValue] = "\(milliseconds)" }
        return settings
    }
}

extension [String: String] {
    /// The timeouts among the settings of a librdkafka client.
    public var timeouts: [String: String] { filter { ClientTimeout(rawValue: $0.key) != nil } }
}
