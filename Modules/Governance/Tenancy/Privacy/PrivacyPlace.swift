// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// One topic that a `PrivacyRequest` looks at, and what it has come to there.
public struct PrivacyPlace: Row, Hashable {
    public static let kind = "privacy-place"

    public enum Phase: String, Codable, CaseIterable, Sendable {
        /// It is read once all orders have ended.
        case waiting
        case scanning
        /// The brokers erase the topic.
        case ordering
        case done
    }

    /// Why the request looks at the topic.
    public enum Reason: String, Codable, CaseIterable, Sendable {
        /// It says where its records name a person.
        case named
        /// It holds records of a topic that the request looks at.
        case copy
        case personal
        /// Lineage suggests that it is made from such a topic.
        case derived
        /// Nothing marks it as personal.
        case everywhere
    }

    /// Why the topic, or a part of it, was not looked at.
    public struct Obstacle: Codable, Hashable, Sendable {
        /// Clauses in lower case.
        public var problem, remedy: String

        public init(_ problem: String, remedy: String) { (self.problem, self.remedy) = (problem, remedy) }
    }

    /// Where a scan goes on.
    public struct Cursor: Codable, Hashable, Sendable {
        public var partition: Int32 = 0
        /// What is left of the partition; nil until its scan begins.
        public var rest: Range<Int64>?

        public init() {}
    }

    public var request: String
    public var attempt: Int
    /// For a mirror in a cluster that is none of the portal's environments, that cluster's id.
    public var environment: String
    public var topic: String
    /// Nil for a topic that the portal does not read itself.
    public var topicID: TopicID?
    /// Set if the place is this topic's Iceberg table. `topic` is then the table's `LakeHead.copyName`.
    public var tableOf: String?
    /// Whether the topic is deleted, and only the object store has it.
    public var isDeleted = false
    public var reason: Reason
    /// The `myelin.erasure.subject` that its records are read by. Without one, all their parts are searched.
    public var field: String?
    /// Whether that is the topic's own setting, which an order needs.
    public var isOrderable = false
    /// Whether a derived topic merely has its origin's `field`. The records that it does not match are searched.
    public var isFieldInherited: Bool?
    /// Nil unless the topic holds dead letters, each of which is read by the field of the topic that it names. Letters
    /// of these origins, which are deleted, are read by `field`.
    public var deletedOrigins: [String]?
    public var schemaContext: String?
    /// Names the source of a mirror if the portal cannot reach it.
    public var foreignSource: String?

    public var phase = Phase.scanning
    public var cursor = Cursor()
    /// Why the last step has failed. It is tried again.
    public var trouble: String?
    public var obstacle: Obstacle?
    public var doneAt: Timestamp?

    public var readCount: Int64 = 0
    /// The records that could not be decoded, and so may be anybody's.
    public var unreadCount: Int64 = 0
    /// The subjects whose records the scan has found, and the number of those.
    public var found = SubjectSet()
    public var foundCount: Int64 = 0
    /// The subjects that stand somewhere else in a record, or in other letter case.
    public var possible = SubjectSet()
    public var possibleCount: Int64 = 0
    /// The partition and offset of the first such record, for a person to look at.
    public var firstPossible: String?
    /// Whether it has dead letters that `field` does not apply to, so that an order would erase the wrong ones.
    public var hasForeignLetters = false
    /// The topics whose dead letters about the subjects the scan has found, ascending; nil if there are none.
    public var letterOrigins: [String]?
    /// True if the request has made the topic a copy of one of those, so that a further order erases the letters.
    public var hasNewOrigin: Bool?

    /// The subjects whose records orders have erased, in this attempt or an earlier one.
    public var erased = SubjectSet()
    /// The number of those records in all replicas; nil before an order, or if an earlier release has taken its result.
    public var erasedCount: Int64?
    /// Whether an order of this attempt has covered the topic.
    public var isReached = false
    /// The topic's own order, and once that has ended its certificate's hash and its verdict in JSON.
    public var order, orderHash, orderVerdict: String?
    /// For indexes: the request, if there is something to tell about the place, and while the place is not done.
    private var notableIn, openIn: String?

