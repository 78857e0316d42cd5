// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalWeb
internal import Tenancy

/// The fields for a plug-in's settings, made from what the worker's validation says about them.
struct PluginForm {
    /// Keeps a plug-in's names apart from those of the form's other fields.
    static let prefix = "set."

    private var settings: [ConnectorField]
    private let errors: [String: [String]]
    private let shown: [String: String]
    private let keptSecrets: [String]

    /// - Parameters:
    ///   - blank: The validation of no settings, whose errors tell which are required.
    ///   - checked: The fields of the validation of `config`; empty before the form was sent.
    ///   - config: May have secrets, which no field shows.
    init(_ blank: ConnectorValidation, checked: [ConnectorField], config: [String: String], keptSecrets: [String]) {
        var seen: Set = [ConnectorPolicy.classSetting, "name", "format", "keyFormat"]
        let described = blank.fields.map { field in
            var field = field
            field.isRequired = field.errors.contains {
                field.isRequired || field.name == "topics" || $0.contains("required")
            }
            return field
        }
        let others = checked.map { field in
            var field = field
            field.isRequired = false
            return field
        }
        settings = (described + others + config.keys.sorted().map { ConnectorField(name: $0) })
            .filter {
                seen.insert($0.name).inserted && (!ConnectorPolicy.isReserved($0.name) || config[$0.name] != nil)
            }
        errors = Dictionary(checked.map { ($0.name, $0.errors) }, uniquingKeysWith: +)
        shown = ConnectorSecrets(of: config, declared: settings.filter(\.isSecret).map(\.name)).shown
        self.keptSecrets = keptSecrets
    }

    static func title(of className: String) -> String { String(className.split(separator: ".").last ?? "") }

    /// The settings of a form that was sent, and the number of the first further line that is no setting.
    static func config(in values: FormValues) -> (config: [String: String], badLine: Int?) {
        var config: [String: String] = [:]
        var badLine: Int?
        for (name, _) in values.filledFields where name.hasPrefix(prefix) {
            config[String(name.dropFirst(prefix.count))] = values.exactly(name)
        }
        for (index, line) in values["more"].split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
            guard let first = line.first(where: { !$0.isWhitespace }), first != "#" else { continue }
            let sides = line.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            let words = sides[0].split(whereSeparator: \.isWhitespace)
            if sides.count == 2, words.count == 1, !words[0].contains(where: ":\"".contains) {
                config[String(words[0])] = String(sides[1].drop(while: \.isWhitespace))
            } else {
                badLine = badLine ?? index + 1
            }
        }
        return (config, badLine)
    }

    /// The settings that are required, important, set or wrong.
    var mainFields: [FormField] { settings.filter(isMain).map(field) }

    /// All other settings, in the plug-in's own groups.
    var foldedGroups: [FormView.Group] {
        Dictionary(grouping: settings.filter { !isMain($0) }) { $0.group.isEmpty ? "Other" : $0.group }
            .sorted { $0.key < $1.key }.map { FormView.Group(fields: $0.value.map(field), fold: $0.key) }
    }

    private func isMain(_ setting: ConnectorField) -> Bool {
        setting.isRequired || setting.isVisible && setting.importance == "HIGH" || shown[setting.name] != nil
            || keptSecrets.contains(setting.name) || errors[setting.name]?.isEmpty == false
    }

    private func field(_ setting: ConnectorField) -> FormField {
        let name = Self.prefix + setting.name
        let value = shown[setting.name] ?? ""
        let standard = setting.defaultValue.flatMap { $0.isEmpty ? nil : " The plug-in’s default is \($0)." } ?? ""
        let help = Words.sentence(setting.help) + standard
        let choices = setting.type == "BOOLEAN" ? ["true", "false"] : setting.type == "LIST" ? [] : setting.choices
        var field = FormField(
            name: name, label: setting.name, value: value, help: help, isName: true, autocomplete: "off")
        field.isOptional = !setting.isRequired
        // A reference to a variable of the worker is no secret, and would be lost in an empty field.
        if setting.isSecret || ConnectorSecrets.isSecret(setting.name),
            value.isEmpty || value.contains(ConnectorSecrets.hidden)
        {
            let isKept = keptSecrets.contains(setting.name)
            field = .secret(
                name, setting.name,
                help: isKept ? "It is set. Leave it empty to keep it." : Words.sentence(setting.help),
                isOptional: isKept || !setting.isRequired && value.isEmpty)
        } else if value.contains(where: \.isNewline) {
            field.input = nil
            field.isLong = true
        } else if !choices.isEmpty {
            field = .choice(
                name, setting.name, value, help: help,
                [("", "not set")] + choices.filter { !$0.isEmpty }.map { ($0, $0) })
        }
        field.mayHoldSecret = true
        field.error = errors[setting.name]?.first
        return field
    }
}
