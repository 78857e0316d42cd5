// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    /// What the keeper of a link asks the coordinators of groups.
    public static let linkOffsets = UnaryMethod<LinkOffsetsRequest, LinkOffsetsResponse>(0x01c2, "LinkOffsets")
    /// What the keeper of a link asks its source. It changes nothing, but is audited.
    public static let userExport = UnaryMethod<UserExportRequest, UserExportResponse>(0x01c3, "UserExport")
    /// What the keeper of a link asks the coordinators of its source.
    public static let shareExport = UnaryMethod<ShareExportRequest, ShareExportResponse>(0x01c6, "ShareExport")

    /// An offset that a group has committed at a link's source.
    public struct MirroredOffset: Message {
        /// The name of the mirror.
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        public var offset = Offset.zero  // field 3
        public var metadata = ""  // field 4
        public init() {}
    }

    /// Where a share group stands in one partition.
    public struct MirroredShare: Message {
        public var topic = ""  // field 1
        public var partition = PartitionIndex(0)  // field 2
        /// As in docs/contributing/formats/share-state.md.
        public var state = SharedBytes.empty  // field 3
        public init() {}
    }

    public struct MirroredGroup: Message {
        public var groupID = ""  // field 1
        public var offsets: [MirroredOffset] = []  // field 2
        /// Unused. It keeps its number from being taken.
        public var wasRewound = false  // field 3
        /// Whether the source has a share group of this name, or is known to have none any more. It has no other
        /// states than `shares`.
        public var isShare = false  // field 4
        public var shares: [MirroredShare] = []  // field 5
        public init() {}
    }

    /// The keeper of a link gives the source's offsets to the broker that coordinates the groups.
    public struct LinkOffsetsRequest: Message {
        /// Of the link.
        public var name = ""  // field 1
        public var groups: [MirroredGroup] = []  // field 2
        /// Counts what differs, and commits nothing.
        public var comparesOnly = false  // field 3
        /// How far the keeper's metadata is. The coordinator waits for it, so that it knows the newest mirrors.
        public var metadataOffset = Offset.zero  // field 4
        /// The mirrors that the keeper has asked the source about. In these, what `groups` leaves out does not exist.
        public var topics: [String] = []  // field 5
        public init() {}
    }

    public struct MirroredGroupOutcome: Message {
        /// The group has members on the standby, so nothing was committed.
        public var hasMembers = false  // field 1
        /// The group had no offsets on the standby.
        public var isNew = false  // field 2
        /// The offsets that were missing or below the source's.
        public var behindCount: Int32 = 0  // field 3
        /// The offsets that were above the source's, or had other metadata.
        public var otherCount: Int32 = 0  // field 4
        /// The offsets that stay, because the group has moved on the standby.
        public var keptCount: Int32 = 0  // field 5
        public var error: RPCError?  // field 6
        /// The partitions in which the group has moved in both clusters, and stands at different places.
        public var conflictCount: Int32 = 0  // field 7
        /// The first of them, as `orders-0: 9 here, 4 at the source`.
        public var conflict = ""  // field 8
        /// The type of the standby's group of this name, if that cannot take the source's progress.
        public var otherType = ""  // field 9
        /// The share states that the link has copied, in a group that the source has not listed.
        public var orphanCount: Int32 = 0  // field 10
        /// Always true. Brokers of 0.6.0 read it.
        public var knowsShares = false  // field 11
        public init() {}
    }

    /// Asks a broker for the whole states of share groups that it coordinates.
    public struct ShareExportRequest: Message {
        public var groupIDs: [String] = []  // field 1
        public init() {}
    }

    public struct ExportedShares: Message {
        /// In the topics that the caller may describe. Empty if there is no such group.
        public var shares: [MirroredShare] = []  // field 1
        /// Kafka's error code.
        public var errorCode: Int16 = 0  // field 2
        public init() {}
    }

    public struct ShareExportResponse: Message {
        /// In the order of the request.
        public var groups: [ExportedShares] = []  // field 1
        public init() {}
    }

    public struct LinkOffsetsResponse: Message {
        /// In the order of the request.
        public var groups: [MirroredGroupOutcome] = []  // field 1
        public init() {}
    }

    /// Asks for users with the keys that check their passwords, so that another cluster can take the same logins.
    public struct UserExportRequest: Message {
        /// Asks for the users after this one; empty for the first page.
        public var after = ""  // field 1
        /// The `digest` of the caller's last export. If it is still true, the answer has no users and is not audited.
        public var knownDigest = SharedBytes.empty  // field 2
        /// Asks for the groups that have a role, in place of the users. Ask only a source that `hasGroups`.
        public var ofGroups = false  // field 10
        public init() {}
    }

    /// What a cluster stores of one password (RFC 5802).
    public struct ExportedCredential: Message {
        public var mechanism = ""  // field 1
        public var iterations: Int32 = 0  // field 2
        public var salt = SharedBytes.empty  // field 3
        public var storedKey = SharedBytes.empty  // field 4
        public var serverKey = SharedBytes.empty  // field 5
        public var label: String?  // field 6
        /// Empty unless signed webhooks may stand for the password.
        public var webhookScheme = ""  // field 7
        public var webhookKey = SharedBytes.empty  // field 8
        public init() {}
    }

    public struct ExportedUser: Message {
        public var name = ""  // field 1
        /// By mechanism, oldest first. Empty for an administrator.
        public var credentials: [ExportedCredential] = []  // field 2
        /// Sorted. Empty for an administrator.
        public var roles: [String] = []  // field 3
        /// Whether the user is a super user or may alter the cluster. The keys of such a user never leave it.
        public var isAdministrator = false  // field 4
        /// Sorted. Empty for an administrator.
        public var identities: [Identity] = []  // field 5
        public init() {}
    }

    public struct UserExportResponse: Message {
        /// By name.
        public var users: [ExportedUser] = []  // field 1
        public var hasMore = false  // field 2
        /// A hash of all pages. It changes with any password, identity or role.
        public var digest = SharedBytes.empty  // field 3
        /// Whether clients log in with passwords alone, and with no certificates or tokens. False if not known.
        public var hasOnlyPasswords = false  // field 4
        /// Whether any group has a role. The digest covers those too.
        public var hasGroups = false  // field 10
        public init() {}
    }
}
