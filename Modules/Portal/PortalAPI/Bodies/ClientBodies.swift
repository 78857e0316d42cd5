// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import Primitives
internal import Text
internal import WireProtocol

/// At most 2,000 clients, the refused and throttled ones first.
package struct ClientList: APIBody {
    package var clients: [ClientView] = []
    /// Whether clients may be missing for lack of room.
    package var isCut = false
    /// Why some brokers' clients are missing, with one entry for each broker.
    package var notChecked: [String] = []

    package init() {}

    package init(_ response: Admin.ClientListResponse) {
        clients = response.clients.map(ClientView.init)
        isCut = response.isCut
        notChecked = response.unreachable.map { "broker \($0.nodeID) was not checked: \($0.error.message)" }
    }

    package static let example = {
        var list = ClientList()
        (list.clients, list.notChecked) = ([.example], ["broker 3 was not checked: …"])
        return list
    }()

    /// Clauses that say what the list lacks.
    package var gaps: [String] {
        notChecked + (isCut ? ["the list is cut, because there are more clients or topics than it has room for"] : [])
    }

    package var lastRefused: ClientView? {
        clients.filter { $0.refusal != nil }.max {
            $0.refusal?.at.timestamp ?? .none < $1.refusal?.at.timestamp ?? .none
        }
    }
}

/// The connections that have one user, client id, address and protocol. The client chooses most of the texts.
package struct ClientView: APIBody {
    package var user, clientId, address: String
    /// Whether these are failed logins. Anybody can try a name, so they need not come from `user`.
    package var isLoginFailed: Bool
    /// `kafka`, `rpc` or `http`.
    package var `protocol`: String
    package var software: String
    package var brokers: [Int32]
    package var connections: Int32
    package var lastSeenAt: Moment
    /// Over the last minute.
    package var requestsPerSecond, writtenBytesPerSecond, readBytesPerSecond: Double
    /// At most 16 of each.
    package var writtenTopics, readTopics: [String]
    package var hasMoreTopics: Bool
    package var throttle: ClientThrottleView?
    package var refusal: ClientRefusalView?

    package static let example = ClientView(
        user: "payments.billing", clientId: "billing-1", address: "10.0.4.17", isLoginFailed: false, protocol: "kafka",
        software: "librdkafka 2.12.0", brokers: [1], connections: 2, lastSeenAt: .example, requestsPerSecond: 4.5,
        writtenBytesPerSecond: 10_240.5, readBytesPerSecond: 0.5, writtenTopics: ["payments.invoices"],
        readTopics: ["payments.orders"], hasMoreTopics: false, throttle: .example, refusal: .example)
    package static let schemaName = "Client"
}

extension ClientView {
    package init(_ info: Admin.ClientInfo) {
        func rounded(_ rate: Double) -> Double { (rate * 100).rounded() / 100 }
        self.init(
            user: info.user, clientId: info.clientID, address: info.host, isLoginFailed: info.isLoginFailed,
            protocol: info.protocolName, software: info.software, brokers: info.brokers.map(\.rawValue),
            connections: info.connectionCount, lastSeenAt: Moment(info.lastSeenAt),
            requestsPerSecond: rounded(info.requestsPerSecond),
            writtenBytesPerSecond: rounded(info.writtenBytesPerSecond),
            readBytesPerSecond: rounded(info.readBytesPerSecond), writtenTopics: info.writtenTopics.sorted(),
            readTopics: info.readTopics.sorted(), hasMoreTopics: info.hasMoreTopics,
            throttle: info.throttle.map {
                ClientThrottleView(
                    quota: $0.quota, since: Moment($0.since), milliseconds: $0.milliseconds, limit: $0.limit,
                    tenantLimit: $0.teamLimit)
            },
            refusal: info.refusal.map {
                ClientRefusalView(
                    at: Moment($0.time), firstAt: Moment($0.firstTime), count: $0.count,
                    lastMinuteCount: $0.lastMinuteCount, action: $0.action, resourceKind: $0.resourceKind,
                    resource: $0.resource, cause: $0.cause, missingOperation: $0.missingOperation,
                    isGranted: $0.isGranted)
            })
    }
}

/// A client's waits for a quota, as long as less than a minute lies between them.
package struct ClientThrottleView: APIBody {
    /// Such as `producer_byte_rate`.
    package var quota: String
    package var since: Moment
    /// The sum of the waits.
    package var milliseconds: Int64
    /// The quota of its user or client id on each broker, and that of its tenant in the whole cluster.
    package var limit, tenantLimit: Double?

    package static let example = ClientThrottleView(
        quota: "producer_byte_rate", since: .example, milliseconds: 12_000, limit: 10_240.5, tenantLimit: 1_048_576.5)
    package static let schemaName = "ClientThrottle"

    /// A clause that names the quota and its limits.
    package var text: String {
        let key = QuotaKey(rawValue: quota)
        func amount(_ limit: Double) -> String {
            key == .producerByteRate || key == .consumerByteRate
                ? "\(Wording.bytes(Int64(min(limit, 1e18))))/s" : Wording.significant(limit)
        }
        let limits = [limit.map { "\(amount($0)) on each broker" }, tenantLimit.map { "\(amount($0)) for its team" }]
            .compactMap(\.self).joined(separator: ", ")
        return "the quota \(quota)\(limits.isEmpty ? "" : " (now \(limits))") has delayed its requests by "
            + "\(Wording.compactDuration(milliseconds: milliseconds)) in all"
    }
}

/// A client's last refusal.
package struct ClientRefusalView: APIBody {
    package var at, firstAt: Moment
    /// The refusals since `firstAt`, of any kind, and those of the last minute.
    package var count, lastMinuteCount: Int64
    /// The name of the request, or `Login`.
    package var action: String
    /// Such as `topic` or `group`, and its name; empty if the refusal is about none.
    package var resourceKind, resource: String
    package var cause: String
    /// The operation that no ACL allows; empty for other causes.
    package var missingOperation: String
    /// Whether an ACL allows it by now.
    package var isGranted: Bool
    /// Whether the application can ask the topic's team for access. Only a portal knows that.
    package var isRequestable: Bool?

    package static let example = ClientRefusalView(
        at: .example, firstAt: .example, count: 12, lastMinuteCount: 3, action: "Produce", resourceKind: "topic",
        resource: "crm.people", cause: "no ACL lets it write this topic", missingOperation: "write", isGranted: false,
        isRequestable: true)
    package static let schemaName = "ClientRefusal"

    /// A clause that says what was refused, and why.
    package var text: String {
        let what = action == "Login" ? "a login failed" : "\(action) was refused"
        return "\(what)\(resource.isEmpty ? "" : " on \(resourceKind) \(resource)"): \(cause)"
    }
}