    public init(_ topic: String, id: TopicID?, in environment: String, _ reason: Reason, of request: PrivacyRequest) {
        (self.request, attempt) = (request.id, request.attempt)
        (self.environment, self.topic, topicID, self.reason) = (environment, topic, id, reason)
    }

    /// A copy in a cluster that is none of the portal's environments. It is not looked at unless an order reaches it.
    public init(outside topic: String, in cluster: String, of request: PrivacyRequest) {
        self.init(topic, id: nil, in: cluster, .copy, of: request)
        let obstacle = Obstacle(
            "the portal cannot read that cluster, whose copy may have records that its source no longer has",
            remedy: "have the request carried out there, and then close this one")
        end(at: request.changedAt, because: obstacle)
    }

    /// The place of this topic's table, which may have records that the topic has lost.
    public func place(ofTable head: LakeHead, in request: PrivacyRequest) -> PrivacyPlace {
        var place = PrivacyPlace(head.copyName, id: topicID, in: environment, .copy, of: request)
        // Each dead letter is read like its origin, so their rows are searched.
        (place.tableOf, place.field) = (topic, deletedOrigins == nil && isFieldInherited != true ? field : nil)
        place.phase = phase == .scanning ? .scanning : .waiting
        return place
    }

    /// Whether only an order can tell what the topic has.
    public var isOutside: Bool { topicID == nil }

    public var id: String {
        Self.id(request, environment, isDeleted ? "\(topic):\(topicID ?? .zero)" : topic)
    }

    public static func id(_ request: String, _ environment: String, _ topic: String) -> String {
        "\(request)/\(environment)/\(topic)"
    }

    /// The place as it is stored.
    var marked: PrivacyPlace {
        var place = self
        let isQuiet =
            found.isEmpty && possible.isEmpty && erased.isEmpty && unreadCount == 0 && obstacle == nil && trouble == nil
            && foreignSource == nil
        (place.notableIn, place.openIn) = (isQuiet ? nil : request, phase == .done ? nil : request)
        return place
    }

    /// Adds what an order has erased here. A count that lacks one order's part stays unknown.
    public mutating func add(_ reach: ErasureCertificate.Reach) {
        let earlier = erasedCount ?? (erased.isEmpty ? 0 : nil)
        erasedCount = earlier.flatMap { earlier in reach.erasedCount.map { [earlier, $0].clampedSum() } }
        erased.formUnion(reach.found)
    }

    /// Ends the work on the place.
    public mutating func end(at time: Timestamp, because obstacle: Obstacle? = nil) {
        (phase, doneAt, trouble, self.obstacle) = (.done, time, nil, obstacle ?? self.obstacle)
    }

    /// Forgets what a scan has found before an order.
    mutating func awaitScan() {
        (phase, cursor, trouble, doneAt) = (.waiting, Cursor(), nil, nil)
        (readCount, unreadCount, found, foundCount) = (0, 0, SubjectSet(), 0)
        (possible, possibleCount, firstPossible, letterOrigins) = (SubjectSet(), 0, nil, nil)
    }

    /// Moves on from a scan that has read everything.
    ///
    /// A topic that still has the people's records, or that no order has covered, gets an order of its own. The scan
    /// has seen only what the leaders serve, and an order also cleans the other replicas and the object store.
    public mutating func endScan(of action: PrivacyRequest.Action, at time: Timestamp) {
        let needsOrder = action == .erase && orderHash == nil && (!found.isEmpty || !isReached)
        if needsOrder, isOrderable, !hasForeignLetters {
            (phase, trouble) = (.ordering, nil)
        } else {
            end(at: time)
        }
    }
}
