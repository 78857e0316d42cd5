// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import WireProtocol

extension Admin {
    public static let erasureStart =
        UnaryMethod<ErasureStartRequest, ErasureResponse>(0x01d0, "ErasureStart", isMutating: true)
    public static let erasureRepeat =
        UnaryMethod<ErasureRepeatRequest, ErasureResponse>(0x01d1, "ErasureRepeat", isMutating: true)
    public static let erasureList = UnaryMethod<ErasureListRequest, ErasureListResponse>(0x01d2, "ErasureList")
    public static let erasureCertificate =
        UnaryMethod<ErasureCertificateRequest, ErasureResponse>(0x01d3, "ErasureCertificate")
    /// What the keeper of a link asks its source, and then tells it.
    public static let erasureOrders = UnaryMethod<ErasureOrdersRequest, ErasureOrdersResponse>(0x01d4, "ErasureOrders")
    public static let erasureConfirm =
        UnaryMethod<ErasureConfirmRequest, ErasureConfirmResponse>(0x01d5, "ErasureConfirm", isMutating: true)
    /// What a broker that starts asks the others.
    public static let erasureVouch = UnaryMethod<ErasureVouchRequest, ErasureVouchResponse>(0x01d6, "ErasureVouch")

    /// Orders the erasure of people's records from a topic and from all that the cluster has derived from it.
    public struct ErasureStartRequest: Message {
        public static let subjectCountMax = 10_000

        public var topic = ""  // field 1
        /// Keys, or values of a header or a field, as `myelin.erasure.subject` says. The cluster keeps only their keyed
        /// hashes, and names a subject by its position in this list.
        public var subjects: [SharedBytes] = []  // field 2
        /// Free text for the certificate, such as the number of a ticket. It must not contain a subject.
        public var reference = ""  // field 3
        /// The person for whom the caller acts. The certificate names the caller too.
        public var orderedFor = ""  // field 4
        /// Letters, digits and dashes; empty lets the broker choose. A second call with an id returns the first order.
        public var id = ""  // field 5
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 6
        /// In place of `subjects`, for a caller that keeps no names: a random key, and the `SubjectHash` of each
        /// subject under it, both as `SubjectHash.bytes(of:)` writes them.
        public var hashKey = SharedBytes.empty  // field 7
        public var hashes = SharedBytes.empty  // field 8
        /// Always true. Brokers of 0.6.0 read it.
        public var knowsVerdicts = false  // field 9
        /// With `hashes`, the hash of each subject's digest. Without them, tables do not find a masked subject.
        public var digestHashes = SharedBytes.empty  // field 10
        /// With `hashes`, those of the subjects in lower case. By them the order notices other letter case.
        public var lowercaseHashes = SharedBytes.empty  // field 11 since 2 ignorable
        public init() {}
    }

    /// Runs an earlier order again under a new id, after records have come back from a backup.
    public struct ErasureRepeatRequest: Message {
        /// The value of the order's record in `__erasures`, of this cluster or another.
        public var order = ""  // field 1
        /// The name that the topic has now; empty if that is the same.
        public var topic = ""  // field 2
        /// Checks everything, changes nothing.
        public var validateOnly = false  // field 3
        /// Reaches to the present ends of the topics, and not only to those of the order.
        public var reachesEnd = false  // field 4
        public init() {}
    }

    /// One order. Under `validateOnly` it is the order that would be placed.
    public struct ErasureResponse: Message {
        public var erasure = ErasureDescription()  // field 1
        public init() {}
    }

    /// Asks for the open orders and the latest certified ones.
    public struct ErasureListRequest: Message {
        /// Empty means all. An unknown id is left out.
        public var ids: [String] = []  // field 1
        /// Empty means all.
        public var topics: [String] = []  // field 2
        /// Always true. Brokers of 0.6.0 read it.
        public var knowsVerdicts = false  // field 3
        /// A topic with dead letters. If it is set, the call asks for the latest order of each of `topics` that has not
        /// erased its letters there, among all orders in `__erasures`.
        public var lettersTopic = ""  // field 4
        /// Whether an application has written the letters, so they lack the header by which orders tell the origin.
        public var areLettersUnmarked = false  // field 5
        public init() {}
    }

