// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import OrderedCollections
internal import PortalAPI
internal import Tenancy

extension ConnectAnswer.Validation {
    /// The settings that the plug-in declares as passwords.
    var secretNames: [String] { configs.compactMap(\.definition).filter { $0.type == "PASSWORD" }.map(\.name) }

    /// The secrets that the answer may quote: those that were sent, and the values of the worker's variables.
    fileprivate func secrets(of config: [String: String], declared: [String]) -> ConnectorSecrets {
        var resolved: [String: String] = [:]
        for outcome in configs.compactMap(\.value) where config.hasVariable(in: outcome.name) {
            resolved["\(outcome.name) resolved"] = outcome.value
        }
        return ConnectorSecrets(of: config.merging(resolved) { $1 }, declared: declared + resolved.keys)
    }
}

extension ConnectorValidation {
    /// - Parameters:
    ///   - config: What the worker was sent.
    ///   - declared: The settings that are secrets, whatever their names.
    ///   - problems: The portal's own refusals, by setting. They replace the worker's errors for that setting.
    init(
        _ answer: ConnectAnswer.Validation, of config: [String: String], declared: [String], plugin: ConnectorPlugin,
        problems: [String: String]
    ) {
        let secrets = answer.secrets(of: config, declared: declared)
        var fields: OrderedDictionary<String, ConnectorField> = [:]
        for setting in answer.configs {
            guard let name = setting.definition?.name ?? setting.value?.name else { continue }
            var field = ConnectorField(name, setting, secrets)
            if config.hasVariable(in: name), !field.errors.isEmpty, field.isSecret || setting.value?.value == nil {
                field.errors = [
                    "The worker refuses the value of the variable. Its message is withheld, as it may quote it."
                ]
            }
            field.errors = (fields[name]?.errors ?? []) + field.errors
            if !ConnectorPolicy.isReserved(name) || !field.errors.isEmpty { fields[name] = field }
        }
        for (name, problem) in problems.sorted(by: <) {
            fields[name, default: ConnectorField(name: name)].errors = ["'\(name)' \(problem)."]
        }
        self.init(
            plugin: plugin, errorCount: fields.values.reduce(0) { $0 + $1.errors.count }, fields: Array(fields.values))
    }
}

extension ConnectorField {
    fileprivate init(_ name: String, _ setting: ConnectAnswer.Validation.Setting, _ secrets: ConnectorSecrets) {
        self.init(name: name, errors: (setting.value?.errors ?? []).map { secrets.scrubbed($0 ?? "It is invalid.") })
        isVisible = setting.value?.visible ?? true
        choices = (setting.value?.choices ?? []).compactMap { $0.map(secrets.scrubbed) }
        isSecret = ConnectorSecrets.isSecret(name)
        guard let definition = setting.definition else { return }
        label = definition.label ?? name
        type = definition.type
        group = definition.group ?? ""
        importance = definition.importance ?? importance
        help = definition.documentation ?? ""
        isRequired = definition.required ?? false
        isSecret = type == "PASSWORD" || isSecret && type != "BOOLEAN"
        defaultValue = isSecret ? nil : definition.defaultValue
    }
}

extension [String: String] {
    fileprivate func hasVariable(in name: String) -> Bool { !ConnectorPolicy.references(in: self[name] ?? "").isEmpty }
}
