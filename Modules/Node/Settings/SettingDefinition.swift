// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The type of a setting's value; the names are those of Kafka's DescribeConfigs.
public enum SettingKind: String, Sendable, CaseIterable, Codable {
    case boolean, int, long, double, string, list, password
}

/// Which values a setting may have beyond being of its kind. Refusals carry the cases between nodes.
public enum AllowedValues: Hashable, Sendable, Codable {
    case any
    case atLeast(Int64)
    case between(Int64, Int64)
    /// A range, or one number outside it that has a special meaning.
    case betweenOr(Int64, Int64, special: Int64)
    /// 0 to 1, both included.
    case fraction
    case oneOf([String])
    /// One of these words in upper or lower case. It is stored in lower case.
    case oneOfInAnyCase([String])
    /// A list whose elements are all of these, and that is not empty.
    case oneOrMoreOf([String])
    /// A list whose elements are all of these; it may be empty.
    case someOf([String])
    case nonEmpty
    /// Text that starts with one of these prefixes and is longer than it.
    case beginning([String])
    /// A list of exactly one element.
    case oneElement
    /// A list of `NAME://HOST:PORT` with distinct names.
    case listeners
    /// A list of `NAME:PROTOCOL` with distinct names.
    case listenerProtocols
    /// A list of `HOST:PORT` that is not empty.
    case endpoints
    /// A list of `ID@HOST:PORT` with distinct ids that is not empty.
    case voters
    /// A list of `PARTITION:BROKER`, or `*` alone.
    case throttledReplicas
    /// A list of `KEY=PATTERN` that selects clients.
    case clientMatches
    /// A list of `ADDRESS:COUNT` with distinct addresses.
    case addressCounts
    /// A list of `NAME=TEXT`.
    case namedTexts
    /// Principals such as `User:name`, separated by semicolons, because names in certificates have commas.
    case principals
    /// Rules that map certificate names to user names.
    case principalMapping
    /// Text that follows the rules for topic names, or is empty.
    case topicName
    /// The same, but not beginning with `_`, as the topics of the cluster, the registry and the portal do.
    case applicationTopicName
    /// Text that reads as a `ShareOffsetReset`.
    case shareOffsetReset
    /// The name of a region.
    case region
    /// A list that reads as a `Residency`.
    case residency
    /// Text that reads as an `ErasureSubject`.
    case erasureSubject
    /// A list of `CopyOrigin`.
    case copyOrigins
    /// A bounded list of `AcknowledgedFinding`.
    case acknowledgements
    /// A list that reads as `HTTPOrigins`.
    case httpOrigins
    /// Text or a list that the setting's type can read, described in these words. Use this for a new syntax.
    case form(String)
}

/// What a number counts.
public enum SettingUnit: String, Sendable, Codable {
    case none = ""
    case milliseconds, seconds, minutes, hours, bytes, count
}

extension SettingUnit {
    /// The length of a unit of time; nil for any other unit.
    fileprivate var millisecondCount: Int64? {
        switch self {
        case .none, .count, .bytes: nil
        case .milliseconds: 1
        case .seconds: 1_000
        case .minutes: 60_000
        case .hours: 3_600_000
        }
    }

    /// Parses a plain number, or one with a unit suffix such as `7d` or `1GiB`.
    ///
    /// - Returns: nil for any other text, and for a duration that is not a whole number of this unit.
    func number(in text: String) -> Int64? {
        if let number = Int64(text) { return number }
        if self == .bytes { return SizeText.parse(text) }
        guard let milliseconds = millisecondCount else { return nil }
        return DurationText.parse(text).flatMap { $0 % milliseconds == 0 ? $0 / milliseconds : nil }
    }
}

/// When and at which level a broker setting can change. The names are those of Kafka's documentation.
public enum SettingScope: String, Sendable {
    /// Read at start; a change needs a restart.
    case readOnly = "read-only"
    /// A cluster-wide default and a value per broker, both changed while running.
    case clusterWide = "cluster-wide"
}

/// Whether a setting has an effect, and where.
public enum SettingEffect: String, Sendable {
    case active
    /// The cluster has one value, which the controllers apply. `SettingAgreement` chooses it from those of the nodes.
    case onControllers
    /// Checked, stored and shown, because clients send it; nothing reads it.
    case none
}

/// All that is known about one setting. `BrokerKey`, `TopicKey` and `GroupKey` add the type that it reads as.
///
/// It is `Sendable` because its properties are immutable, and no subclass adds one.
public class SettingDefinition: @unchecked Sendable {
    public let name: String
    public let kind: SettingKind
    /// Text of the default; nil where the setting has no value unless given one.
    public let defaultValue: String?
    public let allowed: AllowedValues
    public let unit: SettingUnit
    public let scope: SettingScope
    public let effect: SettingEffect
    /// The description shown to users.
    public let documentation: String
    /// For a setting of a topic or group: the broker settings it defaults from, most specific first.
    public let brokerSettings: [BrokerSynonym]
    /// Only a setting whose effect is `onControllers` has one.
    package let agreement: SettingAgreement?
    /// Only a topic setting has one.
    package let linkRole: SettingRole?
    package let gates: [SettingGate]
    let valueType: any SettingReadable.Type

