// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

public enum ErasureRefusal: Error, Hashable, Sendable, Codable {
    /// The topic was deleted after its end offsets were looked up.
    case topicGone(String)
    /// An order for another topic has the id.
    case idTaken(String)
    case tooManyOpen(countMax: Int)
    /// A failback is moving this topic's records, so the order's end offsets would miss some.
    case failbackUnderWay(String)
}

/// Places an order. If its topic already has an order of that id, nothing changes, so a lost answer does no harm.
public struct OrderErasure: ControllerCommand {
    public static var name: String { "OrderErasure" }

    /// Every broker holds the hashes of the open orders in memory, up to 320 kB for each.
    public static let openCountMax = 200

    /// How many more orders may be opened.
    package static func room(in image: MetadataImage) -> Int { max(0, openCountMax - image.openErasures().count) }

    public var order: ErasureOrder
    public var validateOnly: Bool

    public init(_ order: ErasureOrder, validateOnly: Bool = false) {
        (self.order, self.validateOnly) = (order, validateOnly)
    }

    public typealias Outcome = Result<Done, ErasureRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        let image = state.image
        guard !order.scopes.isEmpty else { return Decision(.failure(.topicGone(""))) }
        if let known = image.erasure(order.id) {
            return Decision(known.order.topic == order.topic ? .success(Done()) : .failure(.idTaken(order.id)))
        }
        guard image.topic(order.scopes[0].id) != nil else { return Decision(.failure(.topicGone(order.topic))) }
        if let scope = order.scopes.first(where: { image.mirror($0.id)?.state == .savingTail }) {
            return Decision(.failure(.failbackUnderWay(scope.name)))
        }
        guard Self.room(in: image) > 0 else {
            return Decision(.failure(.tooManyOpen(countMax: Self.openCountMax)))
        }
        guard !validateOnly else { return Decision(.success(Done())) }
        var (order, progress) = (order, ErasureProgress())
        for (place, scope) in order.scopes.enumerated() {
            order.scopes[place].source = image.mirror(scope.id)?.erasureSource
        }
        order.adapt(to: image)
        progress.copies = order.scopes.flatMap { image.copies(of: $0.id) + image.formerCopies(of: $0.id) }.filter {
            !image.hasTakenOver($0)
        }
        return Decision(
            .success(Done()), records: [.erasure(.orderSet(order)), .erasure(.progressSet(id: order.id, progress))])
    }
}

extension ErasureOrder {
    /// Adds this cluster's stamp secret, and drops what does not hold here or what the metadata's level cannot store.
    fileprivate mutating func adapt(to image: MetadataImage) {
        for (place, scope) in scopes.enumerated() {
            // In another history of the log, the erased record may never have replaced the key's earlier ones.
            let known = scope.erasedKeys?.filter { $0.offset < scope.knownEnd(of: $0.partition) } ?? []
            scopes[place].erasedKeys = known.isEmpty || !image.supports(.erasedKeys) ? nil : known
        }
        if !image.supports(.erasedKeys) { subjects?.lowercaseHashes = nil }
        let own = image.configValue(BrokerSetting.stampSecret.name, of: .brokerDefaults)
            .flatMap { UInt128($0, radix: 16) }
        let secrets = Set((stampSecrets ?? []) + (own.map { [$0] } ?? []))
        let readsHeaders = scopes.contains { subjectFields(of: $0).contains("\(ErasureSubject.stampHeader)") }
        stampSecrets = secrets.isEmpty || !readsHeaders || !image.supports(.subjectStamps) ? nil : secrets.sorted()
    }
}

extension Mirror {
    /// nil if the source has no topic ids.
    fileprivate var erasureSource: ErasureScope.Source? {
        sourceID == .zero ? nil : .init(sourceID, sharesOffsets: state == .mirroring)
    }
}

extension [ErasureOrder] {
    /// The records that place these orders, of one scope each, on a topic that the same batch creates. Dropping one
    /// would expose its records, so the broker that plans the topic keeps them within `OrderErasure.room`.
    func records(
        placedOn topic: TopicID, named name: String, as mirror: Mirror? = nil, in image: MetadataImage
    ) -> [MetadataRecord] {
        filter { $0.scopes.count == 1 && image.erasure($0.id) == nil }.flatMap { given -> [MetadataRecord] in
            var order = given
            (order.scopes[0].id, order.scopes[0].name) = (topic, name)
            order.scopes[0].source = mirror?.erasureSource
            order.adapt(to: image)
            return [.erasure(.orderSet(order)), .erasure(.progressSet(id: order.id, ErasureProgress()))]
        }
    }
}
