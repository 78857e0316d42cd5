// SPDX-License-Identifier: Apache-2.0

/// Where a value comes from; the first of these that has one wins.
public enum SettingOrigin: Int, Sendable, Comparable, CaseIterable, Codable {
    /// Set on the topic itself.
    case topic
    /// Set on this broker while it ran.
    case dynamicBroker
    /// Set for all brokers while they ran.
    case dynamicDefault
    case flag
    case environment
    case file
    case builtIn
    /// Set on a client metrics subscription, which inherits nothing.
    case subscription
    /// Set on the group itself, which comes before all broker settings.
    case group

    public static func < (left: SettingOrigin, right: SettingOrigin) -> Bool { left.rawValue < right.rawValue }

    /// Given at start: what Kafka calls a static broker configuration.
    public var isStatic: Bool { self == .flag || self == .environment || self == .file }
}

/// A value and where it comes from.
public struct SettingSource: Hashable, Sendable {
    public let origin: SettingOrigin
    public let value: String
}

/// The settings given at process start, as unchecked maps from name to value.
public struct SettingLayers: Sendable {
    public var flags: [String: String]
    /// The whole environment; only names that begin with `MYELIN_` count.
    public var environment: [String: String]
    public var file: [String: String]
    /// Values by name that rank below `file`: those of Kafka's variables, and the container image's defaults.
    package var fallbacks: [String: String] = [:]

    public init(flags: [String: String] = [:], environment: [String: String] = [:], file: [String: String] = [:]) {
        self.flags = flags
        self.environment = environment
        self.file = file
    }
}

/// All settings of a broker, with every value validated. The order of precedence is dynamic settings, flags,
/// environment, file, defaults.
public struct BrokerSettings: Sendable, Equatable {
    /// The settings that the process knows.
    public let table: SettingsTable
    /// The values of each explicitly given setting, in order of precedence.
    var sources: [String: [SettingSource]] = [:]
    /// Variables that begin with `MYELIN_` but name no setting, sorted. They are logged rather than refused, because
    /// Kubernetes creates such variables for every service called myelin.
    public private(set) var unknownVariables: [String] = []
    package var startNotes = StartNotes()

    /// Only defaults.
    public init() { table = .broker }

    /// - Parameter table: A process passes `SettingsTable.node`, because all roles accept the same settings.
    /// - Throws: `SettingError` for the first invalid entry. Flags are checked first, then variables, then the file.
    public init(_ layers: SettingLayers, table: SettingsTable = .broker) throws(SettingError) {
        self.table = table
        try add(layers.flags, from: .flag)
        try addEnvironment(layers.environment)
        try add(layers.file, from: .file)
        try add(layers.fallbacks, from: .environment)
        try checkHeartbeatIntervals()
    }

    /// Reads a setting.
    ///
    /// This looks up the name and parses the text, so hot paths should read once and cache the result.
    public subscript<Value>(key: BrokerKey<Value>) -> Value {
        let text = sources[key.name]?.first?.value ?? key.defaultValue
        guard let value = Value.read(text) else {
            preconditionFailure("\(key.name) is \(text ?? "not set"), which is no \(Value.self)")
        }
        return value
    }

    /// The folder of all data: `log.dirs`, else `log.dir`; nil when neither is set.
    public var dataDirectory: String? { self[.logDirectories] ?? self[.logDirectory] }

    /// A sentence for each setting of a broker that promises a protection which the other settings rule out.
    public var contradictions: [String] { listenerContradictions + storeContradictions + issuerContradictions }

    /// The value in effect; nil if there is none. Traps if the setting is not in the table.
    package func text(of name: String) -> String? {
        guard let definition = table[name] else { preconditionFailure("no broker setting \(name)") }
        return sources[name]?.first?.value ?? definition.defaultValue
    }

    /// All values of a setting in order of precedence, ending with its default.
    package func allSources(of name: String) -> [SettingSource] {
        let builtIn = table[name]?.defaultValue.map { SettingSource(origin: .builtIn, value: $0) }
        return (sources[name] ?? []) + [builtIn].compactMap { $0 }
    }

    /// These settings with dynamic overrides applied. The overrides were validated when they were set.
    package func overlaid(clusterDefaults: [(name: String, value: String)], broker: [(name: String, value: String)])
        -> BrokerSettings
    {
        var result = self
        for (entries, origin) in [(clusterDefaults, SettingOrigin.dynamicDefault), (broker, .dynamicBroker)] {
            for entry in entries where table[entry.name] != nil {
                result.sources[entry.name, default: []].insert(
                    SettingSource(origin: origin, value: entry.value), at: 0)
            }
        }
        return result
    }

    private mutating func add(_ entries: [String: String], from origin: SettingOrigin) throws(SettingError) {
        for (name, value) in entries.sorted(by: { $0.key < $1.key }) {
            let definition = try table.definition(of: name)
            let source = SettingSource(origin: origin, value: try definition.checked(value))
            sources[definition.name, default: []].append(source)
        }
    }

    private mutating func addEnvironment(_ environment: [String: String]) throws(SettingError) {
        var entries: [String: String] = [:]
        for (variable, value) in environment.sorted(by: { $0.key < $1.key }) where variable.hasPrefix("MYELIN_") {
            if let name = Self.name(ofVariable: variable, in: table) {
                entries[name] = value
            } else {
                unknownVariables.append(variable)
            }
        }
        try add(entries, from: .environment)
    }

    /// The setting of a variable that begins with `MYELIN_`; nil if it names none.
    package static func name(ofVariable variable: String, in table: SettingsTable) -> String? {
        let rest = variable.dropFirst("MYELIN_".count)
        if let own = ListenerSetting(parsing: rest, spelling: spelled) { return own.name }
        let bare = String(rest.map { $0 == "_" ? "." : $0 }).lowercased()
        return [bare, "myelin." + bare].first { table[$0] != nil && Self.variable(of: $0) == variable }
    }

    /// The environment variable of a setting: `MYELIN_LOG_RETENTION_MS` for `log.retention.ms`, and `MYELIN_RPC_PORT`
    /// for `myelin.rpc.port`, whose prefix is not repeated.
    public static func variable(of name: String) -> String {
        let bare = name.hasPrefix("myelin.") ? name.dropFirst("myelin.".count) : Substring(name)
        return "MYELIN_" + spelled(String(bare))
    }

    private static func spelled(_ name: String) -> String { String(name.map { $0 == "." ? "_" : $0 }).uppercased() }
}
