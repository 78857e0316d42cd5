// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let accessList = UnaryMethod<AccessListRequest, AccessListResponse>(0x0170, "AccessList")
    public static let accessAlter =
        UnaryMethod<AccessAlterRequest, AccessAlterResponse>(0x0171, "AccessAlter", isMutating: true)
    public static let userList = UnaryMethod<UserListRequest, UserListResponse>(0x0172, "UserList")
    public static let userAlter =
        UnaryMethod<UserAlterRequest, UserAlterResponse>(0x0173, "UserAlter", isMutating: true)
    public static let roleAlter =
        UnaryMethod<RoleAlterRequest, RoleAlterResponse>(0x0174, "RoleAlter", isMutating: true)
    /// Like `userAlter`, but changes only the password with the request's label, and keeps the user's other one.
    public static let userRotate =
        UnaryMethod<UserAlterRequest, UserAlterResponse>(0x0176, "UserRotate", isMutating: true)

    /// One access rule, or a filter in which an empty field matches every rule. Values are spelled as in Kafka's tools.
    public struct AccessRule: Message {
        /// `topic`, `group`, `cluster` or `transactional-id`.
        public var resourceType = ""  // field 1
        public var resourceName = ""  // field 2
        /// `literal` or `prefixed`. A filter may also use `match`, for all rules that apply to the named resource.
        public var patternType = ""  // field 3
        /// `User:ann`, `Role:auditors`, `Group:analysts`.
        public var principal = ""  // field 4
        /// Numeric address, or `*`.
        public var host = ""  // field 5
        /// `read`, `write`, `describe-configs`, …
        public var operation = ""  // field 6
        /// `allow` or `deny`.
        public var permission = ""  // field 7
        /// Binds a literal rule for a topic to the topic with this id, so that it is removed with that topic. A filter
        /// ignores it.
        public var topicID: TopicID?  // field 8
        /// When the cluster removes a rule that allows a user something on one topic. Adding the rule again moves its
        /// end, or takes the end away. A filter ignores it, and so does a cluster below metadata level 15.
        public var expiresAt: Timestamp?  // field 9 since 2
        /// Whether a deny of the same operation takes the rule's place when a time or a mask ends it.
        public var leavesDeny = false  // field 10 since 2
        /// Whether a rule that allows a full read becomes a masked grant when its topic has a mask beyond
        /// `confirmedMasks`. It is ignored where `expiresAt` is.
        public var yieldsToMasks = false  // field 11 since 2
        public var confirmedMasks: [String] = []  // field 12 since 2
        public init() {}
    }

    /// Asks for the access rules that match a filter.
    public struct AccessListRequest: Message {
        public var filter = AccessRule()  // field 1
        /// Whether the caller asks for the next page while the response has `hasMore`.
        public var isPaged = false  // field 2
        /// The last rule of the previous page.
        public var after: AccessRule?  // field 3
        /// Limits the result to the rules of these principals; empty means all.
        public var principals: [String] = []  // field 4
        /// Limits it to the principals that begin with this, such as `Role:` or `User:shop.`.
        public var principalPrefix = ""  // field 5
        /// Limits it to the resource names that begin with one of these; empty means all.
        public var resourcePrefixes: [String] = []  // field 6
        public init() {}
    }

    public struct AccessListResponse: Message {
        /// By resource, then principal.
        public var rules: [AccessRule] = []  // field 1
        /// Whether the cluster enforces the rules, that is, whether `authorizer.class.name` is set.
        public var isEnforced = false  // field 2
        /// Always true. Portals of 0.6.0 read it.
        public var bindsRules = false  // field 3
        /// Whether another page follows.
        public var hasMore = false  // field 4
        /// Always true. Portals of 0.6.0 read it.
        public var usesTeamRoles = false  // field 5
        /// The time by which the cluster expires rules; nil while its metadata level is too low for that.
        public var expiryTime: Timestamp?  // field 6 since 2
        public init() {}
    }

    /// Adds rules and removes those that match the filters in `removed`, atomically.
    public struct AccessAlterRequest: Message {
        public var added: [AccessRule] = []  // field 1
        public var removed: [AccessRule] = []  // field 2
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 3
        public init() {}
    }

    public struct AccessAlterResponse: Message {
        /// The rules that matched the filters.
        public var removed: [AccessRule] = []  // field 1
        public init() {}
    }

    /// Describes a user's passwords for one SCRAM mechanism without revealing their keys.
    public struct UserCredential: Message {
        /// `SCRAM-SHA-256` or `SCRAM-SHA-512`.
        public var mechanism = ""  // field 1
        public var iterations: Int32 = 0  // field 2
        /// The salt, which a second password must share. Every SCRAM challenge tells it too.
        public var salt = SharedBytes.empty  // field 3
        /// The label of each password, oldest first; empty text for one without a label.
        public var labels: [String] = []  // field 4
        public init() {}
    }

    /// A user who can log in or has a role.
    public struct UserInfo: Message {
        public var name = ""  // field 1
        public var credentials: [UserCredential] = []  // field 2
        /// Sorted.
        public var roles: [String] = []  // field 3
        public var isGroup = false  // field 10
        /// The external identities that log in as this user, sorted.
        public var identities: [Identity] = []  // field 4
        public init() {}
    }

    /// Asks for the users that the cluster knows.
    public struct UserListRequest: Message {
        /// Asks for this user only.
        public var name: String?  // field 1
        /// Whether the caller asks for the next page while the response has `hasMore`.
        public var isPaged = false  // field 2
        /// The last user of the previous page.
        public var after: String?  // field 3
        /// Limits the result to the names that begin with one of these; empty means all.
        public var prefixes: [String] = []  // field 4
        /// Limits it to the users that have a role.
        public var hasRoles = false  // field 5
        /// Asks for the groups that have a role, in place of the users.
        public var ofGroups = false  // field 10
        /// Limits it to the users that have an external identity.
        public var hasIdentities = false  // field 6
        public init() {}
    }

    public struct UserListResponse: Message {
        /// By name.
        public var users: [UserInfo] = []  // field 1
        /// Whether another page follows.
        public var hasMore = false  // field 2
        public init() {}
    }

    /// Gives a user a password, or takes one away. The caller derives the keys, so that the password does not travel.
    public struct UserAlterRequest: Message {
        public var name = ""  // field 1
        public var mechanism = ""  // field 2
        /// The SCRAM iteration count; 0 deletes the credential.
        public var iterations: Int32 = 0  // field 3
        public var salt = SharedBytes.empty  // field 4
        public var storedKey = SharedBytes.empty  // field 5
        public var serverKey = SharedBytes.empty  // field 6
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 7
        /// The caller's name for the password.
        public var label = ""  // field 8
        /// Lets webhooks that are signed in this scheme with `webhookKey` stand for the password; empty if none may.
        public var webhookScheme = ""  // field 9
        public var webhookKey = SharedBytes.empty  // field 10
        public init() {}
    }

    public struct UserAlterResponse: Message {
        public init() {}
    }

    /// Adds members to a role and removes others from it, atomically.
    public struct RoleAlterRequest: Message {
        public var role = ""  // field 1
        /// Names of users.
        public var added: [String] = []  // field 2
        public var removed: [String] = []  // field 3
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 4
        /// Names of groups.
        public var addedGroups: [String] = []  // field 5
        public var removedGroups: [String] = []  // field 6
        public init() {}
    }

    public struct RoleAlterResponse: Message {
        public init() {}
    }
}