    public struct ErasureListResponse: Message {
        /// The oldest first, and without their certificates.
        public var erasures: [ErasureDescription] = []  // field 1
        /// Whether these are the orders for `lettersTopic`. Portals of 0.6.0 read it.
        public var isForLetters = false  // field 2
        public init() {}
    }

    /// Asks for an order with its certificate. It fails, with the reasons, while the order has none.
    public struct ErasureCertificateRequest: Message {
        public var id = ""  // field 1
        /// Always true. Brokers of 0.6.0 read it.
        public var knowsVerdicts = false  // field 2
        public init() {}
    }

    /// An order, and how far it has come.
    public struct ErasureDescription: Message {
        public enum Stage: UInt32, MessageEnum {
            case unspecified = 0
            /// The brokers remove the records. Consumers no longer get them.
            case erasing = 1
            /// The brokers read everything again, and must find nothing.
            case scanning = 2
            /// This cluster is done, and mirrors in other clusters are not.
            case awaitingMirrors = 3
            /// The certificate is being written to `__erasures` and the audit log.
            case recording = 4
            case certified = 5
        }

        public var id = ""  // field 1
        public var topic = ""  // field 2
        /// `key`, `header:NAME` or `field:PATH`.
        public var subjectField = ""  // field 3
        public var subjectCount: Int32 = 0  // field 4
        public var reference = ""  // field 5
        /// A principal, with the person for whom it acted; `link NAME` for an order that came from a link's source.
        public var orderedBy = ""  // field 6
        public var orderedAt = Timestamp(0)  // field 7
        public var stage = Stage.unspecified  // field 8
        /// The topic, and then its copies in this cluster.
        public var topics: [String] = []  // field 9
        /// The places that have reported so far.
        public var places: [ErasedPlace] = []  // field 10
        /// What the order waits for, as sentences.
        public var awaited: [String] = []  // field 11
        /// What the certificate cannot vouch for, as sentences.
        public var limits: [String] = []  // field 12
        public var certifiedAt: Timestamp?  // field 13
        /// The certificate as text. Only `ErasureCertificate` returns it.
        public var certificate = ""  // field 14
        /// The SHA-256 of the certificate's text in hexadecimal, as the audit log has it.
        public var certificateHash = ""  // field 15
        /// A check for each place. It fails where data is known to remain, and is unknown where the order has not
        /// looked, or has yet to. A certified order is complete only if this has passed.
        public var verdict = Verdict()  // field 16
        /// The topics in which a subject was found, or a record could not be decoded.
        public var findings: [ErasureFinding] = []  // field 17
        /// Whether `findings` tell who was found. An order from below metadata level 12 does not know.
        public var tracksSubjects = false  // field 18
        public init() {}
    }

    /// What an order has found in one topic.
    public struct ErasureFinding: Message {
        /// Empty for the cluster that answers, else the id of a mirror's cluster.
        public var clusterID = ""  // field 1
        public var topic = ""  // field 2
        /// The subjects that had records, as the bitmap of a `SubjectSet`.
        public var foundBitmap = SharedBytes.empty  // field 3
        /// The records that could not be decoded, and stay. Every replica counts its own copy.
        public var unreadRecordCount: Int64 = 0  // field 4
        public init() {}
    }

    /// What an order has done in one place.
    public struct ErasedPlace: Message {
        /// Empty for the cluster that answers, else the id of a mirror's cluster.
        public var clusterID = ""  // field 1
        /// `replicas`, `strays`, `journal`, `tier` or `table`.
        public var kind = ""  // field 2
        /// Empty for a journal.
        public var topic = ""  // field 3
        /// nil for the tier.
        public var broker: NodeID?  // field 4
        public var erasedRecordCount: Int64 = 0  // field 5
        /// The records that the last scan has read without finding one of the subjects.
        public var scannedRecordCount: Int64 = 0  // field 6
        /// Those among them that could not be decoded.
        public var unreadRecordCount: Int64 = 0  // field 7
        public init() {}
    }

