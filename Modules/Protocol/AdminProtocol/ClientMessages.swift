// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let clientList =
        UnaryMethod<ClientListRequest, ClientListResponse>(0x015d, "ClientList", since: FeatureLevel(2))

    /// Which clients the brokers know. A client must pass every filter that is set.
    public struct ClientListRequest: Message {
        public var user = ""  // field 1 since 2
        /// The teams whose users are listed.
        public var teams: [String] = []  // field 2 since 2
        /// A topic that the client has written or read, or that its last refusal names.
        public var topic = ""  // field 3 since 2
        /// With `isThrottled`, a client has to be one of the two.
        public var isRefused = false  // field 4 since 2
        public var isThrottled = false  // field 5 since 2
        /// Set by the broker that asks the others.
        public var localOnly = false  // field 6 since 2
        public init() {}
    }

    public struct ClientListResponse: Message {
        /// Refused and throttled clients come first.
        public var clients: [ClientInfo] = []  // field 1 since 2
        /// The teams of which clients may be missing for lack of room. The empty name stands for users of no team.
        public var cutTeams: [String] = []  // field 2 since 2
        /// Whether clients of any team may be missing.
        public var isCutForAll = false  // field 3 since 2
        /// The brokers whose clients are missing.
        public var unreachable: [BrokerFailure] = []  // field 4 since 2
        public init() {}
    }

    /// The connections that have one user, client id, address and protocol. The client has chosen most of its texts.
    public struct ClientInfo: Message {
        public var user = ""  // field 1 since 2
        /// Whether these are failed logins, so that `user` is only the name that somebody has tried.
        public var isLoginFailed = false  // field 2 since 2
        public var clientID = ""  // field 3 since 2
        public var host = ""  // field 4 since 2
        /// `kafka`, `rpc` or `http`.
        public var protocolName = ""  // field 5 since 2
        /// The library and its version; empty if the client has named none.
        public var software = ""  // field 6 since 2
        public var brokers: [NodeID] = []  // field 7 since 2
        public var connectionCount: Int32 = 0  // field 8 since 2
        public var lastSeenAt = Timestamp(0)  // field 9 since 2
        /// The rates are those of the last minute.
        public var requestsPerSecond: Double = 0  // field 10 since 2
        public var writtenBytesPerSecond: Double = 0  // field 11 since 2
        public var readBytesPerSecond: Double = 0  // field 12 since 2
        public var writtenTopics: [String] = []  // field 13 since 2
        public var readTopics: [String] = []  // field 14 since 2
        /// Whether it has used further topics.
        public var hasMoreTopics = false  // field 15 since 2
        /// Present if a quota has made it wait within the last minute.
        public var throttle: ClientThrottle?  // field 16 since 2
        public var refusal: ClientRefusal?  // field 17 since 2
        /// Whether the failed logins name neither a user with a password nor an application.
        public var isUnknownUser = false  // field 18 since 2
        public init() {}
    }

    /// The waits of a client that have followed each other with pauses of less than a minute.
    public struct ClientThrottle: Message {
        /// The key of the quota that has caused the latest wait.
        public var quota = ""  // field 1 since 2
        public var since = Timestamp(0)  // field 2 since 2
        /// The sum of the waits, on the broker where it is greatest.
        public var milliseconds: Int64 = 0  // field 3 since 2
        /// The quota of its user or client id, on each broker.
        public var limit: Double?  // field 4 since 2
        /// The quota of its team, in the whole cluster.
        public var teamLimit: Double?  // field 5 since 2
        public init() {}
    }

    /// A client's last refusal, and how many there were. It does not tell whether the resource exists.
    public struct ClientRefusal: Message {
        public var time = Timestamp(0)  // field 1 since 2
        /// The name of the API or method, or `Login`.
        public var action = ""  // field 2 since 2
        /// Such as `topic` or `group`; empty for a login.
        public var resourceKind = ""  // field 3 since 2
        public var resource = ""  // field 4 since 2
        /// A clause, such as "the password is wrong".
        public var cause = ""  // field 5 since 2
        /// The operation that no ACL allows; empty for other causes. For a refused look at a topic's metadata, it is
        /// the operation that the client seems to prepare.
        public var missingOperation = ""  // field 6 since 2
        /// Whether an ACL allows it by now.
        public var isGranted = false  // field 7 since 2
        /// The refusals since `firstTime`. The count begins anew when a broker restarts, or forgets the client.
        public var count: Int64 = 0  // field 8 since 2
        public var firstTime = Timestamp(0)  // field 9 since 2
        public var lastMinuteCount: Int64 = 0  // field 10 since 2
        public init() {}
    }
}