    init(
        _ name: String, _ kind: SettingKind, default defaultValue: String?, _ allowed: AllowedValues = .any,
        _ unit: SettingUnit = .none, readAs valueType: any SettingReadable.Type = String.self,
        scope: SettingScope = .readOnly, effect: SettingEffect = .active, agreement: SettingAgreement? = nil,
        from brokerSettings: [BrokerSetting] = [], link linkRole: SettingRole? = nil, needs gates: [SettingGate] = [],
        meaning documentation: String
    ) {
        self.name = name
        self.kind = kind
        self.defaultValue = defaultValue
        self.allowed = allowed
        self.unit = unit
        self.valueType = valueType
        self.scope = scope
        self.effect = effect
        self.agreement = agreement
        self.brokerSettings = brokerSettings.map { BrokerSynonym($0, in: unit) }
        self.linkRole = linkRole
        self.gates = gates
        self.documentation = documentation
    }

    /// Never shown, not even to administrators.
    public var isSensitive: Bool { kind == .password }
}

/// A topic setting and a broker setting may share a name, but then they differ in scope.
extension SettingDefinition: Hashable {
    public static func == (left: SettingDefinition, right: SettingDefinition) -> Bool {
        left.name == right.name && left.scope == right.scope
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(name) }
}

/// A broker setting that a topic setting takes its default from.
public struct BrokerSynonym: Sendable {
    public let name: String
    /// The factor that converts the broker setting's value to the topic setting's unit.
    public let factor: Int64

    fileprivate init(_ setting: BrokerSetting, in unit: SettingUnit) {
        name = setting.name
        factor = (setting.unit.millisecondCount ?? 1) / (unit.millisecondCount ?? 1)
    }

    /// The broker's text in the topic setting's unit.
    ///
    /// Negative numbers mean "without limit" in every unit and stay; a product past 64 bits becomes the largest number.
    package func converted(_ text: String) -> String {
        guard factor != 1, let number = Int64(text) else { return text }
        guard number >= 0 else { return "-1" }
        let (product, overflow) = number.multipliedReportingOverflow(by: factor)
        return String(overflow ? Int64.max : product)
    }
}

extension AllowedValues: CustomStringConvertible {
    /// For error messages and documentation, to be read after "allowed:".
    public var description: String {
        switch self {
        case .any: "any value"
        case .form(let words): words
        case .atLeast(let low): "\(low) or more"
        case .between(let low, let high): "\(low) to \(high)"
        case .betweenOr(let low, let high, let special): "\(low) to \(high), or \(special)"
        case .fraction: "0 to 1"
        case .oneOf(let values), .oneOfInAnyCase(let values):
            values.map { $0.isEmpty ? "empty" : $0 }.joined(separator: ", ")
        case .oneOrMoreOf(let values): "one or more of \(values.joined(separator: ", "))"
        case .shareOffsetReset: "earliest, latest, or by_duration: with a duration such as PT2H"
        case .region: "the name of a region, of letters, digits, '.', '_' and '-'"
        case .residency: "names of regions, or their beginnings followed by '*', such as eu-*"
        case .erasureSubject: "key, header:NAME or field:PATH"
        case .copyOrigins:
            "KIND:TOPIC, separated by commas, where KIND is dead-letters, headers, copied, unmirrored, archive or derived"
        case .acknowledgements: "at most \(AcknowledgedFinding.countMax) entries of 'myelin doctor acknowledge'"
        case .httpOrigins: "origins without a path, such as https://shop.example, DNS names, or *"
        case .someOf(let values): "any of \(values.joined(separator: ", "))"
        case .nonEmpty: "text that is not empty"
        case .beginning(let beginnings): "text that begins with \(beginnings.joined(separator: " or "))"
        case .oneElement: "exactly one element"
        case .listeners: "NAME://HOST:PORT, separated by commas, each name once"
        case .listenerProtocols: "NAME:PROTOCOL, separated by commas, each name once"
        case .endpoints: "HOST:PORT, separated by commas"
        case .voters: "ID@HOST:PORT, separated by commas, each id once"
        case .throttledReplicas: "PARTITION:BROKER, separated by commas, or *"
        case .clientMatches: "KEY=PATTERN, separated by commas, each key once"
        case .addressCounts: "ADDRESS:COUNT, separated by commas, each address once"
        case .namedTexts: "NAME=VALUE, separated by commas"
        case .principals: "User:NAME, Role:NAME or Group:NAME, separated by semicolons"
        case .topicName: "at most \(TopicName.byteCountMax) letters, digits, '.', '_' and '-'"
        case .applicationTopicName: "the name of a topic that does not begin with '_'"
        case .principalMapping: "DEFAULT or RULE:pattern/replacement/[LU], separated by commas"
        }
    }
}
