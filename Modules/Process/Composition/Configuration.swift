// SPDX-License-Identifier: Apache-2.0

import Foundation
import ServiceSettings
package import Settings

/// The one reader of a process's settings: flags, `MYELIN_*`, a YAML or properties file, and Kafka's variables.
///
/// - SeeAlso: docs/guides/configuration.md
package struct Configuration {
    private var draft: SettingsDraft
    private let role: SettingsInput.Role
    /// The settings that the operator has given, without those that the program adds afterwards.
    private let givenNames: Set<String>
    private let own: OwnVariables
    private let kafka: KafkaVariables
    /// Whose conventions the settings follow; nil if none came in one of Kafka's forms.
    package let dialect: KafkaDialect?

    /// - Throws: `UsageError` with a line for each fault.
    package init(_ input: SettingsInput) throws(UsageError) {
        var draft = SettingsDraft()
        let own = OwnVariables(input.environment)
        for (name, value) in input.flags.sorted(by: { $0.key < $1.key }) {
            draft.add(GivenSetting(name: name, value: value, form: .flag))
        }
        for setting in own.settings + own.imageDefaults { draft.add(setting) }
        SettingsFile.read(input, into: &draft)
        let kafka = UpgradeRule(input: input).admit(KafkaVariables(input.environment, read: input.read), to: &draft)
        kafka.add(to: &draft, of: input.role)
        let dialect = kafka.dialect(of: draft)

        RetiredSettings.drop(from: &draft)
        KafkaSpelling.normalize(&draft)
        KafkaListeners.complete(&draft, in: dialect)
        KafkaKeyStores(variables: kafka).add(to: &draft, in: dialect)
        draft.dropOverridden()
        KafkaKeyStores.check(&draft)
        KafkaLogins(variables: kafka).apply(to: &draft)
        SettingsCheck.run(on: &draft)
        KafkaListeners.guardOwnPorts(&draft, of: input.role)
        draft.remarkOnApplied()

        self.draft = draft
        role = input.role
        givenNames = Set(draft.settings.map(\.name))
        self.own = own
        self.kafka = kafka
        self.dialect = dialect
        // The values that are left are valid, but they may contradict each other.
        do { _ = try settings() } catch { draft.refuse("\(error)") }
        guard draft.faults.isEmpty else { throw UsageError(draft.faults.joined(separator: "\n")) }
    }

    /// Whether a flag, the file, the environment or the container image gives the setting a value.
    package func isGiven(_ name: String) -> Bool { draft[name] != nil }

    /// Whether the value in effect comes from a properties file or from one of Kafka's variables.
    package func isInKafkasForm(_ name: String) -> Bool { draft[name]?.form.isKafkas == true }

    /// The variable, or the file and line, of the value in effect; nil for a flag and for a default.
    package func origin(of name: String) -> String? { draft[name]?.origin }

    /// The container image's default, even if another value overrides it.
    package func imageDefault(_ name: String) -> String? { own.imageDefaults.first { $0.name == name }?.value }

    /// Whether the value in effect is the container image's default.
    package func isImageDefault(_ name: String) -> Bool { draft[name]?.form == .image }

    /// Makes the RPC and admin ports listen on `host`, instead of the address of the first listener.
    package mutating func bindRPC(to host: String) { draft.notes.rpcHost = host }

    /// A variable of Kafka's images that is not a setting; nil if it is empty or the node ignores those variables.
    package func kafkaVariable(_ name: String) -> String? { kafka[name] }

    /// Gives a setting a value unless it has been given one.
    package mutating func setDefault(_ name: String, _ value: String) {
        if !isGiven(name) { replace(name, with: value) }
    }

    /// Replaces all given values of a setting, and keeps the origin. Nil leaves the built-in default.
    package mutating func replace(_ name: String, with value: String?) {
        let former = draft.take { $0.name == name }.first
        guard let value else { return }
        draft.add(GivenSetting(name: name, value: value, form: former?.form ?? .flag, origin: former?.origin))
    }

    /// Adds an element to the list that is in effect.
    package mutating func append(_ element: String, to name: String) throws {
        replace(name, with: [try settings().text(of: name), element].compactMap { $0 }.joined(separator: ","))
    }

    /// Adds a line to what the log and `--check` say about the settings.
    package mutating func remark(_ text: String, isWarning: Bool = false) {
        draft.notes.remark(text, isWarning: isWarning)
    }

    /// - Throws: `SettingError` for an invalid value that was set after the reading.
    package func settings() throws -> BrokerSettings {
        var layers = SettingLayers(environment: own.unknown)
        for given in draft.settings.reversed() {
            switch given.form {
            case .flag: layers.flags[given.name] = given.value
            case .variable: layers.environment[BrokerSettings.variable(of: given.name)] = given.value
            case .yaml, .properties: layers.file[given.name] = given.value
            case .kafkaVariable, .image: layers.fallbacks[given.name] = given.value
            }
        }
        var settings = try BrokerSettings(layers, table: .node)
        settings.startNotes = draft.notes
        // A standalone node has no other node to talk to, and decides on its protection with its portal.
        if role != .standalone { settings = settings.withSecureDefaults }
        settings.startNotes.changedDefaults = ChangedDefault.taken(by: settings, of: role, given: givenNames)
        return settings
    }
}

extension BrokerSettings {
    /// The folder of all data, for processes that do not work without one.
    package func requiredDataDirectory() throws -> String {
        guard let named = dataDirectory else {
            throw UsageError("log.dirs must be set: it names the folder for all data")
        }
        return URL(fileURLWithPath: named).standardizedFileURL.path
    }
}
