// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension Residency: SettingReadable {
    public static func read(_ text: String?) -> Residency? { Residency(text ?? "") }
}

/// A place that has, or would get, records of a topic whose residency excludes it.
public struct ResidencyProblem: Error, Hashable, Sendable, Codable, CustomStringConvertible {
    /// A region is nil where none is set.
    public enum Place: Hashable, Sendable, Codable {
        case broker(Int32, region: String?)
        case store(broker: Int32, region: String?)
        /// The mirror that a link of another cluster has, or asks for.
        case copy(cluster: String, link: String, region: String?)
        /// The object store of a cluster whose mirror is tiered.
        case storeOfCopy(cluster: String, link: String, region: String?)
        /// A copy of a mirror, which that link has reported: a topic of any cluster, or its objects.
        case behindCopy(topic: String, isStore: Bool, cluster: String, link: String, region: String?)
    }

    public let topic: String
    public let residency: String
    public let place: Place

    public init(topic: String, _ residency: Residency, _ place: Place) {
        (self.topic, self.residency, self.place) = (topic, residency.description, place)
    }

    public var description: String {
        func lies(in region: String?) -> String { region.map { "is in region \($0)" } ?? "has no region" }
        let conflict =
            switch place {
            case .broker(let id, let region): "broker \(id) \(lies(in: region)) (myelin.region)"
            case .store(let id, let region):
                "the object store of broker \(id) \(lies(in: region)) (myelin.store.region.name)"
            case .copy(let cluster, let table, let region) where CopyKind(storedCluster: cluster) == .table:
                "its table \(table) \(lies(in: region)) (myelin.lake.region.name)"
            case .copy(let cluster, let sink, let region) where CopyKind(storedCluster: cluster) == .sink:
                "the Connect worker of the sink \(sink) \(lies(in: region))"
            case .behindCopy(let sink, _, let cluster, let link, let region)
            where CopyKind(storedCluster: cluster) == .sink:
                "its mirror by link '\(link)' feeds the sink \(sink), whose Connect worker \(lies(in: region))"
            case .copy(let cluster, let link, let region):
                "the target of link '\(link)', cluster \(cluster), \(lies(in: region))"
            case .storeOfCopy(let cluster, let link, let region):
                "its mirror by link '\(link)' is tiered, and the object store of cluster \(cluster) \(lies(in: region))"
            case .behindCopy(let name, let isStore, let cluster, let link, let region):
                "its mirror by link '\(link)' is copied to \(isStore ? "the tiered storage of " : "")topic '\(name)' of "
                    + "cluster \(cluster), which \(lies(in: region))"
            }
        return "\(Residency.settingName) keeps topic '\(topic)' in \(residency), and \(conflict)"
    }
}
