// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import PersistentCollections
internal import Primitives
internal import Settings

/// Compares the residency of one topic with every place that has, or would get, its records.
///
/// - SeeAlso: docs/operations/residency.md
struct ResidencyCheck {
    fileprivate static let deadLetterSetting = TopicKey<String>.deadLetterTopic.name

    private let image: MetadataImage
    private let name: String
    private let own: [String: String]
    private let residency: Residency

    /// - Parameter own: All settings that are to be set on the topic itself.
    init(_ image: MetadataImage, topic name: String, own: [String: String]) {
        (self.image, self.name, self.own) = (image, name, own)
        residency = own[Residency.settingName].flatMap(Residency.init) ?? .anywhere
    }

    /// Checks a new topic, which may be a restored one or a mirror.
    func checkCreation() throws(SettingError) { try checkPlaces(copies: []) }

    /// Checks an existing topic, unless the changed settings have no bearing on where its records are.
    func check(_ topic: TopicImage, changing changes: [String], _ origins: inout DeadLetterOrigins)
        throws(SettingError)
    {
        let concerned = [Residency.settingName, TopicKey<Bool>.isTiered.name, Self.deadLetterSetting]
        guard changes.contains(where: concerned.contains) else { return }
        try checkPlaces(copies: image.copies(of: topic.id))
        // Noted last, because the first search replaces the candidates.
        defer { if let letters = own[Self.deadLetterSetting] { origins.note(name, mayWriteTo: letters) } }
        guard changes.contains(Residency.settingName) else { return }
        try checkStores(of: image.copies(of: topic.id))
        for origin in origins.of(name, in: image) {
            let strict = image.residency(of: origin)
            guard !residency.isWithin(strict) else { continue }
            let place = ResidencyProblem.Place.deadLetters(topic: name, residency: residency.description)
            throw .residency(ResidencyProblem(topic: origin, strict, place))
        }
    }

    /// A store that the present residency excludes too gets no uploads, so it stands against no change.
    private func checkStores(of copies: [TopicCopy]) throws(SettingError) {
        let present = image.residency(of: name)
        for copy in copies {
            let regions = (copy.storeRegions ?? []).map { $0.isEmpty ? nil : $0 }
            for region in regions where present.allows(region) && !residency.allows(region) {
                let place = ResidencyProblem.Place.storeOfCopy(cluster: copy.cluster, link: copy.link, region: region)
                throw .residency(ResidencyProblem(topic: name, residency, place))
            }
        }
    }

    /// Fenced brokers count, because their disks have records.
    private func checkPlaces(copies: [TopicCopy]) throws(SettingError) {
        guard !residency.isAnywhere else { return }
        let isTiered = Bool.read(own[TopicKey<Bool>.isTiered.name]) ?? false
        var outside = image.brokers().compactMap { $0.place(outside: residency, withStore: isTiered) }
        outside += copies.filter { !residency.allows($0.region) }.map {
            .copy(cluster: $0.cluster, link: $0.link, region: $0.region)
        }
        // A dead-letter topic that is created later is checked by the broker that writes to it.
        if let letters = own[Self.deadLetterSetting], letters != name, image.topic(named: letters) != nil,
            case let wider = image.residency(of: letters), !wider.isWithin(residency)
        {
            outside.append(.deadLetters(topic: letters, residency: wider.description))
        }
        if let place = outside.first { throw .residency(ResidencyProblem(topic: name, residency, place)) }
    }
}

/// Finds the topics that write their dead letters to a topic. A request that changes many topics shares one of these,
/// so that it goes through the settings of all topics only once.
struct DeadLetterOrigins {
    /// By dead-letter topic. An entry is stale if the request has changed it since, or its change was refused.
    private var candidates: [String: Set<String>]?

    fileprivate mutating func note(_ origin: String, mayWriteTo letters: String) {
        candidates?[letters, default: []].insert(origin)
    }

    fileprivate mutating func of(_ letters: String, in image: MetadataImage) -> [String] {
        let setting = ResidencyCheck.deadLetterSetting
        if candidates == nil {
            candidates = Dictionary(grouping: image.topics(with: setting), by: \.value)
                .mapValues { Set($0.map(\.topic)) }
        }
        return (candidates?[letters] ?? []).filter { image.configValue(setting, of: .topic($0)) == letters }.sorted()
    }
}

extension MetadataImage {
    /// The first topic that must not be where a registering broker or its object store is.
    func residencyProblem(of broker: BrokerRecord) -> ResidencyProblem? {
        for (name, _) in topics(with: Residency.settingName) {
            let (residency, isTiered) = (residency(of: name), topic(named: name).flatMap { tier(of: $0.id) } != nil)
            if let place = broker.place(outside: residency, withStore: isTiered) {
                return ResidencyProblem(topic: name, residency, place)
            }
        }
        return nil
    }

    /// The topics on which a setting is set, sorted by name.
    fileprivate func topics(with setting: String) -> [(topic: String, value: String)] {
        configs.compactMap { resource, entries in
            guard case .topic(let name) = resource, let value = entries[setting] else { return nil }
            return (topic: name, value: value)
        }
        .sorted { $0.topic < $1.topic }
    }
}

extension BrokerRecord {
    fileprivate func place(outside residency: Residency, withStore: Bool) -> ResidencyProblem.Place? {
        guard residency.allows(region) else { return .broker(id.rawValue, region: region) }
        guard withStore, store != nil, !residency.allows(storeRegion) else { return nil }
        return .store(broker: id.rawValue, region: storeRegion)
    }
}
