// SPDX-License-Identifier: Apache-2.0

import ServiceSettings
import TextFiles
import Settings
import Yams

/// The settings of a YAML or Java properties file. Nested keys of YAML are joined with dots, so
/// `log: {retention: {ms: 1}}` is `log.retention.ms: 1`.
struct SettingsFile {
    private let path: String

    static func read(_ input: SettingsInput, into draft: inout SettingsDraft) {
        guard let path = input.path else { return }
        do { try SettingsFile(path: path).add(input.read(path), to: &draft) } catch { draft.refuse(message(of: error)) }
    }

    private static func message(of error: any Error) -> String {
        (["--config \(error)"] + ((error as? InputError)?.advice ?? [])).joined(separator: ". ")
    }

    private func add(_ text: String, to draft: inout SettingsDraft) throws {
        let yaml = Result { try TextFile(Array((text + "\n").utf8), named: path).yaml() }
        // A YAML mapping is read as one whatever the file is called.
        let isMapping = (try? yaml.get())?.mapping != nil
        if Self.beginsWithProperty(text) || path.hasSuffix(".properties") && !isMapping {
            for (name, value, line) in PropertiesText.entries(of: text) {
                add(GivenSetting(name: name, value: value, form: .properties, origin: "\(path):\(line)"), to: &draft)
            }
        } else if let root = try yaml.get() {
            guard let mapping = root.mapping else { throw fault("a mapping is expected", at: root) }
            add(mapping, prefix: "", to: &draft)
        }
    }

    /// Whether the first line that is not a comment has the form `name=`.
    private static func beginsWithProperty(_ text: String) -> Bool {
        let line = text.split(whereSeparator: \.isNewline).lazy.map { $0.drop(while: \.isWhitespace) }
            .first { !$0.isEmpty && $0.first != "#" && $0.first != "!" }
        return line?.drop { $0.isLetter || $0.isNumber || "._-".contains($0) }.first { !$0.isWhitespace } == "="
    }

    /// Of two lines with one name, the later one counts.
    private func add(_ setting: GivenSetting, to draft: inout SettingsDraft) {
        for earlier in draft.take(where: { $0.form == setting.form && $0.name == setting.name }) {
            draft.notes.remark(earlier.message("this line is overridden by \(setting.origin ?? path)"))
        }
        draft.add(setting)
    }

    private func add(_ mapping: Node.Mapping, prefix: String, to draft: inout SettingsDraft) {
        for (key, value) in mapping {
            let name = prefix + (key.scalar?.string ?? "")
            if let inner = value.mapping {
                add(inner, prefix: name + ".", to: &draft)
                continue
            }
            let definition = SettingsTable.node[name]
            do {
                let text = try texts(in: value, of: name).joined(separator: definition?.listSeparator ?? ",")
                // A template leaves a setting empty that it has no value for.
                if text.isEmpty, let definition, definition.defaultValue == nil { continue }
                let origin = key.mark.map { "\(path):\($0.line)" } ?? path
                add(GivenSetting(name: name, value: text, form: .yaml, origin: origin), to: &draft)
            } catch { draft.refuse(Self.message(of: error)) }
        }
    }

    /// The items of a list, or a scalar alone.
    private func texts(in value: Node, of name: String) throws(InputError) -> [String] {
        try (value.sequence.map(Array.init) ?? [value]).map { item throws(InputError) in
            guard let text = item.scalar?.string else {
                throw fault("an item of \(name) is not a string; quote it if it contains ': '", at: item)
            }
            return text
        }
    }

    private func fault(_ message: String, at node: Node) -> InputError {
        InputError(message, in: path, line: node.mark?.line)
    }
}

extension SettingDefinition {
    /// Names in certificates have commas, so Kafka separates principals by semicolons.
    fileprivate var listSeparator: String { allowed == .principals ? ";" : "," }
}
