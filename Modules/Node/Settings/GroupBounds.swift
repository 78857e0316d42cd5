// SPDX-License-Identifier: Apache-2.0

/// What a broker lets groups set for themselves.
///
/// The bounds are static settings of brokers, which a controller does not know. A broker therefore sends its bounds
/// along with a change of a group's settings.
public struct GroupBounds: Hashable, Sendable, Codable {
    private struct Bound: Hashable, Codable {
        let standard: Int64
        let min: Int64
        let max: Int64
    }

    /// By the name of the group's setting.
    private var bounds: [String: Bound] = [:]

    public init(_ settings: BrokerSettings) {
        for definition in SettingsTable.group.definitions where !definition.brokerSettings.isEmpty {
            bounds[definition.name] = Self.bound(of: definition.name, in: settings)
        }
    }

    /// Checks the settings that a group would have after a change.
    ///
    /// - Parameters:
    ///   - own: All values that the group sets itself.
    ///   - changed: The names among them that the change sets. Older values may lie outside bounds that have moved.
    package func check(_ own: [String: String], changed: [String]) throws(SettingError) {
        for name in changed {
            guard let bound = bounds[name], let text = own[name], let value = Int64(text) else { continue }
            guard value >= bound.min, value <= bound.max else {
                throw .outOfBounds(name: name, value: value, min: bound.min, max: bound.max)
            }
        }
        for kind in ["consumer", "share"] {
            let names = ["\(kind).heartbeat.interval.ms", "\(kind).session.timeout.ms"]
            let values = names.compactMap { name in own[name].flatMap { Int64($0) } ?? bounds[name]?.standard }
            guard values.count == 2, values[0] >= values[1] else { continue }
            throw .notBelow(name: names[0], value: values[0], other: names[1], otherValue: values[1])
        }
    }

    /// A group's own value, moved into the broker's bounds, which may have changed since the group set it.
    package static func clamped(_ text: String, of definition: SettingDefinition, in settings: BrokerSettings) -> String
    {
        guard !definition.brokerSettings.isEmpty, let value = Int64(text) else { return text }
        let bound = bound(of: definition.name, in: settings)
        return String(max(bound.min, min(value, bound.max)))
    }

    /// The broker settings that bound a group's setting: `group.share.min.x` and `group.share.max.x` for `share.x`.
    public static func names(bounding name: String) -> (min: String, max: String) {
        let kind = name.prefix { $0 != "." }
        let rest = name.dropFirst(kind.count)
        return ("group.\(kind).min\(rest)", "group.\(kind).max\(rest)")
    }

    private static func bound(of name: String, in settings: BrokerSettings) -> Bound {
        let names = names(bounding: name)
        return Bound(
            standard: settings.number("group.\(name)"), min: settings.number(names.min), max: settings.number(names.max)
        )
    }
}

extension BrokerSettings {
    /// Reads one of the settings of `groupProtocolSettings` that have no key, because their names follow a pattern.
    fileprivate func number(_ name: String) -> Int64 {
        guard let number = text(of: name).flatMap({ Int64($0) }) else { preconditionFailure("\(name) is not set") }
        return number
    }

    /// Refuses a heartbeat interval with which every member's session would end.
    func checkHeartbeatIntervals() throws(SettingError) {
        for kind in ["consumer", "share"] {
            let (heartbeat, session) = ("group.\(kind).heartbeat.interval.ms", "group.\(kind).session.timeout.ms")
            let (interval, timeout) = (number(heartbeat), number(session))
            guard interval < timeout else {
                throw .notBelow(name: heartbeat, value: interval, other: session, otherValue: timeout)
            }
        }
    }
}
