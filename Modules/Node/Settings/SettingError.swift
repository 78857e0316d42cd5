// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Why a setting was refused. The description is one line for the user and says what would be valid.
public enum SettingError: Error, Hashable, Sendable, Codable {
    /// No setting has this name; `nearest` is one that looks like it.
    case unknown(name: String, nearest: String?)
    /// The value is not of the setting's kind.
    case malformed(name: String, value: String, kind: SettingKind, unit: SettingUnit)
    /// The value is of the kind, but not among the allowed ones.
    case notAllowed(name: String, value: String, allowed: AllowedValues)
    /// The setting is read at start only and cannot change while the broker runs.
    case readOnly(name: String)
    /// APPEND or SUBTRACT was applied to a setting that is not a list.
    case notAList(name: String)
    /// The setting must have a value and has none.
    case missing(name: String)
    /// Brokers of an older version may still be running, and would ignore the setting.
    case levelTooLow(name: String, level: Int16, needed: Int16)
    /// A group's value lies outside what the brokers let groups set.
    case outOfBounds(name: String, value: Int64, min: Int64, max: Int64)
    /// The value must be lower than that of another setting.
    case notBelow(name: String, value: Int64, other: String, otherValue: Int64)
    case tier(TierProblem)
    case residency(ResidencyProblem)
    case protection(ProtectionProblem)
    /// An internal topic would lose records that the platform needs.
    case losesInternalRecords(topic: String, name: String, needed: String)
}

extension SettingError: CustomStringConvertible {
    public var description: String {
        switch self {
        case .unknown(let name, nil): "unknown setting '\(name)'"
        case .unknown(let name, .some(let nearest)): "unknown setting '\(name)'; did you mean '\(nearest)'?"
        case .malformed(let name, let value, let kind, let unit):
            "\(name): '\(value)' \(Self.fault(of: value, kind, unit))"
        case .notAllowed(let name, let value, .shareOffsetReset) where ShareOffsetReset.ambiguity(of: value) != nil:
            "\(name): the duration in '\(value)' \(ShareOffsetReset.ambiguity(of: value) ?? .malformed)"
        case .notAllowed(let name, let value, let allowed): "\(name): '\(value)' is not allowed; allowed: \(allowed)"
        case .readOnly(let name): "\(name) is read at start only; set it in the configuration file and restart"
        case .notAList(let name): "\(name) is not a list: it can be set or removed, not appended to or subtracted from"
        case .missing(let name): "\(name) must be set"
        case .levelTooLow(let name, let level, let needed):
            "\(name) needs level \(needed) of myelin.metadata, and the cluster has level \(level): run "
                + "'myelin cluster upgrade --finalize' when every node runs the new version"
        case .outOfBounds(let name, let value, let min, let max):
            "\(name): \(value) is not allowed; the brokers allow \(min) to \(max) "
                + "(\(GroupBounds.names(bounding: name).min), \(GroupBounds.names(bounding: name).max))"
        case .notBelow(let name, let value, let other, let otherValue):
            "\(name) is \(value) and must be lower than \(other), which is \(otherValue)"
        case .tier(let problem): problem.description
        case .residency(let problem): problem.description
        case .protection(let problem): problem.description
        case .losesInternalRecords(let topic, let name, let needed):
            "topic '\(topic)' is internal, and would lose records that the cluster needs: it must have "
                + "\(name)=\(needed)\(name == "retention.ms" ? " or more" : "")"
        }
    }
}

extension SettingError {
    /// The end of an error message, showing the unit suffixes that the setting accepts.
    private static func fault(of value: String, _ kind: SettingKind, _ unit: SettingUnit) -> String {
        let fault = "is not \(kind.article) \(kind)"
        return switch unit {
        case .milliseconds, .seconds, .minutes, .hours:
            DurationText.ambiguity(of: value)?.description ?? "\(fault), nor a time such as 7d or 1h30m"
        case .bytes: "\(fault), nor a size such as 64MiB"
        case .none, .count: fault
        }
    }
}

extension SettingKind {
    fileprivate var article: String { self == .int ? "an" : "a" }
}