    /// Asks a link's source for the orders that wait for the link's mirrors.
    public struct ErasureOrdersRequest: Message {
        /// The target's.
        public var clusterID = ""  // field 1
        public var link = ""  // field 2
        /// The ids of the source's orders that the target already has.
        public var knownIDs: [String] = []  // field 3
        /// Extends `history` from the orders in the metadata to all in `__erasures`.
        public var readsArchive = false  // field 4
        /// The ids of orders from `history` that the target wants in `orders`.
        public var wantedIDs: [String] = []  // field 5
        /// Whether the target can run orders that decode records, which have version 2.
        public var decodes = false  // field 6
        public init() {}
    }

    public struct ErasureOrdersResponse: Message {
        /// The ids of all orders that wait for the link.
        public var awaitingIDs: [String] = []  // field 1
        /// A few of those that the target lacks, as in `__erasures`, but with only the topics that the link mirrors.
        public var orders: [String] = []  // field 2
        /// Always true. Brokers of 0.6.0 read it.
        public var hasHistory = false  // field 3
        /// The orders of the topics that the asking cluster mirrors or has taken over, or the reverse.
        public var history: [ErasureTrace] = []  // field 4
        /// Only for the search of the lake: the ids under which this cluster may have written tables.
        public var lakeClusterIDs: [String] = []  // field 5
        public init() {}
    }

    /// Says that an order has reached one topic.
    public struct ErasureTrace: Message {
        public var id = ""  // field 1
        public var topicID = TopicID.zero  // field 2
        /// Whether the brokers still erase or scan.
        public var isRunning = false  // field 3
        public init() {}
    }

    /// Tells a link's source that the target has certified one of its orders.
    public struct ErasureConfirmRequest: Message {
        /// The source's.
        public var id = ""  // field 1
        /// The target's.
        public var clusterID = ""  // field 2
        public var link = ""  // field 3
        /// The target's own order, with its places and limits.
        public var erasure = ErasureDescription()  // field 4
        public var validateOnly = false  // field 5
        /// Always true. Brokers of 0.6.0 read it.
        public var readsUntaggedRecords = false  // field 6
        public init() {}
    }

    public struct ErasureConfirmResponse: Message {
        public init() {}
    }

    /// A broker that starts asks another whether the cluster is known to have forgotten no order.
    public struct ErasureVouchRequest: Message {
        /// The asking broker's registration. If the other's metadata lacks it, the two may follow different logs.
        public var broker = NodeID.none  // field 1
        public var incarnation = ""  // field 2
        public init() {}
    }

    public struct ErasureVouchResponse: Message {
        public var vouches = false  // field 1
        public init() {}
    }
}

extension Admin.ErasureFinding {
    public var found: SubjectSet { SubjectSet(bitmap: foundBitmap.array) }
}

extension Admin.ErasureDescription {
    /// The subjects that had records in any topic; nil if the order does not know.
    public var found: SubjectSet? {
        tracksSubjects ? findings.reduce(into: SubjectSet()) { $0.formUnion($1.found) } : nil
    }

    /// Such as `records found for 2 of 5 subjects; none for numbers 1-2, 5 of the list`; nil if the order does not
    /// know.
    ///
    /// - Parameter runCountMax: Further positions are only counted.
    public func foundText(runCountMax: Int = .max) -> String? {
        guard let found else { return nil }
        let missing = found.complement(among: Int(min(subjectCount, Int32(Admin.ErasureStartRequest.subjectCountMax))))
        let counts = "records found for \(found.count) of \(subjectCount) subject\(subjectCount == 1 ? "" : "s")"
        guard !missing.isEmpty, !found.isEmpty else { return counts }
        let positions = missing.positionsText(runCountMax: runCountMax)
        return "\(counts); none for number\(missing.count == 1 ? "" : "s") \(positions) of the list"
    }
}
